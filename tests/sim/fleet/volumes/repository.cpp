// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volumes/repository.h"

#include <deque>

#include "core/features/volumes/client/backups/runner.h"
#include "tests/support/builders.h"

namespace sim::fleet {

namespace backups = core::client::backups;

backups::Response Repository::save(const backups::Work& work, const Store& data, bool sound) {
  const auto& order = *work.order;
  const core::model::VolumeBackup made{.id = core::hex(core::sha256(std::to_string(++changes))),
                                       .time = order.run.started,
                                       .kind = work.step == backups::Step::dump
                                                   ? core::model::BackupKind::dump
                                                   : core::model::BackupKind::files,
                                       .bytes = data.size(),
                                       .volume = order.volume.id,
                                       .run = order.run.id};
  snapshots[made.id] = {made, data, sound};
  return backups::Snapshots{made};
}

core::Result<backups::Response> Repository::take(const backups::Work& work) {
  using enum backups::Step;
  if (work.step == probe) return backups::Response(backups::Repository{exists, "", owner});
  exists = exists || work.step == init;
  if (!exists) return core::Error{core::Errc::io, "there is no repository"};
  if (rotten && (work.step == check || work.step == fetch))
    return core::Error{core::Errc::io, "a pack is damaged"};
  if (work.step == list) {
    backups::Snapshots all;
    for (const auto& [id, one] : snapshots) all.push_back(one.listed);
    return backups::Response(std::move(all));
  }
  if (work.step == store_key || work.step == unlock || work.step == mark || work.step == forget) ++changes;
  if (work.step == store_key) owner = work.owner;
  if (work.step == forget)
    for (const auto& id : work.snapshots) snapshots.erase(id);
  if (work.step == mark) {  // restic gives it a new id
    auto marked = snapshots.extract(work.snapshots.front());
    if (!marked) return core::Error{core::Errc::io, "no such snapshot"};
    marked.key() = marked.mapped().listed.id = core::hex(core::sha256(marked.key()));
    marked.mapped().listed.complete = true;
    snapshots.insert(std::move(marked));
  }
  return backups::Response();
}

std::string Repository::drill(const core::model::DynamicHostVolume& volume) {
  if (!owner || !volume.backup) return "";
  const auto before = changes;
  const core::model::BackupOrder order{
      .run = {.id = test::uuid(1), .stage = core::model::BackupStage::saving},
      .volume = volume,
      .passwords = {"given"},
      .owner = {.cluster = "second", .epoch = owner->epoch}};
  backups::BackupRunner runner;
  for (std::deque<backups::Input> inputs{backups::Listed{{order}}}; !inputs.empty() && changes == before;
       inputs.pop_front())
    for (const auto& call : runner.step(inputs.front(), {}).calls.started)
      if (const auto* work = std::get_if<backups::Work>(&call.request))
        inputs.emplace_back(backups::Replied{call.id, take(*work)});
  return changes == before ? "" : "I29: a second cluster writes to the repository";
}

}  // namespace sim::fleet
