// SPDX-License-Identifier: MPL-2.0
// The leader's duty for kept images (model/kept_image.h): has a node export each registry image that a task
// has started with, stays within the budget, and lets an image go when neither a running nor a last stable
// version has it. ImageUpkeep makes the second copy of the content.
//
//   a task starts ─> ordered ─> kept ─> swept
//                     ^   └───> failed, over the budget
//                     └──────── after a pause: a failure, room in the budget, lost copies, a tag's new start
#pragma once

#include <map>
#include <set>

#include "core/features/images/model/kept_image.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Ends the image's order. `error` is empty after a success.
void end_export(model::KeptImage& image, std::string error, bool lasting, WallTime now);

class KeptImageUpkeep {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  // The events to propose.
  [[nodiscard]] std::vector<model::Event> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<leader::Whole> agenda;

 private:
  // What the allocations of one job, or of all, have to do with an image.
  struct Use {
    model::KeptImage image;  // its identity and jobs
    bool live = false;       // an allocation has not ended
    // The task that has started last, among those on nodes that can export.
    std::optional<model::ExportOrder> source = {};
    Timestamp started = {};
  };
  using Uses = std::map<std::string, Use>;  // by the image's id

  void note_change(Instant now);
  void scan(const model::StateView& view, const model::JobKey& key);
  static void add_uses(const model::StateView& view, const model::Allocation& alloc, Uses& uses);
  Uses current_uses(const model::StateView& view);
  static std::set<std::string> within_budget(const model::StateView& view, const Uses& uses);
  bool may_sweep(const model::StateView& view, const model::KeptImage& image);
  void update(model::KeptImage& image, const Use& use, bool fits, const Setting& s, Instant now);

  std::map<model::JobKey, Uses> jobs_;  // those that have, or had, an image to keep
  std::set<model::JobKey> changed_;     // their entries are out of date
  bool nodes_changed_ = false;
  std::size_t work_ = 0;  // the jobs and allocations of the last review
  // The indexes of its jobs when an image was last swept.
  std::map<std::string, std::vector<Index>> swept_;
};

}  // namespace core::server
