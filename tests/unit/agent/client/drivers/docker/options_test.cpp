// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/options.h"

#include <catch2/catch.hpp>

#include "agent/client/drivers/docker/images/image_name.h"

using namespace agent::client::docker;
using core::container::read_options;

TEST_CASE("options are read in the forms of every generation of job files", "[driver][docker]") {
  const auto read = read_options(
      R"({"image":"web:1","args":"-p 80","port_map":[{"http":8080},{"admin":"9"}],"labels":{"a":"b"},"force_pull":"true",
    "memory_hard_limit":64,"ulimit":[{"nofile":"10:20"}],"devices":[{"host_path":"/dev/x"}],"mounts":[{"type":"tmpfs","target":"/t","tmpfs_options":[{"size":5}]}],
    "logging":{"driver":"journald","options":{"tag":"x"}},"auth":[{"username":"u","password":"p"}]})",
      false);
  REQUIRE(read.ok());
  CHECK(read->args == Texts{"-p", "80"});
  CHECK(read->port_map == std::map<std::string, std::int64_t>{{"http", 8080}, {"admin", 9}});
  CHECK(read->spec.engine.labels == TextMap{{"a", "b"}});
  CHECK(read->force_pull);
  CHECK(read->memory_hard_limit_mb == 64);
  CHECK(read->ulimit == TextMap{{"nofile", "10:20"}});
  CHECK(read->spec.rights.devices.at(0).container_path == "/dev/x");
  CHECK(read->spec.mounts.at(0).tmpfs_size == 5);
  CHECK(read->spec.engine.logging.type == "journald");
  CHECK(read->auth->user == "u");
}

TEST_CASE("a size may have a unit", "[driver][docker]") {
  const auto size = [](const std::string& text) {
    return read_options(R"({"image":"a","shm_size":)" + text + "}", false);
  };
  CHECK(size("4096")->spec.limits.shm_size == 4096);
  CHECK(size(R"("64m")")->spec.limits.shm_size == 64 << 20);
  CHECK(size(R"("1G")")->spec.limits.shm_size == 1 << 30);
  CHECK(size(R"("much")").error().detail == "\"shm_size\" must be a size like 67108864 or \"64m\"");
}

TEST_CASE("an option that is unknown or makes no sense is refused by name", "[driver][docker]") {
  struct Example {
    const char *config, *message;
  };
  const auto example = GENERATE(values<Example>({
      {R"({"command":"x"})", "\"image\" is missing: the task needs an image"},
      {R"({"image":"a","privilegd":true})", "unknown option \"privilegd\"; did you mean \"privileged\"?"},
      {R"({"image":"a","tty":"perhaps"})", "\"tty\" must be true or false"},
      {R"({"image":"a","port_map":{"http":"x"}})",
       "\"port_map\" has \"x\" for \"http\", which is not a port"},
      {R"({"image":"a","ports":["a"],"port_map":{"b":1}})",
       "\"port_map\" cannot be used together with \"ports\""},
      {R"({"image":"a","logging":{"drivr":"x"}})",
       "unknown option \"logging.drivr\"; did you mean \"driver\"?"},
      {R"({"image":"a","mount":[{"target":"/x","type":"disk"}]})",
       "\"mount.type\" must be volume, bind or tmpfs"},
      {R"({"image":"a","volumes":["/x"]})", "\"volumes\" must have the form \"source:target\", not \"/x\""},
      {R"({"image":"a","command":" run"})", "\"command\" begins with white space"},
  }));
  const auto read = read_options(example.config, false);
  REQUIRE_FALSE(read.ok());
  CHECK(read.error().detail == example.message);
}

TEST_CASE("values with variables of the node are checked only once they are filled in", "[driver][docker]") {
  const std::string config =
      R"({"image":"a:${meta.tag}","tty":"${meta.tty}","pids_limit":"${meta.pids}","port_map":{"http":"${meta.port}"}})";
  CHECK(read_options(config, true).ok());
  CHECK_FALSE(read_options(config, false).ok());
}

TEST_CASE("an image's name is taken apart", "[driver][docker]") {
  struct Example {
    const char *name, *text, *registry;
  };
  const auto example = GENERATE(values<Example>({
      {"web", "web:latest", "docker.io"},
      {"team/web:1.4", "team/web:1.4", "docker.io"},
      {"localhost/web", "localhost/web:latest", "localhost"},
      {"https://registry:5000/team/web", "registry:5000/team/web:latest", "registry:5000"},
      {"quay.io/x/web:2@sha256:ab", "quay.io/x/web@sha256:ab", "quay.io"},
  }));
  const auto name = parse_image_name(example.name);
  REQUIRE(name.ok());
  CHECK(name->text() == example.text);
  CHECK(name->registry() == example.registry);
  CHECK_FALSE(parse_image_name("a b").ok());
}
