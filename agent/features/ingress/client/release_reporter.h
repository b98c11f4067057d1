// SPDX-License-Identifier: MPL-2.0
// Carries out core::ingress::ReleaseWatcher.
#pragma once

#include "agent/client/node_driver.h"
#include "agent/features/ingress/client/access_log.h"
#include "agent/gateway.h"
#include "core/features/ingress/release/watcher.h"
#include "net/http/client/client.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {

class ReleaseReporter {
 public:
  // Both must outlive the object.
  ReleaseReporter(net::uv::Loop& loop, NodeDriver& node, Gateway& servers);
  ReleaseReporter(const ReleaseReporter&) = delete;
  ReleaseReporter& operator=(const ReleaseReporter&) = delete;
  ~ReleaseReporter();

 private:
  using Watcher = core::ingress::ReleaseWatcher;

  void observe(const core::AllocId& id, const core::client::AllocRunner* runner);
  void start(core::CallId call, const Watcher::FetchOrders& request);
  void start(core::CallId call, const Watcher::ReadLog& request);
  void start(core::CallId call, const Watcher::SendProbe& request);
  void start(core::CallId call, const Watcher::Report& request);
  void drop_query();

  NodeDriver& node_;
  Gateway& servers_;
  std::shared_ptr<AccessLogReader> log_ = std::make_shared<AccessLogReader>();  // accessed only by the worker
  std::shared_ptr<core::server::Cancellation> query_;
  net::tls::ContextPtr tls_;
  net::uv::LazyWorker worker_;  // its own, since an update waits for each reading
  net::http::Client client_;
  net::uv::StepDriver<Watcher> watcher_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
