// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/csi_role.h"

#include "agent/client/paths/mounts_below.h"

namespace agent::client::csi {

CsiRole::CsiRole(net::uv::Loop& loop, const std::string& root, ServerLink& link, const core::Logger& logger)
    : places_(root),
      servers_(link),
      plugins_(loop, places_, logger.named("csi")),
      volumes_(loop, servers_, places_,
               {.plugin = [this](const std::string& id) { return plugins_.node_plugin(id); },
                .emit = [this](const core::client::TaskRemark& remark) { node_->tell(remark); },
                .changed = [this](const core::client::MountsChanged& mounts) { node_->tell(mounts); }},
               logger.named("csi")),
      work_(
          loop, servers_, [this](const std::string& id) { return plugins_.controller(id); },
          logger.named("csi")) {}

void CsiRole::serve(NodeDriver& node) {
  node_ = &node;
  plugins_.serve(node, [this] {
    volumes_.plugins_changed();
    work_.plugins_changed(plugins_.any_controller());
  });
}

void CsiRole::let_go() { (void)detach_mounts(places_.root() + "/node"); }

}  // namespace agent::client::csi
