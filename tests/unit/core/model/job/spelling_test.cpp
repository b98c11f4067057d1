// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/spelling.h"

#include <catch2/catch.hpp>

#include "core/model/job/connect/connect.h"
#include "core/sched/reconcile/changes.h"

namespace {

// One job file: as this program sends it, as the command of Nomad 1.11 does, and as its servers store it.
constexpr const char* kOwnSpelling = R"({"ID":"web","TaskGroups":[{"Name":"g","Consul":{},
  "Scaling":{"Max":3,"Type":"horizontal"},"Disconnect":{"LostAfter":9},
  "Networks":[{"DNS":{"Servers":["10.0.0.1"]},"DynamicPorts":[{"Label":"http"}]}],
  "Volumes":{"v":{"Type":"csi","MountOptions":{"FSType":"ext4"}}},
  "Services":[{"Name":"s","Connect":{"Native":true},"Checks":[{"CheckRestart":{"Limit":2}}]}],
  "Tasks":[{"Name":"t","Config":{"n":8,"labels":[{"b":"<","a":"1"}]},"Vault":{"Role":"r"},"Consul":{},
    "Artifacts":[{"GetterSource":"https://a/b"}],"CSIPluginConfig":{"ID":"p","Type":"node"},
    "Resources":{"Devices":[{"Name":"gpu","Affinities":[{"Operand":""}]}]}}]}]})";
constexpr const char* kCommandSpelling = R"({"ID":"web","TaskGroups":[{"Name":"g",
  "Consul":{"Namespace":"","Cluster":"","Partition":""},
  "Scaling":{"Min":null,"Max":3,"Policy":null,"Enabled":null,"Type":"horizontal","ID":""},
  "Disconnect":{"LostAfter":9,"Replace":null,"Reconcile":null},
  "Networks":[{"DNS":{"Servers":["10.0.0.1"],"Searches":null},"DynamicPorts":[{"Label":"http","HostNetwork":""}]}],
  "Volumes":{"v":{"Type":"csi","Sticky":false,"MountOptions":{"FSType":"ext4","MountFlags":null}}},
  "Services":[{"Name":"s","Connect":{"Native":true,"Gateway":null},
    "Checks":[{"CheckRestart":{"Limit":2,"Grace":null,"IgnoreWarnings":false}}]}],
  "Tasks":[{"Name":"t","Config":{"n":8,"labels":[{"a":"1","b":"\u003c"}]},
    "Vault":{"Policies":null,"Role":"r","Cluster":"","Env":true,"ChangeMode":"restart","ChangeSignal":null},
    "Consul":{"Namespace":"","Cluster":"","Partition":""},
    "Artifacts":[{"GetterSource":"https://a/b","Chown":false}],
    "CSIPluginConfig":{"ID":"p","Type":"node","MountDir":"","StagePublishBaseDir":"","HealthTimeout":0},
    "Resources":{"Devices":[{"Name":"gpu","Count":null,"Affinities":[{"Operand":"="}]}]}}]}]})";
constexpr const char* kServerSpelling =
    R"({"ID":"web","TaskGroups":[{"Name":"g","Consul":{"Cluster":"default"},
  "Scaling":{"Max":3,"Enabled":true,"Type":"horizontal","ID":"1f"},
  "Disconnect":{"LostAfter":9,"Replace":true,"Reconcile":"best_score"},
  "Networks":[{"DNS":{"Servers":["10.0.0.1"]},"DynamicPorts":[{"Label":"http","HostNetwork":"default"}]}],
  "Volumes":{"v":{"Type":"csi","Sticky":false,"MountOptions":{"FSType":"ext4"}}},
  "Services":[{"Name":"s","OnUpdate":"require_healthy","Connect":{"Native":true},
    "Checks":[{"OnUpdate":"require_healthy","CheckRestart":{"Limit":2,"Grace":1000000000}}]}],
  "Tasks":[{"Name":"t","Config":{"n":8.0,"labels":[{"a":"1","b":"<"}]},"LogConfig":{"Disabled":false},
    "Vault":{"Role":"r","Cluster":"default","ChangeSignal":"SIGHUP"},"Consul":{"Cluster":"default"},
    "Identity":{"Name":"default","Audience":["nomadproject.io"]},
    "Artifacts":[{"GetterSource":"https://a/b","GetterInsecure":false,"Chown":false}],
    "CSIPluginConfig":{"ID":"p","Type":"node","StagePublishBaseDir":"/local/csi","HealthTimeout":30000000000},
    "Resources":{"Devices":[{"Name":"gpu","Count":1,"Affinities":[{"Operand":"="}]}]}}]}]})";

core::model::Job spelt_job(const char* text) {
  auto job = core::model::job_from_api(core::json::parse(text).value().root()).value();
  core::model::canonicalize(job, "global");
  return job;
}

}  // namespace

TEST_CASE("another spelling of a job is no change", "[model][job]") {
  const auto stored = spelt_job(GENERATE(kOwnSpelling, kCommandSpelling, kServerSpelling));
  auto job = spelt_job(GENERATE(kOwnSpelling, kCommandSpelling, kServerSpelling));
  CHECK_FALSE(core::sched::needs_replacement(stored, job, "g"));
  core::model::keep_spelling(job, stored);
  CHECK(core::to_json(job) == core::to_json(stored));
}

TEST_CASE("a change survives beside another spelling", "[model][job]") {
  const auto stored = spelt_job(kCommandSpelling);
  auto job = spelt_job(kOwnSpelling);
  auto& task = job.groups[0].tasks[0];
  SECTION("a port") { job.groups[0].networks[0].dynamic_ports[0].host_network = "private"; }
  SECTION("a flag") { task.artifacts[0].chown = true; }
  SECTION("a default that is true") { task.vault = std::string(R"({"Role":"r","Env":false})"); }
  SECTION("an empty value of the user") { task.config["labels"] = {R"([{"a":"1","b":"<","c":""}])"}; }
  core::model::keep_spelling(job, stored);
  CHECK(core::sched::needs_replacement(stored, job, "g"));
  CHECK(job.groups[0].volumes == stored.groups[0].volumes);
}

TEST_CASE("an imported job loses the identity that its servers added without a restart", "[model][job]") {
  const auto file = spelt_job(kOwnSpelling);
  auto imported = spelt_job(kServerSpelling);
  auto& identity = imported.groups[0].tasks[0].identities.emplace_back();
  identity.name = "vault_default";
  CHECK_FALSE(core::sched::needs_replacement(imported, file, "g"));
  CHECK(core::sched::needs_replacement(file, imported, "g"));
  identity.file = true;
  CHECK(core::sched::needs_replacement(imported, file, "g"));
}

TEST_CASE("a weight that a file leaves out is 1", "[model][job]") {
  const auto stored = spelt_job(R"({"ID":"web","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t"}],
    "Services":[{"Name":"s","Weights":{"Passing":5,"Warning":1}}]}]})");
  auto job = stored;
  const auto warning = GENERATE(0, 2);
  job.groups[0].services[0].weights->warning = warning;
  core::model::keep_spelling(job, stored);
  CHECK(core::model::same_spec(job, stored) == (warning == 0));
}

TEST_CASE("Vault policies replace only a task that does not log in", "[model][job]") {
  auto stored = spelt_job(kServerSpelling);
  auto job = spelt_job(kOwnSpelling);
  job.groups[0].tasks[0].vault = std::string(R"({"Role":"r","Policies":["db"]})");
  CHECK(core::sched::needs_replacement(stored, job, "g"));
  stored.groups[0].tasks[0].identities.emplace_back().name = core::model::kVaultIdentity;
  CHECK_FALSE(core::sched::needs_replacement(stored, job, "g"));
  job.groups[0].tasks[0].vault = std::string(R"({"Role":"other","Policies":["db"]})");
  CHECK(core::sched::needs_replacement(stored, job, "g"));
}

TEST_CASE("an imported check with expose is what its file gives", "[model][job]") {
  const auto file = spelt_job(R"({"ID":"web","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t"}],
    "Networks":[{"Mode":"bridge"}],
    "Services":[{"Name":"s","PortLabel":"80","Connect":{"SidecarService":{}},
      "Checks":[{"Name":"c","Type":"http","Path":"/up","Expose":true}]}]}]})");
  const auto* const imported = R"({"ID":"web","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t"}],
    "Networks":[{"Mode":"bridge","DynamicPorts":[{"Label":"svc_s_ck_0a1b2c","To":-1}]}],
    "Services":[{"Name":"s","PortLabel":"80","Connect":{"SidecarService":{"Proxy":{"Expose":{"Paths":[
        {"Path":"/up","LocalPathPort":80,"ListenerPort":"svc_s_ck_0a1b2c"}]}}}},
      "Checks":[{"Name":"c","Type":"http","Path":"/up","Expose":true,"PortLabel":"svc_s_ck_0a1b2c"}]}]}]})";
  CHECK(core::sched::needs_replacement(spelt_job(imported), file, "g"));
  auto job = core::model::job_from_api(core::json::parse(imported).value().root()).value();
  CHECK(core::model::remove_generated_exposure(job.groups[0]));
  core::model::canonicalize(job, "global");
  CHECK_FALSE(core::sched::needs_replacement(job, file, "g"));
}
