// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/enrollment.h"

#include <algorithm>
#include <utility>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

constexpr std::size_t kFingerprintBytes = 32, kTicketSumBytes = 3;

std::string ticket_prefix(MemberRole role) { return "nomad-" + std::string(to_word(role)) + "-"; }
Bytes ticket_sum(MemberRole role, ByteView body) {
  return sha256(ticket_prefix(role) + std::string(body)).substr(0, kTicketSumBytes);
}

}  // namespace

std::string format_ticket(const TicketText& ticket) {
  auto body = ticket.fingerprint + ticket.secret;
  for (const auto& server : ticket.servers) body += server + " ";
  body.append((3 - body.size() % 3) % 3, ' ');  // no padding in base64
  auto text = to_base64(body + ticket_sum(ticket.role, body));
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return ticket_prefix(ticket.role) + text;
}

Result<TicketText> parse_ticket(std::string_view text) {
  TicketText out;
  if (text.starts_with(ticket_prefix(MemberRole::server))) out.role = MemberRole::server;
  if (!text.starts_with(ticket_prefix(out.role)))
    return invalid("invalid ticket: a ticket begins with nomad-client- or nomad-server-");
  std::string encoded(text.substr(ticket_prefix(out.role).size()));
  std::ranges::replace(encoded, '-', '+');
  std::ranges::replace(encoded, '_', '/');
  const auto bytes = from_base64(encoded).value_or("");
  const auto body = std::string_view(bytes).substr(0, bytes.size() - std::min(bytes.size(), kTicketSumBytes));
  if (body.size() <= kFingerprintBytes + kTicketSecretBytes || !bytes.ends_with(ticket_sum(out.role, body)))
    return invalid("the ticket is incomplete or mistyped: copy it again, as one word");
  out.fingerprint = body.substr(0, kFingerprintBytes);
  out.secret = body.substr(kFingerprintBytes, kTicketSecretBytes);
  for (const auto server : ascii::fields(body.substr(kFingerprintBytes + kTicketSecretBytes)))
    out.servers.emplace_back(server);
  return out;
}

std::vector<JoinTicket> tickets_of(const model::StateView& view) {
  std::vector<JoinTicket> out;
  view.each<JoinTicket>([&](const JoinTicket& ticket) { out.push_back(ticket); });
  return out;
}

std::vector<std::string> ticket_servers(const model::StateView& view, const std::string& own) {
  std::vector<std::string> out{own};
  for (const auto& member : members_of(view))
    if (member.role == MemberRole::server && !member.removed && member.address != own &&
        out.size() < limits::kTicketServersMax)
      out.push_back(member.address);
  return out;
}

std::string ticket_digest(std::string_view secret) { return hex(sha256(secret)); }

JoinTicket new_ticket(std::string_view secret, MemberRole role, WallTime expires, std::uint64_t uses_max) {
  const auto digest = ticket_digest(secret);
  return {model::ticket_id(digest), digest, role, {expires}, 0, uses_max};
}

}  // namespace core::server
