// SPDX-License-Identifier: MPL-2.0
// Lists that are written as one text: "exec,docker" and "22,80,8500-8600".
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "agent/config/values.h"
#include "core/base/result.h"

namespace agent::config {

// The items between commas, without surrounding blanks. Empty items are left out.
Texts split_list(std::string_view text);

struct PortSpan {  // both ends included
  std::int64_t first = 0, last = 0;
  friend auto operator<=>(const PortSpan&, const PortSpan&) = default;
};
// Sorted and without overlaps. The error names the item that is neither a port nor a range.
core::Result<std::vector<PortSpan>> parse_ports(std::string_view text);

}  // namespace agent::config
