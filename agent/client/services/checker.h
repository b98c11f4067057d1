// SPDX-License-Identifier: MPL-2.0
// Health checks of this node's services. Runs the checks that Consul cannot run: scripts, and all checks of
// services in the cluster's own catalogue. Gets the results of the others from Consul. Restarts tasks
// according to check_restart.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/services/check_rules.h"
#include "agent/client/services/consul_messages.h"
#include "agent/client/services/probe.h"
#include "net/uv/timer.h"

namespace agent::client::services {

class Checker {
 public:
  struct Hooks {
    std::function<core::Result<std::unique_ptr<CommandRun>>(
        const core::client::TaskId& task, InsideCommand command, std::function<void(CommandEnd)> done)>
        run_inside;
    std::function<void(const std::string& check, const Seen& seen)> report;  // sends the result to Consul
    // Whether the task is running. An empty task name means all tasks of the allocation.
    std::function<bool(const core::client::TaskId& task)> runs;
    std::function<void(const core::client::TaskId& task, const std::string& reason)> unhealthy;
    std::function<void(const core::AllocId& alloc)> judged;  // the status of one of its checks changed
  };
  Checker(net::uv::Loop& loop, Hooks hooks);

  // Sets the current services of an allocation. `native`: those that are not in Consul.
  void want(const core::model::Allocation& alloc, const std::vector<Instance>& native,
            const std::vector<Instance>& in_consul);
  void forget(const core::AllocId& alloc);
  // Processes check results from Consul.
  void heard(const ChecksInConsul& checks);
  // Whether results from Consul are needed: for check_restart, or because an allocation waits for its health.
  bool follows_consul(const std::function<bool(const core::AllocId&)>& waits) const;
  // Whether the allocation has this many checks and all required ones are passing.
  bool all_good(const core::AllocId& alloc, std::size_t expected) const;
  core::model::CheckResults results(const core::AllocId& alloc) const;

 private:
  using Key = std::pair<core::AllocId, std::string>;  // allocation and check id
  struct Watched {
    Check check;
    bool own = false;       // run by this agent
    bool reported = false;  // result is sent to Consul
    core::model::CheckResult result;
    Verdict verdict;
    std::optional<RestartClock> restart;
    core::Instant next = core::Instant::max();
    net::tls::ContextPtr tls = {};
    std::unique_ptr<Probe> probe;
  };

  void add(const core::model::Allocation& alloc, const Instance& instance, const Check& check, bool native);
  void make_due();
  void begin(const Key& key, Watched& watched);
  void seen(const Key& key, Seen seen);
  void judge(const Key& key, Watched& watched, CheckStatus status);
  void arm();

  net::uv::Loop& loop_;
  Hooks hooks_;
  CheckTls tls_;
  std::map<Key, Watched> watched_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
