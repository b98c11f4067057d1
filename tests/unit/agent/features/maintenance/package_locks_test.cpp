// SPDX-License-Identifier: MPL-2.0
#include "agent/features/maintenance/package_locks.h"

#include <fcntl.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <filesystem>

#include "tests/support/temp_dir.h"

TEST_CASE("a reboot and dpkg exclude each other", "[maintenance]") {
  using agent::maintenance::lock_packages;
  using agent::maintenance::package_manager_runs;
  const test::TempDir root;
  CHECK(lock_packages(root.path()).ok());
  std::filesystem::create_directories(root.path() + "/var/lib/dpkg");
  const auto path = root.path() + "/var/lib/dpkg/" + GENERATE("lock", "lock-frontend");
  const net::uv::Descriptor dpkg(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  CHECK_FALSE(package_manager_runs(root.path()));
  {
    const auto locks = lock_packages(root.path());
    REQUIRE(locks.ok());
    CHECK(package_manager_runs(root.path()));
    CHECK(::lockf(dpkg.number(), F_TLOCK, 0) != 0);
  }
  REQUIRE(::lockf(dpkg.number(), F_TLOCK, 0) == 0);
  CHECK(lock_packages(root.path()).error().code == core::Errc::busy);
}
