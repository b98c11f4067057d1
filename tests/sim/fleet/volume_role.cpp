// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volume_role.h"

#include <algorithm>

#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/moves.h"
#include "tests/support/host_volume_scene.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
using core::client::MarkedAs;

constexpr core::Duration kPassMost = 3s;

std::optional<core::client::VolumeMark> mark_on(const Machine& machine, const std::string& volume) {
  const auto found = machine.marks.find(volume);
  return found == machine.marks.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

VolumeRole::VolumeRole(Machine& machine, AgentProcess& process, Link& link)
    : machine_(machine),
      process_(process),
      link_(link),
      mover_(
          machine.fleet.world,
          [this](Mover::Output& out) { process_.when_awake([this, out] { carry_out(out); }); },
          machine.node.id, core::Logger{}) {
  if (machine.node.host_volumes.empty() || machine.origin) known_ = "";
}

void VolumeRole::look() {
  if (known_ == link_.host_volumes() || std::exchange(fetching_, true)) return;
  link_.read_current([this](const core::Result<std::shared_ptr<const Link::View>>& view) {
    fetching_ = false;
    if (view.ok()) follow(core::server::host_volumes_on(**view, machine_.node.id));
  });
}

void VolumeRole::follow(const core::server::FetchedHostVolumes& fetched) {
  const auto is_gone = [&](const auto& offered) {
    return std::ranges::none_of(fetched.volumes,
                                [&](const auto& one) { return one.volume.id == offered.second.id; });
  };
  if (std::erase_if(machine_.node.host_volumes, is_gone) > 0) machine_.agent->change_node();
  mover_.tell(Mover::Listed{fetched.moves});
  known_ = fetched.stamp;
  for (const auto& one : fetched.volumes)
    if (!make(one)) known_.reset();
}

// False if something is left to do.
bool VolumeRole::make(const core::server::NodeVolume& listed) {
  auto& node = machine_.node;
  const auto& volume = listed.volume;
  const bool pending = volume.state == core::model::MadeVolumeState::pending;
  if (!pending && node.host_volumes.contains(volume.name)) return true;
  if (const auto mark = mark_on(machine_, volume.id); mark && mark->as != MarkedAs::leaving)
    machine_.marks.erase(volume.id);
  if (!pending && !machine_.volumes.contains(volume.id)) return true;  // no empty directory takes its place
  machine_.volumes.try_emplace(volume.id);
  const auto made = test::on(node.id, volume);
  test::having(made)(node);
  machine_.agent->change_node();
  if (pending)
    link_.command(core::server::ReportHostVolume{node.id, node.secret_id, made.ns, made.id, listed.change, "",
                                                 made.host_path},
                  [](const core::Result<Answer>&) {});
  return !pending;
}

void VolumeRole::carry_out(const Mover::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { carry_out(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) passes_.erase(call);
}

void VolumeRole::carry_out(core::CallId call, const Mover::Prepare& prepare) {
  const Done<core::model::MovedVolume> done = mover_.reply_to<Mover::Replied>(call);
  const auto& id = prepare.volume.id;
  if (!is_marked(mark_on(machine_, id), prepare.move, MarkedAs::copy) && machine_.volumes.contains(id))
    return done(core::Error{core::Errc::conflict, "the target has data of the volume"});
  machine_.marks[id] = {prepare.move.id, MarkedAs::copy};
  machine_.volumes.try_emplace(id);
  done(core::model::MovedVolume{id, test::on(machine_.node.id, prepare.volume).host_path});
}

bool VolumeRole::is_in_use(const core::model::MadeVolume& volume) const {
  return std::ranges::any_of(machine_.agent->client().allocs(), [&](const auto& one) {
    return !one.second.done() &&
           core::model::host_volume_request(*one.second.alloc(), volume.name) != nullptr;
  });
}

core::Result<Store> VolumeRole::serve(const Mover::Copy& pass) {
  const auto* move = mover_.machine().move(pass.order.move.id);
  const auto& volume =
      *std::ranges::find(pass.order.move.volumes, pass.volume.id, &core::model::MadeVolume::id);
  const auto offered = machine_.node.host_volumes.find(volume.name);
  if (move == nullptr || !core::client::serves_pass(*move, pass.last, is_in_use(volume)) ||
      offered == machine_.node.host_volumes.end() || offered->second.id != volume.id)
    return core::Error{core::Errc::busy, "the source does not give the volume now"};
  if (pass.last) machine_.marks[volume.id] = {move->id, MarkedAs::leaving};
  return machine_.volumes.at(volume.id);
}

// The port of the first machine is behind a NAT.
core::Result<Store> VolumeRole::fetch(const Mover::Copy& pass) {
  auto& source = *machine_.fleet.machine_of(pass.order.move.source);
  const bool hidden = &source == machine_.fleet.machines.front().get() && !pass.through_servers;
  if (!source.answers() || machine_.cut_off || hidden)
    return core::Error{core::Errc::unavailable, "the source does not answer"};
  return source.agent->volume_role().serve(pass);
}

// A pass gets what the source had at its beginning. One that is interrupted leaves a part.
void VolumeRole::carry_out(core::CallId call, const Mover::Copy& pass) {
  const Done<Mover::Sent> done = mover_.reply_to<Mover::Replied>(call);
  const auto data = fetch(pass);
  if (!data.ok()) return done(data.error());
  passes_.insert(call);
  if (const auto copy = machine_.volumes.find(pass.volume.id);
      copy != machine_.volumes.end() && !data->empty())
    copy->second.insert(*data->rbegin());
  process_.in(process_.rng().jitter(kPassMost), [=, this] {
    if (passes_.erase(call) == 0) return;
    if (const auto still = fetch(pass); !still.ok()) return done(still.error());
    if (process_.rng().chance(20)) return done(core::Error{core::Errc::no_space, "the disk is full"});
    const auto before = machine_.volumes[pass.volume.id].size();
    replace_volume(machine_, pass.volume.id, *data);
    done(Mover::Sent{data->size() - std::min(before, data->size())});
  });
}

void VolumeRole::carry_out(core::CallId call, const Mover::Discard& discard) {
  const Done<core::Unit> done = mover_.reply_to<Mover::Replied>(call);
  const auto& id = discard.volume.id;
  const bool offered = core::client::offers(machine_.node, id);
  if (!discard.move.failed() && !offered && is_in_use(discard.volume))
    return done(core::Error{core::Errc::in_use, "an allocation still uses the volume"});
  if (core::client::may_discard(mark_on(machine_, id), discard.move, offered)) {
    machine_.fleet.world.say(machine_.name + " deletes its copy of " + discard.volume.name);
    replace_volume(machine_, id, std::nullopt);
    machine_.marks.erase(id);
  }
  done(core::ok_status());
}

void VolumeRole::carry_out(core::CallId call, const Mover::Tell& tell) {
  const Done<core::Unit> done = mover_.reply_to<Mover::Replied>(call);
  link_.command(core::server::ReportVolumeMove{machine_.node.id, machine_.node.secret_id, tell.result},
                [done](const core::Result<Answer>& heard) {
                  heard.ok() ? done(core::ok_status()) : done(heard.error());
                });
}

}  // namespace sim::fleet
