// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/task_options.h"

#include <memory>
#include <utility>

#include "agent/client/drivers/docker/policy.h"
#include "agent/client/drivers/processes.h"
#include "core/client/env/env_ports.h"

namespace agent::client::docker {

// The options may refer to the variables of the ports, so they are read twice.
core::Result<Options> options_of(TaskSpec& spec) {
  auto config = config_text(*spec.task);
  TRY(const auto first, read_options(config, true));
  for (const auto& [label, port] : first.port_map)
    spec.env.set("NOMAD_PORT_" + core::client::clean_name(label), std::to_string(port));
  return read_options(spec.env.replace(core::json::Raw{std::move(config)}).text, false);
}

core::Status check_task(const TaskSpec& spec, const Options& options, const config::DockerSettings& settings,
                        const Texts& denied_users) {
  TRY(check_rights(options, settings));
  return check_user(spec, denied_users);
}

core::Result<Images::Wanted> wanted_image(const TaskSpec& spec, const Options& options,
                                          const config::DockerSettings& settings) {
  TRY(auto name, parse_image_name(options.image));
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
                        .may_lack_login = options.auth_soft_fail};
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
  if (!wanted.ok() || !check_rights(*options, settings).ok()) return std::nullopt;
  return std::move(*wanted);
}

SetupFailure prefetch_failure(const core::Error& error) {
  return {error, error.code != core::Errc::not_found && error.code != core::Errc::denied};
}

std::string group_hostname(const TaskSpec& spec) {
  return spec.network.hostname.empty() ? spec.id.alloc.text.substr(spec.id.alloc.text.rfind('-') + 1)
                                       : spec.network.hostname;
}

core::Result<std::string> extra_hosts_text(const Options& options, const std::string& gateway) {
  std::string text;
  for (const auto& host : options.extra_hosts) {
    const auto colon = host.find_first_of(":=");
    if (colon == std::string::npos)
      return core::invalid("extra_hosts must have the form \"name:address\", not " + core::quoted(host));
    const auto address = host.substr(colon + 1);
    text += (address == "host-gateway" ? gateway : address) + " " + host.substr(0, colon) + "\n";
  }
  return text;
}

core::model::Dns dns_of(const TaskSpec& spec, const Options& options) {
  auto out = spec.network.dns;
  const auto& mode = options.network_mode;
  if (!options.dns_servers.empty()) out.servers = options.dns_servers;
  if (out.servers.empty() && (mode.empty() || mode == "default" || mode == "bridge"))
    out.servers = spec.network.cluster_dns;
  if (!options.dns_search.empty()) out.searches = options.dns_search;
  if (!options.dns_options.empty()) out.options = options.dns_options;
  return out;
}

std::optional<core::client::TaskRemark> overridden_options(const TaskSpec& spec, const Options& options) {
  if (options.hostname.empty() && options.dns_servers.empty() && options.dns_search.empty() &&
      options.dns_options.empty())
    return std::nullopt;
  return core::client::TaskRemark{
      spec.id, "Driver",
      "hostname and dns_* have no effect in a group's network: set them in its network block"};
}

}  // namespace agent::client::docker
