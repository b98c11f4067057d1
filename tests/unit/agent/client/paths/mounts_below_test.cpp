// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/mounts_below.h"

#include <catch2/catch.hpp>

#include <sys/mount.h>
#include <unistd.h>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "tests/support/privileges.h"
#include "tests/support/skip.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;

TEST_CASE("What is mounted in a directory outlives it, also if it is of the same file system") {
  if (!test::is_privileged()) {
    test::skip("mounts need a privileged root");
    return;
  }
  test::TempDir dir;
  const auto storage = dir / "storage", tree = dir / "tree", where = dir / "tree/a volume";
  REQUIRE(posix::make_directories(storage, 0755).ok());
  REQUIRE(posix::make_directories(where, 0755).ok());
  REQUIRE(posix::replace_file(storage, "data", "kept", false).ok());
  REQUIRE(::mount(storage.c_str(), where.c_str(), nullptr, MS_BIND, nullptr) == 0);
  CHECK(is_mounted(where));
  CHECK_FALSE(is_mounted(tree));
  CHECK(mounts_below(tree).size() == 1);
  CHECK_FALSE(paths::remove_tree(tree).ok());
  CHECK(posix::exists(storage + "/data"));
  CHECK(detach_mounts(tree));
  CHECK_FALSE(is_mounted(where));
  CHECK(paths::remove_tree(tree).ok());
  CHECK(posix::exists(storage + "/data"));
}
