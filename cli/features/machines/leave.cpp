// SPDX-License-Identifier: MPL-2.0
// `cluster leave`: resets this machine, and keeps its volumes. It needs no server.
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/run.h"
#include "cli/cluster/requests.h"
#include "cli/features/machines/installation.h"

namespace cli::enroll {
namespace {

// True if this machine's server is still part of a cluster. A server that was removed has no leader.
bool is_working_server(const agent::MachineSetup& setup) {
  auto api = Api::direct("https://" + setup.http_address, "", {.skip_verify = true});
  if (!setup.server || !api.ok()) return false;
  api->use_timeout(std::chrono::seconds(5));
  const auto info = decoded<core::server::ClusterInfo>(api->get("/v1/cluster"));
  return info.ok() && info->ready;
}

// cluster.hcl goes last, so that the command can be repeated if it is interrupted.
core::Status delete_cluster_files(const std::filesystem::path& settings) {
  std::error_code failed;
  for (const char* name : {"tls", kJoinFile, "cluster.hcl", "cluster.unfinished"})
    if (std::filesystem::remove_all(settings / name, failed); failed)
      return core::Error{core::Errc::io,
                         "Cannot delete " + (settings / name).string() + ": " + failed.message()};
  if (!std::filesystem::exists(settings / "nomad.hcl", failed))
    std::filesystem::rename(settings / "nomad.hcl.unused", settings / "nomad.hcl", failed);
  return core::ok_status();
}

void print_kept_data(const Call& call, const agent::MachineSetup& setup) {
  std::error_code ignored;
  std::vector<Row> rows{{"Kept", "Path"}};
  for (std::filesystem::directory_iterator at(setup.host_volumes_dir, ignored), end; !ignored && at != end;
       at.increment(ignored))
    rows.push_back(
        {at->path().filename().string().starts_with('.') ? "trash and marks of volumes" : "host volume",
         at->path().string()});
  for (const auto& path : setup.host_volumes) rows.push_back({"host volume", path});
  for (const auto& [what, path] :
       {std::pair{"directories of tasks", setup.alloc_dir}, {"backups", setup.data_dir + "/backups"}})
    if (std::filesystem::is_directory(path, ignored) && !std::filesystem::is_empty(path, ignored))
      rows.push_back({what, path});
  if (rows.size() > 1) call.out("\n" + call.table(std::move(rows)));
}

core::Result<int> leave_cluster(Call& call) {
  const auto settings = machine_directories(call).first;
  const auto file = (settings / "cluster.hcl").string();
  if (::access(file.c_str(), F_OK) != 0 && errno == ENOENT)
    return core::invalid("This machine is in no cluster that `nomad cluster` has set up: " + file +
                         " does not exist");
  if (::access(settings.c_str(), W_OK) != 0)
    return core::invalid("Cannot change " + settings.string() + ": " + std::strerror(errno) + ". Use sudo.");
  TRY(const auto setup, agent::read_setup(settings));
  TRY(agent::check_reset(setup));
  if (!call.has("force") && agent_runs(settings) && is_working_server(setup))
    return core::invalid("This machine is a working server. Run `nomad cluster remove " + setup.name +
                         "` first, or add -force to delete its copy of the cluster's state anyway.");
  TRY(stop_agent(settings, true));
  TRY(agent::reset_machine(setup, {.out = [&](std::string_view line) { call.out(line); },
                                   .err = [&](std::string_view line) { call.err(line); }}));
  TRY(delete_cluster_files(settings));
  call.say(
      setup.name +
      " has left the cluster: its agent and its tasks are stopped, and its certificate, configuration and "
      "state are deleted. The servers list a machine until `nomad cluster remove` removes it.");
  print_kept_data(call, setup);
  return 0;
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_leave_commands() {
  return {{{"cluster leave",
            "Resets this machine, and keeps its volumes",
            {},
            {option("dir", "path", "The directory that was given to `cluster init` or `cluster join`."),
             flag("force", "Reset the machine although it is a working server.")},
            "Undoes `cluster init` or `cluster join` on this machine: stops the agent, kills the tasks, and "
            "deletes the certificate, the cluster's configuration and the agent's state. Host volumes, the "
            "directories of tasks and backups stay, and the command lists them. It does not contact the "
            "servers: run `cluster remove` first, so that the tasks move.",
            {},
            {},
            Asks::no_agent},
           enroll::leave_cluster}};
}

}  // namespace cli
