// SPDX-License-Identifier: MPL-2.0
// Requests about host volumes that are made by command (core/model/volume/dynamic_host_volume.h).
//
//   ChangeHostVolume: create ──> pending ── FetchOrders ── ReportHostVolume ──> ready
//   ChangeHostVolume: remove ──> deleting ─ FetchOrders ── ReportHostVolume ──> (gone)
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/features/volumes/model/orders.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"

namespace core::server {

// ---- operators ---------------------------------------------------------------------------------------

enum class HostVolumeOperation {
  create,
  enroll,  // an existing directory
  change,  // a volume that exists
  remove,
  give_back  // a claim of a sticky request
};
constexpr std::array<std::string_view, 5> words(HostVolumeOperation) {
  return {"create", "register", "change", "delete", "delete-claim"};
}
// The answer does not wait for the node: the volume's state tells how it went.
struct ChangeHostVolume {
  static constexpr const char* kName = "HostVolume.Change";
  static constexpr std::uint16_t kMethod = 90;
  static constexpr FeatureLevel kSince = kLevel2;
  HostVolumeOperation operation = HostVolumeOperation::create;
  model::DynamicHostVolume volume;  // remove, give_back: namespace and id; remove: `purge`
  bool force = false;               // remove: also if its node is away, which then keeps the data
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Wish", &ChangeHostVolume::operation);
    visit("Volume", &ChangeHostVolume::volume);
    visit("Force", &ChangeHostVolume::force);
  }
};

// ---- nodes -------------------------------------------------------------------------------------------

// The answer is a model::NodeOrders.
struct FetchOrders {
  static constexpr const char* kName = "HostVolume.Fetch";
  static constexpr std::uint16_t kMethod = 91;
  static constexpr auto kCaller = model::Caller::node;
  static constexpr bool kPrompt = true;
  NodeId node;
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchOrders::node);
    visit("SecretID", &FetchOrders::secret_id);
  }
};
// The node's orders, except for the backups (core/features/volumes/backups/orders.h), the cluster's id and
// the time.
model::NodeOrders orders_for(const model::StateView& view, const NodeId& node);
// The parts of orders_for(), defined in moves/, copies/ and standby/.
void add_move_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out);
void add_copy_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out);
void add_standby_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out);

// The result of creating or deleting a volume. A report about a change that is no longer the last one
// succeeds, too, and has no effect.
struct ReportHostVolume {
  static constexpr const char* kName = "HostVolume.Report";
  static constexpr std::uint16_t kMethod = 92;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  std::string ns, id;
  Index change;
  std::string error;  // empty: success
  std::string host_path;
  std::int64_t capacity = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportHostVolume::node);
    visit("SecretID", &ReportHostVolume::secret_id);
    visit("Namespace", &ReportHostVolume::ns);
    visit("ID", &ReportHostVolume::id);
    visit("Change", &ReportHostVolume::change);
    visit("Error", &ReportHostVolume::error);
    visit("HostPath", &ReportHostVolume::host_path);
    visit("CapacityBytes", &ReportHostVolume::capacity);
  }
};

Result<Prepared> prepare(ChangeHostVolume&& command, Setting& s);
Result<Prepared> prepare(ReportHostVolume&& command, Setting& s);

bool names_unknown_order(const ReportHostVolume& command, const model::StateView& view);

}  // namespace core::server
