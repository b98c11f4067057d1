// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/copies/survey.h"

#include <algorithm>

#include "core/features/volumes/model/forgotten_switch.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"

namespace core::server {

namespace {

using model::MarkState;

class Surveyor {
 public:
  explicit Surveyor(const model::StateView& view) : view_(view), epoch_(model::Epochs::of(view).current()) {}

  void judge(Survey& survey) const {
    std::optional<FoundCopy> own;
    for (const auto& copy : survey.copies) {
      if (is_rival(copy, survey.volume)) survey.rivals.push_back(copy);
      if (survey.volume != nullptr && copy.report->node == survey.volume->node &&
          copy.report->epoch == epoch_ && !copy.mark->fault.empty())
        own = copy;
    }
    if (own) survey.own = own->mark;
    for (const auto& rival : survey.rivals)
      if (is_newest(rival, survey) &&
          (survey.volume != nullptr ? descends(rival, survey) : may_adopt_unknown(rival)))
        survey.heir = rival;
    // A move that the restored servers do not know had not ended.
    if (own && survey.rivals.empty() && own->mark->state == MarkState::leaving &&
        own->mark->epoch != epoch_ && own->mark->generation().id == survey.volume->generation.id &&
        is_newest(*own, survey))
      survey.heir = own;
    if (survey.rivals.empty() && (survey.volume == nullptr || (own && own->mark->is_tombstone())))
      for (const auto& copy : survey.copies) consider_abandoned(copy, survey);
    if (!survey.heir || survey.volume == nullptr) return;
    view_.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& other) {
      if (other.node == survey.heir->report->node && other.name == survey.volume->name &&
          other.id != survey.volume->id)
        survey.namesake = &other;
    });
  }

 private:
  bool has_reported(const NodeId& node) const {
    const auto* report = view_.get<model::NodeCopies>(node.text);
    return report != nullptr && report->epoch == epoch_;
  }

  bool is_rival(const FoundCopy& copy, const model::DynamicHostVolume* volume) const {
    return copy.mark->rivals(volume, copy.report->node, epoch_);
  }

  void consider_abandoned(const FoundCopy& copy, Survey& survey) const {
    const auto* entry = model::entry_of_forgotten_switch(view_, *copy.report, *copy.mark);
    if (entry == nullptr || copy.report->epoch != epoch_ ||
        !(survey.volume != nullptr ? descends(copy, survey) : may_adopt_unknown(copy)))
      return;
    survey.heir = copy;
    survey.heir_entry = entry->id;
  }

  // True if the copy is complete, supersedes all other rivals, and no node knows of a later generation.
  bool is_newest(const FoundCopy& copy, const Survey& survey) const {
    const auto& mark = *copy.mark;
    const bool leaving = mark.state == MarkState::leaving;
    if (copy.report->epoch != epoch_ || mark.unfilled || mark.dropped || mark.state == MarkState::torn ||
        (leaving && !has_reported(mark.target)))
      return false;
    // A later generation that descends from this copy's move proves that the move had switched. That is
    // ignored if the move's target has abandoned its copy, since no task has then used it.
    const bool unused = std::ranges::any_of(survey.copies, [&](const FoundCopy& other) {
      return other.report->node == mark.target && other.mark->state == MarkState::abandoned &&
             other.mark->generation().id == mark.procedure;
    });
    const auto knows_later = [&](const FoundCopy& other) {
      const auto& theirs = other.mark->generation();
      return (other.mark->was_live() && mark.is_superseded_by(theirs)) ||
             (leaving && !unused && theirs.supersedes(mark.procedure, {}));
    };
    const auto is_replaced = [&](const FoundCopy& other) {
      return other.mark == &mark || other.mark->is_superseded_by(mark.generation());
    };
    return std::ranges::none_of(survey.copies, knows_later) &&
           std::ranges::all_of(survey.rivals, is_replaced);
  }

  // True if the copy's generation supersedes the one in the state. False if the volume's node has offered the
  // volume since the servers were restored, as it may then have new writes.
  bool descends(const FoundCopy& copy, const Survey& survey) const {
    const auto& current = survey.volume->generation.id;
    if (survey.own == nullptr && has_reported(survey.volume->node)) return false;
    const bool has_current = survey.own != nullptr && survey.own->generation().id == current;
    return copy.mark->generation().supersedes(current, has_current ? survey.own->epoch : Index{});
  }

  // True if a volume that the restored servers do not know, since it was created after the snapshot, may be
  // adopted automatically. A node's report must not set a backup policy, since the node would then get the
  // repository's keys. So a volume with backups qualifies only if its job sets the policy again.
  bool may_adopt_unknown(const FoundCopy& copy) const {
    const auto& volume = copy.mark->volume;
    const auto node = view_.node(copy.report->node);
    bool taken = false;
    const auto job = view_.job({volume.ns, volume.created_by});
    const bool has_twins = job && job->any_group_everywhere();
    const auto note = [&](const model::DynamicHostVolume& other) {
      taken = taken || (other.name == volume.name && other.id != volume.id &&
                        (other.node == node->id || (other.ns == volume.ns && !has_twins)));
    };
    view_.each<model::DynamicHostVolume>(note);
    view_.each<model::NodeCopies>([&](const model::NodeCopies& report) {
      for (const auto& other : report.copies)
        if (is_rival({&report, &other}, nullptr)) note(other.volume);
    });
    return !taken && (copy.mark->cluster == copy.report->cluster || node->create_index < epoch_) &&
           (!volume.backup || (!volume.created_by.empty() && !volume.backup->by_operator)) &&
           view_.record({model::RecordKind::name_space, volume.ns});
  }

  const model::StateView& view_;
  Index epoch_;
};

}  // namespace

std::map<model::RecordKey, Survey> survey_copies(const model::StateView& view) {
  std::map<model::RecordKey, Survey> out;
  view.each<model::NodeCopies>([&](const model::NodeCopies& report) {
    if (report.copies.empty() || !view.node(report.node)) return;
    for (const auto& mark : report.copies)
      out[model::dynamic_host_volume_key(mark.volume.ns, mark.volume.id)].copies.push_back({&report, &mark});
  });
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (volume.hold == model::VolumeHold::fork)
      out.try_emplace(model::dynamic_host_volume_key(volume.ns, volume.id));
  });
  const Surveyor surveyor(view);
  for (auto& [key, survey] : out) {
    survey.volume = view.get<model::DynamicHostVolume>(key.name);
    surveyor.judge(survey);
  }
  return out;
}

bool concerns_copies(const model::Record& record) {
  return record.kind == model::RecordKind::host_volume ||
         model::contents_of<model::NodeCopies>(record) != nullptr;
}

}  // namespace core::server
