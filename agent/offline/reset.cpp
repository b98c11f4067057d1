// SPDX-License-Identifier: MPL-2.0
// Resets a machine whose agent is stopped.
#include <filesystem>

#include "agent/client/orphans.h"
#include "agent/client/paths/mounts_below.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/client/strays.h"
#include "agent/config/notes.h"
#include "agent/run.h"

namespace agent {
namespace {

std::vector<std::string> state_directories(const MachineSetup& setup) {
  std::vector<std::string> out;
  if (!setup.data_dir.empty()) out.push_back(setup.data_dir + "/server");
  if (!setup.state_dir.empty()) out.push_back(setup.state_dir);
  return out;
}

// As the kernel lists mounts.
std::string real_path_of(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(path, ignored);
}

// The directory itself may be a disk of its own, which stays mounted.
bool detach_mounts_inside(const std::string& directory) {
  bool all = true;
  for (const auto& name : client::posix::list(directory))
    all &= client::detach_mounts(real_path_of(directory) + "/" + name);
  return all;
}

// It may be the last copy of the keys that open the variables in a snapshot.
core::Status set_keyring_aside(const std::string& data_dir, const Console& console) {
  const auto keyring = data_dir + "/server/secrets.keyring";
  if (data_dir.empty() || !client::posix::exists(keyring)) return core::ok_status();
  auto kept = data_dir + "/secrets.keyring";
  for (int n = 2; client::posix::exists(kept); ++n) kept = data_dir + "/secrets.keyring." + std::to_string(n);
  std::error_code failed;
  if (!std::filesystem::copy_file(keyring, kept, failed))
    return core::Error{core::Errc::io, "Cannot copy " + keyring + " to " + kept + ": " + failed.message()};
  console.out("The keys of the cluster's variables are kept in " + kept +
              ". Delete that file once no restore needs it.");
  return core::ok_status();
}

}  // namespace

core::Result<MachineSetup> read_setup(const std::string& configuration) {
  config::Flags flags;
  flags.config_paths = {configuration};
  config::Texts notes;
  TRY(const auto config, config::load(flags, notes));
  MachineSetup out{.name = config.node_name,
                   .http_address = config.advertise.http,
                   .server = config.server.enabled,
                   .data_dir = config.data_dir,
                   .state_dir = config.client.state_dir,
                   .alloc_dir = config.client.alloc_dir,
                   .host_volumes_dir = config.client.host_volumes_dir,
                   .host_volumes = {}};
  for (const auto& volume : config.client.host_volumes) out.host_volumes.push_back(volume.path);
  return out;
}

core::Status check_reset(const MachineSetup& setup) {
  auto kept = setup.host_volumes;
  kept.insert(kept.end(), {setup.host_volumes_dir, setup.alloc_dir});
  for (const auto& directory : state_directories(setup))
    for (const auto& path : kept)
      if (!path.empty() && (real_path_of(path) + "/").starts_with(real_path_of(directory) + "/"))
        return core::invalid(path + " must be kept, but is inside " + directory +
                             ", which would be deleted. Move it, and change the configuration.");
  return core::ok_status();
}

core::Status reset_machine(const MachineSetup& setup, const Console& console) {
  TRY(check_reset(setup));
  if (!setup.state_dir.empty() && !setup.alloc_dir.empty()) {
    core::Logger silent;
    client::end_orphans(setup.state_dir + "/tasks", {}, silent);
    client::end_strays(setup.state_dir + "/tasks", setup.alloc_dir, {}, silent);
    if (!detach_mounts_inside(setup.alloc_dir))
      console.err("Warning: something is still mounted below " + setup.alloc_dir);
  }
  TRY(set_keyring_aside(setup.data_dir, console));
  for (const auto& directory : state_directories(setup)) {
    std::error_code ignored;
    if (!std::filesystem::exists(directory, ignored)) continue;
    (void)detach_mounts_inside(directory);  // of CSI volumes; what stays mounted is not entered
    if (const auto removed = client::paths::remove_tree(directory); !removed.ok())
      return core::within("Cannot delete " + directory, removed.error());
  }
  return core::ok_status();
}

}  // namespace agent
