// SPDX-License-Identifier: MPL-2.0
#include "core/client/csi/mount_steps.h"

#include <utility>

#include "core/base/assert.h"
#include "core/client/csi/names.h"

namespace core::client::csi {

std::string MountRecord::staging_key() const { return plugin_id + "/" + staging_path(ns, volume_id, use); }

MountSteps::MountSteps(AllocId alloc, std::string name, std::string ns, std::string volume_id) {
  record_.alloc = std::move(alloc);
  record_.name = std::move(name);
  record_.ns = std::move(ns);
  record_.volume_id = std::move(volume_id);
}

// Secrets from the claim are not stored on disk, so a volume that is not mounted must be claimed again.
MountSteps::MountSteps(MountRecord record, bool there)
    : record_(std::move(record)),
      reached_(record_.mounted && there ? Reached::mounted : Reached::requested),
      begun_(record_.claimed()) {}

MountStep MountSteps::next(bool shared) const { return wanted_ ? next_up() : next_down(shared); }

MountStep MountSteps::next_up() const {
  switch (reached_) {
    case Reached::nothing:
    case Reached::claimed:
    case Reached::published:
      return MountStep::note;
    case Reached::requested:
      return MountStep::claim;
    case Reached::prepared:
      return record_.staged_first ? MountStep::stage : MountStep::publish;
    case Reached::staged:
      return MountStep::publish;
    case Reached::mounted:
      return MountStep::none;
  }
  UNREACHABLE();
}

MountStep MountSteps::next_down(bool shared) const {
  if (undone_ == Undone::all) return MountStep::none;
  if (reached_ == Reached::nothing) return MountStep::forget;  // the record may be half written
  if (undone_ == Undone::nothing && begun_) return MountStep::unpublish;
  if (undone_ <= Undone::unpublished && begun_ && record_.staged_first && !shared) return MountStep::unstage;
  return undone_ < Undone::released ? MountStep::release : MountStep::forget;
}

void MountSteps::done(MountStep step) {
  switch (step) {
    case MountStep::none:
      return;
    case MountStep::note:
      begun_ |= reached_ == Reached::claimed;
      reached_ = reached_ == Reached::nothing   ? Reached::requested
                 : reached_ == Reached::claimed ? Reached::prepared
                                                : Reached::mounted;
      return;
    case MountStep::claim:
      reached_ = Reached::claimed;
      return;
    case MountStep::stage:
      reached_ = Reached::staged;
      return;
    case MountStep::publish:
      record_.mounted = true;
      reached_ = Reached::published;
      return;
    case MountStep::unpublish:
      undone_ = Undone::unpublished;
      return;
    case MountStep::unstage:
      undone_ = Undone::unstaged;
      return;
    case MountStep::release:
      undone_ = Undone::released;
      return;
    case MountStep::forget:
      undone_ = Undone::all;
      return;
  }
  UNREACHABLE();
}

}  // namespace core::client::csi
