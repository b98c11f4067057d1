// SPDX-License-Identifier: MPL-2.0
// Options that later releases of Nomad brought to groups, networks and resources.
#include "core/model/job/resources/device.h"
#include "tests/unit/core/jobspec/jobs.h"

using namespace test::jobspec;
using namespace std::chrono_literals;

TEST_CASE("a group says what becomes of it on a node that is not heard of", "[jobspec][disconnect]") {
  const auto job = parsed(R"(job "j" {
    group "g" {
      max_run_duration = "2h"
      disconnect {
        lost_after = "1h"
        replace    = false
        reconcile  = "keep_original"
      }
      network {
        mode = "bridge"
        cni {
          args = { "vlan" = "7" }
        }
      }
    }
    group "old" {
      max_client_disconnect      = "10m"
      prevent_reschedule_on_lost = true
    }
  })");
  const auto& group = job.groups.at(0);
  CHECK(group.max_run_duration == core::Duration(2h));
  REQUIRE(group.disconnect);
  CHECK(group.disconnect->lost_after == 1h);
  CHECK(group.disconnect->replace == false);
  CHECK_FALSE(group.disconnect->stop_on_client_after);
  CHECK(group.disconnect->reconcile == "keep_original");
  const auto args = core::model::cni_args_of(group.networks.at(0));
  REQUIRE(args.ok());
  CHECK(args->at("vlan") == "7");
  CHECK(job.groups.at(1).max_client_disconnect == core::Duration(10min));
  CHECK(job.groups.at(1).prevent_reschedule_on_lost);
}

TEST_CASE("a task asks for cores and devices", "[jobspec][cores][devices]") {
  const auto task = task_with(R"(resources {
    cores = 2
    device "nvidia/gpu" {
      count = 3
      constraint {
        attribute = "${device.attr.memory}"
        operator  = ">="
        value     = "16 GiB"
      }
    }
  })");
  CHECK(task.resources->cores == 2);
  const auto devices = core::model::device_requests(*task.resources);
  REQUIRE(devices.ok());
  REQUIRE(devices->size() == 1);
  CHECK(devices->at(0).name == "nvidia/gpu");
  CHECK(devices->at(0).count == 3);
  CHECK(devices->at(0).constraints.at(0).ltarget == "${device.attr.memory}");
}

TEST_CASE("a job describes itself, and its tasks have actions", "[jobspec][action]") {
  const auto job = parsed(R"(job "j" {
    ui {
      description = "greets"
      link {
        label = "Manual"
        url   = "https://example.com"
      }
    }
    group "g" {
      task "t" {
        driver = "exec"
        action "greet" {
          command = "echo"
          args    = ["hello"]
        }
      }
    }
  })");
  REQUIRE(job.ui);
  CHECK(job.ui->description == "greets");
  CHECK(job.ui->links.at(0).url == "https://example.com");
  const auto& action = job.groups.at(0).tasks.at(0).actions.at(0);
  CHECK(action.name == "greet");
  CHECK(action.command == "echo");
  CHECK(action.args == std::vector<std::string>{"hello"});
}

TEST_CASE("a misplaced unsupported key is still known when the block is finished", "[jobspec]") {
  const auto error = test::jobspec::refusal(R"(job "j" { task "t" { max_run_duration = "1h" "?" = 1 } })");
  CHECK_THAT(error, Catch::Contains(", max_run_duration, may_complete, "));
}
