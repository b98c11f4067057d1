// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/docker_data.h"

#include <filesystem>
#include <format>

#include "cli/features/compose/project/requests.h"
#include "cli/features/volumes/docker.h"
#include "core/base/text/join.h"
#include "core/features/compose/job/docker_data.h"

namespace cli::project {
namespace {

core::Result<core::compose::DockerData> docker_data_of(const std::string& project) {
  TRY(const auto volumes, docker::ask({"volume", "ls", "--quiet"}));
  core::compose::DockerData out{{volumes.begin(), volumes.end()}, {}};
  if (volumes.empty()) return out;
  TRY(out.containers, docker::containers("label=com.docker.compose.project=" + project));
  return out;
}

// The commands that import Docker's data. If the project has `started`, its volumes exist and the services
// have written to them, so the commands stop it and use -replace.
std::string import_commands(const Call& call, const std::string& project,
                            const std::vector<core::compose::DockerImport>& imports,
                            const core::compose::DockerData& data, bool started) {
  const auto inside = call.api.names_namespace() ? " -namespace " + call.api.name_space() : "";
  std::string running, out;
  for (const auto& container : data.containers)
    if (container.running) running += " " + container.name;
  if (!running.empty()) out += "\n  docker stop" + running;
  if (started) out += std::format("\n  nomad compose{} -p {} down", inside, project);
  for (const auto& one : imports)
    out += std::format("\n  nomad volume import{} {} '{}' docker:{}", inside,
                       started
                           ? "-replace"
                           : "-job " + project + (one.node.empty() ? "" : " -node " + call.id(one.node.text)),
                       one.volume, one.source);
  return out;
}

}  // namespace

core::Status notice_docker_data(const Call& call, const core::compose::Translation& next,
                                const core::model::Job* running, OnDockerData how) {
  auto missing = core::compose::created_volumes(next.job);
  if (running != nullptr)
    for (const auto& name : core::compose::created_volumes(*running)) missing.erase(name);
  if (missing.empty() || !docker::may_be_there(call.context)) return core::ok_status();
  const auto volumes = host_volumes(call);
  if (!volumes.ok()) return volumes.error().code == core::Errc::denied ? core::ok_status() : volumes.error();
  std::map<std::string, core::NodeId> existing;
  for (const auto& volume : *volumes) {
    existing.emplace(volume.name, core::NodeId{volume.node});
    missing.erase(volume.name);
  }
  if (missing.empty()) return core::ok_status();

  const auto& project = next.job.id.text;
  const auto data = docker_data_of(project);
  if (!data.ok() && data.error().code != core::Errc::not_found)
    call.err("Warning: cannot tell whether Docker on this machine has data of this project: " +
             data.error().detail);
  if (!data.ok()) return core::ok_status();
  const auto imports = core::compose::docker_imports(next, existing, *data);
  if (imports.empty()) return core::ok_status();
  const bool starts = how == OnDockerData::warn;
  call.err(
      std::format("Warning: Docker on this machine has data of this project, and its volumes in the cluster "
                  "{} empty. To move the data in, run these commands, and then 'up' again:{}",
                  starts ? "start" : "would start", import_commands(call, project, imports, *data, starts)));
  if (const auto names = core::compose::lost_hostnames(next.job, imports, *data); !names.empty())
    call.err(
        std::format("Warning: these services get new host names. If one keeps its data under that name, as "
                    "RabbitMQ does, first set its `hostname` to the old one:\n  {}",
                    core::join(names, "\n  ")));
  if (how == OnDockerData::ask &&
      unless_confirmed(call.context, "Start with empty volumes instead?", "Cancelled"))
    return core::Error{core::Errc::rejected, "Nothing was changed."};
  return core::ok_status();
}

core::Status notice_local_writers(const Call& call, const std::string& path, bool asks) {
  if (!docker::may_be_there(call.context)) return core::ok_status();
  const auto containers = docker::containers("status=running");
  if (!containers.ok() && containers.error().code != core::Errc::not_found)
    call.err("Warning: cannot tell whether a container on this machine writes to " + path + ": " +
             containers.error().detail);
  if (!containers.ok()) return core::ok_status();
  std::error_code ignored;
  const auto real = std::filesystem::canonical(path, ignored).string();
  const auto writes = [&](const auto& mount) {
    return docker::can_write_to(mount, path) || docker::can_write_to(mount, real);
  };
  docker::Words writers;
  for (const auto& one : *containers)
    if (std::ranges::any_of(one.mounts, writes)) writers.push_back(one.name);
  if (writers.empty()) return core::ok_status();
  call.err(
      std::format("Warning: a running container on this machine can write to {}. Its data moves in only "
                  "once, so the copy "
                  "may be inconsistent, and will lack later writes. To stop the writer:\n  docker stop {}",
                  path, core::join(writers, " ")));
  if (asks && unless_confirmed(call.context, "Move the data in while it runs?", "Cancelled"))
    return core::Error{core::Errc::rejected, "Nothing was changed."};
  return core::ok_status();
}

}  // namespace cli::project
