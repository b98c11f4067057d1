// SPDX-License-Identifier: MPL-2.0
// Debian's Docker engine in its own network and mount namespaces, with registries beside it. All its data is
// in one directory, and an engine that already runs on the machine is not touched. Needs root.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <vector>

#include "tests/integration/harness/cluster.h"

namespace integration {

class ContainerEngine {
 public:
  // Installs the engine if it is missing, starts it, and creates the image "busy:1" with busybox.
  ContainerEngine();
  ~ContainerEngine();
  ContainerEngine(const ContainerEngine&) = delete;
  ContainerEngine& operator=(const ContainerEngine&) = delete;

  // Empty if it works, else the reason why it does not.
  const std::string& missing() const { return missing_; }
  std::string endpoint() const { return "unix://" + directory_.path() + "/docker.sock"; }
  // HCL for an agent that uses this engine; `more` is added to the plugin's block.
  std::string config(const std::string& more = "") const;
  void start();
  void stop();
  // Kills the daemon with SIGKILL; its containers keep running.
  void crash();
  // Runs `docker <arguments>`; returns its output without the final newline.
  std::string docker(std::vector<std::string> arguments) const;
  // Starts Podman with the same image, unless it runs; returns its Docker-compatible endpoint, or an empty
  // string if it is not available.
  std::string start_podman();
  // The names of the running containers.
  std::string running() const;
  // Runs a program in the engine's network namespace.
  Ran within(std::vector<std::string> command) const;
  std::string network_file() const { return "/proc/" + std::to_string(network_) + "/ns/net"; }
  // While set, the disk on which the engine keeps its downloads has room for 64 KiB.
  void cramp_downloads(bool cramped) const;
  // Starts a registry on this port; if `closed`, it requires the user "crane" with the password "stork".
  // Returns false if it runs already.
  bool start_registry(int port, bool closed);
  // How that registry is started, and what it has printed.
  std::vector<std::string> registry_command(int port) const;
  std::string registry_log(int port) const {
    return directory_.path() + "/registry" + std::to_string(port) + ".log";
  }

 private:
  pid_t launch(std::vector<std::string> command, const std::string& log) const;
  void make_image(const std::string& endpoint) const;

  Directory directory_;
  std::string missing_;
  pid_t engine_ = -1, network_ = -1;
  std::vector<pid_t> others_;  // registries, Podman
  std::set<int> registries_;   // their ports
};

// One engine for all tests of a process, started when the first one needs it.
ContainerEngine& shared_engine();

}  // namespace integration
