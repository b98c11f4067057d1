// SPDX-License-Identifier: MPL-2.0
// Join tickets, and the machines that they have admitted. Both are records of the kind `cluster`.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/base/result.h"
#include "core/base/time.h"
#include "core/model/record.h"

namespace core::model {

enum class MemberRole { client, server };
constexpr std::array<std::string_view, 2> words(MemberRole) { return {"client", "server"}; }

inline constexpr std::string_view kTicketRecords = "ticket/", kMemberRecords = "member/";

struct JoinTicket {
  static constexpr RecordPlace kPlace{.prefix = kTicketRecords};
  std::string id;      // the beginning of the digest
  std::string digest;  // of its secret
  MemberRole role = MemberRole::client;
  Timestamp expires;
  std::uint64_t uses = 0, uses_max = 0;  // 0: no limit
  std::string node_pool = {};            // of the machines that it admits; empty: each chooses its own
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &JoinTicket::id);
    visit("Digest", &JoinTicket::digest);
    visit("Role", &JoinTicket::role);
    visit("Expires", &JoinTicket::expires);
    visit("Uses", &JoinTicket::uses);
    visit("MaxUses", &JoinTicket::uses_max);
    visit("NodePool", &JoinTicket::node_pool);
  }
};

struct ClusterMember {
  static constexpr RecordPlace kPlace{.prefix = kMemberRecords};
  std::string id;    // of its key
  std::string name;  // a label, which follows the name of the machine
  MemberRole role = MemberRole::client;
  std::string address;  // of its HTTP port
  Timestamp expires;    // its newest certificate; unset if a restore has lost that, until the next renewal
  bool removed = false;
  NodeId node = {};            // the only node that this certificate may register; unset until it first does
  std::string node_pool = {};  // from its ticket
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ClusterMember::id);
    visit("Name", &ClusterMember::name);
    visit("Role", &ClusterMember::role);
    visit("Address", &ClusterMember::address);
    visit("Expires", &ClusterMember::expires);
    visit("Removed", &ClusterMember::removed);
    visit("NodeID", &ClusterMember::node);
    visit("NodePool", &ClusterMember::node_pool);
  }
  bool expired(WallTime now) const { return expires.at.set() && expires.at <= now; }
};

// What the certificate of a connection says about its holder.
struct CertifiedMember {
  std::string id;  // empty: there is no certificate, or it is not a member's
  MemberRole role = MemberRole::client;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CertifiedMember::id);
    visit("Role", &CertifiedMember::role);
  }
};

RecordKey ticket_key(std::string_view id);
RecordKey member_key(std::string_view id);
std::string ticket_id(std::string_view digest);

Status check_member_name(std::string_view name);
Status validate(const JoinTicket& ticket);
Status validate(const ClusterMember& member);

}  // namespace core::model
