// SPDX-License-Identifier: MPL-2.0
#include "agent/driver_faults.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"

namespace {

core::model::Job job_with(const std::string& driver, const std::string& config) {
  core::model::Job job;
  job.groups.emplace_back().name = "g";
  auto& task = job.groups[0].tasks.emplace_back();
  task.name = "t";
  task.driver = driver;
  task.config = *core::from_json<std::map<std::string, core::json::Raw>>(config);
  return job;
}

std::vector<std::string> faults_of(const std::string& driver, const std::string& config) {
  return agent::driver_faults(job_with(driver, config));
}

}  // namespace

TEST_CASE("an option that a task's driver does not know is found before the job is taken", "[driver]") {
  using Texts = std::vector<std::string>;
  CHECK(faults_of("raw_exec", R"({"command":"a","args":["b"]})").empty());
  CHECK(faults_of("raw_exec", R"({"comand":"a"})") ==
        Texts{R"(Task group g: Task t: raw_exec config: unknown option "comand"; did you mean "command"?)"});
  CHECK(faults_of("exec", R"({"command":"a","pid_mode":"host","cap_add":["all"]})").empty());
  CHECK(faults_of("exec", R"({"command":"a","image":"b"})") ==
        Texts{R"(Task group g: Task t: exec config: unknown option "image")"});
  CHECK(faults_of("java", R"({"jar_path":"a","jvm_options":["-Xmx1m"]})").empty());
  CHECK(faults_of("java", R"({"jar":"a"})").size() == 1);
  CHECK(faults_of("qemu", R"({"image_path":"a","port_map":{"ssh":22}})").empty());
  CHECK(faults_of("qemu", R"({"image":"a"})").size() == 1);
  CHECK(faults_of("somebody-elses", R"({"anything":"a"})").empty());
}

TEST_CASE("a value that no node could start a task with is found, although servers accept the job",
          "[driver]") {
  const auto [driver, config, option, why] =
      GENERATE(table<std::string, std::string, std::string, std::string>(
          {{"raw_exec", R"({"args":["a"]})", "command", "is missing"},
           {"exec", R"({"command":""})", "command", "is missing"},
           {"exec", R"({"command":["a"]})", "command", "must be a string"},
           {"exec", R"({"command":"a","args":[{"b":1}]})", "args", "must be a list of strings"},
           {"exec", R"({"command":"a","args":"'b"})", "args", "a quote is not closed"},
           {"exec", R"({"command":"a","work_dir":"local"})", "work_dir", "must be an absolute path"},
           {"exec", R"({"command":"a","ipc_mode":"shared"})", "ipc_mode", "must be \"private\" or \"host\""},
           {"exec", R"({"command":"a","cap_drop":["fly"]})", "cap_drop", "unknown capability \"fly\""},
           {"raw_exec", R"({"command":"a","oom_score_adj":1001})", "oom_score_adj", "from 0 to 1000"},
           {"java", R"({"class_path":"a"})", "jar_path", "or \"class\" must be given"},
           {"java", R"({"class":"a","class_path":["b"]})", "class_path", "must be a string"},
           {"qemu", R"({})", "image_path", "is missing"},
           {"qemu", R"({"image_path":"a","graceful_shutdown":"yes"})", "graceful_shutdown", "true or false"},
           {"qemu", R"({"image_path":"a","port_map":[{"ssh":"any"}]})", "port_map", "is not a port"}}));
  CAPTURE(config);
  const auto faults = agent::start_faults(job_with(driver, config));
  REQUIRE(faults.size() == 1);
  CHECK(faults[0].option == option);
  CHECK_THAT(faults[0].sentence, Catch::Contains(why));
  CHECK(faults_of(driver, config).empty());
}

TEST_CASE("values of process drivers may be weakly typed, or be known only on the node", "[driver]") {
  const auto [driver, config] = GENERATE(table<std::string, std::string>(
      {{"raw_exec", R"({"command":"sleep","args":[5,true,1.5],"oom_score_adj":"10","work_dir":null})"},
       {"raw_exec", R"({"command":"${meta.x}","args":"-c 'a b'","oom_score_adj":"${meta.y}"})"},
       {"exec", R"({"command":7,"args":[],"work_dir":"${NOMAD_TASK_DIR}/a","pid_mode":"${meta.x}"})"},
       {"exec", R"({"command":"a","ipc_mode":"","cap_add":["CAP_NET_RAW","${meta.x}"],"cap_drop":"all"})"},
       {"java", R"({"class":"A","jvm_options":"-Xmx1m -Xms1m"})"},
       {"qemu", R"({"image_path":"a","graceful_shutdown":"true","guest_agent":0,"port_map":[{"a":"22"}]})"},
       {"qemu", R"({"image_path":"a","port_map":[]})"},
       {"somebody-elses", R"({"command":[]})"}}));
  CAPTURE(config);
  CHECK(agent::start_faults(job_with(driver, config)).empty());
}
