// SPDX-License-Identifier: MPL-2.0
// The removal of a machine from the cluster, as it is stored.
//
//   draining ──> detaching ──> done
//      └─────────────┴───────> stopped: the machine still has its vote and its certificate
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/base/time.h"
#include "core/model/view.h"

namespace core::model {

inline constexpr std::string_view kRemovalRecords = "removal/";

// The identities of one machine. Those that it does not have are empty.
struct MachineIds {
  std::string name;    // only for display
  std::string member;  // the member id in its certificate
  NodeId node;
  ServerId server;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &MachineIds::name);
    visit("MemberID", &MachineIds::member);
    visit("NodeID", &MachineIds::node);
    visit("ServerID", &MachineIds::server);
  }
  // The machine's id, which is also the id of its removal.
  const std::string& id() const { return !member.empty() ? member : !node.empty() ? node.text : server.text; }
};

enum class RemovalStage { draining, detaching, done, stopped };
constexpr std::array<std::string_view, 4> words(RemovalStage) {
  return {"draining", "detaching", "done", "stopped"};
}

struct Removal {
  static constexpr RecordPlace kPlace{.prefix = kRemovalRecords};
  MachineIds machine;
  Duration deadline{};  // as DrainStrategy::deadline
  bool force = false;   // data may be lost
  RemovalStage stage = RemovalStage::draining;
  std::string reason;  // why it has stopped
  Timestamp changed;   // when it reached this stage
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Machine", &Removal::machine);
    visit("Deadline", &Removal::deadline);
    visit("Force", &Removal::force);
    visit("Stage", &Removal::stage);
    visit("Reason", &Removal::reason);
    visit("Changed", &Removal::changed);
  }
  bool active() const { return stage == RemovalStage::draining || stage == RemovalStage::detaching; }
};

RecordKey removal_key(std::string_view id);
Record to_record(const Removal& removal);
std::optional<Removal> find_removal(const StateView& view, std::string_view id);
std::vector<Removal> removals_of(const StateView& view);

}  // namespace core::model
