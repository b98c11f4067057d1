// SPDX-License-Identifier: MPL-2.0
// The parts of the answer to GET /containers/<id>/json that are used here.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/fields.h"
#include "core/oci/healthcheck.h"

namespace core::client::container {

inline constexpr const char* kRunLabel = "com.hashicorp.nomad.task_run";  // number of the task's start

struct ContainerState {
  std::string status;  // "created", "running", "exited", ...
  bool running = false, oom_killed = false;
  std::int64_t pid = 0, exit_code = 0;
  std::string error;
  std::string started_at = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &ContainerState::status);
    visit("Running", &ContainerState::running);
    visit("OOMKilled", &ContainerState::oom_killed);
    visit("Pid", &ContainerState::pid);
    visit("ExitCode", &ContainerState::exit_code);
    visit("Error", &ContainerState::error);
    visit("StartedAt", &ContainerState::started_at);
  }
  // The container was created but not started.
  bool never_began() const {
    return status == "created" || status == "configured" || status == "initialized";
  }
};

struct ContainerConfig {
  bool terminal = false;
  std::string stop_signal;
  std::map<std::string, std::string> labels;
  oci::Healthcheck healthcheck = {};
  std::vector<std::string> shell = {};
  std::optional<std::int64_t> stop_timeout = {};  // in seconds
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Tty", &ContainerConfig::terminal);
    visit("StopSignal", &ContainerConfig::stop_signal);
    visit("StopTimeout", &ContainerConfig::stop_timeout);
    visit("Labels", &ContainerConfig::labels);
    visit("Healthcheck", &ContainerConfig::healthcheck);
    visit("Shell", &ContainerConfig::shell);
  }
};

struct ContainerNetwork {
  std::string ip, ipv6;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("IPAddress", &ContainerNetwork::ip);
    visit("GlobalIPv6Address", &ContainerNetwork::ipv6);
  }
};

struct ContainerNetworks {
  std::map<std::string, ContainerNetwork> networks;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Networks", &ContainerNetworks::networks);
  }
};

struct ContainerHost {
  std::string network_mode;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NetworkMode", &ContainerHost::network_mode);
  }
};

struct Inspection {
  std::string id, image;
  ContainerNetworks network;
  ContainerState state;
  ContainerConfig config;
  std::string name = {};  // with a slash before it
  ContainerHost host = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Id", &Inspection::id);
    visit("Image", &Inspection::image);
    visit("State", &Inspection::state);
    visit("Config", &Inspection::config);
    visit("NetworkSettings", &Inspection::network);
    visit("Name", &Inspection::name);
    visit("HostConfig", &Inspection::host);
  }
};

}  // namespace core::client::container
