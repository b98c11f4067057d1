// SPDX-License-Identifier: MPL-2.0
// How machines get into a cluster whose servers are its certificate authority: join tickets, the members that
// they have admitted, and when a certificate is renewed. docs/internals/protocols/enrollment.md has the
// exchange.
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
#include "core/features/machines/membership/start_watch.h"
#include "core/features/machines/model/event_members.h"
#include "core/model/log/event.h"
#include "core/model/view.h"
#include "core/server/cluster/backups.h"
#include "core/server/cluster/member_names.h"

namespace core::server {

using model::check_member_name;
using model::JoinTicket;
using model::kTicketRecords;
using model::ticket_key;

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
  std::string authority;  // the CA certificate in PEM; empty unless this agent admits machines
  Timestamp time;
  bool ready = false;  // its server has a leader, and its client is registered
  std::uint64_t rpc_port = 0, gossip_port = 0;
  std::optional<CatchUp> catch_up = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Region", &ClusterInfo::region);
    visit("Authority", &ClusterInfo::authority);
    visit("Time", &ClusterInfo::time);
    visit("Ready", &ClusterInfo::ready);
    visit("RPCPort", &ClusterInfo::rpc_port);
    visit("GossipPort", &ClusterInfo::gossip_port);
    visit("CatchUp", &ClusterInfo::catch_up, kLevel7, kOmittedIfUnused);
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
  std::string node_pool = {};            // the node pool that the ticket prescribes; empty: none
  std::string network_range = {};        // empty: the cluster network is off
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Admission::name);
    visit("Certificate", &Admission::certificate);
    visit("RPC", &Admission::rpc);
    visit("Gossip", &Admission::gossip);
    visit("Secrets", &Admission::secrets);
    visit("NodePool", &Admission::node_pool);
    visit("NetworkRange", &Admission::network_range);
  }
};

// The cluster's secrets. They are stored in the state, and so in every backup, encrypted with the operator's
// recovery key.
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

std::vector<JoinTicket> tickets_of(const model::StateView& view);
// The HTTP addresses that a ticket names, `own` first.
std::vector<std::string> ticket_servers(const model::StateView& view, const std::string& own);

std::string ticket_digest(std::string_view secret);
JoinTicket new_ticket(std::string_view secret, MemberRole role, WallTime expires, std::uint64_t uses_max);

}  // namespace core::server
