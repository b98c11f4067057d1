// SPDX-License-Identifier: MPL-2.0
#include "agent/features/images/client/images_role.h"

#include "agent/client/node_driver.h"
#include "agent/config/config.h"

namespace agent::client::images {

ImagesRole::ImagesRole(const RoleContext& context, NodeAdditions& additions)
    : depot_(context.loop, context.config.client.state_dir + "/pushed", context.link, context.other_agents,
             context.logger.named("images")),
      lookups_(std::in_place, context.loop) {
  additions.image_supply = &depot_;
}

void ImagesRole::attach(const NodeParts& node) {
  node_ = &node.driver;
  depot_.export_with(
      [this](const std::string& driver) { return dynamic_cast<Exporter*>(node_->driver_named(driver)); });
}

void ImagesRole::detach() {
  lookups_.reset();
  depot_.export_with({});
}

core::model::ImageLookupState ImagesRole::look_up(const std::string& ns,
                                                  const core::model::ImageLookup& asked) {
  auto state = lookups_->poll(ns, asked, node_->driver_named(asked.driver), &depot_);
  state.node = node_->node().id;
  state.node_name = node_->node().name;
  return state;
}

}  // namespace agent::client::images
