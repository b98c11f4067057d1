// SPDX-License-Identifier: MPL-2.0
// Resources for answers that take long: one thread that reads from disks for all of them, some that
// compress, processes for what callers send, and connections that began as HTTP requests and now speak
// another protocol.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "core/base/id.h"
#include "core/base/limits.h"
#include "core/base/time.h"
#include "net/isolate/pool.h"
#include "net/tls/context.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"
#include "net/uv/worker.h"

namespace agent::http {

struct Streams {
  explicit Streams(net::uv::Loop& on)
      : loop(on),
        worker(on, {.name = "files"}),
        compressor(on, {.name = "gzip", .threads = 4}),
        parsers(on, {.name = "parse",
                     .holds = "job files",
                     .running_max = core::limits::kParsesRunningMax,
                     .waiting_max = core::limits::kParsesWaitingMax}),
        checkers(on, {.name = "check",
                      .holds = "large requests",
                      .running_max = core::limits::kValidationsRunningMax,
                      .waiting_max = core::limits::kValidationsWaitingMax}) {}
  net::uv::Loop& loop;
  net::uv::Worker worker, compressor;
  // See computations.h. Job files, which anybody may send without ACLs, do not hold up registrations.
  net::isolate::Pool parsers, checkers;
  std::string program;                // that these pools start; empty: they fork
  net::tls::ContextPtr other_agents;  // for requests to those that speak https; null: none are known
  // Connects to the HTTP API of a node over that node's connection to a server. Unset: there is no such way.
  std::function<void(const core::NodeId&, net::uv::Done<net::uv::Stream>)> tunnel;
  // How often the token of a running stream is checked again.
  core::Duration token_interval = std::chrono::seconds(2);
  // How long another agent may take to answer a client that has closed its sending side.
  core::Duration patience = std::chrono::minutes(1);

  bool crowded() const { return talks.size() >= core::limits::kOpenStreamsMax; }
  void keep(std::shared_ptr<void> talk) { talks[talk.get()] = std::move(talk); }
  // Deferred, since the connection itself calls this.
  void drop(void* talk) {
    if (auto over = talks.extract(talk)) loop.defer([held = std::move(over.mapped())] {});
  }
  std::map<void*, std::shared_ptr<void>> talks;  // kept until they are over; of different types
};

}  // namespace agent::http
