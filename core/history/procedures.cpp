// SPDX-License-Identifier: MPL-2.0
#include "core/history/procedures.h"

#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/procedures/adapters.h"

namespace core::history {

namespace {

void say_procedure(const procedures::Procedure& procedure, HistoryEntries& out) {
  if (procedure.scheduled) return;
  auto& one = out.emplace_back();
  one.kind = !procedure.ns.empty() ? Kind::volume : procedure.subject_id.empty() ? Kind::setting : Kind::node;
  one.id = one.kind == Kind::setting ? procedure.subject : procedure.subject_id;
  if (procedures::is_about_job(procedure.kind))
    one.kind = Kind::job, one.job = procedure.subject_id;
  else if (one.kind != Kind::setting)
    one.name = procedure.subject;
  one.ns = procedure.ns;
  one.what = procedure.title + ": " + (procedure.active() ? "begun" : procedure.stage) +
             (procedure.error.empty() ? "" : ": " + procedure.error);
}

std::string change_of_volume(const model::DynamicHostVolume* was, const model::DynamicHostVolume* now) {
  if (now == nullptr)
    return was->state != model::DynamicHostVolumeState::deleting ? "forgotten"
           : was->purge                                          ? "purged"
                                                                 : "deleted";
  if (now->origin && (was == nullptr || was->generation.id != now->generation.id))
    return now->origin->trash.empty() ? "adopted the copy on node " + now->node.text.substr(0, 8)
                                      : "undeleted from the trash entry " + now->origin->trash.substr(0, 8);
  if (was == nullptr) return "created";
  if (was->backup != now->backup) return now->backup ? "backup block set" : "backup block removed";
  if (was->standby != now->standby) return now->standby ? "standby block set" : "standby block removed";
  if (was->snapshots != now->snapshots)
    return now->snapshots ? "snapshots block set" : "snapshots block removed";
  return now->state == model::DynamicHostVolumeState::deleting && was->state != now->state
             ? "deletion requested"
             : "";
}

}  // namespace

void say_procedures(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  const auto before = was != nullptr ? procedures::active_in(*was) : std::nullopt;
  const auto after = now != nullptr ? procedures::active_in(*now) : std::nullopt;
  if (before && after && before->id == after->id) return;
  if (before) say_procedure(procedures::ended(*before, now), out);
  if (after) say_procedure(*after, out);
}

void say_volume(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  const auto* before = was != nullptr ? model::contents_of<model::DynamicHostVolume>(*was) : nullptr;
  const auto* after = now != nullptr ? model::contents_of<model::DynamicHostVolume>(*now) : nullptr;
  const auto* volume = after != nullptr ? after : before;
  const auto what = volume != nullptr ? change_of_volume(before, after) : "";
  if (what.empty()) return;
  auto& one = out.emplace_back();
  one.kind = Kind::volume;
  one.id = volume->id;
  one.name = volume->name;
  one.ns = volume->ns;
  one.what = what;
}

}  // namespace core::history
