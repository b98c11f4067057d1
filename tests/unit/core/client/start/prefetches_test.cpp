// SPDX-License-Identifier: MPL-2.0
// Which steps a prefetch rehearses, and which of their failures count.
#include "core/client/start/prefetches.h"

#include <catch2/catch.hpp>

#include "core/model/job/properties.h"

using namespace core;
using client::Prefetches;
using client::StartStep;

namespace {

struct Prefetching {
  Prefetching() {
    auto& group = job.groups.emplace_back();
    group.name = "g";
    group.tasks.emplace_back().name = "t";
    task().driver = "docker";
    task().config["image"] = {R"("app:1")"};
    old.task_group = "g";
    old.job = std::make_shared<const model::Job>(job);
    job.job_modify_index = {7};
  }
  model::Task& task() { return job.groups[0].tasks[0]; }

  // The step `stuck` is never answered.
  std::vector<StartStep> run(std::optional<StartStep> stuck = {}) {
    std::vector<StartStep> steps;
    out = machine.step(client::Prefetch{std::make_shared<const model::Allocation>(old)}, {});
    out = machine.step(Prefetches::Replied{out.started.at(0).id, {std::make_shared<const model::Job>(job)}},
                       {});
    for (client::Now now{}; out.ended.empty();) {
      const auto call = out.started.at(0);
      steps.push_back(std::get<Prefetches::Rehearse>(call.request).what);
      if (steps.back() == stuck) now.at = machine.next_deadline().value();
      out = steps.back() == stuck ? machine.step(client::Woke{}, now)
                                  : machine.step(Prefetches::Replied{call.id, {Prefetches::Outcome{}}}, now);
    }
    return steps;
  }

  model::Job job;
  model::Allocation old;
  Prefetches machine;
  Prefetches::Output out;
};

}  // namespace

TEST_CASE("a prefetch gets tokens and secrets only for downloads that name them", "[client][prefetch]") {
  Prefetching p;
  SECTION("none does") {
    p.task().config["image"] = {R"("app:${NOMAD_META_version}-${attr.cpu.arch}")"};
    p.task().config["args"] = {R"(["${PASSWORD}"])"};
    CHECK(p.run() == std::vector{StartStep::driver});
  }
  SECTION("the login does") {
    p.task().config["auth"] = {R"([{"password":"${PASSWORD}"}])"};
    CHECK(p.run() ==
          std::vector{StartStep::tokens, StartStep::secrets, StartStep::templates, StartStep::driver});
  }
  SECTION("an artifact does") {
    p.task().artifacts.emplace_back().source = "https://files.example/a?key=${secret.files.key}";
    CHECK(p.run() ==
          std::vector{StartStep::tokens, StartStep::secrets, StartStep::artifacts, StartStep::driver});
  }
  SECTION("a prestart task may make the artifact") {
    p.task().artifacts.emplace_back().source = "https://files.example/a";
    p.task().lifecycle = model::Lifecycle{"prestart", false};
    CHECK(p.run() == std::vector{StartStep::driver});
  }
  CHECK(p.out.ended.at(0).outcome.job_modify_index == 7);
  CHECK(p.out.ended.at(0).outcome.error.empty());
}

TEST_CASE("a prefetch checks the ports of a Compose service, unless its old container may hold them",
          "[client][prefetch]") {
  Prefetching p;
  p.job.meta[model::kProjectMeta] = "shop";
  auto& network = p.job.groups[0].networks.emplace_back();
  network.mode = model::NetworkMode::cluster;
  network.reserved_ports = {{.label = "tcp_80", .value = 80, .host_ip = "0.0.0.0"}};
  SECTION("the old one is in the host's network") { CHECK(p.run() == std::vector{StartStep::driver}); }
  SECTION("the old one publishes its ports") {
    auto before = p.job;
    before.job_modify_index = {6};
    p.old.job = std::make_shared<const model::Job>(before);
    CHECK(p.run() == std::vector{StartStep::driver, StartStep::permission});
  }
}

TEST_CASE("a missing secret fails a prefetch unless the new version has other rights", "[client][prefetch]") {
  Prefetching p;
  p.task().config["auth"] = {R"([{"password":"${secret.login.word}"}])"};
  const bool same_rights = GENERATE(true, false);
  if (!same_rights) p.task().vault = {"{}"};
  CHECK(p.run(StartStep::secrets).back() == StartStep::secrets);
  CHECK(p.out.ended.at(0).outcome.error.empty() == !same_rights);
  CHECK(p.out.dropped.size() == 2);
}
