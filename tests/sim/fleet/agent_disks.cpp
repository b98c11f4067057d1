// SPDX-License-Identifier: MPL-2.0
// The directories of allocations, and the copies of their data from other machines.
#include <algorithm>
#include <utility>

#include "core/client/disks/local_data.h"
#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

using core::client::DiskCopy;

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
  if (request.stage == Stage::awaiting)
    return done(core::client::check_host_volumes(*request.alloc, machine_.node));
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

struct Agent::Copying {
  core::model::AllocPtr alloc;
  Done<core::Unit> done;
  core::server::DataSource source = {};
  std::vector<core::AllocId> holders = {};
  std::optional<client::Stepper<DiskCopy>> steps = {};
};

void Agent::migrate(const core::model::AllocPtr& alloc, const Done<core::Unit>& done) {
  auto& copy = *(copies_[alloc->id] = std::make_shared<Copying>());
  copy.alloc = alloc;
  copy.done = done;
  copy.steps.emplace(world_, [this, &copy](DiskCopy::Output& out) {
    process_.when_awake([this, &copy, out] { carry_out(copy, out); });
  });
  copy.steps->tell(DiskCopy::Begin{});
}

void Agent::carry_out(Copying& copy, const DiskCopy::Output& out) {
  for (const auto& call : out.calls.started) {
    const auto done = copy.steps->reply_to<DiskCopy::Replied>(call.id);
    if (const auto* ask = std::get_if<DiskCopy::Ask>(&call.request))
      done(ask_source(copy, ask->through_servers));
    else if (const auto* wanted = std::get_if<DiskCopy::Fetch>(&call.request))
      fetch(copy, wanted->through_servers, done);
    else
      locate(copy, done);
  }
  if (!out.end) return;
  if (!out.end->ok() && out.end->error().code == core::Errc::not_found)
    give_up_copy(*copy.alloc, out.end->error().detail);
  copy.done(*out.end);
}

void Agent::locate(Copying& copy, const Done<DiskCopy::Located>& done) {
  link_.read([this, &copy, done](const core::Result<std::shared_ptr<const Link::View>>& view) {
    if (!view.ok()) return done(view.error());
    const auto known = (*view)->alloc(copy.alloc->id);
    if (!known) return done(DiskCopy::Located::unknown);
    const auto sources = core::server::data_sources({known}, **view).sources;
    if (sources.empty()) return done(DiskCopy::Located::gone);
    copy.source = sources.front();
    excuse_missing_data(machine_.fleet, *copy.alloc, copy.source.previous);
    done(DiskCopy::Located::found);
  });
}

// At the first machine's address another program answers, which knows no allocation.
core::Result<DiskCopy::Asked> Agent::ask_source(Copying& copy, bool through_servers) {
  using enum DiskCopy::Asked::Answer;
  const auto& from = *machine_.fleet.machine_of(copy.source.node);
  if (&from == machine_.fleet.machines.front().get() && !through_servers) return DiskCopy::Asked{gone};
  if (!from.answers() || machine_.cut_off)
    return core::Error{core::Errc::unavailable, "the other node does not answer"};
  const auto* runner = from.agent->client().alloc(copy.source.previous);
  if (runner == nullptr) return DiskCopy::Asked{gone};
  const auto holders = holders_on(from, *runner->alloc());
  if (holders) copy.holders = *holders;
  return DiskCopy::Asked{holders ? ready : running};
}

// Sometimes a file seems to be missing.
void Agent::fetch(Copying& copy, bool through_servers, const Done<core::Unit>& done) {
  process_.in(process_.rng().jitter(kCopyMost), [=, this, &copy] {
    const auto& from = *machine_.fleet.machine_of(copy.source.node);
    const bool hidden = &from == machine_.fleet.machines.front().get() && !through_servers;
    if (!from.answers() || machine_.cut_off || hidden || process_.rng().chance(50))
      return done(core::Error{core::Errc::not_found, "the other node does not give a file"});
    const auto holder =
        std::ranges::find_if(copy.holders, [&](const auto& id) { return has_files(from, id); });
    if (holder != copy.holders.end()) machine_.replace_data(copy.alloc->id, from.directories.at(*holder));
    world_.say(machine_.name + " has copied the data of " + copy.source.previous.text.substr(0, 8) + " for " +
               label(*copy.alloc));
    done(core::ok_status());
  });
}

// Only a fault excuses this. That the operator has retired the other machine is none.
void Agent::give_up_copy(const core::model::Allocation& alloc, const std::string& why) {
  auto& fleet = machine_.fleet;
  world_.say(machine_.name + " cannot copy the data for " + label(alloc) + ": " + why);
  for (auto one = fleet.observed.alloc(*alloc.previous_allocation); one;
       one = fleet.observed.alloc(*one->previous_allocation)) {
    if (fleet.observed.was_away(*one) &&
        fleet.machine_of(one->node_id)->retired_in != fleet.observed.restores())
      fleet.writes.not_copied.insert(alloc.id);
    if (fleet.writes.of_alloc.contains(one->id)) break;
  }
}

}  // namespace sim::fleet
