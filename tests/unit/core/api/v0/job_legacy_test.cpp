// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/job/job.h"
#include "core/model/job/later.h"
#include "core/model/job/service.h"
#include "core/model/job/usual_update.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

Result<Job> read(const std::string& json) {
  const auto document = json::parse(json);
  REQUIRE(document.ok());
  return job_from_api(document->root());
}

}  // namespace

TEST_CASE("a job as a v0.1.2 client sends it is read whole", "[model][job][v0.1.2]") {
  auto job =
      read(R"({"Region":"global","ID":"old1","Name":"old1","Type":"service","Priority":50,"AllAtOnce":false,
   "Datacenters":["dc1"],"Constraints":[{"Hard":true,"LTarget":"$attr.kernel.name","RTarget":"linux",
   "Operand":"=","Weight":0},{"Hard":false,"LTarget":"$attr.arch","RTarget":"s390","Operand":"=","Weight":50}],
   "TaskGroups":[{"Name":"g","Count":1,"Constraints":[{"Hard":false,"LTarget":"a","RTarget":"b"}],"Tasks":[{"Name":"t",
   "Driver":"exec","Config":{"command":"/bin/sleep","args":"3600"},"Constraints":[{"Hard":false},{"LTarget":"x","RTarget":"y"}],
   "Env":null,"Resources":{"CPU":20,"MemoryMB":16,"DiskMB":0,"IOPS":0,"Networks":[{"Public":false,"CIDR":"",
   "ReservedPorts":[12345],"DynamicPorts":["http"],"MBits":1}]},"Meta":null}],"Meta":null}],"Meta":null,
   "Status":"","StatusDescription":"","CreateIndex":0,"ModifyIndex":0})");
  REQUIRE(job.ok());
  REQUIRE(job->constraints.size() == 1);
  CHECK(job->constraints[0].rtarget == "linux");
  CHECK(job->groups[0].constraints.empty());
  const auto& task = job->groups[0].tasks[0];
  REQUIRE(task.constraints.size() == 1);
  CHECK(task.constraints[0].ltarget == "x");
  CHECK(task.config.at("args").text == "\"3600\"");
  REQUIRE(task.resources->networks.size() == 1);
  CHECK(task.resources->networks[0].reserved_ports[0].value == 12345);
  CHECK(task.resources->networks[0].dynamic_ports[0].label == "http");
  canonicalize(*job, "global");
  CHECK(validate(*job).empty());
}

TEST_CASE("policies at job level reach every group that has none", "[model][job]") {
  const auto job =
      read(R"({"ID":"a","Migrate":{"MaxParallel":4},"Reschedule":{"Delay":60000000000,"Attempts":2},
    "TaskGroups":[{"Name":"g"},{"Name":"h","Migrate":{"MaxParallel":1},"ReschedulePolicy":{"Attempts":7}}]})");
  REQUIRE(job.ok());
  CHECK(job->groups[0].migrate->max_parallel == 4);
  CHECK(job->groups[0].reschedule_policy->attempts == 2);
  CHECK(job->groups[1].migrate->max_parallel == 1);
  CHECK(job->groups[1].reschedule_policy->attempts == 7);
  CHECK(job->groups[1].reschedule_policy->delay == 60s);
}

TEST_CASE("what a client leaves open in an update block gets a default, and a zero stays", "[model][job]") {
  auto job = read(R"({"ID":"a","TaskGroups":[
    {"Name":"open","Update":{"Stagger":null,"MaxParallel":null,"HealthCheck":null,"HealthyDeadline":120000000000,
     "ProgressDeadline":0,"MinHealthyTime":null,"Canary":null,"AutoRevert":true}},
    {"Name":"zero","Update":{"MaxParallel":0,"HealthCheck":null}},{"Name":"none","Update":null}]})");
  REQUIRE(job.ok());
  canonicalize(*job, "global");
  const auto& open = *job->groups[0].update;
  CHECK(open == UpdateStrategy{.stagger = 30s,
                               .max_parallel = 1,
                               .health_check = "checks",
                               .min_healthy_time = 10s,
                               .healthy_deadline = 2min,
                               .progress_deadline = 0s,
                               .auto_revert = true});
  CHECK(job->groups[1].update.value().max_parallel == 0);
  CHECK_FALSE(job->groups[2].update);
}

TEST_CASE("max_parallel = 0 alone turns deployments off, and a block of zeros does not", "[model][job]") {
  const auto deploys = [](const std::string& update) {
    auto job = read(R"({"ID":"a","TaskGroups":[{"Name":"g"}],"Update":)" + update + "}").value();
    canonicalize(job, "global");
    return update_of(job, job.groups[0]).has_value();
  };
  CHECK_FALSE(deploys(R"({"MaxParallel":0})"));
  CHECK_FALSE(deploys(R"({"MaxParallel":0,"Stagger":null})"));
  CHECK(deploys(R"({"MaxParallel":0,"Stagger":0})"));
}

TEST_CASE("a group's update block is read over the job's", "[model][job]") {
  const auto job = read(R"({"ID":"a","Update":{"MaxParallel":3,"AutoRevert":true,"HealthCheck":null},
    "TaskGroups":[{"Name":"g","Update":{"MaxParallel":null,"Canary":2}}]})");
  REQUIRE(job.ok());
  CHECK(job->groups[0].update->max_parallel == 3);
  CHECK(job->groups[0].update->auto_revert);
  CHECK(job->groups[0].update->canary == 2);
}

TEST_CASE("an identity that a client does not name is the default one", "[model][job]") {
  auto job = read(R"({"ID":"a","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"exec",
    "Identity":{"Name":"","Env":true}}]}]})");
  REQUIRE(job.ok());
  canonicalize(*job, "global");
  CHECK(job->groups[0].tasks[0].identity->variable() == "NOMAD_TOKEN");
  CHECK(validate(*job).empty());
}

TEST_CASE("a service's restart policy reaches every check that has none", "[model][job]") {
  const auto job = read(R"({"ID":"a","TaskGroups":[
    {"Name":"g","Services":[{"Name":"s","CheckRestart":{"Limit":3},"Checks":[{"Type":"tcp"},{"CheckRestart":{"Limit":7}}]}],
     "Tasks":[{"Name":"t","Services":[{"Name":"u","CheckRestart":{"Limit":5},"Checks":[{"Type":"tcp"}]}]}]}]})");
  REQUIRE(job.ok());
  const auto limit = [](const ServiceCheck& check) { return check_restart(check)->value().limit; };
  const auto& group = job->groups[0];
  CHECK(limit(group.services[0].checks[0]) == 3);
  CHECK(limit(group.services[0].checks[1]) == 7);
  CHECK(limit(group.tasks[0].services[0].checks[0]) == 5);
}

TEST_CASE("a list that is given twice is refused, whichever is read", "[model][job]") {
  const auto* const lists = GENERATE(R"("Constraints":[],"ID":"a","Constraints":[{"LTarget":"x"}])",
                                     R"("Constraints":[{"LTarget":"x"}],"ID":"a","Constraints":[])",
                                     R"("TaskGroups":[],"ID":"a","TaskGroups":[{"Name":"g"}])",
                                     R"("TaskGroups":[{"Services":[],"Name":"g","Services":[{"Name":"s"}]}])",
                                     R"("TaskGroups":[{"Tasks":[],"Name":"g","Tasks":[{"Name":"t"}]}])");
  const auto text = "{\"Name\":\"a\"," + std::string(lists) + "}";
  CAPTURE(text);
  const auto job = read(text);
  const auto document = json::parse(text);
  CHECK((!job.ok() || !judge_members(document->root()).refused.empty()));
}

TEST_CASE("what only servers write is not taken from a client", "[model][job]") {
  const auto job =
      read(R"({"ID":"a","Status":"running","CreateIndex":7,"SubmitTime":5,"JobModifyIndex":9,"Stop":true})");
  REQUIRE(job.ok());
  CHECK(job->status == JobStatus::pending);
  CHECK(job->create_index == Index{0});
  CHECK(!job->submit_time.set());
  CHECK(job->stop);
  CHECK(job->job_modify_index == Index{9});
}

TEST_CASE("a job of the wrong shape is refused with its place", "[model][job]") {
  const auto [text, part] = GENERATE(table<std::string, std::string>({
      {R"([])", "expected an object"},
      {R"({"ID":5})", "ID: "},
      {R"({"Priority":"high"})", "Priority: "},
      {R"({"TaskGroups":[{"Tasks":[{"Resources":{"CPU":1.5}}]}]})",
       "TaskGroups: [0]: Tasks: [0]: Resources: CPU"},
      {R"({"Migrate":[]})", "Migrate: "},
  }));
  const auto job = read(text);
  REQUIRE(!job.ok());
  CAPTURE(job.error().detail);
  CHECK(job.error().detail.find(part) != std::string::npos);
}

TEST_CASE("a partial update block replaces one allocation at a time, unless a 0 is given", "[model][job]") {
  const auto parallel = [](const std::string& of_job, const std::string& of_group) {
    auto job = read(R"({"ID":"a","Type":"service","Update":)" + of_job +
                    R"(,"TaskGroups":[{"Name":"g","Update":)" + of_group + "}]}");
    REQUIRE(job.ok());
    canonicalize(*job, "global");
    return job->groups[0].update ? job->groups[0].update->max_parallel : -1;
  };
  const std::string partial = R"({"MaxParallel":null,"MinHealthyTime":1000000000})";
  CHECK(parallel("null", partial) == 1);
  CHECK(parallel(partial, "null") == 1);
  CHECK(parallel(R"({"MaxParallel":3})", partial) == 3);
  CHECK(parallel(partial, R"({"MaxParallel":2})") == 2);
  CHECK(parallel("null", R"({"MaxParallel":0,"MinHealthyTime":1000000000})") == 0);
  CHECK(parallel("null", R"({"Stagger":0,"MaxParallel":0})") == -1);
  CHECK(parallel("null", "null") == -1);
}

TEST_CASE("a healthy time of 0 that was given stays", "[model][job]") {
  auto job =
      read(R"({"ID":"a","Type":"service","Update":{"MaxParallel":2,"ProgressDeadline":60000000000},)"
           R"("TaskGroups":[{"Name":"g","Update":{"Stagger":null,"MaxParallel":null,"HealthCheck":null,)"
           R"("MinHealthyTime":0,"HealthyDeadline":null,"ProgressDeadline":null}}]})");
  REQUIRE(job.ok());
  canonicalize(*job, "global");
  const auto& update = *job->groups[0].update;
  CHECK(update.min_healthy_time == Duration::zero());
  CHECK(update.healthy_deadline == std::chrono::minutes(5));
  CHECK(update.progress_deadline == std::chrono::minutes(1));
  CHECK(update.max_parallel == 2);
}

TEST_CASE("an identity without a name is the default one", "[model][job]") {
  auto job = read(R"({"ID":"a","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"exec",)"
                  R"("Identity":{"Name":"","Env":true}}]}]})");
  REQUIRE(job.ok());
  canonicalize(*job, "global");
  CHECK(job->groups[0].tasks[0].identity->name == "default");
  CHECK(validate(*job).empty());
}
