// SPDX-License-Identifier: MPL-2.0
// What servers report about the machine that claims to be a node; see core/server/nodes/identity.h.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "core/base/feature_level.h"
#include "core/model/access/members.h"

namespace core::server {

// What the instance that holds a node (core/model/node/instance.h) did when a server called it.
enum class Holder : std::uint8_t { unasked, silent, answers };
constexpr std::array<std::string_view, 3> words(Holder) { return {"unasked", "silent", "answers"}; }

// Part of a registration or a heartbeat. The server that has the client's connection sets it, and discards
// what the client has sent.
struct Witnessed {
  model::CertifiedMember member = {};
  Holder holder = Holder::unasked;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Member", &Witnessed::member);
    visit("Holder", &Witnessed::holder);
  }
};

struct ReportDuplicate {  // a registration was refused with Errc::in_use
  static constexpr const char* kName = "Node.ReportDuplicate";
  static constexpr std::uint16_t kMethod = 105;
  static constexpr FeatureLevel kSince = kLevel4;
  NodeId node;
  std::string address;  // the IP address that it came from
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportDuplicate::node);
    visit("Address", &ReportDuplicate::address);
  }
};

}  // namespace core::server
