// SPDX-License-Identifier: MPL-2.0
// /v1/cluster: join tickets, members and backups.
#include <algorithm>
#include <string>

#include "agent/features/machines/certificate/role.h"
#include "agent/features/machines/http/handlers.h"
#include "agent/http/request_body.h"
#include "core/base/limits.h"

namespace agent::http {
namespace {

struct TicketRequest {
  cs::MemberRole role = cs::MemberRole::client;
  std::string ttl;
  std::uint64_t uses_max = 0;
  std::string node_pool;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Role", &TicketRequest::role);
    visit("TTL", &TicketRequest::ttl);
    visit("MaxUses", &TicketRequest::uses_max);
    visit("NodePool", &TicketRequest::node_pool);
  }
};

struct TicketAnswer : cs::JoinTicket {
  std::string text;
  template <class Visit>
  static void fields(Visit&& visit) {
    JoinTicket::fields(visit);
    visit("Ticket", &TicketAnswer::text);
  }
};

struct RecoveryKeyBody {
  std::string public_key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PublicKey", &RecoveryKeyBody::public_key);
  }
};

struct ServerHint {
  std::uint64_t port = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RPCPort", &ServerHint::port);
  }
};

auto answer_with_result(const Call& call) {
  return [call]<class T>(const core::Result<T>& result) {
    if (!result.ok()) return call.fail(result.error());
    if constexpr (std::is_same_v<T, core::Unit>)
      call.ok("{}");
    else
      call.ok(core::to_json(*result));
  };
}

// Answers with what `read` makes of the current state.
template <class Read>
void answer_from_state(const Call& call, Read read) {
  call.api().gateway.current_state([call, read](const auto& state) {
    if (!state.ok()) return call.fail(state.error());
    const auto json = core::to_json(read(**state));
    call.ok(json == "null" ? "[]" : json);
  });
}

}  // namespace

void cluster_info(const Call& call) {
  call.ok(core::to_json(call.api().agent_roles->get<CertificateRole>().cluster_info()));
}

core::Status join_cluster(const Call& call) {
  if (call.api().server_roles == nullptr)
    return core::invalid("this agent is not a server: send the join request to a server");
  TRY(const auto ask, body_as<cs::AskCertificate>(call));
  enrollment_of(call).authority->admit(ask, call.request().peer.ip, answer_with_result(call));
  return core::ok_status();
}

// The client does not trust the hint: it only tries the sender's address, and verifies the certificate there.
core::Status hint_at_server(const Call& call) {
  TRY(const auto body, body_as<ServerHint>(call));
  const auto& hint = call.api().self.server_hint;
  if (!hint)
    return core::Error{
        core::Errc::unsupported,
        "a server hint needs a client with client.remember_servers and tls.verify_server_hostname"};
  if (body.port == 0 || body.port > 65535) return core::invalid("RPCPort must be from 1 to 65535");
  hint(core::join_host_port(call.request().peer.ip, static_cast<std::uint16_t>(body.port)));
  call.ok("{}");
  return core::ok_status();
}

void list_tickets(const Call& call) { answer_from_state(call, cs::tickets_of); }

core::Status make_ticket(const Call& call) {
  TRY(const auto requested, body_as<TicketRequest>(call));
  // A server's ticket gives access to all keys of the cluster.
  const auto ttl = core::parse_duration(!requested.ttl.empty()                     ? requested.ttl
                                        : requested.role == cs::MemberRole::server ? "1h"
                                                                                   : "24h");
  if (!ttl.ok() || *ttl < std::chrono::seconds(1) || *ttl > core::limits::kTicketLifeMax)
    return core::invalid("TTL must be a duration from 1s to ten years, like \"24h\"");
  enrollment_of(call).authority->make_ticket(
      requested.role, *ttl, requested.uses_max, requested.node_pool, [call](const auto& made) {
        made.ok() ? call.ok(core::to_json(TicketAnswer{made->ticket, made->text})) : call.fail(made.error());
      });
  return core::ok_status();
}

void revoke_ticket(const Call& call) {
  enrollment_of(call).authority->revoke_ticket(call.id(), answer_with_result(call));
}

void list_cluster_members(const Call& call) {
  answer_from_state(call, [](const core::model::StateView& view) {
    auto members = cs::members_of(view);
    std::erase_if(members, [](const auto& member) { return member.removed; });
    std::ranges::sort(members, {}, &cs::ClusterMember::name);
    return members;
  });
}

void remove_cluster_member(const Call& call) {
  enrollment_of(call).authority->remove(call.id(), answer_with_result(call));
}

void backup_status(const Call& call) {
  answer_from_state(call,
                    [&backups = *enrollment_of(call).backups](const auto&) { return backups.status(); });
}

void make_backup(const Call& call) { enrollment_of(call).backups->save(answer_with_result(call)); }

core::Status set_recovery_key(const Call& call) {
  TRY(const auto body, body_as<RecoveryKeyBody>(call));
  enrollment_of(call).backups->seal_for(body.public_key, answer_with_result(call));
  return core::ok_status();
}

}  // namespace agent::http
