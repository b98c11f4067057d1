// SPDX-License-Identifier: MPL-2.0
// Commands about join tickets and members. Only servers send them.
#pragma once

#include <array>
#include <string>

#include "core/base/feature_level.h"
#include "core/features/machines/model/event_members.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct IssueTicket {
  static constexpr const char* kName = "Cluster.IssueTicket";
  static constexpr std::uint16_t kMethod = 100;
  static constexpr FeatureLevel kSince = kLevel4;
  model::JoinTicket ticket;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ticket", &IssueTicket::ticket);
  }
};
struct RevokeTicket {
  static constexpr const char* kName = "Cluster.RevokeTicket";
  static constexpr std::uint16_t kMethod = 101;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string ticket;  // its id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TicketID", &RevokeTicket::ticket);
  }
};
struct AdmitMember {  // afterwards the member's record has its name, role and node pool
  static constexpr const char* kName = "Cluster.AdmitMember";
  static constexpr std::uint16_t kMethod = 102;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string digest;  // ticket_digest() of the secret that the machine has shown
  model::ClusterMember member;
  std::string from;  // the IP address of the request
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Digest", &AdmitMember::digest);
    visit("Member", &AdmitMember::member);
    visit("From", &AdmitMember::from);
  }
};
struct RenewMember {
  static constexpr const char* kName = "Cluster.RenewMember";
  static constexpr std::uint16_t kMethod = 103;
  static constexpr FeatureLevel kSince = kLevel4;
  model::ClusterMember member;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Member", &RenewMember::member);
  }
};
struct RevokeMember {
  static constexpr const char* kName = "Cluster.RevokeMember";
  static constexpr std::uint16_t kMethod = 104;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string member;  // its id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MemberID", &RevokeMember::member);
  }
};

Result<model::Event> decide(const IssueTicket& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const RevokeTicket& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const AdmitMember& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const RenewMember& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const RevokeMember& command, const model::StateView& view, WallTime now);

}  // namespace core::server
