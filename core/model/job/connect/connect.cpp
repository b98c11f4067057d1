// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/connect/connect.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/text/integer.h"
#include "core/model/job/containers.h"

namespace core::model {
namespace {

constexpr std::string_view kProxyName = "connect-proxy-", kProxyKind = "connect-proxy:";
constexpr std::int64_t kSameAsOutside = -1;  // Port::to

std::string as_label(std::string text) {
  for (auto& c : text)
    if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9'))) c = '_';
  return text;
}

void ensure_port(NetworkResource& network, const std::string& label) {
  for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
    if (std::any_of(ports->begin(), ports->end(), [&](const Port& port) { return port.label == label; }))
      return;
  Port port;
  port.label = label;
  port.to = kSameAsOutside;
  network.dynamic_ports.push_back(std::move(port));
}

// The default proxy task, Envoy, with the settings of the node's operator:
// agent/client/services/proxy_setup.h.
Task usual_proxy(const Service& service) {
  Task task;
  task.name = std::string(kProxyName) + service.name;
  task.kind = proxy_kind(service);
  task.driver = "docker";
  task.config["image"] = {R"("${meta.connect.sidecar_image}")"};
  task.config["args"] = {
      R"(["-c","${NOMAD_SECRETS_DIR}/envoy_bootstrap.json","-l","${meta.connect.log_level}",)"
      R"("--concurrency","${meta.connect.proxy_concurrency}","--disable-hot-restart"])"};
  task.constraints.push_back(
      {.ltarget = "${attr.consul.version}", .rtarget = ">= 1.8.0", .operand = "semver"});
  task.lifecycle = Lifecycle{.hook = LifecycleHook::prestart, .sidecar = true};
  task.log_config = LogConfig{.max_files = 2, .max_file_size_mb = 2};
  task.shutdown_delay = 5s;
  auto& resources = task.resources.emplace();
  resources.cpu = 250;
  resources.memory_mb = 128;
  return task;
}

Task usual_gateway(const Service& service, const Gateway& gateway, const NetworkResource& network) {
  auto task = usual_proxy(service);
  task.name = "connect-" + gateway.kind() + "-" + service.name;
  task.lifecycle.reset();
  task.config["image"] = {R"("${meta.connect.gateway_image}")"};
  if (network.is_host()) task.config["network_mode"] = {R"("host")"};
  return task;
}

void add_gateway_ports(Service& service, const Gateway& gateway, NetworkResource& network) {
  if (gateway.terminating && service.port_label.empty()) {
    service.port_label = "connect-terminating-" + service.name;
    ensure_port(network, service.port_label);
  }
  if (gateway.mesh.given()) ensure_port(network, lan_port(service));
}

// A group that runs in Podman alone may be on nodes without Docker.
bool runs_in_podman(const TaskGroup& group) {
  const auto has = [&](std::string_view driver) {
    return std::ranges::any_of(group.tasks, [&](const Task& task) { return task.driver == driver; });
  };
  return has("podman") && !has("docker");
}

template <class T>
void override_with(T& member, const T& wanted) {
  if (!(wanted == T{})) member = wanted;
}

void change_proxy(Task& task, const SidecarTask& wanted) {
  override_with(task.name, wanted.name);
  override_with(task.user, wanted.user);
  override_with(task.kill_signal, wanted.kill_signal);
  // The default config is for containers.
  if (!wanted.driver.empty() && !is_container_driver(wanted.driver)) task.config.clear();
  override_with(task.driver, wanted.driver);
  for (const auto& [key, value] : wanted.config) task.config.insert_or_assign(key, value);
  task.env.insert(wanted.env.begin(), wanted.env.end());
  task.meta.insert(wanted.meta.begin(), wanted.meta.end());
  // As in Nomad, the block brings the defaults of an ordinary task in place of the proxy's.
  task.log_config = wanted.log_config.value_or(LogConfig{});
  if (wanted.kill_timeout) task.kill_timeout = *wanted.kill_timeout;
  task.shutdown_delay = wanted.shutdown_delay.value_or(Duration::zero());
  task.resources = wanted.resources.value_or(Resources{});
}

// Gives each check with `expose` a port, at which the proxy lets requests for the check's path in from
// outside the mesh.
void add_exposed(Service& service, NetworkResource& network) {
  for (auto& check : service.checks) {
    if (!check.expose) continue;
    if (check.port_label.empty())
      check.port_label = "svc_" + as_label(service.name) + "_ck_" +
                         to_hex(digest({check.name, "\n", check.path})).substr(0, 6);
    if (!parse_integer<std::int64_t>(check.port_label)) ensure_port(network, check.port_label);
  }
}

}  // namespace

Result<std::optional<Connect>> connect_of(const Service& service) {
  if (!service.connect.given()) return std::optional<Connect>();
  TRY(auto read, service.connect.decoded());
  if (read.sidecar) {
    auto& proxy = read.sidecar->proxy;
    auto& paths = proxy.expose.paths;
    paths.insert(paths.end(), proxy.old_expose.paths.begin(), proxy.old_expose.paths.end());
    proxy.old_expose.paths.clear();
  }
  return std::optional(std::move(read));
}

std::optional<SidecarService> sidecar_of(const Service& service) {
  auto connect = connect_of(service);
  if (!connect.ok() || !*connect) return std::nullopt;
  return std::move((*connect)->sidecar);
}

std::optional<Gateway> gateway_of(const Service& service) {
  auto connect = connect_of(service);
  if (!connect.ok() || !*connect) return std::nullopt;
  return std::move((*connect)->gateway);
}

std::string proxy_kind(const Service& service) {
  const auto gateway = gateway_of(service);
  return (gateway ? "connect-" + gateway->kind() + ":" : std::string(kProxyKind)) + service.name;
}

bool is_proxy(const Task& task) {
  return task.kind.starts_with("connect-") && !task.kind.starts_with("connect-native:");
}

std::string lan_port(const Service& service) { return "connect-mesh-" + service.name + "-lan"; }

const Service* proxied_by(const Task& task, const TaskGroup& group) {
  if (!is_proxy(task)) return nullptr;
  const auto found = std::find_if(group.services.begin(), group.services.end(),
                                  [&](const Service& service) { return proxy_kind(service) == task.kind; });
  return found == group.services.end() ? nullptr : &*found;
}

std::int64_t envoy_port(int first, const TaskGroup& group, const Task& proxy, const Service& service) {
  if (group.networks.empty() || !group.networks.front().is_host())
    return first + (std::ranges::find(group.tasks, proxy.name, &Task::name) - group.tasks.begin());
  const auto& ports = group.networks.front().reserved_ports;
  const auto port = std::ranges::find(ports, service.port_label, &Port::label);
  return port == ports.end() ? 0 : port->value;
}

std::size_t own_tasks(const TaskGroup& group) {
  return static_cast<std::size_t>(std::count_if(group.tasks.begin(), group.tasks.end(),
                                                [](const Task& task) { return !is_proxy(task); }));
}

bool is_native(const Task& task, const TaskGroup& group) {
  if (is_proxy(task)) return false;
  return std::any_of(group.services.begin(), group.services.end(), [&](const Service& service) {
    const auto connect = connect_of(service);
    if (!connect.ok() || !*connect || !(*connect)->native) return false;
    return service.task_name.empty() ? own_tasks(group) == 1 : service.task_name == task.name;
  });
}

std::string proxy_port(const Service& service, const SidecarService& sidecar) {
  return sidecar.port.empty() ? std::string(kProxyName) + service.name : sidecar.port;
}

bool remove_generated_exposure(TaskGroup& group) {
  constexpr std::size_t kHashDigits = 6;
  bool found = false;
  for (auto& service : group.services) {
    auto connect = connect_of(service);
    if (!connect.ok() || !*connect || !(*connect)->sidecar) continue;
    const auto prefix = "svc_" + service.name + "_ck_";
    for (auto& check : service.checks) {
      const auto is_its_path = [&](const ExposedPath& one) {
        return one.path == check.path && one.listener == check.port_label;
      };
      if (!check.expose || std::erase_if((*connect)->sidecar->proxy.expose.paths, is_its_path) == 0) continue;
      found = true;
      service.connect = to_json(**connect);
      if (!check.port_label.starts_with(prefix) || check.port_label.size() != prefix.size() + kHashDigits)
        continue;
      const auto label = std::exchange(check.port_label, {});
      for (auto& network : group.networks)
        std::erase_if(network.dynamic_ports, [&](const Port& port) { return port.label == label; });
    }
  }
  return found;
}

void add_proxies(TaskGroup& group) {
  if (group.networks.empty()) return;  // validate() refuses the group
  for (auto& service : group.services) {
    const auto connect = connect_of(service);
    if (!connect.ok() || !*connect) continue;
    const auto& sidecar = (*connect)->sidecar;
    const auto& gateway = (*connect)->gateway;
    auto& network = group.networks.front();
    if (sidecar) {
      ensure_port(network, proxy_port(service, *sidecar));
      add_exposed(service, network);
    } else if (gateway) {
      add_gateway_ports(service, *gateway, network);
    } else {
      continue;
    }
    const auto kind = proxy_kind(service);
    if (std::any_of(group.tasks.begin(), group.tasks.end(),
                    [&](const Task& task) { return task.kind == kind; }))
      continue;
    auto task = sidecar ? usual_proxy(service) : usual_gateway(service, *gateway, network);
    if (runs_in_podman(group)) task.driver = "podman";
    if (sidecar && sidecar->proxy.transparent)
      task.constraints.push_back(
          {.ltarget = "${attr.plugins.cni.version.consul-cni}", .rtarget = ">= 1.4.2", .operand = "semver"});
    if ((*connect)->task) change_proxy(task, *(*connect)->task);
    group.tasks.push_back(std::move(task));
  }
}

}  // namespace core::model
