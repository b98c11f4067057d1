// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/enrollment.h"

#include <algorithm>
#include <utility>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/url.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

constexpr std::size_t kFingerprintBytes = 32, kTicketSumBytes = 3, kTicketIdDigits = 12;

std::string ticket_prefix(MemberRole role) { return "nomad-" + std::string(to_word(role)) + "-"; }
Bytes ticket_sum(MemberRole role, ByteView body) {
  return sha256(ticket_prefix(role) + std::string(body)).substr(0, kTicketSumBytes);
}

template <class T>
std::vector<T> records_below(const model::StateView& view, std::string_view prefix) {
  std::vector<T> out;
  view.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) {
    const auto* contents = model::contents_of<T>(*record);
    if (contents != nullptr && record->name.starts_with(prefix)) out.push_back(*contents);
  });
  return out;
}

// Replaces the record only if it is still as the view has it.
template <class T>
void put_unless_changed(model::RecordsChanged& change, const model::StateView& view,
                        const model::RecordKey& key, const T& value) {
  const auto stored = view.record(key);
  change.only_if.push_back({key, stored ? stored->modify_index : Index{}});
  change.records.push_back(cluster_record(key, to_json(value)));
}

Result<JoinTicket> valid_ticket(const model::StateView& view, std::string_view secret, WallTime now) {
  const auto shown = new_ticket(secret, {}, {}, 0);
  const auto stored = view.record(ticket_key(shown.id));
  const auto* ticket = stored ? model::contents_of<JoinTicket>(*stored) : nullptr;
  if (ticket == nullptr || ticket->digest != shown.digest)
    return Error{Errc::denied, "the cluster does not know this ticket, or it was revoked"};
  if (ticket->expires.at <= now)
    return Error{Errc::denied, "the ticket expired at " + format_rfc3339(ticket->expires.at)};
  if (ticket->uses_max != 0 && ticket->uses >= ticket->uses_max)
    return Error{Errc::denied, "the ticket has reached its maximum number of uses"};
  return *ticket;
}

}  // namespace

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
  return records_below<JoinTicket>(view, kTicketRecords);
}

std::vector<ClusterMember> members_of(const model::StateView& view) {
  return records_below<ClusterMember>(view, kMemberRecords);
}

model::RecordKey ticket_key(std::string_view id) {
  return {model::RecordKind::cluster, std::string(kTicketRecords) + std::string(id)};
}

model::RecordKey member_key(std::string_view id) {
  return {model::RecordKind::cluster, std::string(kMemberRecords) + std::string(id)};
}

std::string member_name(std::string_view id, std::string_view region) {
  return std::string(id) + ".member." + std::string(region) + ".nomad";
}

std::string member_in(const std::vector<std::string>& names, std::string_view region) {
  const auto ending = member_name("", region);
  for (const auto& name : names)
    if (name.ends_with(ending)) return name.substr(0, name.size() - ending.size());
  return "";
}

std::set<std::string> revoked_names(const model::StateView& view, std::string_view region) {
  std::set<std::string> out;
  view.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) {
    const auto* member = model::contents_of<ClusterMember>(*record);
    if (record->name.starts_with(kMemberRecords) && (member == nullptr || member->removed))
      out.insert(member_name(record->name.substr(kMemberRecords.size()), region));
  });
  return out;
}

JoinTicket new_ticket(std::string_view secret, MemberRole role, WallTime expires, std::uint64_t uses_max) {
  const auto digest = hex(sha256(secret));
  return {digest.substr(0, kTicketIdDigits), digest, role, {expires}, 0, uses_max};
}

model::RecordsChanged adding(const model::StateView& view, const JoinTicket& ticket, WallTime now) {
  model::RecordsChanged change;
  put_unless_changed(change, view, ticket_key(ticket.id), ticket);
  for (const auto& other : tickets_of(view))
    if (other.expires.at + limits::kExpiredTicketsKept < now) change.removed.push_back(ticket_key(other.id));
  return change;
}

Result<Admitted> admit(const model::StateView& view, std::string_view secret, ClusterMember requested,
                       std::string_view from, WallTime now) {
  TRY(auto ticket, valid_ticket(view, secret, now));
  TRY(check_member_name(requested.name));
  TRY(const auto address, parse_host_port(requested.address, 0));
  // Public keys are no secret, so a second request for one may come from anybody.
  if (view.record(member_key(requested.id)))
    return Error{Errc::denied, "a machine with this key has already joined the cluster"};
  Admitted out{std::move(requested), {}};
  out.member.role = ticket.role;
  std::set<std::string> taken;
  for (auto& other : members_of(view)) {
    if (other.removed) continue;
    // A machine that is set up again replaces its earlier member record.
    other.removed = other.name == out.member.name && other.address == out.member.address &&
                    other.role == ticket.role && address.host == from;
    if (other.removed)
      put_unless_changed(out.change, view, member_key(other.id), other);
    else
      taken.insert(other.name);
  }
  const auto asked = out.member.name;
  for (int n = 2; taken.contains(out.member.name); ++n) out.member.name = asked + "-" + std::to_string(n);
  ++ticket.uses;
  put_unless_changed(out.change, view, ticket_key(ticket.id), ticket);
  put_unless_changed(out.change, view, member_key(out.member.id), out.member);
  return out;
}

Result<model::RecordsChanged> renewing(const model::StateView& view, ClusterMember member) {
  if (const auto stored = view.record(member_key(member.id))) {
    TRY(const auto known, model::decode_record<ClusterMember>(*stored));
    if (known.removed) return Error{Errc::denied, "this machine was removed from the cluster"};
    member.name = known.name;
  } else {
    TRY(check_member_name(member.name));
  }
  model::RecordsChanged change;
  put_unless_changed(change, view, member_key(member.id), member);
  return change;
}

Result<model::RecordsChanged> removing(const model::StateView& view, std::string_view id) {
  const auto stored = view.record(member_key(id));
  if (!stored) return Error{Errc::not_found, "member not found"};
  TRY(auto member, model::decode_record<ClusterMember>(*stored));
  member.removed = true;
  model::RecordsChanged change;
  put_unless_changed(change, view, member_key(id), member);
  return change;
}

}  // namespace core::server
