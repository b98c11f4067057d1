// SPDX-License-Identifier: MPL-2.0
#include "agent/client/disk_survey.h"

#include <catch2/catch.hpp>

TEST_CASE("the writable layer of a container is that of its root, if it has a path", "[usage]") {
  using agent::client::upper_directory_in;
  const std::string other = "9 8 0:7 / /data rw - overlay overlay rw,lowerdir=/a,upperdir=/b,workdir=/c\n";
  CHECK(
      upper_directory_in(
          other + "8 1 0:6 / / rw master:3 - overlay overlay rw,lowerdir=/l,upperdir=/x/diff,workdir=/w\n") ==
      "/x/diff");
  CHECK(upper_directory_in("8 1 0:6 / / rw - overlay overlay rw,lowerdir=4,upperdir=5,workdir=6\n").empty());
  CHECK(upper_directory_in("8 1 8:1 /vfs/dir/1 / rw - ext4 /dev/sda1 rw\n" + other).empty());
}
