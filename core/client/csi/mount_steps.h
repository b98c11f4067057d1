// SPDX-License-Identifier: MPL-2.0
// Decides the order of steps for mounting and unmounting one volume of one allocation.
//
//   mount:    note > claim > note > stage > publish > note
//   unmount:  unpublish > unstage > release > forget
//
// "note" writes the next steps to disk before they are carried out. So after a restart the agent finds what
// is mounted, and undoes what was left half done. Plugins and servers accept repeated calls, so everything
// that may have been done is undone.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/fields.h"
#include "core/base/id.h"

namespace core::client::csi {

// The record on disk.
struct MountRecord {
  AllocId alloc;
  std::string name;           // name in the group
  std::string ns, volume_id;  // id on the servers
  // Set by the claim:
  std::string plugin_id, external_id, use;
  bool staged_first = false;  // the plugin requires staging
  bool read_only = false;
  bool mounted = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &MountRecord::alloc);
    visit("Name", &MountRecord::name);
    visit("Namespace", &MountRecord::ns);
    visit("VolumeID", &MountRecord::volume_id);
    visit("PluginID", &MountRecord::plugin_id);
    visit("ExternalID", &MountRecord::external_id);
    visit("Use", &MountRecord::use);
    visit("StagedFirst", &MountRecord::staged_first);
    visit("ReadOnly", &MountRecord::read_only);
    visit("Mounted", &MountRecord::mounted);
  }
  bool claimed() const { return !plugin_id.empty(); }
  // Allocations with the same key share one staged volume.
  std::string staging_key() const;
};

enum class MountStep { none, note, claim, stage, publish, unpublish, unstage, release, forget };
constexpr std::string_view to_text(MountStep step) {
  constexpr std::string_view kNames[] = {"none",      "note",    "claim",   "stage", "publish",
                                         "unpublish", "unstage", "release", "forget"};
  return kNames[static_cast<std::size_t>(step)];
}

class MountSteps {
 public:
  // For a volume that an allocation wants now.
  MountSteps(AllocId alloc, std::string name, std::string ns, std::string volume_id);
  // For a record of an earlier agent. `there`: the volume is still mounted.
  MountSteps(MountRecord record, bool there);

  // The next step. `shared`: another allocation uses the same staged volume.
  MountStep next(bool shared) const;
  // Call when the step was carried out. After a claim the record must contain its result.
  void done(MountStep step);
  // From now on the volume is unmounted. This cannot be reversed.
  void give_up() { wanted_ = false; }

  bool wanted() const { return wanted_; }
  bool mounted() const { return wanted_ && reached_ == Reached::mounted; }
  bool gone() const { return undone_ == Undone::all; }
  // The volume is or may be staged and is not being unmounted. The last allocation to unmount it unstages it.
  bool uses_staging() const { return begun_ && record_.staged_first && undone_ == Undone::nothing; }
  MountRecord& record() { return record_; }
  const MountRecord& record() const { return record_; }

 private:
  enum class Reached { nothing, requested, claimed, prepared, staged, published, mounted };
  enum class Undone { nothing, unpublished, unstaged, released, all };
  MountStep next_up() const;
  MountStep next_down(bool shared) const;

  MountRecord record_;
  Reached reached_ = Reached::nothing;
  Undone undone_ = Undone::nothing;
  bool begun_ = false;  // a plugin may have been asked to mount it
  bool wanted_ = true;
};

}  // namespace core::client::csi
