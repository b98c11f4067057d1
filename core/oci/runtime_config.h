// SPDX-License-Identifier: MPL-2.0
// The config.json for an OCI runtime, with the defaults that Docker gives a container.
#pragma once

#include "core/oci/mounts.h"
#include "core/oci/users.h"

namespace core::oci {

inline constexpr const char* kInitPath = "/sbin/docker-init";  // in the container

struct Device {
  std::string path, type;  // in the container; "c" or "b"
  std::int64_t major = 0, minor = 0;
  std::uint32_t mode = 0, uid = 0, gid = 0;
  std::string access = "rwm";
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Path", &Device::path);
    visit("Type", &Device::type);
    visit("Major", &Device::major);
    visit("Minor", &Device::minor);
    visit("Mode", &Device::mode);
    visit("UID", &Device::uid);
    visit("GID", &Device::gid);
    visit("Access", &Device::access);
  }
};

// The description of a container before its root file system exists.
struct Plan {
  Request request;
  ImageConfig image;
  std::vector<Mount> mounts;
  std::vector<Device> devices;
  Texts capabilities;
  std::string seccomp;  // for the runtime; empty: none
  std::string cgroup;   // its path
  bool unified_cgroups = false, limits_swap = false;
  std::uint64_t open_files = 0;  // the limit unless the job sets one
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Request", &Plan::request);
    visit("Image", &Plan::image);
    visit("Mounts", &Plan::mounts);
    visit("Devices", &Plan::devices);
    visit("Capabilities", &Plan::capabilities);
    visit("Seccomp", &Plan::seccomp);
    visit("Cgroup", &Plan::cgroup);
    visit("UnifiedCgroups", &Plan::unified_cgroups);
    visit("LimitsSwap", &Plan::limits_swap);
    visit("OpenFiles", &Plan::open_files);
  }
};

struct SecurityOptions {
  std::optional<std::string> seccomp;  // a profile, or "unconfined"
  std::string apparmor;
  bool no_new_privileges = false, unmasked = false;
};
Result<SecurityOptions> security_options(const HostConfig& request);

// The root file system is "rootfs" in the bundle. REQUIRES: no mount is a volume any more.
Result<std::string> runtime_config(const Plan& plan, const UserFiles& files);

// The process.json for a further command in the container that has this config.json: the same user, rights,
// limits, directory and environment.
Result<std::string> exec_process(std::string_view config, const Texts& command, bool terminal);

}  // namespace core::oci
