// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "agent/driver_faults.h"

namespace {

using Catch::Contains;

// The group has the port "http", and the task has the port "own" and a template "site.conf".
struct JudgedJob {
  explicit JudgedJob(const std::string& options, const std::string& driver = "docker") {
    auto& group = job.groups.emplace_back();
    group.name = "g";
    group.networks.emplace_back().dynamic_ports.emplace_back().label = "http";
    auto& task = group.tasks.emplace_back();
    task.name = "t";
    task.driver = driver;
    task.config =
        *core::from_json<std::map<std::string, core::json::Raw>>(R"({"image":"a",)" + options + "}");
    task.resources.emplace().networks.emplace_back().dynamic_ports.emplace_back().label = "own";
    task.templates.emplace_back().destination = "./site.conf";
  }
  std::string faults() const {
    const auto found = agent::start_faults(job);
    return found.empty() ? "" : found.front().option + " | " + found.front().sentence;
  }
  std::string warnings() const {
    std::string out;
    for (const auto& warning : agent::job_warnings(job)) out += warning + "\n";
    return out;
  }

  core::model::Job job;
};

}  // namespace

TEST_CASE("an unknown port label is an error where every node would refuse it", "[driver]") {
  const std::string driver = GENERATE("docker", "podman", "oci");
  for (const char* right : {R"("ports":["http"])", R"("ports":["${meta.port}"])", R"("port_map":{"own":80})"})
    CHECK(JudgedJob(right, driver).faults().empty());
  for (const std::string label : {"htpp", "8000:8000", "own"}) {
    const JudgedJob wrong(R"("ports":[")" + label + "\"]", driver);
    CHECK_THAT(wrong.faults(), Catch::StartsWith("ports | ") && Contains(label));
    CHECK(agent::driver_faults(wrong.job).empty());
  }
  CHECK_THAT(JudgedJob(R"("port_map":{"http":80})", driver).faults(), Contains("use \"ports\""));
}

TEST_CASE("an unknown port label is a warning where nodes ignore it", "[driver]") {
  JudgedJob bridged(R"("ports":["htpp"])");
  bridged.job.groups[0].networks[0].mode = core::model::NetworkMode::bridge;
  for (const auto& one : {bridged, JudgedJob(R"("ports":["htpp"],"network_mode":"host")")}) {
    CHECK(one.faults().empty());
    CHECK_THAT(one.warnings(), Contains("htpp"));
  }
}

TEST_CASE("a source that looks like a named volume gets a warning", "[driver]") {
  for (const char* source : {"pgdata", "data-${NOMAD_ALLOC_INDEX}"})
    CHECK_THAT(JudgedJob(R"("volumes":[")" + std::string(source) + ":/x\"]").warnings(),
               Contains(source) && Contains("does not outlive the allocation"));
  for (const char* source :
       {"local", "alloc/data", "/srv", ".", "./pgdata", "site.conf", "${NOMAD_ALLOC_DIR}"})
    CHECK(JudgedJob(R"("volumes":[")" + std::string(source) + ":/x\"]").warnings().empty());
  CHECK(JudgedJob(R"("volumes":["pgdata:/x"],"volume_driver":"local")").warnings().empty());
}

TEST_CASE("an unknown driver and the address of docker0 get a warning", "[driver]") {
  CHECK_THAT(JudgedJob(R"("tty":true)", "dokcer").warnings(), Contains("did you mean \"docker\"?"));
  CHECK_THAT(JudgedJob(R"("args":["http://172.17.0.1:8500"])").warnings(), Contains("docker0"));
  CHECK(JudgedJob(R"("args":["172.17.0.12"])").warnings().empty());
  JudgedJob resolving(R"("tty":true)");
  resolving.job.groups[0].networks[0].dns = {R"({"Servers":["172.17.0.1"]})"};
  CHECK_THAT(resolving.warnings(), Contains("docker0"));
}
