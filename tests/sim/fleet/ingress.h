// SPDX-License-Identifier: MPL-2.0
// Users of two namespaces who ask for the same hosts, an operator who switches the ingress, and a CA. Runs
// OrderReports and ProxyCare for each machine as agent/features/ingress/client does, and checks the leader's
// IngressDuty. Nothing is routed: a run of lego is a task that ends, and its certificate is only a name and
// two times.
#pragma once

#include "core/features/ingress/client/order_reports.h"
#include "core/features/ingress/client/proxy_care.h"
#include "core/features/ingress/records.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class Ingress {
 public:
  explicit Ingress(Fleet& fleet) : fleet_(fleet) {}

  // Call every second.
  void look();
  void strike(core::Rng rng);
  // Each job has its claim, each host a certificate or a problem, and the ingress the jobs that it needs.
  std::string check_converged() const;

 private:
  using Reports = core::client::OrderReports;
  struct Reporter {
    std::uint64_t agent = 0;  // for which it runs: Machine::agents
    std::unique_ptr<core::client::OrderReports> reports;
    std::map<core::AllocId, core::Instant> owed;  // since when no report of it is under way
    std::set<core::AllocId> settled;              // delivered, or unwanted
  };

  using Care = core::client::ProxyCare;
  struct Carer {
    std::uint64_t agent = 0;
    core::client::ProxyCare care = {};
    std::set<core::AllocId> proxies = {};
    std::set<core::CallId> asked = {}, holds = {};  // of the one image
  };

  void care_for_proxies(Machine& machine);
  void step(Carer& carer, const Care::Input& input);
  void configure(bool enabled);
  void run_job(core::Rng& rng);
  void watch(Machine& machine, const core::ingress::Book& book);
  void step(Machine& machine, const Reports::Input& input);
  void send(Machine& machine, core::CallId call, const core::AllocId& alloc);
  std::string check_owners(const core::ingress::Book& book) const;
  std::string check_pauses(const core::ingress::Book& book) const;
  std::string check_jobs(const core::ingress::Book& book) const;

  Fleet& fleet_;
  std::optional<bool> used_;                   // in this history
  std::map<std::string, Reporter> reporters_;  // by the machine's name
  std::map<std::string, Carer> carers_;        // likewise
  core::Rng registry_{1};
  bool reconfigured_ = false;  // that ends the pauses after failures
};

}  // namespace sim::fleet
