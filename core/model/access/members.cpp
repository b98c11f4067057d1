// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/members.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/url.h"

namespace core::model {

RecordKey member_key(std::string_view id) {
  return {RecordKind::cluster, std::string(kMemberRecords) + std::string(id)};
}

Status check_member_name(std::string_view name) {
  const auto fits = [](char c) {
    const char small = ascii::lower(c);
    return (small >= 'a' && small <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
  };
  if (!name.empty() && name.size() <= limits::kMemberNameBytesMax && std::ranges::all_of(name, fits))
    return ok_status();
  return invalid(quoted(name.substr(0, limits::kMemberNameBytesMax)) +
                 " is not a name of at most 128 letters, digits, '-', '_' and '.'");
}

// The name is not checked: admission may have added a number to the longest one that is allowed.
Status validate(const ClusterMember& member) {
  if (member.id.empty() || member.name.empty()) return invalid("a member needs an ID and a name");
  TRY(parse_host_port(member.address, 0));
  return ok_status();
}

}  // namespace core::model
