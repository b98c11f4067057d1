// SPDX-License-Identifier: MPL-2.0
#include "core/container/denied_ids.h"

#include <algorithm>
#include <string>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::container {

Result<IdRanges> parse_id_ranges(std::string_view text) {
  IdRanges out;
  if (ascii::trim(text).empty()) return out;
  for (const auto range : ascii::split(text, ',')) {
    const auto ends = ascii::split(range, '-');
    const auto first = parse_integer<std::uint32_t>(ascii::trim(ends.front())),
               last = parse_integer<std::uint32_t>(ascii::trim(ends.back()));
    if (ends.size() > 2 || !first || !last || *first > *last)
      return invalid(core::quoted(range) + " is neither an id nor a range of ids like \"1-999\"");
    out.emplace_back(*first, *last);
  }
  return out;
}

Status DeniedIds::check(std::uint32_t uid, const std::vector<std::uint32_t>& groups) const {
  const auto check_id = [](const IdRanges& ranges, std::uint32_t id, const std::string& kind) -> Status {
    if (std::ranges::none_of(ranges,
                             [&](const auto& range) { return range.first <= id && id <= range.second; }))
      return ok_status();
    return Error{Errc::denied, "running as " + kind + " " + std::to_string(id) +
                                   " is disallowed (denied_host_" + kind + "s)"};
  };
  TRY(check_id(uids, uid, "uid"));
  for (const auto group : groups) TRY(check_id(gids, group, "gid"));
  return ok_status();
}

}  // namespace core::container
