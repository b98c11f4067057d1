// SPDX-License-Identifier: MPL-2.0
#include "agent/http/rights.h"

#include "agent/http/event_hub.h"

namespace agent::http {

using core::acl::Level;
using core::acl::PoolAct;

bool may(const Asker& asker, Right right, std::string_view where) {
  if (asker.free()) return true;
  const auto& rights = asker.identity->rights;
  if (right == Right::read_service && rights.is_of_task()) return true;
  if (const auto any_of = capabilities_of(right); any_of != 0)
    return where == "*" ? rights.may_somewhere(any_of) : rights.may(where, any_of);
  switch (right) {
    case Right::none:
    case Right::own:
    case Right::variables_read:  // by path: variables.cpp
    case Right::variables_write:
      return true;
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
      return where == "*" || rights.pool(where, PoolAct::read);
    case Right::pool_write:
      return rights.pool(where, PoolAct::write);
    case Right::pool_delete:
      return rights.pool(where, PoolAct::remove);
    case Right::cluster_key:
      return rights.agent(Level::write);
    default:
      return false;
  }
}

bool may_variable(const Asker& asker, const core::model::VariableKey& key, core::acl::VariableAct act) {
  return asker.free() || asker.identity->rights.variable(key.ns, key.path, act);
}

// As in Nomad, who may read an object may see its events.
bool sees(const Asker& asker, const core::server::StreamEvent& event) {
  if (asker.free()) return true;
  if (event.topic == "Node") return may(asker, Right::node_read, "");
  if (event.topic == "CSIPlugin") return may(asker, Right::read_job, "*");
  if (event.topic == "Variable")
    return may_variable(asker, {event.ns, event.key}, core::acl::VariableAct::list);
  const auto right = event.topic == "CSIVolume"    ? Right::csi_read
                     : event.topic == "HostVolume" ? Right::host_volume_read
                                                   : Right::read_job;
  return !event.ns.empty() && may(asker, right, event.ns);
}

// Refuses topics of which the asker could not see any event.
bool may_listen(const Asker& asker, const Topics& topics) {
  if (asker.free()) return true;
  if (topics.all()) return false;
  for (const auto& [topic, keys] : topics.keys) {
    const bool in_namespace = topic == "Job" || topic == "Evaluation" || topic == "Allocation" ||
                              topic == "Deployment" || topic == "Service";
    if (topic == "CSIVolume" && may(asker, Right::csi_read, topics.ns)) continue;
    if (topic == "HostVolume" && may(asker, Right::host_volume_read, topics.ns)) continue;
    if (topic == "CSIPlugin" && may(asker, Right::read_job, "*")) continue;
    // Which variables somebody may list depends on their paths: sees() looks at each event.
    if (topic == "Variable" && asker.identity->rights.knows(topics.ns)) continue;
    if (topic == "Node" ? !may(asker, Right::node_read, "")
                        : !in_namespace || !may(asker, Right::read_job, topics.ns))
      return false;
  }
  return true;
}

}  // namespace agent::http
