// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/instance.h"

#include <chrono>

namespace core::model {
namespace {

// An agent subscribes to its allocations right after it has registered; servers reach it from then on.
constexpr Duration kHolderSettles = std::chrono::seconds(3);

}  // namespace

std::string instance_of(const Node& node) {
  return std::string(node.attributes.find(kInstanceAttribute).value_or(""));
}

bool contests(const Node& claimant, const Node& stored) {
  return !stored.away() && instance_of(claimant) != instance_of(stored);
}

Status check_holder_settled(const Node& claimant, const Node& stored, WallTime now) {
  // An upgrade or a downgrade of the agent changes the instance too.
  const bool both_known = !instance_of(claimant).empty() && !instance_of(stored).empty();
  if (!both_known || !contests(claimant, stored) ||
      std::chrono::abs(now - stored.status_updated_at) >= kHolderSettles)
    return ok_status();
  return Error{Errc::conflict, "another agent has just registered as node " + stored.id.text};
}

Status check_instance(const Node& stored, std::string_view instance) {
  if (instance.empty() || instance == instance_of(stored)) return ok_status();
  return duplicate_of(stored);
}

Error duplicate_of(const Node& stored) {
  return {Errc::in_use,
          "this machine is a duplicate: another machine, at " + stored.http_addr +
              ", is registered as node " + stored.id.text +
              ". On the clone, run `nomad cluster leave` if it has joined with a ticket, and otherwise empty "
              "the data_dir. If this is the original, restart its agent afterwards"};
}

}  // namespace core::model
