// SPDX-License-Identifier: MPL-2.0
// Events about which machine may speak for a node; see event.h.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/feature_level.h"
#include "core/model/access/members.h"

namespace core::model {

// A node that is registered already has sent a heartbeat with this certificate.
struct MemberBound {
  static constexpr std::uint16_t kType = 105;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "MemberBound";
  CertifiedMember member;
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Member", &MemberBound::member);
    visit("NodeID", &MemberBound::node);
  }
};

// A second machine has tried to register as this node. Adds to the node's events.
struct DuplicateRefused {
  static constexpr std::uint16_t kType = 106;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "DuplicateRefused";
  NodeId node;
  std::string address;  // the IP address of the second machine
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &DuplicateRefused::node);
    visit("Address", &DuplicateRefused::address);
  }
};

}  // namespace core::model
