// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/members.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/url.h"
#include "core/model/settings/node_pool.h"

namespace core::model {
namespace {

constexpr std::size_t kTicketIdDigits = 12, kTicketDigestDigits = 64;

}  // namespace

RecordKey ticket_key(std::string_view id) {
  return {RecordKind::cluster, std::string(kTicketRecords) + std::string(id)};
}

RecordKey member_key(std::string_view id) {
  return {RecordKind::cluster, std::string(kMemberRecords) + std::string(id)};
}

std::string ticket_id(std::string_view digest) { return std::string(digest.substr(0, kTicketIdDigits)); }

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

Status validate(const JoinTicket& ticket) {
  if (ticket.digest.size() != kTicketDigestDigits || ticket.id != ticket_id(ticket.digest))
    return invalid("a ticket needs a SHA-256 digest that begins with its ID");
  if (!ticket.expires.at.set()) return invalid("a ticket needs the time at which it expires");
  if (ticket.node_pool.empty()) return ok_status();
  if (ticket.role == MemberRole::server)
    return invalid("a server's ticket cannot fix the node pool: its holder gets all keys of the cluster");
  if (ticket.node_pool == kAllPools) return invalid("no node can be in the node pool \"all\"");
  if (ticket.node_pool == kDefaultPool) return ok_status();
  NodePool pool;
  pool.name = ticket.node_pool;
  const auto named = validate(pool);
  return named.ok() ? named : invalid(named.error().detail);
}

// The name is not checked: admission may have added a number to the longest one that is allowed.
Status validate(const ClusterMember& member) {
  if (member.id.empty() || member.name.empty()) return invalid("a member needs an ID and a name");
  TRY(parse_host_port(member.address, 0));
  return ok_status();
}

}  // namespace core::model
