// SPDX-License-Identifier: MPL-2.0
// The commands and requests of maintenance.
#pragma once

#include "core/features/maintenance/model/campaign.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Begins a procedure, or lets a stopped upgrade go on.
struct StartMaintenance {
  static constexpr const char* kName = "Maintenance.Start";
  static constexpr std::uint16_t kMethod = 250;
  static constexpr FeatureLevel kSince = kLevel6;
  maintenance::Request request;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Request", &StartMaintenance::request);
  }
};

// Undoes an upgrade. Ends a reboot before its next machine.
struct CancelMaintenance {
  static constexpr const char* kName = "Maintenance.Cancel";
  static constexpr std::uint16_t kMethod = 251;
  static constexpr FeatureLevel kSince = kLevel6;
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CancelMaintenance::id);
  }
};

// Only a server sends this, about its own machine.
struct ReportServerMachine {
  static constexpr const char* kName = "Maintenance.ReportServer";
  static constexpr std::uint16_t kMethod = 252;
  static constexpr FeatureLevel kSince = kLevel6;
  maintenance::MachineStatus status;
  bool allowed = true;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &ReportServerMachine::status);
    visit("Allowed", &ReportServerMachine::allowed);
  }
};

struct ReportClientMachine {
  static constexpr const char* kName = "Maintenance.ReportClient";
  static constexpr std::uint16_t kMethod = 253;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  maintenance::MachineStatus status;
  bool allowed = true;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportClientMachine::node);
    visit("SecretID", &ReportClientMachine::secret_id);
    visit("Status", &ReportClientMachine::status);
    visit("Allowed", &ReportClientMachine::allowed);
  }
};

// Answered by a maintenance::Order.
struct FetchMaintenanceOrder {
  static constexpr const char* kName = "Maintenance.FetchOrder";
  static constexpr std::uint16_t kMethod = 254;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchMaintenanceOrder::node);
    visit("SecretID", &FetchMaintenanceOrder::secret_id);
  }
};

// Answered by up to maintenance::kPieceBytes of an uploaded file.
struct FetchProgramPiece {
  static constexpr const char* kName = "Maintenance.FetchProgram";
  static constexpr std::uint16_t kMethod = 255;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id, digest;
  std::uint64_t offset = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchProgramPiece::node);
    visit("SecretID", &FetchProgramPiece::secret_id);
    visit("Digest", &FetchProgramPiece::digest);
    visit("Offset", &FetchProgramPiece::offset);
  }
};

Result<Prepared> prepare(const StartMaintenance& command, Setting& s);
Result<Prepared> prepare(const CancelMaintenance& command, Setting& s);
Result<Prepared> prepare(const ReportServerMachine& command, Setting& s);
Result<Prepared> prepare(const ReportClientMachine& command, Setting& s);

// Replaces the stored campaign, unless that has changed meanwhile.
model::RecordsChanged storing(const maintenance::Campaign& campaign, const model::StateView& view);

}  // namespace core::server
