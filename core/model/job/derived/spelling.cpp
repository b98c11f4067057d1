// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/spelling.h"

#include <algorithm>
#include <cmath>

#include "core/model/job/connect/connect.h"
#include "core/model/job/connect/consul_identity.h"
#include "core/model/job/connect/gateway_addresses.h"
#include "core/model/job/resources/csi.h"
#include "core/model/job/resources/device.h"
#include "core/model/job/service.h"

namespace core::model {
namespace {

// In a block with fixed keys, a member without a value means the same as none. In a user's own it does not.
enum class EmptyMembers { kept, dropped };

bool is_empty_member(json::Value value) {
  static constexpr std::array<std::string_view, 6> kEmpty{"null", "false", "0", R"("")", "[]", "{}"};
  return std::ranges::find(kEmpty, value.text()) != kEmpty.end();
}

// HashiCorp's servers store 8080 as 8080.0.
void write_number(json::Writer& w, json::Value value) {
  constexpr double kExactBelow = 0x1p53;
  const auto number = value.number();
  if (std::abs(number) >= kExactBelow) return w.raw(value.text());
  number == std::trunc(number) ? w.int64(static_cast<std::int64_t>(number)) : w.number(number);
}

void write_sorted(json::Writer& w, json::Value value, EmptyMembers empty) {
  if (value.kind() == json::Kind::string) return w.string(value.string());
  if (value.kind() == json::Kind::number) return write_number(w, value);
  if (value.kind() == json::Kind::array) {
    w.begin_array();
    for (std::size_t i = 0; i < value.size(); ++i) write_sorted(w, value.element(i), empty);
    return w.end_array();
  }
  if (value.kind() != json::Kind::object) return w.raw(value.text());
  std::multimap<std::string_view, json::Value> members;
  for (std::size_t i = 0; i < value.size(); ++i)
    if (empty == EmptyMembers::kept || !is_empty_member(value.member(i)))
      members.emplace(value.name(i), value.member(i));
  w.begin_object();
  for (const auto& [name, member] : members) {
    w.key(name);
    write_sorted(w, member, empty);
  }
  w.end_object();
}

void sort_members(json::Raw& raw, EmptyMembers empty = EmptyMembers::kept) {
  if (!raw.given()) return raw.text.clear();
  const auto document = json::parse(raw.text);
  if (!document.ok()) return;
  json::Writer w;
  write_sorted(w, document->root(), empty);
  raw.text = w.take();
}

template <class T>
void fill_empty(T& member, std::type_identity_t<T> value) {
  if (member == T{}) member = std::move(value);
}

void reset_if_false(std::optional<bool>& flag) {
  if (flag == false) flag.reset();
}

// Decodes the JSON as the struct that it stands for, and encodes it again. What does not decode stays.
template <class T, class Adjust = void (*)(T&)>
json::Raw reencoded(
    const json::Raw& raw, Adjust adjust = [](T&) {}) {
  if (!raw.given()) return {};
  auto value = from_json<T>(raw.text);
  if (!value.ok()) return raw;
  adjust(*value);
  json::Raw out{to_json(*value)};
  sort_members(out);
  return out;
}

struct ConsulBlock {
  std::string ns, cluster, partition;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ConsulBlock::ns);
    visit("Cluster", &ConsulBlock::cluster);
    visit("Partition", &ConsulBlock::partition);
  }
};

void normalize_consul(json::Raw& consul) {
  consul = reencoded<ConsulBlock>(consul, [](ConsulBlock& block) { fill_empty(block.cluster, "default"); });
}

// Without the members that HashiCorp's servers add.
struct ScalingBlock {
  std::string type;
  std::optional<std::int64_t> min, max;
  std::optional<bool> enabled;
  json::Raw policy;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &ScalingBlock::type);
    visit("Min", &ScalingBlock::min);
    visit("Max", &ScalingBlock::max);
    visit("Enabled", &ScalingBlock::enabled);
    visit("Policy", &ScalingBlock::policy);
  }
};

void normalize_scaling(ScalingBlock& block) {
  fill_empty(block.type, "horizontal");
  fill_empty(block.enabled, true);
  if (!block.policy.filled()) block.policy = {};
}

void normalize_networks(std::vector<NetworkResource>& networks) {
  for (auto& network : networks) {
    network.dns = reencoded<Dns>(network.dns);
    sort_members(network.cni);
    for (auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (auto& port : *ports) fill_empty(port.host_network, Port{}.host_network);
  }
}

void normalize_resources(Resources& resources) {
  normalize_networks(resources.networks);
  if (const auto devices = device_requests(resources); devices.ok()) resources.devices = {to_json(*devices)};
}

void normalize_gateway(Gateway& gateway) {
  const auto drop_empty = [](std::vector<ConsulObject>& objects) {
    for (auto& object : objects) {
      json::Raw whole{to_json(object)};
      sort_members(whole, EmptyMembers::dropped);
      if (auto rest = from_json<ConsulObject>(whole.text); rest.ok()) object = std::move(*rest);
    }
  };
  fill_empty(gateway.proxy.connect_timeout, Duration(5s));
  sort_members(gateway.mesh, EmptyMembers::dropped);
  if (gateway.terminating) drop_empty(gateway.terminating->services);
  if (!gateway.ingress) return;
  sort_members(gateway.ingress->tls, EmptyMembers::dropped);
  for (auto& listener : gateway.ingress->listeners) {
    fill_empty(listener.protocol, "tcp");
    drop_empty(listener.services);
  }
}

void normalize_connect(Connect& connect, bool has_own_network) {
  if (connect.gateway && has_own_network) connect.gateway->proxy = with_default_addresses(*connect.gateway);
  if (connect.gateway) normalize_gateway(*connect.gateway);
  if (connect.task) {
    fill_empty(connect.task->kill_timeout, Task{}.kill_timeout);
    fill_empty(connect.task->shutdown_delay, Duration::zero());
    fill_empty(connect.task->log_config, LogConfig{});
    reset_if_false(connect.task->log_config->disabled);
  }
  if (!connect.sidecar) return;
  auto& proxy = connect.sidecar->proxy;
  for (auto& path : std::exchange(proxy.old_expose.paths, {})) proxy.expose.paths.push_back(std::move(path));
  for (auto& upstream : proxy.upstreams) {
    sort_members(upstream.mesh_gateway, EmptyMembers::dropped);
    for (auto* block : {&upstream.mesh_gateway, &upstream.config})
      if (!block->filled()) *block = {};
  }
}

void normalize_services(std::vector<Service>& services, bool has_own_network) {
  for (auto& service : services) {
    if (service.on_update.empty()) service.on_update = OnUpdate::require_healthy;
    if (service.weights) service.weights = service.weights->in_effect();
    service.connect = reencoded<Connect>(
        service.connect.raw(), [&](Connect& connect) { normalize_connect(connect, has_own_network); });
    for (auto& check : service.checks) {
      if (check.on_update.empty()) check.on_update = service.on_update;
      if (!check.header.filled()) check.header = {};
      sort_members(check.header);
      check.check_restart = reencoded<CheckRestart>(check.check_restart.raw());
    }
  }
}

void normalize_task(Task& task) {
  for (auto& [key, value] : task.config) sort_members(value);
  if (task.resources) normalize_resources(*task.resources);
  normalize_services(task.services, false);
  normalize_consul(task.consul);
  for (auto& artifact : task.artifacts) {
    reset_if_false(artifact.insecure);
    reset_if_false(artifact.chown);
  }
  if (task.log_config) reset_if_false(task.log_config->disabled);
  fill_empty(task.identity, WorkloadIdentity{});
  task.identity->audience.clear();  // the default identity has a fixed one
  task.vault = reencoded<VaultAccess>(task.vault.raw(), [](VaultAccess& access) {
    const VaultAccess usual;
    fill_empty(access.cluster, usual.cluster);
    fill_empty(access.change_mode, usual.change_mode);
    fill_empty(access.change_signal, usual.change_signal);
  });
  task.csi_plugin_config =
      reencoded<CsiPluginConfig>(task.csi_plugin_config.raw(), [](CsiPluginConfig& config) {
        const CsiPluginConfig usual;
        fill_empty(config.mount_dir, usual.mount_dir);
        fill_empty(config.health_timeout, usual.health_timeout);
        fill_empty(config.stage_publish_base_dir, "/local/csi");
      });
  if (!task.scaling_policies.filled()) task.scaling_policies = {};
  task.scaling_policies = reencoded<std::vector<ScalingBlock>>(
      task.scaling_policies, [](auto& blocks) { std::ranges::for_each(blocks, normalize_scaling); });
}

// `normal` and `stored_normal` are the normal forms of `part` and `stored`.
template <class T>
void keep_equal_members(T& part, const T& normal, const T& stored, const T& stored_normal) {
  T::fields([&](const char*, auto member, auto...) {
    if (core::detail::equal(normal.*member, stored_normal.*member)) part.*member = stored.*member;
  });
}

void keep_group_spelling(TaskGroup& group, const TaskGroup& stored) {
  const auto normal = normal_form(group), stored_normal = normal_form(stored);
  for (std::size_t i = 0; i < group.tasks.size(); ++i) {
    const auto at = static_cast<std::size_t>(
        std::ranges::find(stored.tasks, group.tasks[i].name, &Task::name) - stored.tasks.begin());
    if (at < stored.tasks.size())
      keep_equal_members(group.tasks[i], normal.tasks[i], stored.tasks[at], stored_normal.tasks[at]);
  }
  keep_equal_members(group, normal, stored, stored_normal);
}

}  // namespace

TaskGroup normal_form(TaskGroup group) {
  normalize_networks(group.networks);
  normalize_services(group.services, !group.networks.empty() && !group.networks.front().is_host());
  if (has_consul_block(group)) normalize_consul(group.consul);
  group.scaling = reencoded<ScalingBlock>(group.scaling, normalize_scaling);
  for (auto& [name, volume] : group.volumes) {
    volume.mount_options = reencoded<CsiMountOptions>(volume.mount_options);
    reset_if_false(volume.sticky);
  }
  if (group.disconnect) {
    fill_empty(group.disconnect->replace, true);
    fill_empty(group.disconnect->reconcile, "best_score");
  }
  for (auto& task : group.tasks) normalize_task(task);
  return group;
}

void keep_spelling(Job& job, const Job& stored) {
  for (auto& group : job.groups)
    if (const auto* const old = stored.group(group.name); old != nullptr && group != *old)
      keep_group_spelling(group, *old);
}

}  // namespace core::model
