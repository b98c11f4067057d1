// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/node_gauges.h"

namespace agent::client {
namespace {

using core::model::ClientStatus;

struct Counts {
  double running = 0, pending = 0, terminal = 0, blocked = 0, migrating = 0;
};

struct NodeStatusFields {
  core::model::NodeStatus status{};
  core::model::Eligibility eligibility{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &NodeStatusFields::status);
    visit("SchedulingEligibility", &NodeStatusFields::eligibility);
  }
};

void count(ClientStatus status, Counts& counts) {
  if (status == ClientStatus::running)
    ++counts.running;
  else if (status == ClientStatus::pending)
    ++counts.pending;
  else
    ++counts.terminal;
}

}  // namespace

core::metrics::Labels node_labels(const core::model::Node& node) {
  return {{"node_id", node.id.text},
          {"datacenter", node.datacenter},
          {"node_class", node.node_class.empty() ? "none" : node.node_class},
          {"node_pool", node.node_pool}};
}

core::metrics::Labels NodeGauges::labels(const core::model::Node& node) const {
  auto out = node_labels(node);
  if (servers_ == nullptr) return out;
  out.push_back({"node_status", std::string(core::to_word(status_))});
  out.push_back({"node_scheduling_eligibility", std::string(core::to_word(eligibility_))});
  return out;
}

void NodeGauges::ask_servers(const core::model::Node& node) {
  if (servers_ == nullptr || loop_.now() < ask_at_) return;
  ask_at_ = loop_.now() + core::metrics::kInterval;
  servers_->query(
      {.request = core::server::GetNode{node.id.text}, .stale = true, .sender = {node.id, node.secret_id}},
      lifetime_.guard([this](const core::Result<core::server::QueryAnswer>& answer) {
        if (!answer.ok() || !answer->json) return;
        const auto known = core::from_json<NodeStatusFields>(*answer->json, {.bytes = answer->json->size()});
        if (known.ok()) {
          status_ = known->status;
          eligibility_ = known->eligibility;
        }
      }));
}

void NodeGauges::set(const core::model::Node& node,
                     const std::map<core::AllocId, core::client::AllocRunner>& allocs) {
  ask_servers(node);
  Counts counts;
  core::model::Amount used;
  for (const auto& [id, runner] : allocs) {
    count(runner.status(), counts);
    if (!runner.done()) used += amount(*runner.alloc());
    if (runner.waits()) ++counts.blocked;
    if (runner.preparing() && !runner.waits() && runner.inherits()) ++counts.migrating;
  }
  const auto own = labels(node);
  for (const auto& [name, value] : {std::pair{"running", counts.running},
                                    {"pending", counts.pending},
                                    {"terminal", counts.terminal},
                                    {"blocked", counts.blocked},
                                    {"migrating", counts.migrating}})
    gauges_.set(std::string("nomad.client.allocations.") + name, own, value);
  const auto share = [&](const std::string& resource, std::int64_t taken, std::int64_t there) {
    gauges_.set("nomad.client.allocated." + resource, own, taken);
    gauges_.set("nomad.client.unallocated." + resource, own, there - taken);
  };
  share("cpu", used.cpu, node.resources.cpu - node.reserved.cpu);
  share("memory", used.memory_mb, node.resources.memory_mb - node.reserved.memory_mb);
  share("disk", used.disk_mb, node.resources.disk_mb - node.reserved.disk_mb);
  gauges_.sweep();
}

}  // namespace agent::client
