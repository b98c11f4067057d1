// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/absence.h"

#include <catch2/catch.hpp>

#include <functional>
#include <string>

#include "tests/support/builders.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

std::string faults(const std::string& type, const std::function<void(TaskGroup&)>& change) {
  auto built = JobBuilder().type(type).build();
  change(built.groups[0]);
  return multi_error(validate(built));
}

bool says(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("both spellings of what a lost node means say the same", "[model][disconnect]") {
  TaskGroup older, newer;
  older.max_client_disconnect = 1h;
  older.prevent_reschedule_on_lost = true;
  newer.disconnect =
      Disconnect{.lost_after = 1h, .stop_on_client_after = {}, .replace = false, .reconcile = {}};
  for (const auto* group : {&older, &newer}) {
    const auto wanted = absence(*group);
    CHECK(wanted.lost_after == 1h);
    CHECK_FALSE(wanted.replace);
    CHECK(wanted.stays == Stays::best_score);
    CHECK(wanted.forgives());
  }
  CHECK_FALSE(absence(TaskGroup{}).forgives());
}

TEST_CASE("what a group cannot want of a lost node is refused", "[model][disconnect]") {
  CHECK(says(faults("service", [](TaskGroup& g) { g.disconnect.emplace().lost_after = -1s; }),
             "lost_after cannot be a negative duration"));
  CHECK(says(faults("service", [](TaskGroup& g) { g.disconnect.emplace().reconcile = "newest"; }),
             "reconcile option is invalid: newest"));
  CHECK(says(faults("system", [](TaskGroup& g) { g.disconnect.emplace().stop_on_client_after = 1min; }),
             "stop_after can only be used with service or batch job types"));
  CHECK(says(faults("service",
                    [](TaskGroup& g) {
                      g.disconnect.emplace().lost_after = 1h;
                      g.disconnect->stop_on_client_after = 1min;
                    }),
             "Disconnect cannot be configured with both lost_after and stop_after"));
  CHECK(says(faults("service",
                    [](TaskGroup& g) {
                      g.disconnect.emplace().lost_after = 1h;
                      g.max_client_disconnect = 1h;
                    }),
             "using both lost_after and max_client_disconnect is not allowed"));
  CHECK(says(faults("service",
                    [](TaskGroup& g) {
                      g.max_client_disconnect = 1h;
                      g.stop_after_client_disconnect = 1h;
                    }),
             "both max_client_disconnect and stop_after_client_disconnect"));
  CHECK(says(faults("service", [](TaskGroup& g) { g.disconnect.emplace().lost_after = 1h; }), "0 errors"));
}

TEST_CASE("only work that ends can have a time limit", "[model][limit]") {
  CHECK(says(faults("service", [](TaskGroup& g) { g.max_run_duration = 1h; }),
             "Job type \"service\" does not allow max_run_duration"));
  CHECK(says(faults("batch", [](TaskGroup& g) { g.max_run_duration = 0s; }),
             "MaxRunDuration must be greater than zero"));
  CHECK(says(faults("batch", [](TaskGroup& g) { g.max_run_duration = 1h; }), "0 errors"));
}

TEST_CASE("cores, devices and arguments of plugins are checked", "[model][cores][devices]") {
  const auto resources = [](const std::function<void(Resources&)>& change) {
    return faults("service", [&](TaskGroup& g) { change(*g.tasks[0].resources); });
  };
  CHECK(says(resources([](Resources& r) { r.cores = -1; }), "cores value (-1) cannot be negative"));
  CHECK(says(resources([](Resources& r) { r.cores = 2; }), "not both"));
  CHECK(says(resources([](Resources& r) { r.cores = 2, r.cpu = 0; }), "0 errors"));
  CHECK(says(resources([](Resources& r) { r.devices = {R"([{"Name":"gpu","Count":0}])"}; }),
             "count must be at least 1"));
  CHECK(says(resources([](Resources& r) { r.devices = {R"([{"Count":1}])"}; }), "device name must be given"));
  CHECK(says(resources([](Resources& r) { r.devices = {R"([{"Name":"nvidia/gpu"}])"}; }), "0 errors"));
  const auto args = [](const std::string& cni) {
    return faults("service", [&](TaskGroup& g) {
      g.networks.emplace_back().mode = "bridge";
      g.networks[0].cni = {cni};
    });
  };
  CHECK(says(args(R"({"Args":{"a;b":"c"}})"), "invalid ';' character in CNI arg key \"a;b\""));
  CHECK(says(args(R"({"Args":{"a":"b;c"}})"), "invalid ';' character in CNI arg value \"b;c\""));
  CHECK(says(args(R"({"Args":["a"]})"), "network cni: "));
  CHECK(says(args(R"({"Args":{"a":"b"}})"), "0 errors"));
}
