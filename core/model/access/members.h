// SPDX-License-Identifier: MPL-2.0
// The machines that have a certificate of the cluster. Each is a record of the kind `cluster`.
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

inline constexpr std::string_view kMemberRecords = "member/";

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

RecordKey member_key(std::string_view id);

Status check_member_name(std::string_view name);
Status validate(const ClusterMember& member);

}  // namespace core::model
