// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/copies/adopter.h"

#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/copies/adoption.h"
#include "core/model/stored_record.h"

namespace core::server {

namespace {

// The agenda key for a check of all reports.
const model::RecordKey kAllReports = model::NodeCopies::kPlace.key("");
constexpr Duration kReportBatchDelay = 100ms, kLockRetryDelay = 1s;
// Volumes with rival copies or a pending undelete are checked periodically, since the result also depends on
// nodes, jobs, allocations and namespaces.
constexpr Duration kRecheckInterval = 5s;

bool needs_decision(const Survey& survey) {
  if (survey.heir || survey.volume == nullptr) return survey.heir.has_value();
  return (survey.volume->hold == model::VolumeHold::fork) == survey.rivals.empty();
}

// The event that adopts the heir, or that sets or lifts the `fork` hold. Unset if a procedure has to end
// first.
std::optional<model::VolumeBackupsChanged> decision_about(const Survey& survey, Setting& s) {
  using enum model::VolumeHold;
  if (survey.heir) {
    auto data = survey.heir->mark->volume;
    data.backup.reset();
    // An automatic adoption must not discard writes that other copies have received since the heir replaced
    // them. So the new generation, set below, supersedes only the heir's own ancestry.
    auto event = adoption({survey.volume}, survey.heir->report->node, data,
                          {data.generation.id, survey.heir_entry}, s);
    if (!event.ok()) return std::nullopt;
    event->volume->filled = data.filled;
    auto& generation = event->volume->generation;
    generation = data.generation.successor(generation.id, survey.heir->report->epoch);
    return std::move(*event);
  }
  auto volume = *survey.volume;
  if (volume.hold != fork && (volume.is_held() || !volume.move.empty())) return std::nullopt;
  volume.hold = survey.rivals.empty() ? none : fork;
  return changing_volume(std::move(volume), s.view);
}

// The node takes data from its trash only when no allocation has the volume. The adoption has stopped those
// that it saw, but a plan that was in flight at that time may have placed another.
std::optional<model::VolumeBackupsChanged> stop_late_users(const model::DynamicHostVolume& volume,
                                                           Setting& s) {
  auto event = changing_volume(volume, s.view);
  event.volume.reset();
  stop_volume_users(volume, event, s);
  return event.stop.empty() ? std::nullopt : std::optional(std::move(event));
}

}  // namespace

void Adopter::rebuild(const model::StateView&, Instant now) {
  agenda = {};
  agenda.look_by(kAllReports, now);
}

void Adopter::on_change(const model::Change& change, Instant now) {
  const auto* record = model::record_in(change);
  if (record != nullptr ? concerns_copies(*record) : change.fact.get_if<model::NodeRemoved>() != nullptr)
    agenda.look_by(kAllReports, now + kReportBatchDelay);
}

std::vector<model::Event> Adopter::advance(Setting& s, Instant now) {
  std::vector<model::Event> out;
  const auto due = agenda.take_due(now);
  if (due.empty()) return out;
  const auto propose = [&](const model::RecordKey& subject, model::Event event) {
    agenda.await_outcome(subject);
    out.push_back(std::move(event));
  };
  for (const auto& [key, survey] : survey_copies(s.view)) {
    if (!survey.rivals.empty()) agenda.look_by(kAllReports, now + kRecheckInterval);
    if (!needs_decision(survey) || agenda.in_flight(key)) continue;
    if (auto event = decision_about(survey, s))
      propose(key, std::move(*event));
    else
      agenda.look_by(kAllReports, now + kLockRetryDelay);
  }
  s.view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (volume.state != model::DynamicHostVolumeState::pending || !volume.origin ||
        volume.origin->trash.empty())
      return;
    agenda.look_by(kAllReports, now + kRecheckInterval);
    const auto key = model::dynamic_host_volume_key(volume.ns, volume.id);
    if (auto event = agenda.in_flight(key) ? std::nullopt : stop_late_users(volume, s))
      propose(key, std::move(*event));
  });
  s.view.each<model::NodeCopies>([&](const model::NodeCopies& report) {
    const auto key = model::NodeCopies::kPlace.key(report.node.text);
    if (!s.view.node(report.node) && !agenda.in_flight(key))
      propose(key, model::RecordsChanged{.only_if = {}, .records = {}, .removed = {key}});
  });
  return out;
}

}  // namespace core::server
