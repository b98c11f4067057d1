// SPDX-License-Identifier: MPL-2.0
// Requests about moves of host volumes. core/features/volumes/moves decides them. A node learns of its moves
// with its volumes (host_volume_api.h).
#pragma once

#include <map>
#include <string>

#include "core/base/feature_level.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Answered once the move is stored.
struct MoveVolume {
  static constexpr const char* kName = "HostVolume.Move";
  static constexpr std::uint16_t kMethod = 180;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string ns, volume;
  std::string id;      // for the move
  NodeId target = {};  // empty: the servers choose
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &MoveVolume::ns);
    visit("VolumeID", &MoveVolume::volume);
    visit("MoveID", &MoveVolume::id);
    visit("NodeID", &MoveVolume::target);
  }
};

struct CancelVolumeMove {
  static constexpr const char* kName = "HostVolume.CancelMove";
  static constexpr std::uint16_t kMethod = 181;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string ns, volume;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &CancelVolumeMove::ns);
    visit("VolumeID", &CancelVolumeMove::volume);
  }
};

// Starts a drain and the moves of the node's volumes, or neither.
struct DrainWithVolumes {
  static constexpr const char* kName = "Node.DrainWithVolumes";
  static constexpr std::uint16_t kMethod = 182;
  static constexpr FeatureLevel kSince = kLevel4;
  NodeId node;
  model::DrainStrategy drain;
  std::map<std::string, std::string> meta = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &DrainWithVolumes::node);
    visit("DrainSpec", &DrainWithVolumes::drain);
    visit("Meta", &DrainWithVolumes::meta);
  }
};

// A result for a stage that the move has left succeeds, and has no effect.
struct ReportVolumeMove {
  static constexpr const char* kName = "HostVolume.ReportMove";
  static constexpr std::uint16_t kMethod = 183;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  model::MoveResult result;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportVolumeMove::node);
    visit("SecretID", &ReportVolumeMove::secret_id);
    visit("Result", &ReportVolumeMove::result);
  }
};

Result<Prepared> prepare(const MoveVolume& command, Setting& s);
Result<Prepared> prepare(const CancelVolumeMove& command, Setting& s);
Result<Prepared> prepare(const DrainWithVolumes& command, Setting& s);
Result<Prepared> prepare(ReportVolumeMove&& command, Setting& s);

bool names_unknown_order(const ReportVolumeMove& command, const model::StateView& view);

// Every drain takes along the volumes that belong to one instance.
void move_volumes_of_drain(model::NodeDrainChanged& event, Setting& s, Answer& answer);

// For FeatureTable::add_arriving.
void add_moving_allocs(const model::StateView& view, const NodeId& node, std::vector<model::AllocPtr>& out);

}  // namespace core::server
