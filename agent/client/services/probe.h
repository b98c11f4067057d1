// SPDX-License-Identifier: MPL-2.0
// Runs a health check once: an HTTP request, a gRPC call, a TCP connection, or a script in the task.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/driver.h"
#include "core/client/services/io.h"
#include "core/model/alloc/check.h"
#include "net/grpc/call.h"
#include "net/http/client/client.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/lifetime.h"

namespace agent::client::services {

using namespace core::client::services;

inline constexpr core::Duration kCheckTlsLifetime = std::chrono::minutes(5);

// The TLS contexts of checks. Checks with the same settings share one, because loading the host's authorities
// takes many milliseconds. They are loaded again after kCheckTlsLifetime, to follow changes of the host.
class CheckTls {
 public:
  // Null if the check does not use TLS.
  net::tls::ContextPtr of(const core::model::ServiceCheck& check, core::Instant now);

 private:
  core::Instant expires_ = core::Instant::min();
  std::map<std::pair<bool, std::string>, net::tls::ContextPtr> made_;
};

class Probe {
 public:
  using Done = std::function<void(CheckOutcome)>;
  // Runs a command in a task; see RunningTask::run_inside().
  using RunInside = std::function<core::Result<std::unique_ptr<CommandRun>>(
      InsideCommand command, std::function<void(CommandEnd)> done)>;

  // `done` is called once, at the latest when the check's timeout ends. It is not called if the probe is
  // destroyed before. `tls`: null for a check without encryption. `redirect_tls`: for redirects to
  // https, which are not followed without it.
  Probe(net::uv::Loop& loop, const Check& check, net::tls::ContextPtr tls, const RunInside& run_inside,
        Done done, CheckTls* redirect_tls = nullptr);

 private:
  void ask(const Check& check, net::tls::ContextPtr tls);
  // Returns false if the answer is no redirect that can be followed.
  bool follow(Check check, const net::http::Response& answer, const net::tls::ContextPtr& tls);
  void call(const Check& check, net::tls::ContextPtr tls);
  void connect(const Check& check);
  void run(const Check& check, const RunInside& run_inside);
  void later(CheckOutcome seen);

  net::uv::Loop& loop_;
  Done done_;
  CheckTls* redirect_tls_;
  int status_ = 0, redirects_ = 0;
  core::Instant began_ = loop_.now();
  std::optional<net::http::Client> http_;
  std::optional<net::grpc::Call> call_;
  std::optional<net::uv::Dial> dial_;
  std::unique_ptr<CommandRun> command_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
