// SPDX-License-Identifier: MPL-2.0
// Accepted means done: whatever a job can say has its effect, is refused, or is named in a warning.
#include <catch2/catch.hpp>

#include <set>

#include "core/model/job/connect/connect.h"
#include "core/model/job/later.h"
#include "core/model/job/resources/csi.h"
#include "core/model/job/service.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/validation/warnings.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

template <class T>
constexpr bool kList = requires(T& v) {
  v.emplace_back();
  typename T::value_type;
}
&&!std::is_same_v<T, std::string>;
template <class T>
constexpr bool kOptional = requires(T& v) {
  v.has_value();
};

// The names that lead to every value a struct can hold.
template <class T>
void collect(const std::string& path, std::vector<std::string>& out) {
  if constexpr (HasFields<T>) {
    T sample{};
    each_field(sample, [&]<class Member>(const char* name, Member&) {
      collect<Member>(path.empty() ? name : path + "." + name, out);
    });
  } else if constexpr (kList<T> || kOptional<T>) {
    if constexpr (HasFields<typename T::value_type>) return collect<typename T::value_type>(path, out);
    out.push_back(path);
  } else {
    out.push_back(path);
  }
}

// Anything but what is there.
void change(std::string& v) { v += "x"; }
void change(JobId& v) { v.text += "x"; }
void change(bool& v) { v = !v; }
void change(std::int64_t& v) { v += 7; }
void change(std::uint64_t& v) { v += 7; }
void change(Index& v) { v.value += 7; }
void change(Duration& v) { v += 1min; }
void change(WallTime& v) { v.ns += 7; }
void change(JobStatus& v) { v = JobStatus::dead; }
void change(json::Raw& v) { v.text = R"({"Namespace":"x"})"; }
template <class E>
void change(Keyword<E>& v) {
  v = v.text() + "x";
}
template <class T>
void change(Verbatim<T>& v) {
  v = {R"({"Namespace":"x"})"};
}
void change(std::vector<std::string>& v) { v.emplace_back("x"); }
void change(std::vector<std::int64_t>& v) { v.push_back(7); }
void change(std::map<std::string, std::string>& v) { v["x"] = "x"; }
void change(std::map<std::string, json::Raw>& v) { v["x"] = {"1"}; }
void change(std::map<std::string, Volume>& v) { v["x"].type = "csi"; }

template <class T>
void change(T& v, std::string_view path) {
  if constexpr (HasFields<T>) {
    const auto name = path.substr(0, path.find('.'));
    each_field(v, [&](const char* field, auto& member) {
      if (name == field) change(member, path.substr(std::min(name.size() + 1, path.size())));
    });
  } else if constexpr (kList<T>) {
    if constexpr (HasFields<typename T::value_type>) {
      if (v.empty()) v.emplace_back();
      return change(v[0], path);
    } else {
      change(v);
    }
  } else if constexpr (kOptional<T>) {
    if (!v) v.emplace();
    change(*v, path);
  } else {
    change(v);
  }
}

// What is obeyed, each with tests of its own; and what servers write and no client decides.
const std::set<std::string> kObeyed = {
    "ID",
    "Name",
    "Region",
    "Type",
    "Priority",
    "AllAtOnce",
    "Datacenters",
    "Meta",
    "ParentID",
    "NomadTokenID",
    "Stop",
    "Status",
    "StatusDescription",
    "Stable",
    "Version",
    "SubmitTime",
    "CreateIndex",
    "ModifyIndex",
    "JobModifyIndex",
    "Spreads.Attribute",
    "TaskGroups.Spreads.Attribute",
    "TaskGroups.Name",
    "TaskGroups.Count",
    "TaskGroups.Meta",
    "TaskGroups.ShutdownDelay",
    "TaskGroups.EveryNode",
    "TaskGroups.RestartPolicy.UnhealthyAfter",
    "TaskGroups.Tasks.RestartPolicy.UnhealthyAfter",
    "TaskGroups.Tasks.MayComplete",
    "TaskGroups.StopAfterClientDisconnect",
    "TaskGroups.MaxClientDisconnect",
    "TaskGroups.PreventRescheduleOnLost",
    "TaskGroups.Disconnect.LostAfter",
    "TaskGroups.Disconnect.StopOnClientAfter",
    "TaskGroups.Disconnect.Replace",
    "TaskGroups.Update.Stagger",
    "TaskGroups.Update.MaxParallel",
    "TaskGroups.Update.MinHealthyTime",
    "TaskGroups.Update.HealthyDeadline",
    "TaskGroups.Update.ProgressDeadline",
    "TaskGroups.Update.AutoRevert",
    "TaskGroups.Update.Canary",
    "TaskGroups.Migrate.MaxParallel",
    "TaskGroups.Migrate.HealthCheck",
    "TaskGroups.Migrate.Surge",
    "TaskGroups.Migrate.MinHealthyTime",
    "TaskGroups.Migrate.HealthyDeadline",
    "TaskGroups.RestartPolicy.Attempts",
    "TaskGroups.RestartPolicy.Interval",
    "TaskGroups.RestartPolicy.Delay",
    "TaskGroups.RestartPolicy.RenderTemplates",
    "TaskGroups.ReschedulePolicy.Delay",
    "TaskGroups.ReschedulePolicy.MaxDelay",
    "TaskGroups.ReschedulePolicy.Interval",
    "TaskGroups.ReschedulePolicy.Unlimited",
    "TaskGroups.EphemeralDisk.Sticky",
    "TaskGroups.EphemeralDisk.Migrate",
    "TaskGroups.EphemeralDisk.SizeMB",
    "TaskGroups.Tasks.Name",
    "TaskGroups.Tasks.Driver",
    "TaskGroups.Tasks.User",
    "TaskGroups.Tasks.Config",
    "TaskGroups.Tasks.Env",
    "TaskGroups.Tasks.PushedImage",
    "TaskGroups.Tasks.Attachments.Name",
    "TaskGroups.Tasks.Meta",
    "TaskGroups.Tasks.KillTimeout",
    "TaskGroups.Tasks.KillSignal",
    "TaskGroups.Tasks.Leader",
    "TaskGroups.Tasks.ShutdownDelay",
    "TaskGroups.Tasks.Vault",
    "TaskGroups.Tasks.LogConfig.MaxFiles",
    "TaskGroups.Tasks.LogConfig.MaxFileSizeMB",
    "TaskGroups.Tasks.LogConfig.Disabled",
    "TaskGroups.Tasks.RestartPolicy.Attempts",
    "TaskGroups.Tasks.RestartPolicy.Interval",
    "TaskGroups.Tasks.RestartPolicy.Delay",
    "TaskGroups.Tasks.RestartPolicy.RenderTemplates",
    "TaskGroups.Tasks.Resources.CPU",
    "TaskGroups.Tasks.Resources.MemoryMB",
    // sched/ports.h and, inside the task, client/env_ports.h
    "Device",
    "CIDR",
    "IP",
    "MBits",
    "Label",
    "Value",
    "To",
    "HostNetwork",
    "Count",
    "DNS",
};

// Of the default identity and of the others: agent/client/identities, and the claims in core/server.
const std::set<std::string> kObeyedOfIdentity = {"Name",     "Audience", "Env",        "File",
                                                 "Filepath", "TTL",      "ChangeMode", "ChangeSignal"};

// agent/client/services: instance.cpp, checker.cpp, check_rules.cpp and mesh.cpp.
const std::set<std::string> kObeyedOfService = {"Name",
                                                "TaskName",
                                                "PortLabel",
                                                "AddressMode",
                                                "Address",
                                                "Provider",
                                                "Tags",
                                                "CanaryTags",
                                                "Meta",
                                                "CanaryMeta",
                                                "OnUpdate",
                                                "Connect",
                                                "Ingress.Host",
                                                "Ingress.TCPPort",
                                                "Checks.Name",
                                                "Checks.Type",
                                                "Checks.Interval",
                                                "Checks.Timeout",
                                                "Checks.InitialStatus",
                                                "Checks.TaskName",
                                                "Checks.SuccessBeforePassing",
                                                "Checks.FailuresBeforeCritical",
                                                "Checks.OnUpdate",
                                                "Checks.CheckRestart"};
// consul_messages.cpp
const std::set<std::string> kObeyedInConsul = {"TaggedAddresses",   "Identity.Audience",
                                               "Weights.Passing",   "Weights.Warning",
                                               "EnableTagOverride", "Checks.FailuresBeforeWarning",
                                               "Checks.Notes"};
// probe.cpp and consul_messages.cpp, by the type of the check.
const std::map<std::string, std::set<std::string>> kObeyedOfCheck = {
    {"tcp", {"PortLabel", "AddressMode"}},
    {"http",
     {"PortLabel", "AddressMode", "Path", "Protocol", "Method", "Body", "Header", "TLSSkipVerify",
      "TLSServerName"}},
    {"grpc", {"PortLabel", "AddressMode", "GRPCService", "GRPCUseTLS", "TLSSkipVerify", "TLSServerName"}},
    {"script", {"Command", "Args", "FromImage", "NoWarning", "StartPeriod"}}};

bool obeyed(const std::string& path) {
  if (path.starts_with("Update."))
    return true;  // canonicalize() gives it to the groups, whose members are judged
  if (path.starts_with("Secrets.") || path.starts_with("TaskGroups.Secrets."))
    return true;                                                                // and these to tasks
  if (path.starts_with("UI.") || path.starts_with("VersionTag.")) return true;  // only shown
  for (const std::string identity : {"TaskGroups.Tasks.Identity.", "TaskGroups.Tasks.Identities."})
    if (path.starts_with(identity)) return kObeyedOfIdentity.contains(path.substr(identity.size()));
  const auto network = path.find("Networks.");
  return kObeyed.contains(network == std::string::npos ? path : path.substr(path.rfind('.') + 1));
}

Judgement judged(const std::string& job) {
  const auto document = json::parse(job);
  REQUIRE(document.ok());
  return judge_members(document->root());
}

}  // namespace

TEST_CASE("whatever a job can say is obeyed, refused or warned of", "[model][job][effects]") {
  std::vector<std::string> paths;
  collect<Job>("", paths);
  REQUIRE(paths.size() > 150);
  const auto usual = JobBuilder().port("http").update(1, 30s).build();
  REQUIRE(validate(usual).empty());
  REQUIRE(warnings(usual).empty());
  for (const auto& path : paths) {
    auto job = usual;
    change(job, path);
    const bool told = !validate(job).empty() || !warnings(job).empty() || !check_place(job, {}).ok() ||
                      !check_pool(job, nullptr).ok();
    INFO(path << (told ? " is obeyed, and complained of" : " has no effect, and nobody says so"));
    if (!told) CHECK(obeyed(path));
  }
}

// The walk above adds a service without a name, which is refused whatever else it says. This one begins with
// a valid service.
TEST_CASE("whatever a service can say is obeyed, refused or warned of", "[model][job][effects]") {
  const std::string type = GENERATE("tcp", "http", "grpc", "script");
  const bool native = GENERATE(false, true);
  const std::string provider = native && type != "grpc" ? "nomad" : "consul";
  auto usual = JobBuilder().port("http").build();
  auto& service = usual.groups[0].services.emplace_back();
  service.name = "shop";
  service.port_label = "http";
  service.provider = provider;
  auto& check = service.checks.emplace_back();
  check.type = type;
  check.interval = check.timeout = 1s;
  if (type == "http") check.path = "/";
  if (type == "script") check.command = "true";
  REQUIRE(validate(usual).empty());
  REQUIRE(warnings(usual).empty());
  std::vector<std::string> paths;
  collect<Service>("", paths);
  REQUIRE(paths.size() > 40);
  for (const auto& path : paths) {
    auto job = usual;
    change(job.groups[0].services[0], path);
    const bool told = !validate(job).empty() || !warnings(job).empty();
    const bool acts =
        kObeyedOfService.contains(path) || (provider == "consul" && kObeyedInConsul.contains(path)) ||
        (path.starts_with("Checks.") && kObeyedOfCheck.at(type).contains(path.substr(path.find('.') + 1)));
    CAPTURE(provider, type, path);
    CHECK((told || acts));
    if (acts) CHECK((warnings(job).empty() || !validate(job).empty()));
  }
}

TEST_CASE("the change_mode of an identity that is never renewed causes a warning", "[model][job][effects]") {
  auto job = JobBuilder().build();
  auto& identity = job.groups[0].tasks[0].identities.emplace_back();
  identity.name = "api";
  identity.change_mode = "restart";
  identity.file = true;
  identity.ttl = 1h;
  CHECK(warnings(job).empty());
  SECTION("without a ttl") { identity.ttl = {}; }
  SECTION("without env and file") { identity.file = false; }
  REQUIRE(warnings(job).size() == 1);
  CHECK(warnings(job)[0].find("change_mode of identity \"api\" has no effect") != std::string::npos);
}

TEST_CASE("members that would change where or how a job runs are refused", "[model][job][effects]") {
  const auto job = GENERATE(R"({"MaxRunDuration":5000000000})", R"({"Disconnect":{"LostAfter":1000000000}})",
                            R"({"taskgroups":[{"tasks":[{"schedule":{"Cron":{"Start":"0"}}}]}]})",
                            R"({"TaskGroups":[{"Tasks":[{"Resources":{"NUMA":{"Affinity":"require"}}}]}]})");
  CAPTURE(job);
  CHECK(judged(job).refused.size() == 1);
}

TEST_CASE("members that change nothing are taken without a word", "[model][job][effects]") {
  const auto job = GENERATE(
      R"({"NodePool":"default"})", R"({"NodePool":"gpu"})", R"({"NodePool":""})",
      R"({"NodePool":null,"UI":null,"VersionTag":{"Name":"a"}})",
      R"({"TaskGroups":[{"MaxClientDisconnect":null,"PreventRescheduleOnLost":false,"Tasks":[{"Actions":null,"Identity":{"Name":"default","Audience":["nomadproject.io"],"Env":false}}]}]})",
      R"({"Constraints":[{"LTarget":"a","RTarget":"b","Hard":true,"Weight":0}],"Migrate":{"MaxParallel":1}})",
      R"({"TaskGroups":[{"Services":[{"Id":"","CheckRestart":{"Limit":3}}],"Tasks":[{"LogConfig":{"Enabled":true}}]}]})");
  CAPTURE(job);
  const auto found = judged(job);
  CHECK(found.refused.empty());
  CHECK(found.warnings.empty());
}

TEST_CASE("other unknown members are named with their place", "[model][job][effects]") {
  CHECK(judged(R"({"Datacentres":["a"]})").warnings ==
        std::vector<std::string>{"Datacentres is unknown and has no effect"});
  CHECK(judged(R"({"TaskGroups":[{},{"Tasks":[{"Resources":{"SecretsMB":5}}]}]})").warnings ==
        std::vector<std::string>{"TaskGroups[1].Tasks[0].Resources.SecretsMB has no effect in this release"});
  const auto without_effect =
      GENERATE(R"({"Constraints":[{"Hard":false}]})", R"({"Constraints":[{"Weight":50}]})",
               R"({"TaskGroups":[{"Services":[{"Id":"web-1"}]}]})",
               R"({"TaskGroups":[{"Tasks":[{"LogConfig":{"Enabled":false}}]}]})");
  CAPTURE(without_effect);
  CHECK(judged(without_effect).warnings.size() == 1);
}

TEST_CASE("who registers a service that names no provider is told", "[model][job][effects]") {
  auto job = JobBuilder().build();
  auto& service = job.groups[0].services.emplace_back();
  service.name = "shop";
  CHECK(validate(job).empty());
  REQUIRE(warnings(job).size() == 1);
  CHECK(warnings(job)[0].find("names no provider: it is registered in Consul on nodes with Consul, and "
                              "natively on other nodes") != std::string::npos);
  service.provider = GENERATE("consul", "nomad");
  CHECK(warnings(job).empty());
}

TEST_CASE("what only Consul keeps of a service has no effect in the cluster's own catalogue",
          "[model][job][effects]") {
  auto job = JobBuilder().build();
  auto& service = job.groups[0].services.emplace_back();
  service.name = "shop";
  service.tagged_addresses = {{"wan", "192.0.2.1"}};
  service.weights = ServiceWeights{};
  service.checks.emplace_back().failures_before_warning = 2;
  service.provider = "consul";
  CHECK(warnings(job).empty());
  service.provider = "nomad";
  CHECK(warnings(job).size() == 3);
}

TEST_CASE("a system job may have canaries and revert itself, but no pause between nodes",
          "[model][job][effects]") {
  auto job = JobBuilder().type("system").build();
  job.groups[0].reschedule_policy.reset();
  auto& update = job.groups[0].update.emplace();
  update.max_parallel = 1;
  update.canary = 20;
  update.auto_promote = update.auto_revert = true;
  update.health_check = "manual";
  canonicalize(job, "global");
  CHECK(validate(job).empty());
  CHECK(warnings(job).empty());
  job.groups[0].update->stagger = 1min;
  REQUIRE(warnings(job).size() == 1);
  CHECK(warnings(job)[0].find("update stagger has no effect") != std::string::npos);
  job.groups[0].update->max_parallel = 0;
  CHECK_THAT(warnings(job).at(0), Catch::Contains("no effect with max_parallel = 0"));
}

TEST_CASE("a zero byte is refused wherever a program would get it", "[model][job]") {
  auto job = JobBuilder().build();
  auto& task = job.groups[0].tasks[0];
  const std::string zero("a\0b", 3);
  SECTION("in an argument") { task.config["args"] = {R"(["keep\u0000this"])"}; }
  SECTION("in the environment") { task.env["A"] = zero; }
  SECTION("in the name of a variable") { task.env[zero] = "a"; }
  SECTION("in metadata") { job.meta["a"] = zero; }
  CHECK(multi_error(validate(job)).find("must not contain a zero byte") != std::string::npos);
}

TEST_CASE("an escaped backslash in front of u0000 is no zero byte", "[model][job]") {
  auto job = JobBuilder().build();
  job.groups[0].tasks[0].config["args"] = {R"(["keep\\u0000this"])"};
  CHECK(validate(job).empty());
}
