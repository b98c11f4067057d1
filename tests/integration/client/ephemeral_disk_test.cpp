// SPDX-License-Identifier: MPL-2.0
// The data of an allocation when it is replaced: `ephemeral_disk { sticky migrate }`.
#include <catch2/catch.hpp>

#include <filesystem>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

// Notes its start and, a moment after the signal, its end in both directories that are kept.
std::string diary(const std::string& id, const std::string& disk, const std::string& word) {
  return group_job(id, "service",
                   "ephemeral_disk {\n" + disk +
                       "\n}\nupdate { min_healthy_time = \"10ms\" }\n"
                       "migrate { min_healthy_time = \"10ms\" }\n" +
                       shell_task("t", "raw_exec",
                                  "note() { echo $1 | tee -a local/diary >>$NOMAD_ALLOC_DIR/data/diary; }; "
                                  "trap 'sleep 0.2; note ended; exit' INT TERM; note " +
                                      word + "; echo began; while :; do sleep 0.05; done"));
}

// Waits until an allocation of the job other than `old` has begun, and returns its id.
std::string next_begun(const Agent& agent, const std::string& job, const std::string& old = "") {
  std::string alloc;
  REQUIRE(await([&] {
    alloc = newest_alloc(agent, job);
    return alloc != old &&
           agent.get("/v1/client/fs/cat/" + alloc + "?path=alloc/logs/t.stdout.0").body == "began\n";
  }));
  return alloc;
}

}  // namespace

TEST_CASE("a new version of a job gets the data of the old one only if its disk is sticky",
          "[integration][tasks]") {
  DevNode node;
  for (const bool sticky : {true, false}) {
    const std::string job = sticky ? "sticky" : "plain", disk = sticky ? "sticky = true" : "";
    run_job(node.agent, diary(job, disk, "first"));
    const auto old = next_begun(node.agent, job);
    run_job(node.agent, diary(job, disk, "second"));
    const auto fresh = node.dir(next_begun(node.agent, job, old));
    for (const auto* file : {"/alloc/data/diary", "/t/local/diary"})
      CHECK(text_of_file(fresh + file) == (sticky ? "first\nended\nsecond\n" : "second\n"));
  }
}

TEST_CASE("the data of a migrating disk follows its allocation from a draining node",
          "[integration][tasks]") {
  namespace fs = std::filesystem;
  DevNode first;
  run_job(first.agent, diary("mover", "sticky = true\nmigrate = true", "began"));
  const auto old = next_begun(first.agent, "mover");
  std::string large;
  for (int i = 0; large.size() < 10'000'000; ++i) large += std::to_string(i) + "\n";
  const auto from = first.dir(old) + "/alloc/data";
  fs::create_directories(from + "/a b/empty");
  fs::permissions(first.data.file("alloc/" + old + "/alloc/data/a b/large", large), fs::perms(0750));
  fs::create_symlink("a b/large", from + "/link");

  ExtraClient second(first);
  REQUIRE(first.agent.cli({"node", "drain", "-enable", "-yes", "-detach", node_id_of(first.agent)}).code ==
          0);
  const auto to = second.data.path() + "/alloc/" + next_begun(first.agent, "mover", old);
  INFO(alloc_status(first.agent, "mover"));
  for (const auto* file : {"/alloc/data/diary", "/t/local/diary"})
    CHECK(text_of_file(to + file) == "began\nended\nbegan\n");
  CHECK((text_of_file(to + "/alloc/data/a b/large") == large));
  CHECK(fs::status(to + "/alloc/data/a b/large").permissions() == fs::perms(0750));
  CHECK(fs::is_directory(to + "/alloc/data/a b/empty"));
  CHECK(fs::read_symlink(to + "/alloc/data/link") == "a b/large");
}
