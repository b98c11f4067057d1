// SPDX-License-Identifier: MPL-2.0
// Requests about the copies of host volumes and the trash. core/features/volumes/copies decides them.
#pragma once

#include <string>

#include "core/base/feature_level.h"
#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct ReportCopies {
  static constexpr const char* kName = "HostVolume.ReportCopies";
  static constexpr std::uint16_t kMethod = 210;
  static constexpr FeatureLevel kSince = kLevel5;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  model::NodeCopies copies;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportCopies::node);
    visit("SecretID", &ReportCopies::secret_id);
    visit("Copies", &ReportCopies::copies);
  }
};

// Makes the copy on that node the volume. Its other copies go to the trash.
struct AdoptCopy {
  static constexpr const char* kName = "HostVolume.Adopt";
  static constexpr std::uint16_t kMethod = 211;
  static constexpr FeatureLevel kSince = kLevel5;
  std::string ns, volume;
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &AdoptCopy::ns);
    visit("VolumeID", &AdoptCopy::volume);
    visit("NodeID", &AdoptCopy::node);
  }
};

// Answered once the volume is pending.
struct UndeleteVolume {
  static constexpr const char* kName = "HostVolume.Undelete";
  static constexpr std::uint16_t kMethod = 212;
  static constexpr FeatureLevel kSince = kLevel5;
  std::string ns, entry;
  bool replace = false;  // also if the volume has other data now, which then goes to the trash
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &UndeleteVolume::ns);
    visit("TrashID", &UndeleteVolume::entry);
    visit("Replace", &UndeleteVolume::replace);
  }
};

struct EraseTrash {
  static constexpr const char* kName = "HostVolume.EraseTrash";
  static constexpr std::uint16_t kMethod = 213;
  static constexpr FeatureLevel kSince = kLevel5;
  std::string ns, entry;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &EraseTrash::ns);
    visit("TrashID", &EraseTrash::entry);
  }
};

// core/features/volumes/standby decides these two.
struct FailOverVolume {
  static constexpr const char* kName = "HostVolume.FailOver";
  static constexpr std::uint16_t kMethod = 230;
  static constexpr FeatureLevel kSince = kLevel5;
  std::string ns, volume;
  std::string id;  // of the failover
  bool cancel = false;
  bool force = false;  // also if restored servers may not know all leases
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &FailOverVolume::ns);
    visit("VolumeID", &FailOverVolume::volume);
    visit("ID", &FailOverVolume::id);
    visit("Cancel", &FailOverVolume::cancel);
    visit("Force", &FailOverVolume::force);
  }
};

struct ReportStandby {
  static constexpr const char* kName = "HostVolume.ReportStandby";
  static constexpr std::uint16_t kMethod = 231;
  static constexpr FeatureLevel kSince = kLevel5;
  static constexpr auto kCaller = model::Caller::node;
  static constexpr bool kPrompt = true;
  NodeId node;
  std::string secret_id;
  model::StandbyReport report;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportStandby::node);
    visit("SecretID", &ReportStandby::secret_id);
    visit("Report", &ReportStandby::report);
  }
};

Result<Prepared> prepare(ReportCopies&& command, Setting& s);
Result<Prepared> prepare(const AdoptCopy& command, Setting& s);
Result<Prepared> prepare(const UndeleteVolume& command, Setting& s);
Result<Prepared> prepare(const EraseTrash& command, Setting& s);
Result<Prepared> prepare(const FailOverVolume& command, Setting& s);
Result<Prepared> prepare(ReportStandby&& command, Setting& s);

}  // namespace core::server
