// SPDX-License-Identifier: MPL-2.0
// Makes the backups of `snapshot_schedule` while this server leads, and one on request on any server.
//
//   gather keys ─> seal the kit ─> write it ─> save the state ─> store, read back ─> prune ─> images ─> note
//        ^                                          │ the kit was replaced meanwhile
//        └──────────────────────────────────────────┘
//
// A backup counts only once it is noted in the state, and older ones are deleted only after it was read back.
// So an interrupted one leaves at most a surplus file, and the next leader finds a backup due.
//
// If only the pushed images fail, only they are tried again. A new snapshot each minute would soon push all
// older backups out.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "core/features/machines/backup/backup_io.h"
#include "core/model/view.h"

namespace core::server {

class BackupDuty {
 public:
  struct Moment {
    const model::StateView& view;
    bool leads = false;
    Instant now;
    WallTime wall;
  };

  BackupDuty() = default;
  explicit BackupDuty(backup::Schedule schedule) : schedule_(std::move(schedule)) {}

  void step(const backup::Input& input, const Moment& at, backup::Output& out);
  // Begins a backup if one is due.
  void advance(const Moment& at, backup::Output& out);
  std::optional<Instant> next_deadline() const;
  // As in the state, with this server's last attempt if the state could not take it.
  model::BackupStatus status(const model::StateView& view) const;

 private:
  enum class Stage {
    gathering,
    sealing,
    writing_kit,
    saving,
    dropping,
    storing,
    pruning,
    listing,
    copying,
    noting
  };
  struct Copy {
    std::string image;      // its name, for messages
    backup::SaveBlob work;  // without a node if none has the image
  };
  struct Run {
    std::vector<Ticket> tickets;
    Stage stage = Stage::gathering;
    int rounds = 1;
    std::string public_key = {};
    Index kit = {};  // the modify index of the kit that the snapshot must have; 0: there is none
    model::BackupStatus attempt = {};
    std::map<model::ImageKey, model::PushedImage> images = {};
    std::vector<Copy> copies = {};  // each missing blob from each node that has it; the last is under way
    std::string prune_error = {}, image_error = {};
  };
  struct Leading {
    WallTime since;
    Instant look_at;
  };

  void on(const backup::Asked& in, const Moment& at, backup::Output& out);
  void on(const backup::Done& in, const Moment& at, backup::Output& out);
  void begin(backup::Output& out);
  void enter(Stage stage, backup::Work work, backup::Output& out);
  void seal(const Moment& at, backup::Output& out);
  void begin_again(const Moment& at, backup::Output& out);
  void add_images(const model::StateView& view);
  void list_blobs(backup::Output& out);
  void plan_copies(const std::set<std::string>& files, const model::StateView& view);
  void end_copy(const Status& outcome);
  void copy_next(const Moment& at, backup::Output& out);
  void note(std::string error, const Moment& at, backup::Output& out);

  backup::Schedule schedule_;
  std::optional<Leading> leading_;
  std::optional<Run> run_;
  std::vector<Ticket> queued_;       // they share the next run, since this one may lack their last writes
  std::optional<Run> lacks_images_;  // the last run, if it has stored the state but not all images
  std::optional<model::BackupStatus> unnoted_;
};

// The command that stores a kit. Below kLevel4 it is one that a leader of release 0.3 knows.
Command sealing_command(const model::StateView& view, model::RecoveryKitSealed sealed);

}  // namespace core::server
