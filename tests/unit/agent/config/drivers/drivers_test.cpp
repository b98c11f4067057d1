// SPDX-License-Identifier: MPL-2.0
#include "agent/config/drivers/drivers.h"

#include <catch2/catch.hpp>

#include "agent/config/read.h"

using namespace agent::config;

namespace {

Config configured(std::string_view text) {
  const auto layer = parse(text, "agent.hcl");
  if (!layer.ok()) FAIL(layer.error().detail);
  return *layer;
}

DriverSettings settings(std::string_view text) {
  auto out = driver_settings(configured(text));
  if (!out.ok()) FAIL(out.error().detail);
  return *out;
}

}  // namespace

TEST_CASE("raw_exec is off, and a plugin block or an option turns it on", "[agent][config][drivers]") {
  CHECK_FALSE(settings("").raw_exec);
  CHECK_FALSE(settings("plugin \"raw_exec\" {}").raw_exec);
  const auto* text = GENERATE("plugin \"raw_exec\" { config { enabled = true } }",
                              "plugin \"raw_exec\" { config = { enabled = \"true\" } }",
                              "plugin raw_exec { config { enabled = 1, no_cgroups = true } }",
                              R"({"plugin": {"raw_exec": {"config": {"enabled": true}}}})",
                              R"({"plugin": [{"raw_exec": [{"config": [{"enabled": true}]}]}]})",
                              "client { options { driver.raw_exec.enable = 1 } }",
                              "client { options = { \"driver.raw_exec.enable\" = \"TRUE\" } }");
  CAPTURE(text);
  CHECK(settings(text).raw_exec);
}

TEST_CASE("where a plugin block and an option disagree, the block wins", "[agent][config][drivers]") {
  CHECK_FALSE(settings("client { options { driver.raw_exec.enable = 1 } } plugin \"raw_exec\" { config { "
                       "enabled = false } }")
                  .raw_exec);
}

TEST_CASE("a plugin's options reach its driver", "[agent][config][drivers]") {
  const auto exec = settings(
      "plugin \"exec\" { config { default_pid_mode = \"host\" default_ipc_mode = \"host\" allow_caps = "
      "[\"chown\"] } "
      "}");
  CHECK_FALSE(exec.exec.private_pids);
  CHECK_FALSE(exec.exec.private_ipc);
  CHECK(exec.exec.allowed_capabilities == Texts{"chown"});
  CHECK(settings("plugin \"raw_exec\" { config { no_cgroups = true } }").raw_exec_no_cgroups);
}

TEST_CASE("Podman's plugin is read under its own name and with its own options", "[agent][config][drivers]") {
  const auto* const text = R"(plugin "nomad-driver-podman" { config {
    socket_path = "unix:///run/user/7/podman.sock"
    recover_stopped = true
    logging { driver = "journald" options = { tag = "web" } }
  } })";
  const auto podman = settings(text).podman;
  CHECK(podman.endpoint == "unix:///run/user/7/podman.sock");
  CHECK(podman.logging.type == "journald");
  CHECK(podman.logging.config.at("tag") == "web");
  CHECK(unused_driver_settings(configured(text)) ==
        Texts{"plugin \"nomad-driver-podman\": recover_stopped has no effect"});
}

TEST_CASE("drivers are allowed and denied in the words of all releases", "[agent][config][drivers]") {
  const auto* list = GENERATE("allowlist", "whitelist");
  const auto allowed =
      settings("client { options { \"driver." + std::string(list) + "\" = \"raw_exec, docker\" } }").drivers;
  CHECK(allowed.has("raw_exec"));
  CHECK_FALSE(allowed.has("exec"));
  const auto* other = GENERATE("denylist", "blacklist");
  const auto denied =
      settings("client { options { \"driver." + std::string(other) + "\" = \"raw_exec\" } }").drivers;
  CHECK_FALSE(denied.has("raw_exec"));
  CHECK(denied.has("exec"));
  CHECK_FALSE(settings("client { options { \"driver.exec.enable\" = 0 } }").drivers.has("exec"));
}

TEST_CASE("users are denied to the drivers that are checked", "[agent][config][drivers]") {
  CHECK(settings("").denied_users_of("exec") == Texts{"root", "Administrator"});
  CHECK(settings("").denied_users_of("raw_exec").empty());
  const auto given = settings(
      "client { options { \"user.denylist\" = \"daemon,bin\" \"user.checked_drivers\" = \"raw_exec\" } }");
  CHECK(given.denied_users_of("raw_exec") == Texts{"daemon", "bin"});
  CHECK(given.denied_users_of("exec").empty());
  CHECK(settings("client { options { \"user.blacklist\" = \"www-data\" } }").denied_users_of("exec") ==
        Texts{"www-data"});
}

TEST_CASE("a restriction of one container plugin holds for the other, and a permission does not",
          "[agent][config][drivers]") {
  const std::string strict = R"({ config {
    pids_limit = 40
    allowed_devices = []
    allow_caps = ["CAP_KILL", "sys_admin"]
    denied_host_uids = "1-9"
    allow_privileged = true
  } }
  )";
  for (const auto& other :
       {settings("plugin \"podman\" " + strict).docker, settings("plugin \"docker\" " + strict).podman}) {
    CHECK(other.pids_limit == 40);
    CHECK(other.allowed_devices.empty());
    CHECK(other.allow_caps == Texts{"kill"});
    CHECK(other.denied_ids.uids == core::container::IdRanges{{1, 9}});
    CHECK_FALSE(other.allow_privileged);
  }
  CHECK(settings("plugin \"podman\" " + strict + "plugin \"docker\" { config { pids_limit = 0 } }")
            .docker.pids_limit == 0);
  CHECK_FALSE(settings("client { options { \"user.checked_drivers\" = \"podman\" } }")
                  .denied_users_of("oci")
                  .empty());
}

TEST_CASE("a driver setting that cannot be meant is refused by name", "[agent][config][drivers]") {
  struct Example {
    const char* text;
    const char* message;
  };
  const auto example = GENERATE(
      Example{"plugin \"raw_exec\" { config { enabeld = true } }",
              "plugin \"raw_exec\" has no option \"enabeld\" in this release; did you mean \"enabled\"?"},
      Example{"plugin \"raw_exec\" { config { enabled = \"maybe\" } }",
              "plugin \"raw_exec\": enabled: a bool is required: true or false"},
      Example{"plugin \"exec\" { config { default_pid_mode = \"shared\" } }",
              "plugin \"exec\": default_pid_mode: must be \"private\" or \"host\", got \"shared\""},
      Example{
          "plugin \"exec\" { config { denied_host_uids = \"0,9-1\" } }",
          "plugin \"exec\": denied_host_uids: \"9-1\" is neither an id nor a range of ids like \"1-999\""},
      Example{"client { options { \"driver.raw_exec.enable\" = \"yes\" } }",
              "client.options \"driver.raw_exec.enable\" must be true or false, not \"yes\""},
      Example{"client { options { \"driver.denylist\" = \"raw-exec\" } }",
              "client.options \"driver.denylist\" names \"raw-exec\", which is unknown; did you mean "
              "\"raw_exec\"?"});
  CAPTURE(example.text);
  const auto refused = driver_settings(configured(example.text));
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().detail == example.message);
}

TEST_CASE("options and plugins that nothing acts on are named", "[agent][config][drivers]") {
  const auto notes = [](std::string_view text) { return unused_driver_settings(configured(text)); };
  CHECK(notes("plugin \"raw_exec\" { config { enabled = true } } client { options { \"driver.denylist\" = "
              "\"exec\" } }")
            .empty());
  CHECK(notes("plugin \"docker\" { config { volumes { enabled = true } } }").empty());
  CHECK(notes("plugin \"java\" { config { } }").empty());
  CHECK(notes("plugin \"lxc\" { config { } }") ==
        Texts{"plugin \"lxc\" has no effect: this release has no such driver"});
  CHECK(
      notes("plugin \"raw-exec\" { config { enabled = true } }") ==
      Texts{
          "plugin \"raw-exec\" has no effect: this release has no such driver; did you mean \"raw_exec\"?"});
  CHECK(notes("client { options { \"driver.raw_exec.enabled\" = 1 } }") ==
        Texts{"client.options \"driver.raw_exec.enabled\" has no effect: this release has no such option; "
              "did you mean "
              "\"driver.raw_exec.enable\"?"});
  CHECK(notes("client { options { \"docker.endpoint\" = \"x\" \"docker.cleanup.image\" = \"true\" } }")
            .empty());
}

TEST_CASE("plugins can forbid the host's namespaces and devices", "[agent][config][drivers]") {
  CHECK((settings("").exec.host_pids && settings("").exec.host_ipc));
  const auto exec = settings(R"(plugin "exec" { config { allowed_modes { ipc = ["host"] } } })").exec;
  CHECK((!exec.host_pids && exec.host_ipc));
  CHECK_FALSE(settings(R"(plugin "java" { config { allowed_modes {} } })").java.host_ipc);
  CHECK_FALSE(settings(R"(plugin "qemu" { config { allowed_modes { pid = [] } } })").qemu.host_pids);
  CHECK(settings(R"(plugin "docker" { config { allowed_devices = [] } })").docker.allowed_devices.empty());
  for (const char* text : {R"(plugin "exec" { config { allowed_modes { pid = ["hots"] } } })",
                           R"(plugin "exec" { config { default_pid_mode = "host", allowed_modes {} } })",
                           R"(plugin "docker" { config { allowed_devices = ["fuse"] } })"})
    CHECK_FALSE(driver_settings(configured(text)).ok());
}
