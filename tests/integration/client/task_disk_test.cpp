// SPDX-License-Identifier: MPL-2.0
// A disk that fills up while an artifact or an image is fetched.
#include <catch2/catch.hpp>

#include <filesystem>

#include "tests/integration/harness/container_engine.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/small_disk.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

// A job whose task is tried twice.
std::string persistent(const std::string& id, const std::string& task) {
  auto job = group_job(id, "batch", "ephemeral_disk { size = 10 }\n" + task);
  return job.replace(job.find("attempts = 0"), 12, "attempts = 1\n  delay = \"10ms\"");
}

constexpr const char* kSmallLogs = "logs {\n max_files = 1\n max_file_size = 1\n}\n";

}  // namespace

TEST_CASE("an artifact that does not fit on the disk fails its task alone, and leaves nothing behind",
          "[integration][artifacts][disk]") {
  const SmallDisk disk(32);
  if (skipped(disk.missing())) return;
  const Directory site;
  std::filesystem::resize_file(site.file("large", ""), 40'000'000);
  std::filesystem::resize_file(site.file("fitting", ""), 20'000'000);
  const auto address = "127.0.0.1:" + std::to_string(free_ports().http);
  const OtherProcess server({"/bin/busybox", "httpd", "-f", "-p", address, "-h", site.path()});
  REQUIRE(await([&] { return run({"curl", "-sfI", "http://" + address + "/large"}).code == 0; }));
  const auto fetching = [&](const std::string& file) {
    return persistent(
        file, shell_task("t", "raw_exec", "true",
                         kSmallLogs + ("artifact { source = \"http://" + address + "/" + file + "\" }")));
  };
  const DevNode node("alloc_dir = \"" + disk.path() + "/alloc\"\ngc_disk_usage_threshold = 100");
  run_job(node.agent, persistent("beside", shell_task("t", "raw_exec", "exec sleep 1000", kSmallLogs)));
  REQUIRE(reaches(node.agent, "beside", "running"));

  run_job(node.agent, fetching("large"));
  REQUIRE(reaches(node.agent, "large", "failed"));
  CHECK_THAT(alloc_status(node.agent, "large"),
             Contains("o space left on device") && Contains("Total Restarts = 1"));
  run_job(node.agent, fetching("fitting"));
  CHECK(reaches(node.agent, "fitting", "complete"));
  CHECK_THAT(alloc_status(node.agent, "beside"),
             Contains("is \"running\"") && Contains("Total Restarts = 0"));
}

TEST_CASE("an image that does not fit on the engine's disk fails its task, and is pulled when there is room",
          "[integration][docker][disk]") {
  auto& engine = shared_engine();
  if (skipped(engine.missing())) return;
  engine.start_registry(5104, false);
  const std::string image = "127.0.0.1:5104/large:1";
  engine.docker(
      {"run", "--name", "large", "busy:1", "dd", "if=/dev/urandom", "of=/large", "bs=1k", "count=500"});
  engine.docker({"commit", "large", image});
  engine.docker({"rm", "large"});
  engine.docker({"push", image});
  engine.docker({"rmi", image});
  auto task = shell_task("t", "docker", "test -s /large", kSmallLogs);
  task.replace(task.find("busy:1"), 6, image);
  const DevNode node("", engine.config());

  engine.cramp_downloads(true);
  run_job(node.agent, persistent("cramped", task));
  const bool failed = reaches(node.agent, "cramped", "failed");
  engine.cramp_downloads(false);
  CHECK(failed);
  CHECK_THAT(alloc_status(node.agent, "cramped"), Contains("Failed to pull " + image) &&
                                                      Contains("no space left on device") &&
                                                      Contains("Total Restarts = 1"));
  run_job(node.agent, persistent("roomy", task));
  CHECK(reaches(node.agent, "roomy", "complete"));
}
