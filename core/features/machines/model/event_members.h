// SPDX-License-Identifier: MPL-2.0
// Events about join tickets and members. member_changes.h has their effects. None has a ticket's secret.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/feature_level.h"
#include "core/features/machines/model/tickets.h"

namespace core::model {

// Also forgets the tickets that expired long ago.
struct TicketIssued {
  static constexpr std::uint16_t kType = 100;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "TicketIssued";
  JoinTicket ticket;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ticket", &TicketIssued::ticket);
  }
};

struct TicketRevoked {
  static constexpr std::uint16_t kType = 101;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "TicketRevoked";
  std::string ticket;  // its id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TicketID", &TicketRevoked::ticket);
  }
};

// Spends one use of a ticket. The member gets the ticket's role and node pool, and a name that no other has.
struct MemberAdmitted {
  static constexpr std::uint16_t kType = 102;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "MemberAdmitted";
  std::string digest;  // of the secret that the machine has shown
  ClusterMember member;
  std::string from;  // the IP address of the request
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Digest", &MemberAdmitted::digest);
    visit("Member", &MemberAdmitted::member);
    visit("From", &MemberAdmitted::from);
  }
};

// The holder of a valid certificate gets a new one. A restored state may not know that member yet.
struct MemberRenewed {
  static constexpr std::uint16_t kType = 103;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "MemberRenewed";
  ClusterMember member;  // its node and node pool stay as they are stored
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Member", &MemberRenewed::member);
  }
};

// No server accepts the member's certificate any more.
struct MemberRevoked {
  static constexpr std::uint16_t kType = 104;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "MemberRevoked";
  std::string member;  // its id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MemberID", &MemberRevoked::member);
  }
};

}  // namespace core::model
