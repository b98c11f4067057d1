// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/volume_plugins.h"

#include <catch2/catch.hpp>

#include <sys/stat.h>

#include "agent/client/posix.h"
#include "agent/features/volumes/client/volume_disk.h"
#include "core/features/volumes/client/copies.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;

namespace {

struct PluginFolder {
  test::TempDir dir;
  core::Logger log;
  VolumePlugins plugins{{.volumes = dir / "volumes", .plugins = dir / "plugins", .reserved = {dir / "own"}},
                        std::chrono::milliseconds(300)};

  VolumeDisk disk{
      {.volumes = dir / "volumes", .plugins = dir / "plugins", .reserved = {}}, dir / "records", log};
  core::client::volumes::Copies copies{disk, core::WallTime{1'800'000'000'000'000'000}};

  PluginFolder() {
    for (const auto* name : {"plugins", "own"}) REQUIRE(posix::make_directories(dir / name, 0755).ok());
  }
  void write(const std::string& name, const std::string& script) const {
    REQUIRE(posix::replace_file(dir / "plugins", name, "#!/bin/sh\n" + script, false).ok());
    REQUIRE(::chmod((dir / ("plugins/" + name)).c_str(), 0755) == 0);
  }
  // The error of a volume that the plugin does not make.
  std::string refused(const std::string& plugin, std::map<std::string, std::string> parameters = {}) const {
    auto volume = test::dynamic_host_volume(1);
    volume.plugin_id = plugin;
    volume.parameters = std::move(parameters);
    const auto made = plugins.make(volume);
    return made.ok() ? std::string() : made.error().detail;
  }
};

}  // namespace

TEST_CASE("mkdir makes a directory with the wanted mode, which goes to the trash with its data",
          "[client][volumes]") {
  PluginFolder f;
  auto volume = test::dynamic_host_volume(1);
  volume.parameters = {{"mode", "0750"}};
  const auto made = f.plugins.make(volume);
  REQUIRE(made.ok());
  struct stat info {};
  REQUIRE(::stat(made->path.c_str(), &info) == 0);
  CHECK((info.st_mode & 07777) == 0750);
  REQUIRE(posix::replace_file(made->path, "file", "kept", false).ok());
  CHECK(f.plugins.make(volume).value().path == made->path);
  CHECK(posix::read_file(made->path + "/file").value() == "kept");
  REQUIRE(f.copies.remove(volume).ok());
  CHECK_FALSE(posix::exists(made->path));
  CHECK(f.copies.remove(volume).ok());
  CHECK(posix::read_file(f.disk.trash().value().at(0).path + "/file").value() == "kept");
  volume.host_path = made->path;
  CHECK_THAT(f.plugins.make(volume).error().detail, Catch::Contains("is gone"));
  CHECK_FALSE(posix::exists(made->path));
}

TEST_CASE("mkdir refuses what it does not know", "[client][volumes]") {
  const PluginFolder f;
  CHECK_THAT(f.refused("mkdir", {{"mode", "rwx"}}), Catch::Contains("is not an octal mode"));
  CHECK_THAT(f.refused("mkdir", {{"uid", "root"}}), Catch::Contains("is not a number"));
  CHECK_THAT(f.refused("mkdir", {{"size", "1"}}), Catch::Contains("no parameter \"size\""));
}

TEST_CASE("a program makes volumes by what its environment says", "[client][volumes]") {
  PluginFolder f;
  f.write("folders", R"(
echo "this is not an answer" >&2
case $1 in
  fingerprint) echo '{"version": "1.2.3"}' ;;
  create)
    mkdir -p "$DHV_VOLUMES_DIR/$DHV_VOLUME_NAME-$DHV_CAPACITY_MIN_BYTES"
    printf '{"path": "%s", "bytes": 4096}' "$DHV_VOLUMES_DIR/$DHV_VOLUME_NAME-$DHV_CAPACITY_MIN_BYTES" ;;
  delete) rmdir "$DHV_CREATED_PATH" ;;
esac)");
  f.write("broken", "exit 1");
  CHECK(f.plugins.versions(f.log) ==
        std::map<std::string, std::string>{{"folders", "1.2.3"}, {"mkdir", "0.0.1"}});
  auto volume = test::dynamic_host_volume(1);
  volume.plugin_id = "folders";
  volume.capacity_min = 1000;
  const auto made = f.plugins.make(volume);
  INFO((made.ok() ? std::string() : made.error().detail));
  REQUIRE(made.ok());
  CHECK(made->path == f.dir / "volumes/data-1000");
  CHECK(made->capacity == 4096);
  volume.host_path = made->path;
  REQUIRE(f.copies.remove(volume).ok());
  CHECK_FALSE(posix::exists(made->path));
  volume.capacity_min = 5000;
  CHECK_THAT(f.plugins.make(volume).error().detail, Catch::Contains("less than capacity_min"));
}

TEST_CASE("a program that fails, hangs or answers nonsense gets one sentence", "[client][volumes]") {
  PluginFolder f;
  f.write("says", "echo '{\"error\": \"no space in the group\"}'; exit 1");
  f.write("fails", "echo 'lvcreate: not found' >&2; exit 127");
  f.write("hangs", "sleep 600");
  f.write("hides", "exec >&- 2>&-; sleep 600");
  f.write("babbles", "echo done");
  f.write("silent", "true");
  f.write("strays", "echo \"{\\\"path\\\": \\\"$DHV_PLUGIN_DIR/../own\\\"}\"");
  CHECK(f.refused("says") == "host volume plugin \"says\": no space in the group");
  CHECK(f.refused("fails") == "host volume plugin \"fails\" ended with code 127: lvcreate: not found");
  CHECK_THAT(f.refused("hangs"), Catch::EndsWith("timed out after 300ms"));
  CHECK_THAT(f.refused("hides"), Catch::EndsWith("timed out after 300ms"));
  CHECK_THAT(f.refused("babbles"), Catch::StartsWith("host volume plugin \"babbles\" returned invalid JSON"));
  CHECK(f.refused("silent") == "host volume plugin \"silent\" returned no path for the volume");
  CHECK_THAT(f.refused("strays"), Catch::EndsWith("the agent has its own files there"));
  CHECK(f.refused("missing") == "this node has no host volume plugin \"missing\"");
  CHECK(f.refused("../own/x") == "this node has no host volume plugin \"../own/x\"");
}

TEST_CASE("an agent that stops does not wait for a program that hangs", "[client][volumes]") {
  PluginFolder f;
  f.write("hangs", "sleep 600");
  f.plugins = VolumePlugins({.volumes = f.dir / "volumes", .plugins = f.dir / "plugins", .reserved = {}});
  const VolumePlugins of_worker = f.plugins;
  of_worker.leave();
  const auto begin = std::chrono::steady_clock::now();
  CHECK_FALSE(f.refused("hangs").empty());
  CHECK(std::chrono::steady_clock::now() - begin < std::chrono::seconds(30));
}

TEST_CASE("a registered directory has to be there, and is not the agent's", "[client][volumes]") {
  PluginFolder f;
  auto volume = test::dynamic_host_volume(1);
  volume.plugin_id.clear();
  const auto refused = [&](const std::string& path) {
    volume.host_path = path;
    const auto made = f.plugins.make(volume);
    return made.ok() ? std::string() : made.error().detail;
  };
  REQUIRE(posix::make_directories(f.dir / "mine", 0755).ok());
  CHECK(refused(f.dir / "mine").empty());
  CHECK_THAT(refused(f.dir / "none"), Catch::Contains("No such file"));
  CHECK_THAT(refused(f.dir / "own"), Catch::Contains("the agent has its own files there"));
  CHECK_THAT(refused("/"), Catch::Contains("the agent has its own files there"));
  REQUIRE(posix::make_directories(f.dir / "volumes/kept", 0755).ok());
  CHECK(refused(f.dir / "volumes/kept").empty());
  CHECK_THAT(refused(f.dir / "volumes"), Catch::Contains("the agent has its own files there"));
  volume.host_path = f.dir / "mine";
  REQUIRE(f.copies.remove(volume).ok());
  CHECK(posix::exists(f.dir / "mine"));
}

TEST_CASE("records of volumes are read again, and others are left out", "[client][volumes]") {
  PluginFolder f;
  CHECK(f.disk.known().empty());
  REQUIRE(f.disk.remember({test::dynamic_host_volume(1)}).ok());
  REQUIRE(f.disk.remember({test::dynamic_host_volume(2)}).ok());
  REQUIRE(posix::replace_file(f.dir / "records", "x.json", "{", false).ok());
  CHECK(f.disk.known().size() == 2);
  f.disk.forget(test::dynamic_host_volume(1));
  f.disk.forget(test::dynamic_host_volume(1));
  const auto left = f.disk.known();
  REQUIRE(left.size() == 1);
  CHECK(left[0].id == test::dynamic_host_volume(2).id);
}

TEST_CASE("a change of a volume sets only the parameters that change", "[client][volumes]") {
  const PluginFolder f;
  auto volume = test::dynamic_host_volume(1);
  volume.parameters = {{"mode", "0750"}};
  const auto path = f.plugins.make(volume).value().path;
  REQUIRE(::chmod(path.c_str(), 0711) == 0);
  volume.before = {core::to_json(volume)};
  const bool changes = GENERATE(false, true);
  if (changes) volume.parameters["mode"] = "0755";
  REQUIRE(f.plugins.make(volume).ok());
  struct stat info {};
  REQUIRE(::stat(path.c_str(), &info) == 0);
  CHECK((info.st_mode & 07777) == (changes ? 0755U : 0711U));
}

TEST_CASE("a damaged mark allows nothing", "[client][volumes]") {
  PluginFolder f;
  const auto volume = test::dynamic_host_volume(1);
  const core::model::NodeOrders orders;
  REQUIRE(f.copies.offer(volume, {&orders}).ok());
  CHECK(posix::exists(f.dir / "volumes/.nomad/by-name/default/data"));
  REQUIRE(posix::replace_file(f.dir / "volumes/.nomad/marks", volume.id + ".json", "{", false).ok());
  CHECK(f.copies.offer(volume, {&orders}).error().code == core::Errc::conflict);
}
