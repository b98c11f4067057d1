// SPDX-License-Identifier: MPL-2.0
// What `nomad operator client-state` and `nomad operator raft` read of an agent that does not run.
#include <catch2/catch.hpp>

#include "agent/run.h"
#include "store/client_state/client_db.h"
#include "store/env_posix.h"
#include "tests/support/temp_dir.h"

namespace {

std::string client_state(const test::TempDir& dir) {
  std::string out;
  const auto printed = agent::print_client_state(dir.path(), [&](std::string_view bytes) { out += bytes; });
  return printed.ok() ? out : "error: " + printed.error().detail;
}

}  // namespace

TEST_CASE("what a client has stored is printed without its secret", "[agent]") {
  test::TempDir dir;
  store::PosixEnv env;
  {
    auto db = store::client_state::ClientDb::open(env, dir / "client");
    REQUIRE(db.ok());
    REQUIRE(db->put_identity({"node-1", "hush"}).ok());
    REQUIRE(db->put_last_index(41).ok());
    REQUIRE(db->put_alloc("a", "j1", R"({"ID":"a"})").ok());
    REQUIRE(db->put_task_state("a", "web", R"({"State":"running"})").ok());
    CHECK_THAT(client_state(dir), Catch::Contains("is in use by process"));
  }
  CHECK(client_state(dir) == R"({"NodeID":"node-1","LastIndex":41,"Allocations":{"a":{"Alloc":{"ID":"a"},)"
                             R"("Tasks":{"web":{"State":{"State":"running"},"Handle":null}}}}})");
}

TEST_CASE("a directory without an agent's data is named", "[agent]") {
  test::TempDir dir;
  const auto ignore = [](std::string_view) {};
  CHECK_THAT(client_state(dir), Catch::Contains(dir.path() + "/client/state.db: no client state found"));
  for (const auto& tried :
       {agent::print_log(dir.path(), ignore), agent::print_server_state(dir.path(), ignore)}) {
    REQUIRE(!tried.ok());
    CHECK(tried.error().detail == dir.path() + "/server: the directory contains no Raft log of a server");
  }
  CHECK(agent::summarize_log(dir.path()).error().code == core::Errc::not_found);
}
