// SPDX-License-Identifier: MPL-2.0
// The directories of allocations, and the copies of their data from other machines.
#include <utility>

#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// As in agent/client/migration.
constexpr core::Duration kCopyLookAgain = 300ms, kCopyPatience = 30s;
constexpr core::Duration kCopyMost = 6s;

}  // namespace

void Agent::carry_out(const AllocSetup::Output& out) {
  for (const auto& call : out.calls.started)
    set_up(call.request, setup_.reply_to<AllocSetup::Replied>(call.id));
  for (const auto& alloc : out.abort_mounts) mounts_.tell(Mounts::Abort{alloc});
  for (const auto& alloc : out.release) mounts_.tell(Mounts::Unmount{alloc});
  for (const auto& prepared : out.prepared) feed(prepared);
}

void Agent::set_up(const AllocSetup::Request& request, const Done<core::Unit>& done) {
  using Stage = AllocSetup::Stage;
  const auto& id = request.alloc->id;
  if (request.stage == Stage::migrating) return migrate(request.alloc, done);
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
    done(core::ok_status());
  });
}

void Agent::migrate(const core::model::AllocPtr& alloc, const Done<core::Unit>& done) {
  link_.read([=, this](const core::Result<std::shared_ptr<const Link::View>>& view) {
    if (!view.ok()) return give_up_copy(*alloc, view.error().detail, done);
    const auto sources = core::server::data_sources({alloc}, **view).sources;
    auto* const from = sources.empty() ? nullptr : machine_.fleet.machine_of(sources.front().node);
    if (from == nullptr) return give_up_copy(*alloc, "the previous allocation's node is gone", done);
    copy(alloc, *from, world_.now() + kCopyPatience, done);
  });
}

void Agent::copy(const core::model::AllocPtr& alloc, Machine& from, core::Instant patience,
                 const Done<core::Unit>& done) {
  const auto& previous = *alloc->previous_allocation;
  const bool answers = from.answers() && !machine_.cut_off;
  const auto* runner = answers ? from.agent->client().alloc(previous) : nullptr;
  if (answers && runner == nullptr) return give_up_copy(*alloc, "the other node does not know it", done);
  if (!answers && world_.now() >= patience)
    return give_up_copy(*alloc, "the other node does not answer", done);
  if (!answers || !runner->done())
    return process_.in(kCopyLookAgain,
                       [=, this, &from, until = answers ? world_.now() + kCopyPatience : patience] {
                         copy(alloc, from, until, done);
                       });
  process_.in(process_.rng().jitter(kCopyMost), [=, this, &from] {
    if (!from.answers() || machine_.cut_off) return give_up_copy(*alloc, "the connection broke", done);
    const auto source = from.directories.find(previous);
    if (source != from.directories.end() && source->second) machine_.replace_data(alloc->id, source->second);
    world_.say(machine_.name + " has copied the data for " + label(*alloc));
    done(core::ok_status());
  });
}

// That the operator has switched the other machine off is no fault.
void Agent::give_up_copy(const core::model::Allocation& alloc, const std::string& why,
                         const Done<core::Unit>& done) {
  auto& fleet = machine_.fleet;
  world_.say(machine_.name + " cannot copy the data for " + label(alloc) + ": " + why);
  const auto* from = fleet.machine_of(fleet.observed.alloc(*alloc.previous_allocation)->node_id);
  if (from == nullptr || !from->retired) fleet.writes.not_copied.insert(alloc.id);
  done(core::Error{core::Errc::unavailable, why});
}

}  // namespace sim::fleet
