// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/key_admission.h"

#include "core/model/settings/cluster_level.h"

namespace core::server {

bool KeyAdmission::admits_server(const model::StateView& view, bool founded) {
  return founded && model::cluster_level(view) < kLevel3;
}

bool KeyAdmission::admits_client(const model::StateView& view, bool founded, Instant now) {
  if (admits_server(view, founded)) return true;
  if (now < next_scan_) return old_nodes_;
  next_scan_ = now + std::chrono::seconds(1);
  old_nodes_ = false;
  view.each_node(
      [&](const model::NodePtr& node) { old_nodes_ = old_nodes_ || model::node_level(*node) < kLevel3; });
  return old_nodes_;
}

}  // namespace core::server
