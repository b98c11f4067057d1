// SPDX-License-Identifier: MPL-2.0
// One message of every kind that servers send each other.
#pragma once

#include <memory>
#include <vector>

#include "core/gossip/messages.h"
#include "core/raft/messages.h"
#include "tests/support/raft/builder.h"

namespace test {

inline std::vector<core::raft::Message> raft_messages() {
  using namespace core::raft;
  using core::Index;
  using core::Term;
  const RaftLog log({1, 1, 2, 2, 4});
  const auto meta = log.snapshot(4, voters({"a", "b"}));
  return {PreVoteRequest{Term{3}, log.id(2)},
          PreVoteReply{Term{3}, Term{2}, true},
          VoteRequest{Term{4}, log.id(5), true},
          VoteReply{Term{4}, true},
          log.append(4, 2, 3, 2),
          AppendReply{Term{4}, Index{5}},
          AppendRefusal{Term{4}, log.id(4), log.id(2)},
          Heartbeat{Term{4}, 77, Index{3}, log.id(3), log.digest(3)},
          HeartbeatReply{Term{4}, 77, Index{3}, Index{4}, Index{5}},
          InstallRequest{Term{4}, meta, 1000, 10, std::make_shared<const core::Bytes>("piece")},
          InstallReply{Term{4}, log.id(4), 15, true},
          TimeoutNow{Term{4}},
          ReadRequest{Term{4}, 9},
          ReadReply{Term{4}, 9, true, Index{5}}};
}

inline core::gossip::Alive gossip_member() {
  return {"web-1.global", {7}, {3}, {"10.1.2.3", 4648}, {{"role", "nomad"}, {"region", "global"}}};
}
inline std::vector<core::gossip::Message> gossip_messages() {
  using namespace core::gossip;
  return {Ping{9, "b", {2}},
          PingRequest{10, "c", {3}, {"::1", 1}},
          Ack{11},
          Nack{12},
          gossip_member(),
          Suspect{"b", {8}, {4}, "c"},
          Dead{"b", {8}, {5}, "b"},
          JoinIntent{{6}, "d"},
          LeaveIntent{{7}, "d", true}};
}
inline core::Bytes gossip_packet(const std::vector<core::gossip::Message>& messages) {
  core::Bytes out(core::gossip::packet_start());
  for (const auto& message : messages) out += encode(message);
  return out;
}
inline core::gossip::SyncReply gossip_table() {
  using core::gossip::Condition;
  return {{40},
          5,
          {{gossip_member(), Condition::alive, false, {1}, 0},
           {{"b", {2}, {1}, {"10.0.0.2", 4648}, {}}, Condition::failed, true, {9}, 77}}};
}

}  // namespace test
