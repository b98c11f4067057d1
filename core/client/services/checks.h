// SPDX-License-Identifier: MPL-2.0
// The health checks of this node's services. Runs those that Consul cannot run: scripts, and all checks of
// services in the cluster's own catalogue. Takes the results of the others from Consul. Restarts tasks
// according to check_restart.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/services/check_rules.h"
#include "core/client/services/consul_messages.h"
#include "core/client/services/io.h"

namespace core::client::services {

class Checks {
 public:
  // `outbox` must outlive the object.
  explicit Checks(Outbox<Request>& outbox) : runs_(outbox), reports_(outbox) {}

  // Sets the current services of an allocation. `native`: those that are not in Consul.
  void set(const AllocState& state, const std::vector<Instance>& native,
           const std::vector<Instance>& in_consul, Now now);
  void forget(const AllocId& alloc);
  void on_consul_results(const ChecksInConsul& checks, Now now);
  void on_reply(const Replied& reply, Now now);
  void wake(Now now);
  std::optional<Instant> next_deadline() const { return earlier(due_.next(), reports_.next_deadline()); }

  struct Findings {
    std::set<AllocId> changed;  // the status of one of their checks
    std::vector<TaskUnhealthy> restarts;
  };
  Findings take_findings() { return std::exchange(findings_, {}); }

  // Whether results from Consul are needed soon: for check_restart, or because `awaited` says so.
  bool need_consul_results(const std::function<bool(const AllocId&)>& awaited) const;
  // Whether the allocation has this many checks, and all required ones are passing.
  bool all_pass(const AllocId& alloc, std::size_t expected) const;
  // Whether a required check has not passed within its start_period.
  bool failed_start(const AllocId& alloc) const;
  model::CheckResults results(const AllocId& alloc) const;
  // The check results to report to the servers.
  ChecksReported report(const AllocId& alloc) const;
  bool any_in_consul() const;
  bool empty() const { return allocs_.empty() && runs_.empty() && reports_.empty() && due_.empty(); }

 private:
  enum class Runner { agent, agent_for_consul, consul };
  struct Entry {
    Check check;
    Runner runner;
    model::CheckResult result;
    Verdict verdict;
    Damper damper = Damper(CheckStatus::pending);
    std::string reported_output = {};
    std::optional<RestartClock> restart = {};
    CheckOutcome for_consul = {};  // the last one
    Duration report_delay = {};
    bool has_passed = false;
    // With a start_period, until the check passes or that is over. Instant::max() before the task's start.
    std::optional<Instant> starting_until = {};
    bool failed_start = false;
    // Set if others wait for the check to pass. It applies while `starting_until` does.
    std::optional<model::CheckSchedule> schedule = {};
    model::CheckSchedule image_schedule = {};
    Instant started = {};

    Duration starting_delay(Instant now) const;
  };
  struct Alloc {
    std::map<std::string, Entry> checks;  // by id
    std::set<std::string> running;
  };
  using Key = std::pair<AllocId, std::string>;

  Entry make_entry(const AllocState& state, const Instance& instance, const Check& check, bool native,
                   Now now);
  void update_status(const AllocId& alloc, Entry& entry, CheckStatus status, Now now);
  void report_to_consul(const Key& key);
  void cancel(const Key& key);

  std::map<AllocId, Alloc> allocs_;
  Waits<Key, Request> runs_, reports_;
  Deadlines<Key> due_;
  Findings findings_;
};

}  // namespace core::client::services
