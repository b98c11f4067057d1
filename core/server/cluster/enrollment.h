// SPDX-License-Identifier: MPL-2.0
// How machines get into a cluster whose servers are its certificate authority: join tickets, the members that
// they have admitted, and when a certificate is renewed. docs/protocols/enrollment.md has the exchange.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/result.h"
#include "core/base/time.h"
#include "core/model/log/event.h"
#include "core/model/view.h"
#include "core/server/cluster/backups.h"

namespace core::server {

enum class MemberRole { client, server };
constexpr std::array<std::string_view, 2> words(MemberRole) { return {"client", "server"}; }

inline constexpr std::string_view kTicketRecords = "ticket/", kMemberRecords = "member/";

struct JoinTicket {
  std::string id;      // the beginning of the digest
  std::string digest;  // of its secret
  MemberRole role = MemberRole::client;
  Timestamp expires;
  std::uint64_t uses = 0, uses_max = 0;  // 0: no limit
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &JoinTicket::id);
    visit("Digest", &JoinTicket::digest);
    visit("Role", &JoinTicket::role);
    visit("Expires", &JoinTicket::expires);
    visit("Uses", &JoinTicket::uses);
    visit("MaxUses", &JoinTicket::uses_max);
  }
};

struct ClusterMember {
  std::string id;  // of its key
  std::string name;
  MemberRole role = MemberRole::client;
  std::string address;  // of its HTTP port
  Timestamp expires;    // its newest certificate
  bool removed = false;
  NodeId node = {};  // the only node that this certificate may register; unset until it first does
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ClusterMember::id);
    visit("Name", &ClusterMember::name);
    visit("Role", &ClusterMember::role);
    visit("Address", &ClusterMember::address);
    visit("Expires", &ClusterMember::expires);
    visit("Removed", &ClusterMember::removed);
    visit("NodeID", &ClusterMember::node);
  }
};

// The contents of a ticket, which an operator hands to a machine as one word.
struct TicketText {
  MemberRole role = MemberRole::client;
  Bytes fingerprint;  // SHA-256 of the CA certificate
  Bytes secret;
  std::vector<std::string> servers;  // HTTP addresses
};
inline constexpr std::size_t kTicketSecretBytes = 16;
std::string format_ticket(const TicketText& ticket);
// The error does not quote the text.
Result<TicketText> parse_ticket(std::string_view text);

// The public facts about a cluster, which a joining machine checks before it shows its ticket.
struct ClusterInfo {
  std::string region;
  std::string authority;  // in PEM; empty unless this agent admits machines
  Timestamp time;
  bool ready = false;  // its server has a leader, and its client is registered
  std::uint64_t rpc_port = 0, gossip_port = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Region", &ClusterInfo::region);
    visit("Authority", &ClusterInfo::authority);
    visit("Time", &ClusterInfo::time);
    visit("Ready", &ClusterInfo::ready);
    visit("RPCPort", &ClusterInfo::rpc_port);
    visit("GossipPort", &ClusterInfo::gossip_port);
  }
};

// A request for a certificate: over HTTP with a ticket, or over RPC for the key of the connection.
struct AskCertificate {
  std::string secret;  // of the ticket, in hex
  std::string name, address;
  std::string public_key;  // in PEM
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Secret", &AskCertificate::secret);
    visit("Name", &AskCertificate::name);
    visit("Address", &AskCertificate::address);
    visit("PublicKey", &AskCertificate::public_key);
  }
};

struct ServerSecrets {
  std::string authority_key;
  std::vector<std::string> gossip_keys;  // the primary first
  std::optional<BackupPlan> backups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AuthorityKey", &ServerSecrets::authority_key);
    visit("GossipKeys", &ServerSecrets::gossip_keys);
    visit("Backups", &ServerSecrets::backups);
  }
};

struct Admission {
  std::string name, certificate;
  std::vector<std::string> rpc, gossip;  // addresses of the servers
  std::optional<ServerSecrets> secrets;  // only for a server's ticket
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Admission::name);
    visit("Certificate", &Admission::certificate);
    visit("RPC", &Admission::rpc);
    visit("Gossip", &Admission::gossip);
    visit("Secrets", &Admission::secrets);
  }
};

// Encrypted with the operator's recovery key, it is part of the state, and so of every backup.
struct RecoveryKit {
  std::string authority;
  ServerSecrets secrets;
  std::vector<std::string> wrapping_keys;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Authority", &RecoveryKit::authority);
    visit("Secrets", &RecoveryKit::secrets);
    visit("WrappingKeys", &RecoveryKit::wrapping_keys);
  }
};

Status check_member_name(std::string_view name);

std::vector<JoinTicket> tickets_of(const model::StateView& view);
std::vector<ClusterMember> members_of(const model::StateView& view);  // removed ones too
model::RecordKey ticket_key(std::string_view id);
model::RecordKey member_key(std::string_view id);

// The name by which a certificate says whose it is, and the id in the first such name; empty if none is one.
std::string member_name(std::string_view id, std::string_view region);
std::string member_in(const std::vector<std::string>& names, std::string_view region);
// The names of the certificates that no server may accept. The name of a damaged record is included.
std::set<std::string> revoked_names(const model::StateView& view, std::string_view region);

JoinTicket new_ticket(std::string_view secret, MemberRole role, WallTime expires, std::uint64_t uses_max);
// Stores a ticket, and forgets those that expired long ago.
model::RecordsChanged adding(const model::StateView& view, const JoinTicket& ticket, WallTime now);

struct Admitted {
  ClusterMember member;  // with the ticket's role, and a name that no other has
  model::RecordsChanged change;
};
// `from`: the IP address of the request. Errc::denied says what is wrong with the ticket.
Result<Admitted> admit(const model::StateView& view, std::string_view secret, ClusterMember requested,
                       std::string_view from, WallTime now);
// Records a renewal for the holder of a valid certificate, whom a restored state may not know. Errc::denied
// if it was removed.
Result<model::RecordsChanged> renewing(const model::StateView& view, ClusterMember member);
// Errc::not_found.
Result<model::RecordsChanged> removing(const model::StateView& view, std::string_view id);

// Half of a certificate's life leaves as much time to notice that renewals fail.
inline WallTime renewal_time(WallTime issued, WallTime expires) { return issued + (expires - issued) / 2; }

}  // namespace core::server
