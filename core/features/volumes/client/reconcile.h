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
using Offers = std::map<std::string, model::MadeVolume>;
// Volumes as allocations ask for them: the namespace and the name.
using Names = std::set<std::pair<std::string, std::string>>;

struct Pass {
  NodeId self;
  Orders orders;
  Offers offers;                          // only those that may_offer() allows
  std::map<std::string, Index> answered;  // by id: the changes that need no second result
};

struct Passed {
  Offers offers = {};
  std::vector<model::VolumeResult> results = {};
  model::NodeCopies copies = {};
  bool has_marks = false;
  std::map<std::string, std::string> at_rest = {};  // paths for the last pass, by "MOVE.VOLUME"
  Names superseded = {};                            // their tasks must stop
  bool awaits_tasks = false;
  std::vector<std::string> errors = {};  // of what is tried again
};

// Whether the orders let tasks have this copy. Its mark may still forbid it.
bool may_offer(const model::NodeOrders& orders, const model::MadeVolume& copy);
// `in_use`: by allocations that had not ended when Pass::offers was all that the node offered.
Result<Passed> reconcile(Disk& disk, const Pass& pass, const Names& in_use, WallTime now);
// For an agent that starts. The volumes are made again, since a plugin may have to mount them.
Offers first_offers(Disk& disk, const Logger& log);

}  // namespace core::client::volumes
