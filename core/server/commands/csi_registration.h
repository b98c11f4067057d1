// SPDX-License-Identifier: MPL-2.0
// The step function for a request that registers or creates CSI volumes: one after the other, up to the first
// failure. It has one request in flight at a time.
//
//   Reading ─> [StoringSecrets] ─> Submitting ─> [StoringSecrets] ─> Awaiting ─> the next volume
//                                       └─> [RestoringSecrets] <────────┘
//                                                  └─> [RestoringVolume ─> Settling] ─> failed
//
// A volume that is refused stays as it was. The secrets of an existing one are replaced only once the leader
// has accepted it, unless its controller needs them to validate it; if that refuses, they are put back.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/server/commands/command.h"

namespace core::server {

using CsiSecrets = std::map<std::string, std::string>;

// The state of a volume before a request changes it.
struct CsiVolumeBefore {
  std::optional<model::CsiVolume> stored;
  CsiSecrets secrets;
  bool has_controller = false;  // the plugin has a healthy one
};

class CsiRegistration {
 public:
  struct Volume {
    model::CsiVolume spec;
    CsiSecrets secrets;
  };
  // The volume once no controller works on it.
  struct Settled {
    std::optional<std::string> json;     // unset: it is gone
    std::optional<std::string> failure;  // set: its controller has refused it
  };

  // The requests are about current(). If reading or writing secrets fails, the driver ends the whole request.
  struct ReadVolume {};  // response: CsiVolumeBefore
  struct StoreSecrets {  // response: Unit
    CsiSecrets secrets;
  };
  struct RestoreSecrets {  // response: Unit
    CsiSecrets secrets;
  };
  struct AwaitController {};  // response: Settled
  struct Finished {
    Result<std::vector<std::string>> volumes;  // as JSON
    Index index;
  };
  // ChangeCsiVolume is answered by the Index of its write.
  using Output =
      std::variant<ReadVolume, StoreSecrets, RestoreSecrets, ChangeCsiVolume, AwaitController, Finished>;
  using Input = Result<std::variant<Unit, CsiVolumeBefore, Index, Settled>>;

  // REQUIRES: !volumes.empty(). The first request is ReadVolume.
  CsiRegistration(std::vector<Volume> volumes, bool create) : volumes_(std::move(volumes)), create_(create) {}

  [[nodiscard]] Output step(const Input& response);
  const model::CsiVolume& current() const { return volumes_.at(done_.size()).spec; }

 private:
  struct Reading {};
  struct StoringSecrets {
    bool accepted = false;  // by the leader
  };
  struct Submitting {};
  struct Awaiting {};
  struct RestoringSecrets {
    Error cause;
    bool accepted = false;
  };
  struct RestoringVolume {
    Error cause;
  };
  struct Settling {
    Error cause;
  };

  bool needs_secrets_first() const;
  Output store_secrets(bool accepted);
  Output after_secrets(bool accepted);
  Output on_settled(const Settled& settled);
  Output undo(Error cause, bool accepted);
  Output restore_volume(Error cause, bool accepted);

  std::vector<Volume> volumes_;
  bool create_;
  std::variant<Reading, StoringSecrets, Submitting, Awaiting, RestoringSecrets, RestoringVolume, Settling>
      state_;
  CsiVolumeBefore before_;  // of the current volume
  bool secrets_replaced_ = false;
  Index index_;
  std::vector<std::string> done_;
};

}  // namespace core::server
