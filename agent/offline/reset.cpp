// SPDX-License-Identifier: MPL-2.0
// Resets a machine whose agent is stopped.
#include <filesystem>

#include "agent/client/drivers/docker/container.h"
#include "agent/client/drivers/docker/docker.h"
#include "agent/client/drivers/oci/engine_choice.h"
#include "agent/client/feature_table.h"
#include "agent/client/orphans.h"
#include "agent/client/paths/mounts_below.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/client/strays.h"
#include "agent/config/drivers/drivers.h"
#include "agent/config/notes.h"
#include "agent/run.h"
#include "net/http/target.h"
#include "store/client_state/client_db.h"
#include "store/env_posix.h"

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

core::Result<config::Config> load_directory(const std::string& configuration) {
  config::Flags flags;
  flags.config_paths = {configuration};
  config::Texts notes;
  return config::load(flags, notes);
}

std::string engine_endpoint(const client::Docker::Kind& kind, const config::DockerSettings& settings) {
  const char* given = std::getenv(kind.variable.c_str());
  return !settings.endpoint.empty()           ? settings.endpoint
         : given != nullptr && *given != '\0' ? given
                                              : kind.endpoint;
}

// Their volumes stay.
core::Status remove_containers(const std::string& endpoint, const std::string& node) {
  net::uv::Loop loop;
  TRY(auto parsed, client::docker::parse_endpoint(endpoint));
  const client::docker::Engine engine(loop, std::move(parsed));
  const auto filter = "{\"label\":[" + core::to_json(client::docker::kNodeLabel + ("=" + node)) + "]}";
  TRY(const auto answer, engine.asking_there({.target = "/containers/json?all=1&filters=" +
                                                        net::http::percent_encode(filter)})());
  TRY(const auto listed, core::json::parse(answer, {.bytes = answer.size()}));
  for (std::size_t i = 0; i < listed.root().size(); ++i) {
    std::string id;
    TRY(core::decode(listed.root().element(i).find("Id").value, id));
    TRY(engine.asking_there(
        {.method = net::http::Method::delete_, .target = "/containers/" + id + "?force=1"})());
  }
  return core::ok_status();
}

// An engine keeps its containers running without any supervisor.
core::Status end_engine_tasks(const MachineSetup& setup) {
  store::PosixEnv env;
  auto db = store::client_state::ClientDb::open_to_read(env, setup.state_dir);
  if (!db.ok()) return db.error().code == core::Errc::not_found ? core::ok_status() : db.error();
  TRY(const auto identity, db->identity());
  TRY(const auto tasks, db->tasks());
  if (!identity || tasks.empty()) return core::ok_status();
  TRY(const auto config, load_directory(setup.configuration));
  TRY(const auto settings, config::driver_settings(config));
  for (const auto& [kind, own] :
       {std::pair{client::Docker::docker(), settings.docker}, {client::Docker::podman(), settings.podman}})
    if (client::oci::has_engine(kind, own))
      TRY(remove_containers(engine_endpoint(kind, own), identity->node_id));
  return core::ok_status();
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
  TRY(const auto config, load_directory(configuration));
  MachineSetup out{.configuration = configuration,
                   .name = config.node_name,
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
  store::PosixEnv env;
  for (const auto& directory : state_directories(setup))
    if (const auto lock = env.lock(directory + "/lock");
        !lock.ok() && lock.error().code == core::Errc::in_use)
      return core::within("An agent still uses " + directory, lock.error());
  if (!setup.state_dir.empty() && !setup.alloc_dir.empty()) {
    if (const auto ended = end_engine_tasks(setup); !ended.ok())
      console.err("Warning: containers of tasks may still run in Docker or Podman: " + ended.error().detail);
    core::Logger silent;
    client::end_orphans(setup.state_dir + "/tasks", {}, silent);
    client::end_strays(setup.state_dir + "/tasks", setup.alloc_dir, {}, silent);
    client::each_table([&](const client::FeatureTable& table) {
      if (table.clean_host == nullptr) return;
      if (const auto cleaned = table.clean_host(setup.state_dir); !cleaned.ok())
        console.err("Warning: " + cleaned.error().detail);
    });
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
