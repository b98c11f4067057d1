// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volumes/node_io.h"

#include <algorithm>
#include "core/base/limits/snapshots.h"
#include "core/features/volumes/backups/orders.h"
#include "core/features/volumes/client/users.h"
#include "core/model/volume/instance_volumes.h"
#include "tests/sim/fleet/agent.h"

namespace sim::fleet {

namespace {

using namespace std::chrono_literals;
namespace volumes = core::client::volumes;

constexpr core::Duration kPassMost = 3s;

volumes::Offers offer_at_start(Machine& machine) {
  auto offers = volumes::first_offers(machine.volumes, {});
  volumes::put_offers(offers, machine.node);
  core::model::put_unwritten({}, {}, machine.node);
  machine.closed = volumes::awaiting_dumps(machine.volumes);
  return offers;
}

core::Result<core::Bytes> open_seed(const core::model::Variable&) { return core::Bytes("seed"); }

}  // namespace

VolumeIo::VolumeIo(Machine& machine, AgentProcess& process, Link& link, Link::Tell tell)
    : machine_(machine),
      tools_{machine, process, link},
      tell_(std::move(tell)),
      syncer_(
          machine.fleet.world,
          [this](Syncer::Output& out) { tools_.process.when_awake([this, out] { carry_out(out); }); },
          machine.node.id, offer_at_start(machine),
          !machine.volumes.marked.empty() || !machine.standby_orders.empty(), core::Logger{}),
      mover_(
          machine.fleet.world,
          [this](Mover::Output& out) { tools_.process.when_awake([this, out] { carry_out(out); }); },
          machine.node.id, core::Logger{}) {
  process.in({}, [this] { syncer_.tell(Syncer::Wake{}); });
  link.on_stamp = [this](const std::string& stamp) { syncer_.tell(Syncer::Hinted{stamp}); };
}

void VolumeIo::before_start(const core::client::StartTask& order) {
  if (!machine_.launched.contains(order.task.alloc)) {
    first_starts_[order.task.alloc] = machine_.fleet.world.now();
    hold_.tell(StartHold::Starting{order.alloc});
  }
  for (const auto& one : volumes::starts_on(machine_.volumes, syncer_.machine().offers(), *order.alloc,
                                            order.task.task, machine_.agent->client().allocs())) {
    watch_.tell(one);
    if (one.empty && tools_.process.rng().chance(500))
      machine_.volumes.directories.at(one.volume).insert(kImageFile);
  }
}

// In MemoryVolumeDisk the number of a write is its time.
void VolumeIo::after_start(const core::client::TaskTransition& transition) {
  if (watch_.machine().awaits(transition.task))
    watch_.tell(Watch::StartEnded{transition.task, core::WallTime{kImageFile + 1}});
}

void VolumeIo::carry_out(const Watch::Output& out) {
  for (const auto& call : out.calls.started)
    watch_.reply_to<Watch::Replied>(call.id)(
        core::Result<Watch::Findings>(volumes::inspect_all(machine_.volumes, call.request)));
  if (core::model::put_unwritten(out.epoch, out.unwritten, machine_.node)) machine_.agent->change_node();
}

// A node may fail to take the snapshot, so the breach is one that it takes afterwards.
void VolumeIo::check_start(const core::client::StartTask& order) const {
  const auto began = first_starts_.find(order.task.alloc);
  auto& fleet = machine_.fleet;
  const auto& job = *order.alloc->job;
  const auto has_block = [](const auto& group) {
    return std::ranges::any_of(
        group.volumes, [](const auto& one) { return one.second.create && one.second.create->snapshots; });
  };
  if (began == first_starts_.end() || machine_.launched.contains(order.task.alloc) ||
      std::ranges::none_of(job.groups, has_block) ||
      fleet.world.now() - began->second >= core::limits::kDeploymentSnapshotWait)
    return;
  fleet.world.after(10s, [&machine = machine_, id = job.id, created = job.create_index, version = job.version,
                          started = fleet.world.wall(), restores = fleet.observed.restores(),
                          name = label(*order.alloc)] {
    for (const auto& [volume, series] : machine.snapshots.series)
      for (const auto& one : series.snapshots)
        if (const auto& mark = one.before; mark && mark->job == id && mark->created == created &&
                                           mark->version == version && one.time.at > started + 1ms &&
                                           restores == machine.fleet.observed.restores())
          machine.fleet.world.fail("I34: " + name + " has started before the snapshot for its deployment");
  });
}

void VolumeIo::carry_out(const StartHold::Output& out) {
  for (const auto& call : out.calls.started)
    tools_.link.read_current([this, reply = hold_.reply_to<StartHold::Replied>(call.id)](
                                 const core::Result<std::shared_ptr<const Link::View>>& view) {
      using Fetched = core::Result<core::model::NodeOrders>;
      reply(view.ok() ? Fetched(core::server::orders_for(**view, machine_.node.id)) : Fetched(view.error()));
    });
}

// Sizes and times of directories are not simulated.
void VolumeIo::carry_out(const Snapshotter::Output& out) {
  namespace snapshots = core::client::snapshots;
  // A task that does not wait for its deployment's snapshot has the time to overtake it.
  const auto delay_of = [](const auto& request) -> core::Duration {
    const auto* round = std::get_if<snapshots::Round>(&request);
    return round != nullptr && !round->deployments.empty() ? 2s : 0s;
  };
  for (const auto& call : out.calls.started) {
    const auto reply = snapshotter_.reply_to<Snapshotter::Replied>(call.id);
    if (const auto* inventory = std::get_if<core::model::NodeInventory>(&call.request))
      tools_.report(*inventory, reply);
    else
      tools_.process.in(delay_of(call.request), [this, reply, request = call.request] {
        if (const auto* round = std::get_if<snapshots::Round>(&request))
          reply(run_round(machine_.volumes, machine_.pool, machine_.snapshots, *round,
                          machine_.fleet.world.wall()));
        else if (const auto* find = std::get_if<Snapshotter::FindStrays>(&request))
          reply(snapshots::find_strays(machine_.volumes, *find->orders));
        else
          reply(core::Result<Snapshotter::Measured>(Snapshotter::Measured{}));
      });
  }
}

void VolumeIo::carry_out(const Syncer::Output& out) {
  if (out.offers) watch_.tell(Watch::Offered{*out.offers, syncer_.machine().epoch()});
  if (out.offers && volumes::put_offers(*out.offers, machine_.node)) machine_.agent->change_node();
  for (const auto& stop : volumes::stops_for(out.superseded, machine_.agent->client().allocs())) tell_(stop);
  for (const auto& call : out.calls.started) start(call.id, call.request);
  if (out.reported) tell_(*out.reported);
  if (!out.orders) return;
  machine_.closed = volumes::awaiting_dumps(*out.orders);
  standbys_.follow(out.orders);
  snapshotter_.tell(out.orders);
  hold_.tell(out.orders);
  mover_.tell(Mover::Listed{out.orders->moves});
  backups_.follow(*out.orders);
}

void VolumeIo::start(core::CallId call, const Syncer::Request& request) {
  const auto reply = syncer_.reply_to<Syncer::Replied>(call);
  if (const auto* report = std::get_if<core::model::OrderReport>(&request))
    return tools_.report(*report, reply);
  if (const auto* pass = std::get_if<volumes::Pass>(&request))
    return tools_.on_worker(
        [this, reply, pass = *pass, in_use = volumes::names_in_use(machine_.agent->client().allocs())] {
          const auto passed = reconcile(machine_.volumes, pass, in_use, machine_.fleet.world.wall());
          for (const auto& error : passed.value().errors)
            machine_.fleet.world.say(machine_.name + ": " + error);
          reply(passed);
        });
  tools_.link.read_current([this, reply, all = std::holds_alternative<Syncer::Fetch>(request)](
                               const core::Result<std::shared_ptr<const Link::View>>& view) {
    if (!view.ok()) return reply(core::Status(view.error()));
    if (!all) {
      machine_.fleet.submit(
          core::server::SetVariable{core::server::kBackupSeed, {}, {"none", "AAAA"}, core::Index{}},
          [](const core::Result<Answer>&) {});
      return reply(core::server::backup_orders(**view, machine_.node.id, open_seed));
    }
    core::Result<core::model::NodeOrders> orders = core::server::orders_for(**view, machine_.node.id);
    core::server::add_backup_orders(**view, machine_.node.id, open_seed, *orders);
    reply(orders);
  });
}

void VolumeIo::carry_out(const Mover::Output& out) {
  for (const auto& call : out.calls.started) {
    const auto reply = mover_.reply_to<Mover::Replied>(call.id);
    const auto with_copies = [&](auto how, const auto& asked) {
      tools_.on_worker([=, this] { reply((tools_.copies().*how)(asked.move, asked.volume)); });
    };
    std::visit(core::Overloaded{
                   [&](const Mover::FetchImages&) { tools_.on_worker([=] { reply(core::ok_status()); }); },
                   [&](const Mover::Prepare& asked) { with_copies(&volumes::Copies::prepare, asked); },
                   [&](const Mover::Seal& asked) { with_copies(&volumes::Copies::seal, asked); },
                   [&](const Mover::Discard& asked) { with_copies(&volumes::Copies::discard, asked); },
                   [&](const Mover::Copy& pass) { copy(call.id, pass); },
                   [&](const Mover::Tell& tell) { tools_.report(tell.result, reply); }},
               call.request);
  }
  for (const auto call : out.calls.cancelled) passes_.erase(call);
}

// The port of the first machine is behind a NAT.
core::Result<Store> VolumeIo::read_source(const Mover::Copy& pass) const {
  auto& source = *machine_.fleet.machine_of(pass.order.move.source);
  const bool hidden = &source == machine_.fleet.machines.front().get() && !pass.through_servers;
  if (!source.answers() || machine_.cut_off || hidden)
    return core::Error{core::Errc::unavailable, "the source does not answer"};
  TRY(source.agent->volumes().syncer_.machine().source_of(pass.order.move.id + "." + pass.volume.id,
                                                          pass.last));
  return source.volumes.directories.at(pass.volume.id);
}

// A pass gets what the source had at its beginning. One that is interrupted leaves a part.
void VolumeIo::copy(core::CallId call, const Mover::Copy& pass) {
  const Done<Mover::Sent> done = mover_.reply_to<Mover::Replied>(call);
  if (standbys_.pass(call, pass.order.move, [done](const core::Status& pulled) {
        pulled.ok() ? done(Mover::Sent{}) : done(pulled.error());
      }))
    return;
  const auto data = read_source(pass);
  if (!data.ok()) return done(data.error());
  passes_.insert(call);
  auto& process = tools_.process;
  if (!data->empty()) machine_.volumes.directories.at(pass.volume.id).insert(*data->rbegin());
  process.in(process.rng().jitter(kPassMost), [=, this, &process] {
    if (passes_.erase(call) == 0) return;
    if (const auto still = read_source(pass); !still.ok()) return done(still.error());
    if (process.rng().chance(20)) return done(core::Error{core::Errc::no_space, "the disk is full"});
    const auto before = std::exchange(machine_.volumes.directories.at(pass.volume.id), *data);
    machine_.volumes.on_erased(before);
    done(Mover::Sent{data->size() - std::min(before.size(), data->size())});
  });
}

}  // namespace sim::fleet
