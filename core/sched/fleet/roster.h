// SPDX-License-Identifier: MPL-2.0
// The nodes of a view as an array, so that each placement can look at every node. It says nothing about
// allocations and never changes, so the schedulers of all threads share one until a node changes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::sched {

using HostIndex = std::uint32_t;

struct Host {
  model::NodePtr node;
  model::Amount capacity;
  std::uint32_t computed_class;  // into Roster::classes(), as the next three are into their lists
  std::uint32_t node_class;
  std::uint32_t datacenter;
  std::uint32_t pool;
  bool takes_work, away;
};

class Roster {
 public:
  explicit Roster(const model::StateView& view);

  // Whether the view has exactly these nodes. False if it cannot tell.
  bool is_of(const model::StateView& view) const { return source_ && source_ == view.nodes_identity(); }

  const std::vector<Host>& hosts() const { return hosts_; }  // in id order
  std::optional<HostIndex> find(const NodeId& id) const;
  // Computed classes; each node without one is a class of its own, whose name is empty.
  const std::vector<std::string>& classes() const { return classes_.names; }
  const std::vector<std::string>& node_classes() const { return node_classes_.names; }
  const std::vector<std::string>& datacenters() const { return datacenters_.names; }
  const std::vector<std::string>& pools() const { return pools_.names; }

 private:
  struct Names {  // numbers for names
    std::vector<std::string> names;
    std::map<std::string, std::uint32_t, std::less<>> index;
    std::uint32_t intern(const std::string& name);
  };
  std::uint32_t computed_class(const model::Node& node);
  std::size_t slot_of(const NodeId& id) const;

  std::shared_ptr<const void> source_;
  std::vector<Host> hosts_;
  std::vector<std::optional<HostIndex>> slots_;  // a hash table by id, with linear probing; at most half full
  Names classes_, node_classes_, datacenters_, pools_;
};

}  // namespace core::sched
