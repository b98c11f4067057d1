// SPDX-License-Identifier: MPL-2.0
#include "agent/http/rights.h"

#include <algorithm>
#include <optional>

#include "agent/http/streaming/event_hub.h"
#include "core/model/job/job.h"

namespace agent::http {

using core::acl::Capability;
using core::acl::Level;
using core::acl::OperatorAct;
using core::acl::PoolAct;

namespace {

bool has_capability(const core::acl::Rights& rights, core::acl::Capabilities any_of, std::string_view ns) {
  return ns == "*" ? rights.may_somewhere(any_of) : rights.may(ns, any_of);
}

bool may_in_namespace(const core::acl::Rights& rights, Right right, std::string_view ns) {
  const bool granted = has_capability(rights, capabilities_of(right), ns);
  switch (right) {
    case Right::read_service:
      return granted || rights.is_of_task();
    case Right::csi_manage:
    case Right::csi_detach:
      return granted && rights.plugin(Level::read);
    case Right::list_scaling_policies:
    case Right::read_scaling_policy:
      return granted || (has_capability(rights, bit(Capability::list_jobs), ns) &&
                         has_capability(rights, bit(Capability::read_job), ns));
    default:
      return granted;
  }
}

// A bidirectional mount lets the task mount things on the host, which is a write also if the volume is not.
bool is_written(const core::model::TaskGroup& group, const std::string& volume) {
  return std::any_of(group.tasks.begin(), group.tasks.end(), [&](const core::model::Task& task) {
    return std::any_of(task.volume_mounts.begin(), task.volume_mounts.end(), [&](const auto& mount) {
      return mount.volume == volume && mount.propagation_mode == core::model::Propagation::bidirectional;
    });
  });
}

// A filter term: the member has this value, or matches this pattern.
std::string term_for(const char* member, const std::string& text, bool pattern) {
  if (!pattern || text.find('*') == text.npos) return member + (" == " + filter_value(text));
  constexpr std::string_view kSpecial = "\\.+?()|[]{}^$";
  std::string regex = "^";
  for (const char c : text) {
    if (c == '*' || kSpecial.find(c) != kSpecial.npos) regex += c == '*' ? '.' : '\\';
    regex += c;
  }
  return member + (" matches " + filter_value(regex + "$"));
}

// The capabilities that grant the right, as "a, b or c".
std::string capability_names(Right right) {
  constexpr auto kNames = words(Capability{});
  std::string out;
  auto left = capabilities_of(right);
  for (std::size_t i = 0; i < kNames.size(); ++i) {
    const auto one = bit(static_cast<Capability>(i));
    if ((left & one) == 0) continue;
    left &= ~one;
    if (!out.empty()) out += left == 0 ? " or " : ", ";
    out += kNames[i];
  }
  return out;
}

std::string describe_in_namespace(Right right, const std::string& place) {
  if (right == Right::see_namespace) return "any capability in " + place;
  const bool needs_plugins = right == Right::csi_manage || right == Right::csi_detach;
  return "the capability " + capability_names(right) + " in " + place +
         (needs_plugins ? ", and the right plugin:read" : "");
}

std::string describe_place(const std::string& kind, std::string_view where) {
  return where == "*" ? "at least one " + kind : kind + " " + core::quoted(where);
}

// The right that the asker lacks to see any event of the topic; unset: none is missing.
std::optional<std::string> missing_for_topic(const Asker& asker, std::string_view topic,
                                             std::string_view ns) {
  const auto unless = [](bool granted, std::string needed) -> std::optional<std::string> {
    if (granted) return std::nullopt;
    return needed;
  };
  const auto require = [&](Right right, std::string_view where) {
    return unless(may(asker, right, where), describe(right, where));
  };
  const auto& rights = asker.identity->rights;
  if (topic == "Job" || topic == "Evaluation" || topic == "Allocation" || topic == "Deployment" ||
      topic == "Service" || topic == "JobHealth")
    return require(Right::read_job, ns);
  if (topic == "Node") return require(Right::node_read, "");
  if (topic == "Operator") return require(Right::operator_read, "");
  if (topic == "HostVolume") return require(Right::host_volume_read, ns);
  if (topic == "CSIPlugin") return require(Right::read_job, "*");
  if (topic == "CSIVolume")
    return unless(has_capability(rights, bit(Capability::csi_read_volume), ns),
                  "the capability csi-read-volume in " + describe_place("namespace", ns));
  // Which variables somebody may list depends on their paths: sees() looks at each event.
  if (topic == "Variable") return unless(rights.has_variable_rule(ns), describe(Right::variables_list, ns));
  return describe(Right::management, "");
}

}  // namespace

bool may(const Asker& asker, Right right, std::string_view where) {
  if (asker.free()) return true;
  const auto& rights = asker.identity->rights;
  if (capabilities_of(right) != 0) return may_in_namespace(rights, right, where);
  switch (right) {
    case Right::none:
    case Right::own:
    case Right::variables_list:  // by path: agent/http/access/variables.cpp
    case Right::variables_read:
    case Right::variables_write:
    case Right::variables_destroy:
      return true;
    case Right::token:
      return !asker.token.empty();
    case Right::history:
      return may(asker, Right::read_job, "*") || rights.node(Level::read);
    case Right::snapshot_save:
      return rights.operators(OperatorAct::snapshot_save);
    case Right::keyring_read:
      return rights.operators(OperatorAct::keyring_read);
    case Right::keyring_rotate:
      return rights.operators(OperatorAct::keyring_rotate);
    case Right::keyring_delete:
      return rights.operators(OperatorAct::keyring_delete);
    case Right::pool_nodes:
      return rights.pool(where, PoolAct::read) && rights.node(Level::read);
    case Right::plugin_list:
      return rights.plugin(Level::list);
    case Right::plugin_read:
      return rights.plugin(Level::read);
    case Right::node_read:
      return rights.node(Level::read);
    case Right::node_write:
      return rights.node(Level::write);
    case Right::agent_read:
      return rights.agent(Level::read);
    case Right::agent_write:
      return rights.agent(Level::write);
    case Right::operator_read:
      return rights.operators(Level::read);
    case Right::operator_write:
      return rights.operators(Level::write);
    case Right::pool_read:
      return rights.pool(where, PoolAct::read);
    case Right::pool_write:
      return where == "*" ? rights.has_pool_rule() : rights.pool(where, PoolAct::write);
    case Right::pool_delete:
      return rights.pool(where, PoolAct::remove);
    case Right::cluster_key:
      return rights.agent(Level::write);
    default:
      return false;
  }
}

bool may_variable(const Asker& asker, const core::model::VariableKey& key, Right right) {
  using core::acl::VariableAct;
  const auto act = right == Right::variables_list      ? VariableAct::list
                   : right == Right::variables_read    ? VariableAct::read
                   : right == Right::variables_write   ? VariableAct::write
                   : right == Right::variables_destroy ? VariableAct::destroy
                                                       : VariableAct::deny;
  return asker.free() || asker.identity->rights.variable(key.ns, key.path, act);
}

// As in Nomad, a task may name any namespace to read its services, but needs a policy to find them all at
// once.
bool may_list(const Asker& asker, Right right, std::string_view ns) {
  return may(asker, right == Right::read_service ? Right::read_job : right, ns);
}

bool may_mount(const Asker& asker, const core::model::Job& job) {
  if (asker.free()) return true;
  const auto& rights = asker.identity->rights;
  for (const auto& group : job.groups) {
    for (const auto& [name, volume] : group.volumes) {
      const bool csi = volume.type == core::model::VolumeType::csi, written = is_written(group, name);
      if (csi && !(rights.may(job.ns, bit(Capability::csi_mount_volume)) && rights.plugin(Level::read)))
        return false;
      if ((!csi || written) && !rights.volume(volume.source, volume.read_only && !written)) return false;
      if (volume.create && !may(asker, Right::host_volume_create, job.ns)) return false;
    }
    for (const auto& task : group.tasks)
      if (task.csi_plugin_config.given() && !rights.may(job.ns, bit(Capability::csi_register_plugin)))
        return false;
  }
  return true;
}

std::string describe(Right right, std::string_view where) {
  if (capabilities_of(right) != 0) return describe_in_namespace(right, describe_place("namespace", where));
  const std::string name(words(right)[static_cast<std::size_t>(right)]);
  switch (right) {
    case Right::token:
      return "an ACL token";
    case Right::management:
      return "a management token";
    case Right::history:
      return describe(Right::read_job, "*") + ", or " + describe(Right::node_read, "");
    case Right::cluster_key:
      return describe(Right::agent_write, "");
    case Right::pool_nodes:
      return describe(Right::pool_read, where) + ", and " + describe(Right::node_read, "");
    case Right::pool_read:
    case Right::pool_write:
    case Right::pool_delete:
      return "the right " + name + " in " + describe_place("node pool", where);
    case Right::variables_list:
    case Right::variables_read:
    case Right::variables_write:
    case Right::variables_destroy:
      return "the right " + name + " in " + describe_place("namespace", where);
    default:
      return "the right " + name;
  }
}

std::string describe_for_object(Right right, std::string_view object) {
  return describe_in_namespace(right, "the " + std::string(object) + "'s namespace");
}

core::Error permission_denied(const Asker& asker, std::string_view needed) {
  const std::string anonymous = asker.token.empty() ? "no token was sent, and " : "";
  return {core::Errc::denied, "Permission denied: " + anonymous + "the request needs " + std::string(needed)};
}

// Built from the last rule to the first. It is nested only where the rules change from allowing to denying.
std::string listable_variables_filter(const Asker& asker) {
  const auto rules = asker.identity->rights.listing_rules();
  std::string out = "Path == \"\"";
  bool allowing = true;
  for (auto rule = rules.rbegin(); rule != rules.rend(); ++rule) {
    if (std::exchange(allowing, rule->allows) != rule->allows) out = "(" + out + ")";
    const auto match = "(" + term_for("Namespace", rule->ns, rule->patterns) + " and " +
                       term_for("Path", rule->path, rule->patterns) + ")";
    out = rule->allows ? match + " or " + out : "not " + match + " and " + out;
  }
  return out;
}

// As in Nomad, who may read an object may see its events.
bool sees(const Asker& asker, const core::server::StreamEvent& event) {
  if (asker.free()) return true;
  if (event.topic == "Node") return may(asker, Right::node_read, "");
  if (event.topic == "CSIPlugin") return may(asker, Right::read_job, "*");
  if (event.topic == "Variable") return may_variable(asker, {event.ns, event.key}, Right::variables_list);
  if (event.topic == "CSIVolume")
    return asker.identity->rights.may(event.ns, bit(Capability::csi_read_volume));
  const auto right = event.topic == "HostVolume" ? Right::host_volume_read : Right::read_job;
  return !event.ns.empty() && may(asker, right, event.ns);
}

// Refuses topics of which the asker could not see any event.
core::Status check_topics(const Asker& asker, const Topics& topics) {
  if (asker.free()) return core::ok_status();
  if (topics.all()) return permission_denied(asker, "a management token to read all topics");
  for (const auto& [topic, keys] : topics.keys)
    if (const auto missing = missing_for_topic(asker, topic, topics.ns))
      return permission_denied(asker, *missing + " for the topic " + core::quoted(topic));
  return core::ok_status();
}

}  // namespace agent::http
