// SPDX-License-Identifier: MPL-2.0
// The user and group ids of the node that tasks may not run with: denied_host_uids and denied_host_gids.
// They hold for the tasks of every driver, containers or not.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"

namespace core::container {

using IdRanges = std::vector<std::pair<std::uint32_t, std::uint32_t>>;  // first and last
// "0,10-15"
Result<IdRanges> parse_id_ranges(std::string_view text);

struct DeniedIds {
  IdRanges uids, gids;
  bool empty() const { return uids.empty() && gids.empty(); }
  // Errc::denied if the user or one of the groups is in a range.
  Status check(std::uint32_t uid, const std::vector<std::uint32_t>& groups) const;
};

}  // namespace core::container
