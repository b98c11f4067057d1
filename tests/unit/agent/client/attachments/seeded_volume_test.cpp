// SPDX-License-Identifier: MPL-2.0
// Where a volume has the record of its seeding.
#include "agent/client/attachments/seeded_volume.h"

#include <catch2/catch.hpp>

#include <sys/xattr.h>

#include <filesystem>

#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "tests/unit/agent/client/rig.h"

namespace {

core::model::SeedRecord record_of_files(int count) {
  core::model::SeedRecord out;
  for (int n = 0; n < count; ++n)
    out.base["./" + std::to_string(n)] = {core::hex(core::sha256(std::to_string(n))), 0644};
  return out;
}

}  // namespace

TEST_CASE("the record of a seeding is no file of the volume, unless it is large", "[seeding]") {
  const test::TempDir temporary;
  const std::string top = temporary / "volume";
  std::filesystem::create_directory(top);
  const bool has_attributes = ::setxattr(top.c_str(), "user.note", "a", 1, 0) == 0;
  const auto root = agent::client::paths::open_root(top).value();
  agent::client::SeededVolume volume(root.number());
  for (const int count : {2, 500, 50}) {
    REQUIRE(volume.store(record_of_files(count)).ok());
    CHECK(volume.record() == record_of_files(count));
    CHECK(std::filesystem::is_empty(top) == (has_attributes && count <= 50));
  }

  // As release 0.6 stores it, also after a move from a newer node.
  const auto earlier = record_of_files(3);
  REQUIRE(agent::client::posix::replace_file(top, core::model::kSeedRecordFile, core::to_json(earlier), false)
              .ok());
  CHECK(volume.record() == earlier);
  REQUIRE(volume.hide_record().ok());
  CHECK(volume.record() == earlier);
  CHECK(std::filesystem::is_empty(top) == has_attributes);
}
