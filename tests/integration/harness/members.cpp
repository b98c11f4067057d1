// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/members.h"

#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/work.h"

namespace integration {

Member::Member(const std::string& config, const Ports& ports)
    : agent({.arguments = {},
             .config = "name = \"member-" + std::to_string(ports.http) + "\"\n" + config,
             .data_dir = data.path(),
             .ports = ports}) {}

std::string Member::client(const std::vector<Ports>& servers) {
  std::string list;
  for (const auto& ports : servers) list += "\"" + rpc_of(ports) + "\",";
  return sealed_config() + "bind_addr = \"127.0.0.1\"\nclient {\n  enabled = true\n  servers = [" + list +
         "]\n  network_interface = \"lo\"\n  options = { \"driver.raw_exec.enable\" = \"1\" }\n}\n";
}

void Member::restart(const std::string& program) {
  agent.signal(SIGTERM);
  agent.wait();
  agent.use_program(program);
  agent.start();
}

void Member::lose_data() {
  agent.signal(SIGKILL);
  agent.wait();
  std::filesystem::remove_all(data.path() + "/server");
  agent.start();
}

bool has_leader(const Agent& agent) {
  return await([&] { return agent.get("/v1/status/leader").body.starts_with("\"127."); });
}

std::string released_program() {
  const char* const named = std::getenv("NOMAD_RELEASED_BIN");
  if (named != nullptr && ::access(named, X_OK) == 0) return named;
  skipped("the last release is not built: it needs the project's git history");
  return "";
}

}  // namespace integration
