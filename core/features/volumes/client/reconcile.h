// SPDX-License-Identifier: MPL-2.0
// One pass that brings a node's disk in line with its orders, as far as the marks allow.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/features/volumes/client/disk.h"
#include "core/features/volumes/model/orders.h"

namespace core::client::volumes {

using Orders = std::shared_ptr<const model::NodeOrders>;
// The volumes that tasks may have, by id, with this node's path.
using Offers = std::map<std::string, model::DynamicHostVolume>;
// Volumes as allocations ask for them: the namespace and the name.
using Names = std::set<std::pair<std::string, std::string>>;

struct Pass {
  NodeId self;
  Orders orders;
  Offers offers;                          // only those that may_offer() allows
  std::map<std::string, Index> answered;  // by volume id: the change whose result was already reported
};

struct Passed {
  Offers offers = {};
  std::vector<model::VolumeResult> results = {};
  model::NodeCopies copies = {};
  bool has_marks = false;
  std::map<std::string, std::string> at_rest = {};  // paths for the last pass, by "MOVE.VOLUME"
  Names superseded = {};                            // their tasks must stop
  bool awaits_tasks = false;
  bool may_evict = false;  // the disk is short, and Trash::tidy() needs recent orders to make room
  std::vector<std::string> errors = {};  // of operations that a later pass retries
};

// Whether the orders let tasks have this copy. Its mark may still forbid it.
bool may_offer(const model::NodeOrders& orders, const model::DynamicHostVolume& copy);
// `in_use`: the volumes of allocations that had not ended. It must be computed while the node offers no more
// than Pass::offers.
Result<Passed> reconcile(Disk& disk, const Pass& pass, const Names& in_use, WallTime now);
// The volumes that a starting agent offers before it has orders. Their plugins are called again, since they
// may have to mount them.
Offers first_offers(Disk& disk, const Logger& log);

}  // namespace core::client::volumes
