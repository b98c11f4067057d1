// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/work.h"

#include <csignal>
#include <fstream>
#include <iterator>
#include <stdexcept>

#include "core/base/json_text.h"
#include "tests/integration/harness/jobs.h"

namespace integration {
namespace {

std::string client_block(const std::string& settings, bool containers) {
  return "client {\n  options = {\n    \"driver.raw_exec.enable\" = \"true\"\n"
         "    \"driver.allowlist\" = \"raw_exec,exec" +
         std::string(containers ? ",docker" : "") + "\"\n  }\n" + settings + "\n}\n";
}

void start_node(Agent& agent, int nodes) {
  agent.start();
  if (!ready(agent, nodes)) throw std::runtime_error("the node is not ready:\n" + agent.log());
}

}  // namespace

std::string sealed_config(const std::string& docker) {
  const auto plugin = [](const std::string& name, const std::string& endpoint) {
    return "plugin \"" + name + "\" {\n  config { endpoint = \"" + endpoint + "\" }\n}\n";
  };
  const std::string none = "unix:///nonexistent/engine.sock";
  return "consul { address = \"127.0.0.1:" + std::to_string(free_ports().http) + "\" }\n" +
         (docker.empty() ? plugin("docker", none) : docker) + plugin("podman", none);
}

DevNode::DevNode(const std::string& client, const std::string& docker)
    : agent({.arguments = {"-dev"},
             .config = sealed_config(docker) + client_block(client, !docker.empty()),
             .data_dir = data.path(),
             .ports = {}}) {
  start_node(agent, 1);
}

void DevNode::crash() {
  agent.signal(SIGKILL);
  agent.wait();
  start_node(agent, 1);
}

ExtraClient::ExtraClient(const DevNode& first, const std::string& client)
    : agent({.arguments = {"-client", "-bind=127.0.0.1", "-network-interface=lo",
                           "-servers=127.0.0.1:" + std::to_string(first.agent.ports().rpc)},
             .config = sealed_config() + client_block(client, false),
             .data_dir = data.path(),
             .ports = {}}) {
  start_node(agent, 2);
}

std::string isolation_missing(const Agent& agent) {
  const auto node = agent.get("/v1/node/" + node_id_of(agent)).body;
  return node.find("\"driver.exec\":\"1\"") == std::string::npos ? "the exec driver is not available here"
                                                                 : "";
}

std::string node_id_of(const Agent& agent) {
  const auto self = agent.get("/v1/agent/self").body;
  const std::string key = "\"node_id\":\"";
  const auto at = self.find(key);
  if (at == std::string::npos) throw std::runtime_error("the agent has no node: " + self);
  return self.substr(at + key.size(), 36);
}

std::string shell_task(const std::string& name, const std::string& driver, const std::string& script,
                       const std::string& more) {
  return "task \"" + name + "\" {\n  driver = \"" + driver + "\"\n  config {\n" +
         (driver == "docker" ? "    image = \"busy:1\"\n" : "") +
         "    command = \"/bin/sh\"\n    args = [\"-c\", " + core::json::quoted(script) +
         "]\n  }\n  resources {\n    cpu = 20\n    memory = 32\n  }\n" + more + "\n}\n";
}

std::string group_job(const std::string& id, const std::string& type, const std::string& group) {
  return "job \"" + id + "\" {\ntype = \"" + type + "\"\ngroup \"g\" {\n" +
         "restart {\n  attempts = 0\n  mode = \"fail\"\n}\nreschedule {\n  attempts = 0\n  unlimited = "
         "false\n}\n" +
         group + "\n}\n}\n";
}

void run_job(const Agent& agent, const std::string& job) {
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, job);
  if (ran.code != 0) throw std::runtime_error("the job is refused: " + ran.err + job);
}

bool reaches(const Agent& agent, const std::string& job, const std::string& status) {
  return await([&] { return client_status(agent, job) == status; }, std::chrono::seconds(60));
}

std::string alloc_status(const Agent& agent, const std::string& job) {
  return agent.cli({"alloc", "status", newest_alloc(agent, job)}).out;
}

std::string text_of_file(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace integration
