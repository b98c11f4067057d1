// SPDX-License-Identifier: MPL-2.0
#include "agent/foreign_data.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>

#include "tests/support/temp_dir.h"

namespace {

// Why an agent does not start on a data directory with these files; empty if it does.
std::string refusal_of(const std::vector<std::string>& files, bool bolt = true) {
  const test::TempDir data;
  for (const auto& file : files) {
    std::filesystem::create_directories(std::filesystem::path(data / file).parent_path());
    std::ofstream(data / file) << (bolt ? std::string(16, '\0') + "\xed\xda\x0c\xed"
                                        : "SQLite format 3 ....");
  }
  agent::config::Config config;
  config.data_dir = data.path();
  config.client.enabled = true;
  agent::config::complete(config);
  const auto own = agent::refuse_foreign_data(config);
  return own.ok() ? "" : own.error().detail.substr(data.path().size() + 1);
}

}  // namespace

TEST_CASE("the directories of HashiCorp Nomad are recognised", "[agent][data_dir]") {
  const std::string file = GENERATE("server/raft/raft.db", "server/raft/wal", "client/state.db",
                                    "client/client-id", "alloc/a1/alloc/logs/.web.stdout.fifo");
  CHECK_THAT(refusal_of({file}), Catch::StartsWith(file + " belongs to HashiCorp Nomad"));
}

TEST_CASE("our own directories open, whatever HashiCorp Nomad or a task has left in them",
          "[agent][data_dir]") {
  CHECK(refusal_of({}) == "");
  CHECK(refusal_of({"server/log/1.seg", "server/raft/raft.db", "client/state.db", "client/client-id",
                    "alloc/a1/alloc/logs/.web.stdout.fifo"},
                   false) == "");
}
