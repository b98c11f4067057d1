// SPDX-License-Identifier: MPL-2.0
// Makes the backups of `snapshot_schedule` while this server leads, and one on request on any server.
//
//   gather keys ─> seal the kit ─> write it ─> save the state ─> store, read back ─> prune ─> images ─> note
//        ^                                          │ the kit was replaced meanwhile
//        └──────────────────────────────────────────┘
//
// A backup counts only once it is recorded in the state, and older backups are deleted only after it was read
// back. So an interrupted backup leaves at most a surplus file, and the next leader finds that a backup is
// due.
//
// If only saving the pushed images fails, only that step is retried. A new snapshot for each retry would soon
// displace all older backups.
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
  // The status in the state, plus this server's last attempt if that could not be written to the state.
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
    backup::SaveBlob work;  // has no node if no node has the image
  };
  struct Run {
    std::vector<Ticket> tickets;
    Stage stage = Stage::gathering;
    int rounds = 1;
    std::string public_key = {};
    Index kit = {};  // the modify index of the kit that the snapshot must have; 0: there is none
    model::BackupStatus attempt = {};
    std::map<model::ImageKey, model::PushedImage> images = {};
    std::vector<Copy> copies = {};  // one per missing blob and node that has it; the last is in progress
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
  // Requests that arrived during a run. They share the next run, since the current one may lack their latest
  // writes.
  std::vector<Ticket> queued_;
  std::optional<Run> lacks_images_;  // the last run, if it has stored the state but not all images
  std::optional<model::BackupStatus> unnoted_;
};

// What a server keeps of its backups in State::features. Any server makes one on request.
struct ServerBackups {
  BackupDuty duty;
  backup::Output requests;  // the output of the current step
};

}  // namespace core::server
