// SPDX-License-Identifier: MPL-2.0
// One update of a routed group: the watcher of a proxy's node and the leader's judge, under visitors, lost
// reports and changes of the leader. Returns a breach, if any.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

std::string check_release(std::uint64_t seed);

}  // namespace sim
