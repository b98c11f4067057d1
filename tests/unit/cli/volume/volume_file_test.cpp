// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "cli/volume/volume_file.h"
#include "tests/support/printers.h"

using cli::bytes_in;

namespace {

core::Result<cli::VolumeFile> parse_volume(const std::string& text, const std::string& name) {
  TRY(auto parsed, cli::parse_volume(text, name));
  return std::get<cli::VolumeFile>(std::move(parsed));
}

}  // namespace

TEST_CASE("a volume file says what a volume is to be", "[cli][csi]") {
  const auto volume = parse_volume(R"(
    id = "db"
    name = "database"
    type = "csi"
    plugin_id = "disks"
    capacity_min = "10GiB"
    capacity_max = "20G"
    capability {
      access_mode = "single-node-writer"
      attachment_mode = "file-system"
    }
    capability {
      access_mode = "single-node-reader-only"
      attachment_mode = "file-system"
    }
    mount_options { fs_type = "ext4" mount_flags = ["noatime"] }
    topology_request {
      required { topology { segments { zone = "a" } } }
    }
    secrets { key = "xyzzy" }
    parameters { type = "ssd" }
  )",
                                   "volume.hcl");
  INFO((volume.ok() ? std::string() : volume.error().detail));
  REQUIRE(volume.ok());
  CHECK(volume->id == "db");
  CHECK(volume->ns.empty());
  CHECK(volume->capacity_min == 10LL << 30);
  CHECK(volume->capacity_max == 20'000'000'000);
  CHECK(volume->capabilities.size() == 2);
  CHECK(volume->mount_options->mount_flags == std::vector<std::string>{"noatime"});
  CHECK(volume->requested_topologies->required.at(0).segments.at("zone") == "a");
  CHECK(volume->secrets.at("key") == "xyzzy");
}

TEST_CASE("a volume file that says something else is refused with its place", "[cli][csi]") {
  const auto refused = [](const std::string& text) {
    const auto volume = parse_volume(text, "v.hcl");
    return volume.ok() ? std::string() : volume.error().detail;
  };
  CHECK_THAT(refused("id = \"a\"\ncolour = \"red\""), Catch::Contains("v.hcl:2"));
  CHECK_THAT(refused("type = \"tape\""), Catch::Contains("unknown volume type \"tape\""));
  CHECK_THAT(refused("capacity_min = \"much\""), Catch::Contains("\"much\" is not a size"));
}

TEST_CASE("sizes are in bytes, or in units of either kind", "[cli][csi]") {
  CHECK(bytes_in("1048576").value() == 1048576);
  CHECK(bytes_in("1.5 KiB").value() == 1536);
  CHECK(bytes_in("2TB").value() == 2'000'000'000'000);
  CHECK_FALSE(bytes_in("-1").ok());
  CHECK_FALSE(bytes_in("10 XB").ok());
  CHECK_FALSE(bytes_in("").ok());
}

TEST_CASE("a file of type host describes a directory on a node", "[cli][volumes]") {
  const auto parsed = cli::parse_volume(R"(
    name = "data"
    type = "host"
    plugin_id = "mkdir"
    node_pool = "big"
    capacity_min = "1GiB"
    capability {
      access_mode = "single-node-single-writer"
      attachment_mode = "file-system"
    }
    constraint {
      attribute = "${attr.kernel.name}"
      value = "linux"
    }
    parameters { mode = "0750" }
  )",
                                        "volume.hcl");
  INFO((parsed.ok() ? std::string() : parsed.error().detail));
  REQUIRE(parsed.ok());
  const auto& volume = std::get<core::model::DynamicHostVolume>(*parsed);
  CHECK(volume.name == "data");
  CHECK(volume.plugin_id == "mkdir");
  CHECK(volume.node_pool == "big");
  CHECK(volume.capacity_min == 1LL << 30);
  CHECK(volume.capabilities.at(0).access_mode == "single-node-single-writer");
  CHECK(volume.constraints.at(0).ltarget == "${attr.kernel.name}");
  CHECK(volume.parameters.at("mode") == "0750");
  CHECK_FALSE(cli::parse_volume("type = \"host\"\nsecrets { a = \"b\" }", "v.hcl").ok());
}
