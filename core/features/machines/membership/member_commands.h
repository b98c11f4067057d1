// SPDX-License-Identifier: MPL-2.0
// Commands about join tickets, members and alerts. Only servers send them. A leader before kLevel4 does not
// know them, so the sender passes each through for_cluster_level() of members.h.
#pragma once

#include <array>
#include <string>

#include "core/base/feature_level.h"
#include "core/features/alerts/alerts.h"
#include "core/features/machines/model/event_members.h"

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

struct AddSilence {
  static constexpr const char* kName = "Alert.AddSilence";
  static constexpr std::uint16_t kMethod = 106;
  static constexpr FeatureLevel kSince = kLevel4;
  health::Silence silence;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Silence", &AddSilence::silence);
  }
};
struct RemoveSilence {
  static constexpr const char* kName = "Alert.RemoveSilence";
  static constexpr std::uint16_t kMethod = 107;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string silence;  // its id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SilenceID", &RemoveSilence::silence);
  }
};
struct StoreLedger {
  static constexpr const char* kName = "Alert.StoreLedger";
  static constexpr std::uint16_t kMethod = 108;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string rule;  // the name of the `alert` block
  health::Ledger ledger;
  Index only_if;  // the modify index of the ledger that it replaces; 0: there is none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Rule", &StoreLedger::rule);
    visit("Ledger", &StoreLedger::ledger);
    visit("OnlyIf", &StoreLedger::only_if);
  }
};

}  // namespace core::server
