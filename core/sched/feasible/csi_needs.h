// SPDX-License-Identifier: MPL-2.0
// Which nodes can mount the CSI volumes that an allocation of a group asks for: those with the plugin and
// within the volume's topology, unless other claims exclude it. Claims of the same job do not count, because
// its allocations are about to be replaced.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/job.h"
#include "core/model/volume/csi_rules.h"

namespace core::sched {

class CsiNeeds {
 public:
  // `instance`: the allocation's name, whose index selects volumes that are per allocation; empty: index 0.
  CsiNeeds(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
           std::string_view instance);

  bool empty() const { return needs_.empty(); }
  // Why the node will not do; null if it will. The text is Nomad's, but without the client's id: else
  // placement metrics would list a separate reason for each node.
  const std::string* refusal(const model::Node& node);

 private:
  struct Need {
    std::string id;
    model::CsiVolumePtr volume;  // null: there is none
    model::CsiClaim claim;
  };
  const std::string* because(std::string reason) { return &*reasons_.insert(std::move(reason)).first; }
  std::string refusal(const Need& need, const model::Node& node);
  bool is_full(const model::CsiPluginInfo& plugin, const Need& need, const model::Node& node);

  const model::StateView& view_;
  model::JobKey job_;
  std::vector<Need> needs_;
  std::set<std::string> reasons_;
  // Claimed volumes by plugin and node. Built when the first plugin with a limit is checked.
  std::optional<std::map<std::pair<std::string, NodeId>, std::set<std::string>>> mounted_;
};

}  // namespace core::sched
