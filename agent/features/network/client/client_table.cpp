// SPDX-License-Identifier: MPL-2.0
// What the cluster network adds to a client.
#include "agent/client/drivers/oci/hub.h"
#include "agent/client/feature_role.h"
#include "agent/client/task_hooks.h"
#include "agent/features/network/client/mesh/mesh_role.h"
#include "agent/features/network/client/names/names_role.h"
#include "agent/features/network/probe.h"

namespace agent::client {
namespace {

class ClusterNetworkRole final : public FeatureRole {
 public:
  ClusterNetworkRole(const RoleContext& context, NodeAdditions& additions)
      : context_(context),
        log_(context.logger.named("client")),
        tunnels_(context.loop, context.config, additions.node, context.link, log_.named("network")) {}

  void attach(const NodeParts& node) override {
    const auto hosts_files = [this, node](const core::client::TaskId& task) -> std::vector<std::string> {
      return {context_.containers.containers().hosts_file(task),
              node.driver.directory(task.alloc).dirs_of(task.task).control + "/hosts"};
    };
    names_.emplace(
        context_.loop,
        NamesRole::Options{context_.config.client.state_dir, context_.networks, tunnels_.link(), hosts_files},
        node.driver, context_.link, log_.named("names"));
    tunnels_.follow([this, node](const core::client::mesh::Link& link) {
      names_->set_link(link);
      node.hooks.on_silent_peers(link.silent);
    });
  }
  void begin(const NodeParts& node) override {
    tunnels_.begin([node](const auto& change) {
      node.driver.change_node(change);
      node.driver.tell(core::client::NodeChanged{.urgent = true});
    });
  }
  void detach() override { names_.reset(); }

  void on_input(const core::client::Input& input) override { tunnels_.hear(input); }
  void on_moved(const config::Config& config) override { tunnels_.move(config); }
  void tear_down(const std::function<void()>& done) override { tunnels_.leave(done); }
  GroupResolver* resolver() override { return &*names_; }

 private:
  RoleContext context_;
  core::Logger log_;
  mesh::MeshRole tunnels_;
  std::optional<NamesRole> names_;
};

void choose_dev_range(config::Config& config) {
  if (!config.server.enabled) return;
  if (const auto range = free_network_range(""); range.ok()) config.first_network_range = *range;
}

core::Status clean_tunnels(const std::string& state_dir) {
  const auto removed = remove_tunnels(state_dir);
  if (removed.ok()) return removed;
  return core::Error{removed.error().code,
                     "the tunnels of the cluster network are still there: " + removed.error().detail};
}

}  // namespace
}  // namespace agent::client

namespace agent {

extern const client::FeatureTable kNetworkClientTable{
    .make_role = client::make_role<client::ClusterNetworkRole>,
    .add_dev_defaults = client::choose_dev_range,
    .clean_host = client::clean_tunnels,
};

}  // namespace agent
