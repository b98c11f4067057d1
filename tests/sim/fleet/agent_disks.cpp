// SPDX-License-Identifier: MPL-2.0
// The directories of allocations, and the copies of their data from other machines.
#include <algorithm>
#include <utility>

#include "core/client/disks/local_data.h"
#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// As in agent/client/migration.
constexpr core::Duration kCopyLookAgain = 300ms, kCopyPatience = 5s;
constexpr core::Duration kCopyMost = 6s;

// As agent/http/node/client_snapshot.cpp finds them.
std::optional<std::vector<core::AllocId>> holders_on(const Machine& machine,
                                                     const core::model::Allocation& source) {
  std::vector<core::client::LocalAlloc> here;
  for (const auto& [id, runner] : machine.agent->client().allocs()) {
    if (runner.alloc()->job_key() != source.job_key()) continue;
    auto& one = here.emplace_back(core::client::LocalAlloc{runner.alloc(), runner.done(), {}});
    runner.each_task(
        [&](const std::string& name, const core::model::TaskState& state) { one.tasks[name] = state; });
  }
  return core::client::holders_of_data(source, here);
}

bool has_files(const Machine& machine, const core::AllocId& alloc) {
  const auto data = machine.directories.find(alloc);
  return data != machine.directories.end() && data->second && !data->second->empty();
}

// The servers name an earlier allocation if the node of the last writer was down before it had reported the
// start. The manual promises nothing about the data on a node that is down.
void excuse_missing_data(Fleet& fleet, const core::model::Allocation& alloc, const core::AllocId& source) {
  for (auto one = fleet.observed.alloc(*alloc.previous_allocation); one && one->id != source;
       one = fleet.observed.alloc(*one->previous_allocation))
    if (fleet.writes.of_alloc.contains(one->id) && fleet.observed.was_lost(one->id))
      fleet.writes.not_copied.insert(alloc.id);
}

}  // namespace

void Agent::carry_out(const AllocSetup::Output& out) {
  for (const auto& call : out.calls.started)
    set_up(call.request, setup_.reply_to<AllocSetup::Replied>(call.id));
  for (const auto& alloc : out.abort_mounts) mounts_.tell(Mounts::Abort{alloc});
  for (const auto& alloc : out.release) {
    has_volume_.erase(alloc);
    mounts_.tell(Mounts::Unmount{alloc});
  }
  for (const auto& remark : out.remarks) feed(remark);
  for (const auto& prepared : out.prepared) feed(prepared);
}

void Agent::set_up(const AllocSetup::Request& request, const Done<core::Unit>& done) {
  using Stage = AllocSetup::Stage;
  const auto& id = request.alloc->id;
  if (request.stage == Stage::migrating)
    return migrate(request.alloc, [=, this](const core::Status& copied) {
      const auto& alloc = request.alloc;
      if (!core::client::falls_back_on_predecessor(client_, *alloc, copied) ||
          !has_files(machine_, *alloc->previous_allocation))
        return done(copied);
      set_up({Stage::inheriting, alloc}, done);
    });
  if (request.stage == Stage::connecting) return groups_.connect(id, done);
  if (request.stage == Stage::mounting) {
    mounting_[id] = done;
    return mounts_.tell(Mounts::Mount{request.alloc});
  }
  process_.soon([=, this] {
    auto& directories = machine_.directories;
    if (!directories[id] || request.stage == Stage::clearing) machine_.replace_data(id, Store{});
    const auto previous = directories.find(*request.alloc->previous_allocation);
    if (request.stage == Stage::inheriting && previous != directories.end() && previous->second)
      machine_.replace_data(id, std::exchange(previous->second, std::nullopt));
    for (const auto& survivor : request.survivors) {
      const auto newer = directories.find(survivor);
      if (newer == directories.end() || !newer->second || newer->second->empty()) continue;
      machine_.set_aside.push_back(
          *std::exchange(directories[id], std::exchange(newer->second, std::nullopt)));
    }
    done(core::ok_status());
  });
}

void Agent::migrate(const core::model::AllocPtr& alloc, const Done<core::Unit>& done) {
  link_.read([=, this](const core::Result<std::shared_ptr<const Link::View>>& view) {
    const auto known = view.ok() ? (*view)->alloc(alloc->id) : nullptr;
    if (!known) return done(core::Error{core::Errc::unavailable, "no server knows the allocation"});
    const auto sources = core::server::data_sources({known}, **view).sources;
    if (sources.empty()) return give_up_copy(*alloc, "the previous allocation's node is gone", done);
    excuse_missing_data(machine_.fleet, *alloc, sources.front().previous);
    copy(alloc, sources.front(), world_.now() + kCopyPatience, done);
  });
}

void Agent::copy(const core::model::AllocPtr& alloc, const core::server::DataSource& source,
                 core::Instant patience, const Done<core::Unit>& done) {
  const core::Error silence{core::Errc::unavailable, "the other node does not give the data"};
  auto& from = *machine_.fleet.machine_of(source.node);
  const auto reached = [this, &from] { return from.answers() && !machine_.cut_off; };
  const auto* runner = reached() ? from.agent->client().alloc(source.previous) : nullptr;
  if (reached() && runner == nullptr) return give_up_copy(*alloc, "its node no longer has it", done);
  const auto holders = reached() ? holders_on(from, *runner->alloc()) : std::nullopt;
  if (!holders && world_.now() >= patience) return done(silence);
  if (!holders) return process_.in(kCopyLookAgain, [=, this] { copy(alloc, source, patience, done); });
  process_.in(process_.rng().jitter(kCopyMost), [=, this, &from] {
    if (!reached()) return done(silence);
    const auto holder = std::ranges::find_if(*holders, [&](const auto& id) { return has_files(from, id); });
    if (holder != holders->end()) machine_.replace_data(alloc->id, from.directories.at(*holder));
    world_.say(machine_.name + " has copied the data of " + source.previous.text.substr(0, 8) + " for " +
               label(*alloc));
    done(core::ok_status());
  });
}

// Only a fault excuses this. That the operator has retired the other machine is none.
void Agent::give_up_copy(const core::model::Allocation& alloc, const std::string& why,
                         const Done<core::Unit>& done) {
  auto& fleet = machine_.fleet;
  world_.say(machine_.name + " cannot copy the data for " + label(alloc) + ": " + why);
  for (auto one = fleet.observed.alloc(*alloc.previous_allocation); one;
       one = fleet.observed.alloc(*one->previous_allocation)) {
    if (fleet.observed.was_away(*one) &&
        fleet.machine_of(one->node_id)->retired_in != fleet.observed.restores())
      fleet.writes.not_copied.insert(alloc.id);
    if (fleet.writes.of_alloc.contains(one->id)) break;
  }
  done(core::Error{core::Errc::not_found, why});
}

}  // namespace sim::fleet
