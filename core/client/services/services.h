// SPDX-License-Identifier: MPL-2.0
// The step function for the services of a node's tasks. Services without a provider are registered in Consul
// if the node has one, else in the cluster's own catalogue.
//
// Guarantees: once both registries answer, they hold exactly the services of what runs; a service that is
// refused keeps no other out; an allocation is not healthy while Consul refuses one of its services.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "core/base/log.h"
#include "core/client/services/checks.h"
#include "core/client/services/consul_syncer.h"

namespace core::client::services {

class Services {
 public:
  using Input = services::Input;
  using Output = services::Output;
  using Wake = Woke;
  struct Settings {
    NodeId node;
    bool consul_configured = false;  // otherwise it is used once it has answered
    std::string consul_error = {};   // why its settings cannot be used; empty if they can
  };

  Services(Settings settings, Logger logger, Instant now);
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const {
    return earlier(waits_.next_deadline(), checks_.next_deadline());
  }

  model::CheckResults results(const AllocId& alloc) const { return checks_.results(alloc); }
  // Nothing is left to send to Consul.
  bool consul_settled() const { return !consul_.found() || consul_.settled(); }
  // No allocation is known, and no check is run.
  bool empty() const { return allocs_.empty() && checks_.empty(); }

 private:
  enum class Channel { consul, consul_checks, catalog };  // each has one call in flight at most
  struct ReadingChecks {                                  // the second half of ConsulSyncer::Read
    AllInConsul services;
  };
  struct Alloc {
    AllocState state;
    std::size_t checks_not_run = 0;  // those that only Consul could run
    std::size_t routed = 0;          // registered services to which the ingress routes
    std::optional<bool> reported_good = {};
    std::set<std::string> reported_errors = {};
    std::optional<decltype(ChecksReported::checks)> reported_checks = {};
    std::vector<std::string> reported_services = {};
  };

  void on(const AllocObserved& in);
  void on(const ServersReady& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void reconcile(const AllocId& id, Alloc& alloc);
  Instance for_catalog(const AllocId& id, Alloc& alloc, Instance instance);
  void judge_health(const AllocId& id);
  void report_checks(const AllocId& id);
  void report_error(const AllocId& id, const ServiceError& error);
  std::optional<bool> has_consul() const;
  void detect_consul();
  void advance_consul();
  void advance_check_polls();
  void advance_catalog();
  void on_consul_reply(const Result<std::string>& body);
  void on_consul_checks(const Result<std::string>& body);
  void on_catalog_reply(const Status& status);

  Settings settings_;
  Logger log_;
  Now now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  Waits<Channel, Request> waits_;
  Checks checks_;
  ConsulSyncer consul_;
  std::variant<ConsulSyncer::Read, ReadingChecks, ConsulSyncer::Register, ConsulSyncer::Deregister>
      consul_call_;
  std::optional<bool> consul_present_;
  bool polls_checks_ = false, awaits_checks_ = false;
  CatalogSyncer catalog_;
  bool servers_ready_ = false;
  std::string catalog_error_;  // the last one that was logged
  std::map<AllocId, Alloc> allocs_;
  std::set<AllocId> to_judge_;
};

}  // namespace core::client::services
