// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/task_options.h"

#include <arpa/inet.h>
#include <ifaddrs.h>

#include <memory>
#include <utility>

#include "agent/client/drivers/processes.h"
#include "core/base/text/integer.h"
#include "core/client/env/env_ports.h"
#include "core/container/build.h"
#include "core/container/job_checks.h"
#include "core/model/image/keeping.h"

namespace agent::client::docker {
namespace {

using core::container::config_text;
using core::container::read_options;

core::container::Placement placement_of(const TaskSpec& spec) {
  const auto attribute = [&](const char* name) {
    return core::parse_integer<std::int64_t>(spec.env.replace(name)).value_or(0);
  };
  const auto& network = spec.network;
  const auto& alloc = spec.id.alloc.text;
  return {.env = spec.env.variables(),
          .user = spec.env.replace(spec.task->user),
          .resources = spec.resources,
          .cores = spec.cores,
          .node_mhz = attribute("${attr.cpu.totalcompute}"),
          .node_cores = attribute("${attr.cpu.numcores}"),
          .group_networks = spec.alloc->shared->networks,
          .group_name_space = network.name_space,
          // An engine's default is 12 hexadecimal digits too.
          .group_hostname = network.hostname.empty() ? alloc.substr(alloc.rfind('-') + 1) : network.hostname,
          .group_dns = network.dns,
          .cluster_dns = network.cluster_dns};
}

// Also while the bridge is down, as it is without containers.
bool has_docker_bridge() {
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return true;
  bool found = false;
  for (const auto* one = all; one != nullptr; one = one->ifa_next)
    if (one->ifa_addr != nullptr && one->ifa_addr->sa_family == AF_INET)
      found |= reinterpret_cast<const sockaddr_in*>(one->ifa_addr)->sin_addr.s_addr ==
               ::inet_addr(core::container::kDockerBridgeAddress);
  ::freeifaddrs(all);
  return found;
}

}  // namespace

// The options may refer to the variables of the ports, so they are read twice.
core::Result<Options> options_of(TaskSpec& spec) {
  auto config = config_text(*spec.task);
  TRY(const auto first, read_options(config, true));
  for (const auto& [label, port] : first.port_map)
    spec.env.set("NOMAD_PORT_" + core::client::clean_name(label), std::to_string(port));
  return read_options(spec.env.replace(core::json::Raw{std::move(config)}).text, false);
}

core::Status check_task(const TaskSpec& spec, Options& options, const core::container::Policy& policy,
                        const Texts& denied_users) {
  TRY(core::container::admit(options, placement_of(spec), policy));
  const auto* group = spec.alloc->job->group(spec.alloc->task_group);
  if (group != nullptr && core::container::names_docker_bridge(*group, *spec.task) && !has_docker_bridge())
    options.remarks.push_back(core::container::docker_bridge_warning("this node does not have"));
  const auto note_propagation = [&](const std::string& target) {
    options.remarks.push_back(
        target + " has mount propagation, so what the node mounts below it later is not read-only");
  };
  for (const auto& mount : options.spec.mounts)
    if (mount.has("ro") && propagates(mount)) note_propagation(mount.target);
  for (const auto& volume : spec.volumes)
    if (volume.read_only && (volume.propagation == "host-to-task" || volume.propagation == "bidirectional"))
      note_propagation(volume.to);
  return check_user(spec, denied_users);
}

std::map<std::string, std::uint16_t> ports_inside(const TaskSpec& spec, const Options& options) {
  std::map<std::string, std::uint16_t> out;
  const auto ports =
      core::container::published_ports(options, spec.alloc->shared->networks, spec.resources.networks);
  if (ports.ok())
    for (const auto& port : *ports) out[port.label] = static_cast<std::uint16_t>(port.inside);
  return out;
}

core::Result<Images::Wanted> wanted_image(const TaskSpec& spec, const Options& options,
                                          const config::DockerSettings& settings) {
  TRY(auto name, parse_image_name(options.image));
  if (is_name_of_pushed(name))
    return core::Error{core::Errc::denied,
                       "a task must name a pushed image as it was pushed, not as " + name.text()};
  const auto pushed = spec.image_supply != nullptr && options.load.empty() ? spec.task->pushed_image : "";
  const auto shown = name.text();
  if (!pushed.empty()) name = name_of_pushed(name, spec.alloc->ns, pushed);
  const bool is_kept = spec.image_supply != nullptr && pushed.empty() && options.load.empty() &&
                       !options.force_pull && core::model::has_kept_images(*spec.alloc->job);
  std::shared_ptr<paths::Descriptor> archive;
  if (!options.load.empty()) {
    auto opened = open_archive(options.load, spec.dirs);
    if (!opened.ok()) return core::within("Failed to load " + name.text(), opened.error());
    archive = std::make_shared<paths::Descriptor>(std::move(*opened));
  }
  return Images::Wanted{.name = std::move(name),
                        .archive = std::move(archive),
                        .force_pull = options.force_pull,
                        .timeout = options.image_pull_timeout > core::Duration::zero()
                                       ? options.image_pull_timeout
                                       : settings.image_pull_timeout,
                        .login = options.auth,
                        .may_lack_login = options.auth_soft_fail,
                        .ns = spec.alloc->ns,
                        .alloc = spec.id.alloc,
                        .supply = spec.image_supply,
                        .pushed = pushed,
                        .shown = shown,
                        .kept_as = is_kept ? options.image : "",
                        .may_be_exported = is_kept};
}

std::optional<Images::Wanted> image_to_prefetch(TaskSpec spec, const config::DockerSettings& settings) {
  const auto written = read_options(config_text(*spec.task), true);
  const auto options = options_of(spec);
  if (!written.ok() || !options.ok() || !options->load.empty() ||
      !is_known_beforehand(written->image, options->image))
    return std::nullopt;
  if (options->auth && !is_known_beforehand("", options->auth->user + options->auth->password))
    return std::nullopt;
  auto wanted = wanted_image(spec, *options, settings);
  auto asked = options->spec;
  asked.process.user = spec.env.replace(spec.task->user);
  if (!wanted.ok() || !core::container::enforce(settings, asked).ok()) return std::nullopt;
  return std::move(*wanted);
}

core::Result<Images::Wanted> image_to_look_up(const std::string& ns, const ImageQuery& asked,
                                              const config::DockerSettings& settings) {
  TRY(auto name, parse_image_name(asked.image));
  if (is_name_of_pushed(name)) return core::Error{core::Errc::denied, "name a pushed image as it was pushed"};
  Images::Wanted out{.name = std::move(name),
                     .archive = {},
                     .timeout = settings.image_pull_timeout,
                     .login = {},
                     .ns = ns,
                     .refresh = asked.refresh,
                     .may_be_exported = true,
                     .digest = Images::Wanted::Digest::pinned};
  if (!asked.login.user.empty()) out.login = Login{asked.login.user, asked.login.password, "", ""};
  return out;
}

SetupFailure prefetch_failure(const core::Error& error) {
  return {error, error.code != core::Errc::not_found && error.code != core::Errc::denied};
}

}  // namespace agent::client::docker
