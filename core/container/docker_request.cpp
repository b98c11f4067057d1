// SPDX-License-Identifier: MPL-2.0
#include "core/container/docker_request.h"

#include <algorithm>
#include <format>

#include "core/base/fields.h"
#include "core/base/text/join.h"
#include "core/model/job/properties.h"
#include "core/model/job/signals.h"

namespace core::container {
namespace {

// A JSON object that ends with its scope.
class RequestObject {
 public:
  explicit RequestObject(json::Writer& w) : w_(w) { w_.begin_object(); }
  RequestObject(const RequestObject&) = delete;
  ~RequestObject() { w_.end_object(); }

  json::Writer& under(std::string_view key) {
    w_.key(key);
    return w_;
  }
  template <class T>
  RequestObject& always(std::string_view key, const T& value) {
    encode(under(key), value);
    return *this;
  }
  // Zero and empty values are left to the engine's default.
  template <class T>
  RequestObject& say(std::string_view key, const T& value) {
    return value == T{} ? *this : always(key, value);
  }
  // A list with an object for each item.
  template <class T, class Write>
  void list(std::string_view key, const std::vector<T>& items, Write write) {
    if (items.empty()) return;
    under(key).begin_array();
    for (const auto& item : items) {
      RequestObject one(w_);
      write(one, item);
    }
    w_.end_array();
  }

 private:
  json::Writer& w_;
};

void say_process(RequestObject& out, const Spec& spec, const DockerTarget& target) {
  const auto& process = spec.process;
  out.say("Image", target.image).say("Cmd", process.command);
  if (process.entrypoint && process.entrypoint->empty())
    // Null would mean the image's, and so does [] for Podman 4. [""] also drops the image's command.
    out.under("Entrypoint").raw(target.podman && !process.command.empty() ? R"([""])" : "[]");
  else
    out.say("Entrypoint", process.entrypoint);
  out.say("Env", process.env).say("User", process.user).say("WorkingDir", process.work_dir);
  if (spec.network.kind != Network::Kind::group || target.podman)  // Docker takes that of the holder
    out.say("Hostname", spec.network.hostname);
  out.say("MacAddress", spec.network.mac_address).say("Labels", spec.engine.labels);
  out.say("Tty", process.terminal).say("OpenStdin", process.open_stdin);
  if (spec.engine.no_health_checks) out.under("Healthcheck").raw(R"({"Test":["NONE"]})");
}

// The engine lacks some names of signals. A timeout below Docker's default is left to that default. Podman
// would take 0 for one that is missing, and kill at once.
void say_stop(RequestObject& out, const StopSettings& stop, bool podman) {
  if (const auto number = model::signal_number(stop.signal))
    out.always("StopSignal", std::to_string(*number));
  const auto timeout = std::chrono::ceil<std::chrono::seconds>(stop.timeout);
  if (podman || timeout > kEngineStopTimeout)
    out.always("StopTimeout", std::max(timeout, kEngineStopTimeout).count());
}

void say_limits(RequestObject& out, const Limits& limits) {
  out.say("Memory", limits.memory).say("MemorySwap", limits.memory);
  out.say("MemoryReservation", limits.memory_reservation).say("CpuShares", limits.cpu_shares);
  out.say("CpuPeriod", limits.cpu_period_us).say("CpuQuota", limits.cpu_quota_us);
  out.say("CpusetCpus", limits.cpuset).say("PidsLimit", limits.pids);
  out.say("OomScoreAdj", limits.oom_score_adj).say("ShmSize", limits.shm_size);
  out.list("Ulimits", limits.ulimits, [](RequestObject& one, const Ulimit& ulimit) {
    one.always("Name", ulimit.name).always("Soft", ulimit.soft).always("Hard", ulimit.hard);
  });
}

void say_rights(RequestObject& out, const Spec& spec) {
  const auto& rights = spec.rights;
  out.say("Privileged", rights.privileged).say("CapAdd", rights.cap_add).say("CapDrop", rights.cap_drop);
  out.say("SecurityOpt", rights.security_options).say("GroupAdd", spec.process.groups);
  out.say("ReadonlyRootfs", rights.read_only_root).say("Init", spec.process.init);
  out.say("Runtime", spec.engine.runtime).say("Isolation", spec.engine.isolation);
  out.say("CgroupnsMode", rights.cgroupns_mode)
      .say("IpcMode", rights.ipc_mode)
      .say("PidMode", rights.pid_mode);
  out.say("UTSMode", rights.uts_mode).say("UsernsMode", rights.userns_mode);
  out.say("Sysctls", rights.sysctls).say("StorageOpt", spec.engine.storage_options);
  out.list("Devices", rights.devices, [](RequestObject& one, const Device& device) {
    one.say("PathOnHost", device.host_path).say("PathInContainer", device.container_path);
    one.say("CgroupPermissions", device.permissions);
  });
}

void say_mount(RequestObject& out, const Mount& mount) {
  using Kind = Mount::Kind;
  out.under("Type").string(mount.kind == Kind::bind     ? "bind"
                           : mount.kind == Kind::volume ? "volume"
                                                        : "tmpfs");
  out.say("Target", mount.target).say("Source", mount.source).say("ReadOnly", mount.has("ro"));
  if (!mount.propagation().empty())
    RequestObject(out.under("BindOptions")).say("Propagation", mount.propagation());
  if (mount.kind == Kind::tmpfs)
    RequestObject(out.under("TmpfsOptions")).say("SizeBytes", mount.tmpfs_size).say("Mode", mount.tmpfs_mode);
  if (mount.kind != Kind::volume) return;
  RequestObject volume(out.under("VolumeOptions"));
  volume.say("NoCopy", mount.has("nocopy")).say("Labels", mount.volume_labels);
  if (!mount.volume_driver.empty() || !mount.volume_options.empty())
    RequestObject(volume.under("DriverConfig"))
        .say("Name", mount.volume_driver)
        .say("Options", mount.volume_options);
}

// Docker fills only volumes from the image, so the directory is given as the device of one. Podman's version
// of the API drops a volume's options: there the directory only gets the container's user as its owner.
Mount populated(const Mount& bind, const DockerTarget& target) {
  if (target.podman)
    return {.source = bind.source, .target = bind.target, .options = {"U"}, .short_form = true};
  return {.kind = Mount::Kind::volume,
          .source = "",
          .target = bind.target,
          .volume_driver = "local",
          .volume_options = {{"type", "none"}, {"o", "bind"}, {"device", bind.source}}};
}

void say_mounts(RequestObject& out, const Spec& spec, const DockerTarget& target) {
  Texts binds;
  TextMap tmpfs;
  std::vector<Mount> blocks;
  for (const auto& asked : spec.mounts) {
    const auto mount = asked.populate ? populated(asked, target) : asked;
    auto options = mount.options;
    if (!mount.short_form) {
      blocks.push_back(mount);
    } else if (mount.kind == Mount::Kind::tmpfs) {
      tmpfs[mount.target] = join(options, ",");
    } else {
      if (!spec.engine.selinux_label.empty()) options.push_back(spec.engine.selinux_label);
      binds.push_back(std::format("{}:{}{}{}", mount.source, mount.target, options.empty() ? "" : ":",
                                  join(options, ",")));
    }
  }
  out.say("Binds", binds).say("VolumeDriver", spec.engine.volume_driver).say("Tmpfs", tmpfs);
  out.list("Mounts", blocks, say_mount);
}

// By port in the container, "80/tcp". The engine has no ranges.
using PortBindings = std::map<std::string, std::vector<TextMap>>;

PortBindings bindings_of(const std::vector<Port>& ports) {
  PortBindings out;
  for (const auto& port : ports)
    for (std::int64_t i = 0; i < port.count; ++i) {
      auto& binding = out[std::format("{}/{}", port.inside + i, port.protocol)].emplace_back();
      if (!port.ip.empty()) binding["HostIp"] = port.ip;
      binding["HostPort"] = std::to_string(port.outside + i);
    }
  return out;
}

void say_network(RequestObject& out, const Network& network, const DockerTarget& target) {
  if (network.kind == Network::Kind::group) {  // names and addresses follow from it
    out.say("NetworkMode", target.podman ? "ns:" + network.name_space : "container:" + target.holder);
    return;
  }
  out.say("NetworkMode",
          network.mode.empty() ? std::string(target.podman ? "bridge" : "default") : network.mode);
  out.say("Dns", network.dns_servers)
      .say("DnsSearch", network.dns_searches)
      .say("DnsOptions", network.dns_options);
  Texts hosts;
  for (const auto& host : network.extra_hosts) hosts.push_back(host.name + ":" + host.address);
  out.say("ExtraHosts", hosts);
}

// Aliases and addresses in a network that the operator created.
void say_endpoint(RequestObject& out, const Network& network) {
  if (network.aliases.empty() && network.ipv4_address.empty() && network.ipv6_address.empty()) return;
  RequestObject config(out.under("NetworkingConfig"));
  RequestObject endpoints(config.under("EndpointsConfig"));
  RequestObject endpoint(endpoints.under(network.mode.empty() ? "default" : network.mode));
  endpoint.say("Aliases", network.aliases);
  RequestObject(endpoint.under("IPAMConfig"))
      .say("IPv4Address", network.ipv4_address)
      .say("IPv6Address", network.ipv6_address);
}

void say_request(RequestObject& out, const Spec& spec, const DockerTarget& target) {
  const auto bindings = bindings_of(spec.network.ports);
  say_process(out, spec, target);
  if (!bindings.empty()) {
    RequestObject exposed(out.under("ExposedPorts"));
    for (const auto& [port, unused] : bindings) exposed.under(port).raw("{}");
  }
  say_endpoint(out, spec.network);
  RequestObject host(out.under("HostConfig"));
  say_limits(host, spec.limits);
  say_rights(host, spec);
  say_mounts(host, spec, target);
  say_network(host, spec.network, target);
  host.say("PortBindings", bindings);
  auto logging = spec.engine.logging;
  if (!logging.given() && !target.podman)  // Podman limits its log files itself
    logging = {"json-file", {{"max-file", "2"}, {"max-size", "2m"}}};
  if (logging.given())
    RequestObject(host.under("LogConfig")).say("Type", logging.type).say("Config", logging.config);
}

}  // namespace

std::string docker_request(const Spec& spec, const DockerTarget& target, const StopSettings& stop) {
  json::Writer w;
  {
    RequestObject out(w);
    say_stop(out, stop, target.podman);
    say_request(out, spec, target);
  }
  return w.take();
}

}  // namespace core::container
