// SPDX-License-Identifier: MPL-2.0
// A change of the cluster that takes several steps, and that a new leader resumes.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/base/time.h"

namespace core::procedures {

enum class Kind {
  move,
  backup,
  restore,
  removal,
  ca_rotation,
  certificate,
  failover,
  up,
  down,
  upgrade,
  reboot
};
constexpr std::array<std::string_view, 11> words(Kind) {
  return {"move",     "backup", "restore", "removal", "ca-rotation", "certificate",
          "failover", "up",     "down",    "upgrade", "reboot"};
}
// Such a procedure has the rights and the history of its job.
constexpr bool is_about_job(Kind kind) { return kind == Kind::up || kind == Kind::down; }

// On a volume, on a node, or with both on the volume's directory on that node.
struct Lock {
  std::string volume = {};
  NodeId node = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("VolumeID", &Lock::volume);
    visit("NodeID", &Lock::node);
  }
  friend bool operator==(const Lock&, const Lock&) = default;
};

struct Stage {
  std::string_view name, text;
  std::string_view next = {};  // the stages that may follow, separated by blanks; none: it is an end
  Duration patience = {};      // after which it counts as stuck
  bool cancelable = false;
};

struct Procedure {
  std::string id = {};
  Kind kind = Kind::move;
  std::string ns = {};                        // empty: its subject is in no namespace
  std::string subject = {}, subject_id = {};  // a volume, a machine, a host or a job
  std::string title = {};                     // such as `move of volume "a" from one to two`
  std::string stage = {};
  Timestamp since = {};    // when it reached that stage
  std::string error = {};  // why it has failed, or why its stage is tried again
  bool scheduled = false;  // nobody has asked for it
  std::vector<Lock> locks = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Procedure::id);
    visit("Kind", &Procedure::kind);
    visit("Namespace", &Procedure::ns);
    visit("Subject", &Procedure::subject);
    visit("SubjectID", &Procedure::subject_id);
    visit("Title", &Procedure::title);
    visit("Stage", &Procedure::stage);
    visit("Since", &Procedure::since);
    visit("Error", &Procedure::error);
    visit("Scheduled", &Procedure::scheduled);
    visit("Locks", &Procedure::locks);
  }

  const Stage& row() const;
  bool active() const { return !row().next.empty(); }
  bool succeeded() const { return stage == "done"; }
};

std::span<const Stage> stages_of(Kind kind);
// A stage may also be repeated.
bool may_follow(Kind kind, std::string_view from, std::string_view to);
// "nomad procedure VERB ID", with the namespace if that is needed.
std::string command_for(std::string_view verb, const Procedure& procedure);

}  // namespace core::procedures
