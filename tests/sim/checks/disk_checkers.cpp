// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/disk_checkers.h"

#include <algorithm>

#include "core/base/rng.h"
#include "core/model/log/event.h"
#include "store/state/commit.h"
#include "store/state/state_machine.h"
#include "tests/sim/server/sqlite_mount.h"
#include "tests/support/faulty_disk.h"

namespace sim {
namespace {

std::string allocs_as_json(const core::model::StateView& view) {
  std::string out;
  view.scan_allocs("", [&](const core::model::Allocation& alloc) {
    out += core::to_compact_json(alloc);
    return true;
  });
  return out;
}

core::Result<std::string> replay_on_disk(std::span<const core::raft::Entry> entries) {
  using store::state::StateMachine;
  using View = std::shared_ptr<const core::model::StateView>;
  test::FaultyDisk disk;
  TRY(disk.make_directories("replay"));
  const SqliteMount mount("replay", disk);
  TRY(auto on_disk, StateMachine::open("replay/state.db", entries.size() % 3));
  TRY(auto in_memory, StateMachine::open(":memory:"));
  core::Rng rng(entries.size());
  std::vector<std::pair<View, View>> views;
  std::shared_ptr<store::state::Commit> commit;
  const auto end_commit = [&] {
    if (!commit) return core::ok_status();
    std::exchange(commit, nullptr)->write();
    return on_disk.end_commit();
  };
  for (const auto most = 2 + entries.size() / 40; !entries.empty();) {
    const auto batch = entries.first(std::min<std::size_t>(entries.size(), 1 + rng.below(most)));
    entries = entries.subspan(batch.size());
    if (std::ranges::count(batch, core::model::SnapshotRestored::kType, &core::raft::Entry::type) > 0)
      TRY(end_commit());
    TRY(on_disk.advance(batch));
    TRY(in_memory.advance(batch));
    TRY(end_commit());
    TRY(commit, on_disk.begin_commit());
    if (entries.empty() || rng.below(8) == 0) views.emplace_back(on_disk.view(), in_memory.view());
  }
  TRY(end_commit());
  for (const auto& [ours, theirs] : views)
    if (allocs_as_json(*ours) != allocs_as_json(*theirs))
      return "the view at index " + to_string(ours->index()) + " shows others than that of a state in memory";
  TRY(const auto found, on_disk.digest());
  TRY(const auto expected, in_memory.digest());
  return std::string(found == expected ? "" : "the rows differ from those of a state in memory");
}

}  // namespace

std::string check_allocs_on_disk(std::span<const core::raft::Entry> entries) {
  const auto wrong = replay_on_disk(entries);
  if (wrong.ok() && wrong->empty()) return "";
  return "allocations on disk: " + (wrong.ok() ? *wrong : wrong.error().detail);
}

}  // namespace sim
