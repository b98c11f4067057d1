// SPDX-License-Identifier: MPL-2.0
// A state with the ingress, and a leader who follows it.
#pragma once

#include <catch2/catch.hpp>

#include "core/features/ingress/event.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/proxy_config.h"
#include "core/features/ingress/server/duty.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/model/settings/name_space.h"
#include "core/server/procedures/runner.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

namespace test::ingress_scene {

using namespace core;
using namespace core::model;

using Tags = std::vector<std::string>;
const WallTime kIngressNow{1'800'000'000'000'000'000};

inline Job site_job(const std::string& ns, std::vector<Ingress> blocks, Tags tags = {}) {
  auto job = test::JobBuilder("site").port("http").build();
  job.ns = ns;
  auto& service = job.groups[0].services.emplace_back();
  service.name = "site";
  service.port_label = "http";
  service.ingress = std::move(blocks);
  if (!tags.empty()) service.tags = {"traefik.enable=true"};
  for (const auto& tag : tags) service.tags.push_back("traefik." + tag);
  canonicalize(job, "global");
  return job;
}

struct IngressScene {
  test::MemoryState state;
  NodePtr node = test::NodeBuilder(1).share();
  ingress::Settings settings{.enabled = true, .email = "ops@example.com"};
  Rng rng{1};
  UuidSeries ids{1};
  Instant now{};
  WallTime wall = kIngressNow;
  std::uint64_t allocs = 0;

  IngressScene() {
    state.put(node);
    Namespace own;
    own.name = kIngressNamespace;
    store(to_record(own));
    store(ingress::record_of(settings));
  }
  void change(Fact fact) { state.apply({Change{.index = state.index().next(), .fact = std::move(fact)}}); }
  void store(Record record) {
    record.modify_index = state.index().next();
    change(RecordChanged{server::stored_record(std::move(record))});
  }
  void apply(const Event& event) {
    if (const auto* registered = event.get_if<JobRegistered>()) add(registered->job);
    if (const auto* purged = event.get_if<JobDeregistered>()) change(JobRemoved{purged->job});
    if (const auto* changed = event.get_if<IngressChanged>()) {
      for (const auto& record : changed->records.records) store(record);
      for (const auto& key : changed->records.removed) change(RecordRemoved{state.record(key)});
    }
  }
  JobPtr add(Job job) {
    job.create_index = job.job_modify_index = state.index().next();
    const auto shared = std::make_shared<const Job>(std::move(job));
    change(JobChanged{shared});
    return shared;
  }
  // An instance at 192.168.0.100.
  AllocPtr run(const JobPtr& job, std::int64_t port, const std::function<void(Allocation&)>& edit = {}) {
    auto alloc = test::AllocBuilder(job, node).id(test::uuid(++allocs)).client(ClientStatus::running).build();
    alloc.ns = job->ns;
    Resources held;
    held.networks.emplace_back().ip = "192.168.0.100";
    held.networks[0].dynamic_ports.push_back({.label = "http", .value = port, .to = 80});
    alloc.shared = held;
    if (edit) edit(alloc);
    const auto shared = std::make_shared<const Allocation>(alloc);
    state.put(shared);
    for (const auto& service : job->groups[0].services) {
      ServiceRegistration one;
      one.id = services_prefix(alloc.id) + service.name;
      one.service_name = service.name;
      one.ns = job->ns;
      one.job_id = job->id;
      one.alloc_id = alloc.id;
      one.tags = service.tags;
      one.address = service.address.empty() ? "192.168.0.100" : service.address;
      one.port = port;
      change(ServiceChanged{std::make_shared<const ServiceRegistration>(one)});
    }
    return shared;
  }
  server::Setting setting() {
    return {.view = state, .rng = rng, .eval_ids = ids, .now = wall, .region = "global"};
  }
  // Each round has a new leader.
  void settle() {
    for (int round = 0; round < 20; ++round) {
      server::IngressDuty duty;
      duty.rebuild(state, now);
      auto context = setting();
      auto events = duty.advance(context, {}, now);
      server::ProcedureRunner runner;
      runner.rebuild(state, now);
      for (const auto at : {now, now + 6s})
        if (events.empty()) events = runner.advance({}, context, at).proposals;
      if (events.empty()) return;
      for (const auto& event : events) apply(event);
    }
    FAIL("the duty does not come to rest");
  }
  template <class Command>
  Status submit(Command command) {
    auto context = setting();
    TRY(const auto prepared, server::prepare(std::move(command), context));
    if (const auto* write = std::get_if<server::Write>(&prepared)) apply(write->event);
    return Unit{};
  }
  std::string config() {
    settle();
    return ingress::routing_of(state, ingress::Book::of(state)).config;
  }
  ingress::Certificate certificate() const {
    return ingress::find_certificate(state, "shop.example.com", false).value_or(ingress::Certificate{});
  }
  // The cluster has a proxy, and a job that asks for shop.example.com.
  void ask_for_shop() {
    add(site_job("default", {{.host = "shop.example.com"}}));
    settle();
    REQUIRE_FALSE(certificate().order);
    run(state.job(ingress::job_key(ingress::kProxyJob)), 80);
    settle();
  }
  void end_order(std::optional<ingress::Issued> issued, const std::string& output = "") {
    REQUIRE(certificate().order);
    const auto lego = run(state.job(ingress::job_key(certificate().order->job.text)), 21000);
    settle();
    REQUIRE(certificate().order->released);
    const auto reported = submit(server::ReportOrder{node->id,
                                                     node->secret_id,
                                                     lego->id,
                                                     "shop.example.com",
                                                     {.issued = std::move(issued), .sealed = {"key", "AAAA"}},
                                                     output});
    REQUIRE(reported.ok());
    settle();
  }
};

}  // namespace test::ingress_scene
