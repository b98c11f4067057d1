// SPDX-License-Identifier: MPL-2.0
#include "core/procedures/adapters.h"

#include <algorithm>

#include "core/features/ingress/records.h"
#include "core/features/machines/model/ca_rotation.h"
#include "core/features/machines/model/removal.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/stored_record.h"

namespace core::procedures {

namespace {

constexpr model::RecordPlace kProcedurePlaces[] = {
    model::VolumeMove::kPlace, model::VolumeBackups::kPlace, model::VolumeStandby::kPlace,
    model::Removal::kPlace,    model::CaRotation::kPlace,    {.prefix = ingress::kOrderedRecords}};

Procedure about_backups(const model::VolumeBackups& all, const std::string& run, bool restores,
                        const std::string& backup) {
  const auto volume = "volume " + quoted(all.name);
  return {.id = run,
          .kind = restores ? Kind::restore : Kind::backup,
          .ns = all.ns,
          .subject = all.name,
          .subject_id = all.volume,
          .title = restores ? "restore of " + volume +
                                  (backup.empty() ? "" : " from backup " + backup.substr(0, 8))
                            : "backup of " + volume};
}

// A backup has no lock: it gives way to every other procedure.
Procedure of_run(const model::VolumeBackups& all) {
  const auto& run = *all.run;
  auto out = about_backups(all, run.id, run.restores(), run.backup.id);
  if (!run.restores() && run.stage == model::BackupStage::listing)
    out.title = "listing of the backups of volume " + quoted(all.name);
  out.stage = to_word(run.stage);
  out.since = run.changed.at.set() ? run.changed : run.started;
  out.error = run.trouble;
  out.scheduled = run.scheduled;
  if (run.restores()) out.locks = {{all.volume}, {all.volume, run.node}};
  return out;
}

Procedure of_failover(const model::VolumeStandby& standby) {
  const auto& failover = *standby.failover;
  Procedure out{.id = failover.id,
                .kind = Kind::failover,
                .ns = standby.ns,
                .subject = standby.members.at(0).name,
                .subject_id = standby.members.at(0).id,
                .title = "failover of " + standby.label() + " from " + failover.from + " to " + failover.to,
                .stage = std::string(to_word(failover.stage)),
                .since = failover.changed,
                .error = failover.error};
  if (failover.copy_time.at.set()) out.title += " with the copy of " + format_rfc3339(failover.copy_time.at);
  if (standby.is_fenced())
    for (const auto& member : standby.members) out.locks.push_back({member.id});
  return out;
}

Procedure of_removal(const model::Removal& removal) {
  const auto& machine = removal.machine;
  Procedure out{.id = machine.id(),
                .kind = Kind::removal,
                .subject = machine.name,
                .subject_id = machine.node.text,
                .title = "removal of machine " + machine.name,
                .stage = std::string(to_word(removal.stage)),
                .since = removal.changed,
                .error = removal.reason};
  if (removal.active() && !machine.node.empty()) out.locks = {{.node = machine.node}};
  return out;
}

Procedure of_rotation(const model::CaRotation& rotation) {
  return {.id = "ca-rotation",
          .kind = Kind::ca_rotation,
          .subject = "CA",
          .title = "rotation of the CA",
          .stage = std::string(to_word(rotation.phase)),
          .since = rotation.started};
}

Procedure of_order(const ingress::Certificate& certificate) {
  const auto& order = *certificate.order;
  return {.id = order.job.text,
          .kind = Kind::certificate,
          .subject = certificate.name,
          .title = "order of a certificate for " + certificate.name,
          .stage = order.released ? "ordering" : "placing",
          .since = order.began};
}

}  // namespace

Procedure procedure_of(const model::VolumeMove& move) {
  Procedure out{.id = move.id,
                .kind = Kind::move,
                .ns = move.ns,
                .title = "move of " + move.label() + " from " + move.source_name + " to " + move.target_name,
                .stage = std::string(to_word(move.stage)),
                .since = move.changed,
                .error = move.reason};
  const auto working = model::working_node(move);
  for (const auto& volume : move.volumes) {
    if (out.subject.empty()) out.subject = volume.name, out.subject_id = volume.id;
    if (move.before_switch()) out.locks.push_back({volume.id});
    if (!working.empty()) out.locks.push_back({volume.id, working});
  }
  return out;
}

std::vector<Procedure> procedures_in(const model::VolumeBackups& backups) {
  std::vector<Procedure> out;
  for (const auto& outcome : backups.outcomes) {
    auto& one = out.emplace_back(about_backups(backups, outcome.run, outcome.restored, outcome.backup));
    if (outcome.backup.empty() && outcome.error.empty())
      one.title = "listing of the backups of volume " + quoted(backups.name);
    one.stage = outcome.error.empty() ? "done" : "failed";
    one.since = outcome.time;
    one.error = outcome.error;
  }
  if (backups.run) out.push_back(of_run(backups));
  return out;
}

std::vector<Procedure> procedures_in(const model::Record& record) {
  using model::contents_of;
  if (const auto* move = contents_of<model::VolumeMove>(record)) return {procedure_of(*move)};
  if (const auto* backups = contents_of<model::VolumeBackups>(record)) return procedures_in(*backups);
  if (const auto* removal = contents_of<model::Removal>(record)) return {of_removal(*removal)};
  if (const auto* rotation = contents_of<model::CaRotation>(record)) return {of_rotation(*rotation)};
  if (const auto* standby = contents_of<model::VolumeStandby>(record);
      standby != nullptr && standby->failover)
    return {of_failover(*standby)};
  const auto* certificate = contents_of<ingress::Certificate>(record);
  if (certificate != nullptr && certificate->order) return {of_order(*certificate)};
  return {};
}

std::optional<Procedure> active_in(const model::Record& record) {
  if (const auto* backups = model::contents_of<model::VolumeBackups>(record))
    return backups->run ? std::optional(of_run(*backups)) : std::nullopt;
  auto all = procedures_in(record);
  return !all.empty() && all.back().active() ? std::optional(std::move(all.back())) : std::nullopt;
}

Procedure ended(Procedure was, const model::Record* now) {
  was.stage = "failed";
  was.error = "it was given up";
  was.locks.clear();
  if (now == nullptr) return was;
  for (auto& one : procedures_in(*now))
    if (one.id == was.id) was.stage = std::move(one.stage), was.error = std::move(one.error);
  if (const auto* certificate = model::contents_of<ingress::Certificate>(*now)) {
    if (certificate->failures > 0)
      was.error = certificate->failure;
    else if (certificate->issued)
      was.stage = "done", was.error.clear();
  }
  return was;
}

bool may_have_procedures(const model::Record& record) {
  return std::ranges::any_of(kProcedurePlaces, [&](const model::RecordPlace& place) {
    return record.kind == place.kind && record.name.starts_with(place.prefix);
  });
}

void each_procedure_record(const model::StateView& view,
                           const std::function<void(const model::RecordPtr&)>& visit) {
  for (const auto& place : kProcedurePlaces) view.each_record_in(place, visit);
}

std::vector<Procedure> all_procedures(const model::StateView& view) {
  std::vector<Procedure> out;
  each_procedure_record(view, [&](const model::RecordPtr& record) {
    for (auto& one : procedures_in(*record)) out.push_back(std::move(one));
  });
  std::ranges::stable_sort(out, std::greater{}, [](const Procedure& one) { return one.since.at; });
  return out;
}

}  // namespace core::procedures
