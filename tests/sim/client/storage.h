// SPDX-License-Identifier: MPL-2.0
// All that CSI volumes consist of outside the agent: claims on the servers, mount records on disk, and a
// plugin that hangs at times, and may have done what it was asked all the same.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/client/csi/mounts.h"
#include "tests/sim/client/agent_life.h"
#include "tests/sim/client/servers.h"

namespace sim::client {

// Another node holds this volume for ever.
inline constexpr const char* kTakenVolume = "taken";

class Storage {
 public:
  using Mounts = core::client::csi::Mounts;
  using Response = decltype(Mounts::Replied::result)::Value;
  Storage(World& world, const Servers& servers) : timers_(world), servers_(servers) {}

  // Requests in flight end with the agent, as its connections do.
  void send(Timers& agent, const Mounts::Request& request, const Done<Response>& done);
  std::vector<core::client::csi::MountSteps> restore();

  void hang(core::Duration length);
  // The allocation's volume is staged, published and claimed.
  bool usable(const core::model::Allocation& alloc) const;
  // Describes something that is still there; empty if there is nothing.
  std::string leftover() const;

 private:
  core::Result<Response> claim(const core::AllocId& alloc);
  void call_plugin(Timers& agent, const core::client::csi::CallPlugin& call, const Done<Response>& done);
  core::Result<Response> carry_out(const core::client::csi::CallPlugin& call);

  Timers timers_;
  const Servers& servers_;
  core::Instant hangs_until_{};
  std::map<core::AllocId, core::client::csi::MountRecord> records_;
  std::set<core::AllocId> claims_, published_;
  std::set<std::string> staged_, busy_;  // volumes
};

}  // namespace sim::client
