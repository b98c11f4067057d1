// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/home_cluster.h"

#include <catch2/catch.hpp>

#include <filesystem>

#include "store/env_posix.h"
#include "tests/support/temp_dir.h"

using agent::client::HomeCluster;

namespace {

const net::uv::Address kServer{"127.0.0.1", 4647};

struct Home {
  HomeCluster open(HomeCluster::OwnServer own_server = {}) {
    auto home = HomeCluster::open(env, directory.path(), std::move(own_server), {});
    REQUIRE(home.ok());
    return std::move(*home);
  }
  store::PosixEnv env;
  test::TempDir directory;
};

}  // namespace

TEST_CASE("a client belongs to the first cluster that takes it in, also after a restart", "[client][home]") {
  Home h;
  auto home = h.open();
  CHECK(home.id().empty());
  CHECK(home.judge(kServer, "c1", {}).ok());
  CHECK(home.judge(kServer, "c2", {}).ok());
  CHECK(home.judge(kServer, "", {}).ok());
  home.joined("");  // a server without a cluster
  CHECK(home.id().empty());
  home.joined("c1");
  const bool restarted = GENERATE(false, true);
  if (restarted) home = h.open();
  CHECK(home.id() == "c1");
  CHECK(home.judge(kServer, "c1", {}).ok());
  CHECK_FALSE(home.judge(kServer, "", {}).ok());
  const auto refused = home.judge(kServer, "c2", {});
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().detail ==
        "this client belongs to cluster c1, and the server at 127.0.0.1:4647 to cluster c2; if the client is "
        "meant to "
        "move there, remove " +
            (h.directory / "cluster-id"));
  home.joined("c2");
  CHECK(home.id() == "c1");
}

TEST_CASE("a client moves to another cluster when its id is removed", "[client][home]") {
  Home h;
  auto home = h.open();
  home.joined("c1");
  std::filesystem::remove(h.directory / "cluster-id");
  CHECK(home.judge(kServer, "c2", {}).ok());
  CHECK(home.id() == "c2");
  CHECK_FALSE(home.judge(kServer, "c1", {}).ok());
  CHECK(h.open().id() == "c2");
}

TEST_CASE("a new client belongs where the server on its agent does", "[client][home]") {
  Home h;
  auto home = h.open([] { return "c2"; });
  CHECK(home.judge(kServer, "c2", {}).ok());
  CHECK_FALSE(home.judge(kServer, "c1", {}).ok());
  home.joined("c1");
  CHECK(h.open().id().empty());
  home.joined("c2");
  CHECK(h.open().id() == "c2");
}

TEST_CASE("a client does not follow the server on its agent into an empty cluster", "[client][home]") {
  Home h;
  h.open().joined("c1");
  auto home = h.open([] { return "c2"; });
  CHECK_FALSE(home.judge(kServer, "c2", {}).ok());
  CHECK(home.judge(kServer, "c1", {}).ok());
  std::filesystem::remove(h.directory / "cluster-id");
  CHECK(home.judge(kServer, "c2", {}).ok());
  CHECK(h.open().id() == "c2");
}
