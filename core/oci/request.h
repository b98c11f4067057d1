// SPDX-License-Identifier: MPL-2.0
// The body of an engine's POST /containers/create, as far as it concerns a runtime.
#pragma once

#include "core/oci/manifest.h"

namespace core::oci {

struct Ulimit {
  std::string name;
  std::int64_t soft = 0, hard = 0;  // negative: none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Ulimit::name);
    visit("Soft", &Ulimit::soft);
    visit("Hard", &Ulimit::hard);
  }
};

struct DeviceRequest {
  std::string on_host, in_container, permissions;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PathOnHost", &DeviceRequest::on_host);
    visit("PathInContainer", &DeviceRequest::in_container);
    visit("CgroupPermissions", &DeviceRequest::permissions);
  }
};

// Each type of mount has a block of its own for these.
struct MountOptions {
  std::string propagation;
  bool no_copy = false;
  std::int64_t size = 0, mode = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Propagation", &MountOptions::propagation);
    visit("NoCopy", &MountOptions::no_copy);
    visit("SizeBytes", &MountOptions::size);
    visit("Mode", &MountOptions::mode);
  }
};

struct MountRequest {
  std::string type, source, target;
  bool read_only = false;
  MountOptions bind, volume, tmpfs;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &MountRequest::type);
    visit("Source", &MountRequest::source);
    visit("Target", &MountRequest::target);
    visit("ReadOnly", &MountRequest::read_only);
    visit("BindOptions", &MountRequest::bind);
    visit("VolumeOptions", &MountRequest::volume);
    visit("TmpfsOptions", &MountRequest::tmpfs);
  }
};

struct HostConfig {
  std::int64_t memory = 0, memory_reservation = 0, cpu_shares = 0, cpu_period = 0, cpu_quota = 0;
  std::int64_t pids_limit = 0, oom_score_adj = 0, shm_size = 0;
  std::string cpuset;
  std::vector<Ulimit> ulimits;
  bool privileged = false, read_only_root = false, init = false;
  Texts cap_add, cap_drop, security_options, groups;
  std::string cgroupns_mode, ipc_mode, pid_mode, uts_mode;
  std::string network_mode;  // "host", "none", or "ns:" and the file of a namespace
  std::map<std::string, std::string> sysctls, tmpfs;
  std::vector<DeviceRequest> devices;
  Texts binds;
  std::vector<MountRequest> mounts;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Memory", &HostConfig::memory);
    visit("MemoryReservation", &HostConfig::memory_reservation);
    visit("CpuShares", &HostConfig::cpu_shares);
    visit("CpuPeriod", &HostConfig::cpu_period);
    visit("CpuQuota", &HostConfig::cpu_quota);
    visit("PidsLimit", &HostConfig::pids_limit);
    visit("OomScoreAdj", &HostConfig::oom_score_adj);
    visit("ShmSize", &HostConfig::shm_size);
    visit("CpusetCpus", &HostConfig::cpuset);
    visit("Ulimits", &HostConfig::ulimits);
    visit("Privileged", &HostConfig::privileged);
    visit("ReadonlyRootfs", &HostConfig::read_only_root);
    visit("Init", &HostConfig::init);
    visit("CapAdd", &HostConfig::cap_add);
    visit("CapDrop", &HostConfig::cap_drop);
    visit("SecurityOpt", &HostConfig::security_options);
    visit("GroupAdd", &HostConfig::groups);
    visit("CgroupnsMode", &HostConfig::cgroupns_mode);
    visit("IpcMode", &HostConfig::ipc_mode);
    visit("PidMode", &HostConfig::pid_mode);
    visit("UTSMode", &HostConfig::uts_mode);
    visit("NetworkMode", &HostConfig::network_mode);
    visit("Sysctls", &HostConfig::sysctls);
    visit("Tmpfs", &HostConfig::tmpfs);
    visit("Devices", &HostConfig::devices);
    visit("Binds", &HostConfig::binds);
    visit("Mounts", &HostConfig::mounts);
  }
};

struct Request {
  Texts cmd, entrypoint, env;
  std::string user, working_dir, hostname;
  bool tty = false;
  HostConfig host;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Cmd", &Request::cmd);
    visit("Entrypoint", &Request::entrypoint);
    visit("Env", &Request::env);
    visit("User", &Request::user);
    visit("WorkingDir", &Request::working_dir);
    visit("Hostname", &Request::hostname);
    visit("Tty", &Request::tty);
    visit("HostConfig", &Request::host);
  }
};

}  // namespace core::oci
