// SPDX-License-Identifier: MPL-2.0
// Copies the data of a previous allocation from another node. Asks the servers for the node's address and an
// access token, waits until the previous allocation has ended, and then copies its files one by one.
//
//   source ──> list (again while it still runs) ──> make, fetch, write ... ──> done
//
// `done` gets Errc::not_found only if the data or its node is gone. After any other error the caller tries
// again.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/client/alloc_dir/alloc_data.h"
#include "agent/client/link/server_link.h"
#include "core/base/log.h"
#include "core/server/rpc/data_source.h"
#include "net/http/client/client.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client {

class Migration {
 public:
  using Done = std::function<void(const core::Status& brought)>;

  // `link` and `disk` must outlive the object. `dir` is the new allocation's directory, already built. `done`
  // may destroy this object. `other_agents`: for those that speak https.
  Migration(net::uv::Loop& loop, ServerLink& link, const core::model::Node& node, net::uv::Worker& disk,
            core::model::AllocPtr alloc, AllocDir dir, net::tls::ContextPtr other_agents, Done done);

 private:
  void find(const core::model::Node& node);
  void list();
  void on_list(const core::Result<net::http::Response>& answer);
  void next();
  void fetch();
  void write(core::Bytes piece);
  void ask(const std::string& query, net::uv::Done<net::http::Response> done);
  void again(const core::Error& why);
  void sync();
  void end(core::Status brought);
  void end_without_data(std::string why);

  net::uv::Loop& loop_;
  ServerLink& link_;
  net::uv::Worker& disk_;
  core::model::AllocPtr alloc_;
  AllocDir dir_;
  net::tls::ContextPtr other_agents_;
  Done done_;
  core::server::DataSource source_;
  net::http::Url server_;
  bool through_servers_ = false;  // the other node's port did not answer
  std::vector<DataEntry> entries_;
  std::size_t at_ = 0;        // position in entries_
  std::uint64_t offset_ = 0;  // position in that file
  core::Instant patience_;
  net::http::Client http_;
  net::uv::Timer retry_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
