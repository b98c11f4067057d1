// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/snapshots/deployments.h"

#include <algorithm>
#include <set>

#include "core/features/volumes/standby/failover.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

// The agenda's only key.
const model::RecordKey kAllDeployments = model::VolumeDeployment::kPlace.key("");
// Versions that follow each other within this time share a snapshot that is still to be taken.
constexpr Duration kVersionsShareWithin = 10s;

bool deploys_with(const model::Job& job, const model::DynamicHostVolume& volume) {
  return job.ns == volume.ns && !job.ends() && std::ranges::any_of(job.groups, [&](const auto& group) {
           return model::asks_for_volume(group, volume.name);
         });
}

model::VolumeDeployment deployment_of(const model::Job& job, const model::DynamicHostVolume& volume,
                                      const Setting& s) {
  model::VolumeDeployment out{
      volume.ns, volume.id, volume.node, {job.id, job.create_index, job.version, job.version}};
  const auto* last = s.view.get<model::VolumeDeployment>(out.name());
  if (last == nullptr || last->mark.created != job.create_index) return out;
  if (last->mark.version == job.version) return last->node == volume.node ? *last : out;
  const bool shares = !model::is_followed(s.view, *last) && s.now - last->since.at < kVersionsShareWithin;
  out.mark.from = shares ? last->mark.from : last->mark.version;
  out.since = {s.now};
  return out;
}

}  // namespace

void DeploymentSnapshots::rebuild(const model::StateView&, Instant now) {
  *this = DeploymentSnapshots();
  agenda.look_by(kAllDeployments, now);
}

void DeploymentSnapshots::on_change(const model::Change& change, Instant now) {
  const auto* record = model::record_in(change);
  const auto* volume = record != nullptr ? model::contents_of<model::DynamicHostVolume>(*record) : nullptr;
  const auto* job = change.fact.get_if<model::JobChanged>();
  any_ |= volume != nullptr && volume->snapshots;
  const bool registered =
      job != nullptr && job->job->job_modify_index == job->job->modify_index && !job->job->ends();
  if (change.fact.get_if<model::NodeRemoved>() != nullptr ||
      (any_ && (volume != nullptr || registered || change.fact.get_if<model::JobRemoved>() != nullptr)))
    agenda.look_by(kAllDeployments, now);
}

model::RecordsChanged DeploymentSnapshots::advance(Setting& s, Instant now) {
  model::RecordsChanged event;
  if (agenda.take_due(now).empty()) return event;
  std::set<std::string> wanted;
  any_ = false;
  s.view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (!volume.snapshots) return;
    any_ = true;
    s.view.each_job([&](const model::JobPtr& job) {
      if (!deploys_with(*job, volume)) return;
      const auto deployment = deployment_of(*job, volume, s);
      wanted.insert(deployment.name());
      auto record = model::to_record(deployment);
      if (const auto stored = s.view.record(key(record)); stored && stored->doc.text == record.doc.text)
        return;
      add_condition(event, key(record), s.view);
      event.records.push_back(std::move(record));
    });
  });
  s.view.each<model::VolumeDeployment>([&](const model::VolumeDeployment& one) {
    if (!wanted.contains(one.name())) event.removed.push_back(one.kPlace.key(one.name()));
  });
  s.view.each<model::NodeInventory>([&](const model::NodeInventory& one) {
    if (!s.view.node(one.node)) event.removed.push_back(one.kPlace.key(one.node.text));
  });
  if (!event.records.empty() || !event.removed.empty()) agenda.await_outcome(kAllDeployments);
  return event;
}

}  // namespace core::server
