// SPDX-License-Identifier: MPL-2.0
// A state machine of its own, on a scratch copy of a checkpoint, to which the log is applied once more.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/server/applied.h"
#include "store/history/entries.h"
#include "store/state/state_machine.h"

namespace store::history {

class Replica {
 public:
  // `path` is the scratch file; it is removed with the object. Errc::corrupt: the checkpoint is damaged.
  static Result<std::unique_ptr<Replica>> load(Env& env, const Archive& archive, const Checkpoint& checkpoint,
                                               std::string path, const state::Omitted& omitted);
  Replica(const Replica&) = delete;
  ~Replica();

  Index loaded_at() const { return loaded_at_; }
  // Whether an earlier release, whose rows had another form, has applied entries after the checkpoint on this
  // server. The replica's rows are then not those that the server has stored.
  bool crosses_upgrade() const { return crosses_upgrade_; }
  Index applied() const { return machine_->applied().index; }
  state::StateMachine& machine() { return *machine_; }
  const std::string& path() const { return path_; }

  // Applies some more entries, none after `last`. One that restores a snapshot is a batch of its own. After
  // an error the object is of no use. REQUIRES: archive.begin() <= applied() < last.
  Result<core::server::Applied> advance(const Archive& archive, Index last);
  // The database, with all that was applied.
  Result<Connection*> database();

 private:
  Replica(Env& env, std::string path, Index loaded_at)
      : env_(env), path_(std::move(path)), loaded_at_(loaded_at) {}

  Env& env_;
  std::string path_;
  Index loaded_at_;
  bool crosses_upgrade_ = false;
  std::uint64_t unwritten_ = 0;  // entries since the last commit
  Entries entries_;
  std::vector<log::Entry> ahead_;  // those after applied(), read and decoded; or none
  std::optional<state::StateMachine> machine_;
  std::optional<Connection> reader_;
};

}  // namespace store::history
