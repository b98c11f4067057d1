// SPDX-License-Identifier: MPL-2.0
// Join tickets, with which machines become members. Each is a record of the kind `cluster`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/model/access/members.h"

namespace core::model {

inline constexpr std::string_view kTicketRecords = "ticket/";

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

RecordKey ticket_key(std::string_view id);
std::string ticket_id(std::string_view digest);
Status validate(const JoinTicket& ticket);

}  // namespace core::model
