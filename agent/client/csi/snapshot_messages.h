// SPDX-License-Identifier: MPL-2.0
// Calls to controller plugins about snapshots of volumes.
#pragma once

#include "agent/client/csi/messages.h"

namespace agent::client::csi {

struct SnapshotInfo {
  struct Time {
    std::int64_t seconds = 0;
    std::int32_t nanos = 0;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Time::seconds);
      visit(2, &Time::nanos);
    }
  };
  std::int64_t size_bytes = 0;
  std::string snapshot_id, source_volume_id;
  Time creation_time;
  bool ready_to_use = false;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &SnapshotInfo::size_bytes);
    visit(2, &SnapshotInfo::snapshot_id);
    visit(3, &SnapshotInfo::source_volume_id);
    visit(4, &SnapshotInfo::creation_time);
    visit(5, &SnapshotInfo::ready_to_use);
  }
};

struct CreateSnapshot {
  static constexpr const char* kMethod = "/csi.v1.Controller/CreateSnapshot";
  struct Response {
    SnapshotInfo snapshot;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::snapshot);
    }
  };
  std::string source_volume_id, name;
  Texts secrets, parameters;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &CreateSnapshot::source_volume_id);
    visit(2, &CreateSnapshot::name);
    visit(3, &CreateSnapshot::secrets);
    visit(4, &CreateSnapshot::parameters);
  }
};

struct DeleteSnapshot {
  static constexpr const char* kMethod = "/csi.v1.Controller/DeleteSnapshot";
  using Response = Empty;
  std::string snapshot_id;
  Texts secrets;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &DeleteSnapshot::snapshot_id);
    visit(2, &DeleteSnapshot::secrets);
  }
};

struct ListSnapshots {
  static constexpr const char* kMethod = "/csi.v1.Controller/ListSnapshots";
  using Entry = CreateSnapshot::Response;
  struct Response {
    std::vector<Entry> entries;
    std::string next_token;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::entries);
      visit(2, &Response::next_token);
    }
  };
  std::int32_t max_entries = 0;
  std::string starting_token;
  Texts secrets;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &ListSnapshots::max_entries);
    visit(2, &ListSnapshots::starting_token);
    visit(5, &ListSnapshots::secrets);
  }
};

}  // namespace agent::client::csi
