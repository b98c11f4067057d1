// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volumes/standby_io.h"

#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace standby = core::client::standby;

constexpr core::Duration kPingMost = 100ms, kLatePingMost = 20s, kPullMost = 2s;
constexpr core::Duration kAnnouncedWithin = 4s;  // the agent then stops anyway

}  // namespace

StandbyIo::StandbyIo(VolumeTools& tools, std::function<void()> on_trashed)
    : tools_(tools),
      machine_(tools.machine),
      world_(machine_.fleet.world),
      on_trashed_(std::move(on_trashed)),
      primary_(world_, when_awake<Primary::Output>(), machine_.node.id, std::to_string(machine_.agents),
               standby::leased_at_start(machine_.leased_volumes, machine_.volumes)),
      storage_(world_, when_awake<Storage::Output>(), machine_.node.id, false, core::Logger{}),
      replica_(world_, when_awake<Replica::Output>(), machine_.node.id,
               standby::with_copies(machine_.standby_orders, machine_.pool), world_.now(), core::Logger{}) {
  tools.process.in({}, [this] { primary_.tell(Primary::Wake{}), replica_.tell(Replica::Wake{}); });
}

void StandbyIo::follow(const core::client::volumes::Orders& orders) {
  primary_.tell(orders);
  tell_users();
  storage_.tell(orders);
  replica_.tell(orders);
}

void StandbyIo::tell_users() {
  if (!primary_.machine().has_volumes()) return;
  auto& agent = *machine_.agent;
  primary_.tell(Primary::InUse{standby::users_by_volume(primary_.machine().names(), agent.client().allocs(),
                                                        std::bind_front(&Agent::is_active, &agent))});
}

void StandbyIo::shut_down(std::function<void(bool)> done) {
  on_stopped_ = std::move(done);
  tell_users();
  primary_.tell(Primary::ShuttingDown{});
}

bool StandbyIo::pass(core::CallId call, const core::model::VolumeMove& move, Done<core::Unit> done) {
  if (!replica_.machine().serves(move)) return false;
  passes_[call] = std::move(done);
  return replica_.tell(Replica::PassAsked{call, move}), true;
}

void StandbyIo::carry_out(const Primary::Output& out) {
  if (out.leases) machine_.agent->feed(*out.leases);
  for (const auto& restart : out.restarts) machine_.agent->feed(restart);
  if (out.wants_users) tools_.process.in({}, [this] { tell_users(); });
  if (out.handed_over && on_stopped_ && !stopping_since_) {
    stopping_since_ = world_.now();
    tools_.process.in({}, [this] { tell_users(), primary_.tell(Primary::Stopping{}); });
  }
  if (out.may_stop && on_stopped_)
    std::exchange(on_stopped_, nullptr)(world_.now() - *stopping_since_ < kAnnouncedWithin);
  for (const auto& call : out.calls.started) {
    const auto reply = primary_.reply_to<Primary::Replied>(call.id);
    if (const auto* save = std::get_if<Primary::Save>(&call.request))
      tools_.on_worker(
          [this, reply, list = save->volumes] { machine_.leased_volumes = list, reply(core::ok_status()); });
    else if (const auto* report = std::get_if<core::model::StandbyReport>(&call.request))
      tools_.report(*report, reply);
    else
      tools_.link.read_current([this, reply](const core::Result<std::shared_ptr<const Link::View>>& view) {
        using Fetched = core::Result<core::model::NodeOrders>;
        reply(view.ok() ? Fetched(core::server::orders_for(**view, machine_.node.id))
                        : Fetched(view.error()));
      });
  }
}

// This pool needs no growth, and keeps nothing to tidy.
void StandbyIo::carry_out(const Storage::Output& out) {
  for (const auto& restart : out.restarts) machine_.agent->feed(restart);
  for (const auto& call : out.calls.started) {
    const auto reply = storage_.reply_to<Storage::Replied>(call.id);
    auto& agent = *machine_.agent;
    if (const auto* find = std::get_if<Storage::FindUsers>(&call.request))
      reply(core::Result<Storage::Users>(standby::find_users(find->volumes, agent.client().allocs(),
                                                             std::bind_front(&Agent::is_active, &agent))));
    else
      tools_.on_worker([this, reply, request = call.request] {
        if (const auto* look = std::get_if<Storage::Look>(&request))
          reply(standby::find_outside(machine_.volumes, machine_.pool, look->members));
        if (const auto* part = std::get_if<standby::CopyIn>(&request)) reply(machine_.pool.copy_in(*part));
        const auto* asked = std::get_if<Storage::Switch>(&request);
        if (asked == nullptr) return;
        if (machine_.runs_on(asked->volume))
          world_.fail("I28: a volume moves into the pool of " + machine_.name + " under a running task");
        reply(standby::switch_in(machine_.volumes, machine_.pool, asked->members, asked->volume,
                                 world_.wall()));
      });
  }
}

void StandbyIo::carry_out(const Replica::Output& out) {
  for (const auto& call : out.calls.started) {
    const auto reply = replica_.reply_to<Replica::Replied>(call.id);
    std::visit(core::Overloaded{
                   [&](const Replica::Save& save) {
                     tools_.on_worker(
                         [=, this] { machine_.standby_orders = save.orders, reply(core::ok_status()); });
                   },
                   [&](const Replica::Ping& asked) { ping(call.id, asked); },
                   [&](const Replica::Pull& asked) { pull(call.id, asked); },
                   [&](const Replica::Promote& asked) {
                     tools_.on_worker([=, this] {
                       reply(standby::promote(machine_.pool, asked.order, world_.wall())), on_trashed_();
                     });
                   },
                   [&](const Replica::Drop& asked) {
                     tools_.on_worker([=, this] {
                       reply(standby::drop(machine_.pool, asked.order, asked.keep, world_.wall())),
                           on_trashed_();
                     });
                   },
                   [&](const core::model::StandbyReport& report) { tools_.report(report, reply); }},
               call.request);
  }
  for (const auto call : out.calls.cancelled) pulls_.erase(call);
  for (const auto& [call, status] : out.passes) passes_.extract(call).mapped()(status);
}

// The port of the first machine is behind a NAT.
core::Result<StandbyIo*> StandbyIo::reach(const Replica::Order& order, bool through_servers) const {
  auto& primary = *machine_.fleet.machine_of(order.standby.primary);
  const bool hidden =
      through_servers ? !primary.cut_from.empty() : &primary == machine_.fleet.machines.front().get();
  if (!primary.answers() || machine_.cut_off || hidden || primary.shuns_standbys)
    return core::Error{core::Errc::unavailable, "the primary does not answer"};
  return &primary.agent->standbys();
}

void StandbyIo::ping(core::CallId call, const Replica::Ping& request) {
  auto& rng = tools_.process.rng();
  const Done<standby::Stamp> done = replica_.reply_to<Replica::Replied>(call);
  tools_.process.in(rng.jitter(machine_.fleet.troubled && rng.chance(10) ? kLatePingMost : kPingMost),
                    [=, this] {
                      const auto other = reach(request.order, request.through_servers);
                      if (!other.ok()) return done(other.error());
                      const auto& pairing = request.order.standby.pairing;
                      if (request.extends)
                        (*other)->primary_.tell(Primary::Extended{pairing, *request.extends});
                      if (request.copied) (*other)->primary_.tell(Primary::Copied{pairing, *request.copied});
                      done((*other)->primary_.machine().stamp_for(pairing, world_.now()));
                    });
}

void StandbyIo::pull(core::CallId call, const Replica::Pull& request) {
  const auto pairing = request.order.standby.pairing;
  const auto snapshot = [&]() -> core::Result<test::MemoryPool::Snapshot> {
    TRY(auto* const other, reach(request.order, request.through_servers));
    TRY(other->storage_.machine().fault_of(pairing));
    TRY(const auto members, other->primary_.machine().source_of(pairing));
    const auto move = request.move.value_or(core::model::VolumeMove{});
    std::vector<std::string> resting;
    for (const auto& volume : move.volumes) resting.push_back(volume.id);
    TRY(standby::check_snapshot(other->machine_.volumes, other->machine_.pool, members, move.id, resting));
    return other->machine_.pool.snapshot(members, world_.wall());
  }();
  const Done<standby::Copy> done = replica_.reply_to<Replica::Replied>(call);
  if (!snapshot.ok()) return done(snapshot.error());
  const auto store = [=, this]() -> core::Result<standby::Copy> {
    TRY(reach(request.order, request.through_servers));
    if (machine_.volumes.fails()) return core::Error{core::Errc::no_space, "the disk is full"};
    machine_.pool.received[pairing] = *snapshot;
    if (request.move)
      TRY(standby::fill_target(machine_.volumes, machine_.pool, request.order, *request.move, world_.wall()));
    return snapshot->copy;
  };
  pulls_.insert(call);
  tools_.process.in(tools_.process.rng().jitter(kPullMost), [=, this] {
    if (pulls_.erase(call) > 0) tools_.on_worker([=] { done(store()); });
  });
}

}  // namespace sim::fleet
