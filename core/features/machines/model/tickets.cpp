// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/model/tickets.h"

#include "core/model/settings/node_pool.h"

namespace core::model {
namespace {

constexpr std::size_t kTicketIdDigits = 12, kTicketDigestDigits = 64;

}  // namespace

RecordKey ticket_key(std::string_view id) {
  return {RecordKind::cluster, std::string(kTicketRecords) + std::string(id)};
}

std::string ticket_id(std::string_view digest) { return std::string(digest.substr(0, kTicketIdDigits)); }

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

}  // namespace core::model
