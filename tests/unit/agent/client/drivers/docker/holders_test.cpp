// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/holders.h"

#include <sys/stat.h>
#include <sys/wait.h>

#include <catch2/catch.hpp>

#include <cstdlib>
#include <fstream>

#include "tests/support/temp_dir.h"

using namespace agent::client::docker;

TEST_CASE("the holder's image has one program, which this machine runs", "[driver][docker]") {
  const auto archive = holder_archive();
  REQUIRE_FALSE(archive.empty());
  test::TempDir dir;
  std::ofstream(dir / "image.tar", std::ios::binary) << archive;
  REQUIRE(std::system(("tar -C " + dir.path() + " -xf " + (dir / "image.tar")).c_str()) == 0);
  // There is no name space at /net: it says so by its exit code, instead of staying.
  CHECK(WEXITSTATUS(std::system((dir / "hold").c_str())) == 1);
}
