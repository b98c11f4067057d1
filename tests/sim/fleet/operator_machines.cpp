// SPDX-License-Identifier: MPL-2.0
// The procedures on one machine. Each ends with put_to_work().
#include <algorithm>
#include <utility>

#include "core/features/machines/membership/enrollment.h"
#include "core/features/machines/membership/member_commands.h"
#include "core/features/machines/membership/removal_command.h"
#include "core/features/machines/model/removal.h"
#include "core/model/node/instance.h"
#include "core/model/node/last_drain.h"
#include "core/model/settings/restore_roll.h"
#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/checkers.h"
#include "tests/sim/fleet/operator.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kOutOfServiceMost = 40s, kCloneLifeMost = 30s, kJoinAgain = 2s;
constexpr std::size_t kResetsMost = 3;

void drop_answer(const core::Result<Answer>&) {}

}  // namespace

Machine* Operator::take_machine(core::Rng& rng) {
  auto& machine = *fleet_.machines[rng.below(fleet_.machines.size())];
  return reserve(machine) ? &machine : nullptr;
}

bool Operator::reserve(Machine& machine) {
  const auto free = std::ranges::count_if(fleet_.machines, [](const auto& one) { return !one->busy; });
  if (machine.busy || free < 3) return false;
  machine.busy = true;
  return true;
}

void Operator::take_away(Machine& machine, core::Rng& rng) {
  if (reserve(machine)) remove(machine, rng);
}

// The old node counts as a lost machine, whose disk shows what the volumes had.
void Operator::reset(Machine& machine, core::Rng& rng) {
  auto& all = fleet_.machines;
  const auto place = std::ranges::find(all, &machine, &std::unique_ptr<Machine>::get);
  if (place == all.end() || place - all.begin() < 2 || machine.server() != nullptr ||
      fleet_.lost.size() >= kResetsMost || !reserve(machine))
    return;
  machine.kept_off = machine.is_lost = machine.has_lost_disk = true;
  machine.switch_off();
  auto next = machine.after_reset(all.size() + fleet_.lost.size() + 1);
  fleet_.world.say("the operator resets " + machine.name + ", which becomes " + next->name);
  next->busy = next->kept_off = true;
  machine.successor = next.get();
  fleet_.lost.push_back(std::exchange(*place, std::move(next)));
  fleet_.world.after(rng.jitter(kOutOfServiceMost), [this, &machine] { join(*machine.successor); });
}

// Each attempt has a new ticket and a new key.
void Operator::join(Machine& machine) {
  fleet_.world.say("the operator joins " + machine.name);
  machine.kill_agent();
  machine.kept_off = true;
  const auto secret = "secret-" + std::to_string(++serial_);
  const auto ticket =
      core::server::new_ticket(secret, core::model::MemberRole::client, fleet_.world.wall() + 1h, 1);
  fleet_.submit(core::server::IssueTicket{ticket},
                [this, &machine, secret](const core::Result<Answer>& issued) {
                  issued.ok() ? admit(machine, secret)
                              : fleet_.world.after(kJoinAgain, [this, &machine] { join(machine); });
                });
}

// Sometimes another machine uses the same ticket at the same moment.
void Operator::admit(Machine& machine, const std::string& secret) {
  const auto ask = [&, uses = std::make_shared<int>(0)](
                       Node* server, const core::model::ClusterMember& member, Done<Answer> done) {
    const core::server::AdmitMember command{core::server::ticket_digest(secret), member,
                                            member.address.substr(0, member.address.find(':'))};
    fleet_.submit(server, command, [this, uses, done](const core::Result<Answer>& answer) {
      if (answer.ok() && ++*uses > 1) fleet_.world.fail("I24: a ticket for one machine has admitted two");
      done(answer);
    });
  };
  const core::model::ClusterMember member{machine.name + "-key-" + std::to_string(++serial_),
                                          machine.node.name,
                                          core::model::MemberRole::client,
                                          machine.node.http_addr,
                                          {fleet_.world.wall() + fleet_.authority.lifetime()}};
  joining_.insert(member.id);
  auto* const server = fleet_.cluster.any();
  ask(server, member, [=, this, &machine](const core::Result<Answer>& answer) {
    joining_.erase(member.id);
    if (!answer.ok()) return fleet_.world.after(kJoinAgain, [this, &machine] { join(machine); });
    machine.certificate = {.member = member, .authorities = fleet_.authority.of(*server).authorities};
    fleet_.authority.sign(machine.certificate, machine.certificate.authorities.front());
    put_to_work(machine);
  });
  if (fleet_.world.rng().chance(200))
    ask(fleet_.cluster.any(),
        {"other-" + member.id, "other", member.role, "192.0.2.200:4646", member.expires}, drop_answer);
}

void Operator::put_to_work(Machine& machine) {
  machine.retired_in.reset();
  if (std::exchange(machine.kept_off, false)) machine.start();
  const auto node = fleet_.observed.state().node(machine.node.id);
  if (!node || node->eligibility == core::model::Eligibility::eligible) {
    machine.busy = false;
    return;
  }
  fleet_.submit(core::server::DrainNode{machine.node.id, std::nullopt, true},
                [&machine](const core::Result<Answer>&) { machine.busy = false; });
}

// Drains the machine, and switches it off for a while. A drain promises nothing about a node that was down
// meanwhile, or about what it says that it has left behind.
void Operator::maintain(Machine& machine, core::Rng& rng) {
  fleet_.world.say("the operator drains " + machine.name);
  const auto deadline = rng.chance(200) ? 1s + rng.jitter(10s) : 0s;
  const auto node = [this, &machine] { return fleet_.observed.state().node(machine.node.id); };
  const bool with_volumes = rng.chance(400);
  std::vector<std::string> volumes;
  core::model::each_dynamic_host_volume(fleet_.observed.state(),
                                        [&](const core::model::DynamicHostVolume& volume, const auto&) {
                                          if (with_volumes && volume.node == machine.node.id &&
                                              !volume.host_path.empty() && volume.move.empty())
                                            volumes.push_back(volume.id);
                                        });
  const auto ended = [=, this, &machine, begun = fleet_.world.now(), restores = fleet_.observed.restores(),
                      pause = rng.jitter(kOutOfServiceMost)] {
    fleet_.world.say("the drain of " + machine.name + " has ended");
    if (fleet_.observed.restores() != restores || fleet_.observed.was_away(machine.node.id, begun) ||
        core::model::last_drain(node()->events)->meta.contains(core::model::kLeftBehind))
      return put_to_work(machine);
    fleet_.require(check_handed_over(machine));
    for (const auto& id : volumes) fleet_.require(fleet_.volumes.check_left(machine, id));
    machine.retired_in = restores;
    machine.kept_off = true;
    machine.switch_off();
    fleet_.world.after(pause, [this, &machine] { put_to_work(machine); });
  };
  const core::model::DrainStrategy drain{deadline, false, {}, {}};
  fleet_.submit(with_volumes ? Command(core::server::DrainWithVolumes{machine.node.id, drain})
                             : Command(core::server::DrainNode{machine.node.id, drain}),
                [=, this, &machine](const core::Result<Answer>& answer) {
                  if (!answer.ok()) return put_to_work(machine);
                  fleet_.await([node] { return !node() || !node()->drain; }, ended);
                });
}

// With force the operator vouches that the machine is off, and gives up its ephemeral disks. Its host volumes
// never return.
void Operator::remove(Machine& machine, core::Rng& rng) {
  auto& disk = machine.volumes;
  const bool force =
      std::ranges::none_of(
          disk.marked,
          [](const auto& one) { return one.second.volume.name == kVolume && !one.second.is_tombstone(); }) &&
      rng.chance(400);
  fleet_.world.say("the operator removes " + machine.name + (force ? " by force" : ""));
  if (force) {
    machine.kept_off = true;
    machine.switch_off();
    for (const auto& [id, data] : std::exchange(disk.directories, {})) fleet_.volumes.waive(data);
    disk.pooled.clear();
    machine.pool.received.clear();
    for (const auto& [id, one] : std::exchange(disk.trashed, {})) fleet_.volumes.waive(one.data);
    for (const auto& [id, mark] : std::exchange(disk.marked, {}))
      if (mark.was_live() && mark.volume.name != kVolume) fleet_.volumes.give_up_lost(mark.volume.name);
    disk.remembered.clear();
    machine.workplaces.clear();
    machine.has_lost_disk = true;
    // The first three may have servers.
    machine.is_lost = fleet_.machines.size() > 3 && &machine == fleet_.machines.back().get();
    if (machine.is_lost) return;
  }
  // A removed server does not join again, so two stay.
  const bool stays = &machine == fleet_.machines[0].get() || &machine == fleet_.machines[1].get();
  const auto* server = stays ? nullptr : machine.server();
  const core::server::RemoveMachine command{
      .machine = {machine.node.name, machine.certificate.member.id, machine.node.id,
                  server ? server->id() : core::ServerId{}},
      .force = force};
  fleet_.submit(command, [this, &machine, begun = fleet_.world.now(), restores = fleet_.observed.restores(),
                          pause = rng.jitter(kOutOfServiceMost)](const core::Result<Answer>& answer) {
    answer.ok() ? await_removal(machine, begun, restores, pause) : put_to_work(machine);
  });
}

void Operator::await_removal(Machine& machine, core::Instant begun, std::uint64_t restores,
                             core::Duration pause) {
  const auto removal = [this, id = machine.certificate.member.id] {
    return core::model::find_removal(fleet_.observed.state(), id);
  };
  const auto restored = [this, restores] { return fleet_.observed.restores() != restores; };
  const auto ended = [=, this, &machine] {
    if (restored() || removal()->stage != core::model::RemovalStage::done) return put_to_work(machine);
    fleet_.world.say(machine.name + " is removed");
    fleet_.require(check_removed(machine));
    fleet_.require(check_no_vote(removal()->machine.server, fleet_));
    if (!machine.kept_off && !fleet_.observed.was_down(machine.node.id, begun)) {
      machine.retired_in = restores;
      fleet_.require(check_handed_over(machine));
    }
    fleet_.world.after(pause, [=, this, &machine] {
      if (!restored()) fleet_.require(check_removed(machine));
      join(machine);
    });
  };
  fleet_.await([=] { return restored() || !removal()->active(); }, ended);
}

// The machine has work, and learns that it is out.
void Operator::revoke(Machine& machine, core::Rng& rng) {
  fleet_.world.say("the operator revokes the certificate of " + machine.name);
  fleet_.submit(core::server::RevokeMember{machine.certificate.member.id}, drop_answer);
  fleet_.world.after(rng.jitter(kOutOfServiceMost), [this, &machine] { put_to_work(machine); });
}

// Boots a copy of the machine's disk.
void Operator::clone(Machine& machine, core::Rng& rng) {
  fleet_.world.say("the operator clones " + machine.name);
  auto& copy = *fleet_.clones.emplace_back(machine.clone());
  copy.start();
  fleet_.world.after(rng.jitter(kCloneLifeMost), [this, &machine, &copy] {
    copy.switch_off();
    // The clone had got the node ("Cloned machines" in docs/internals/client.md).
    if (copy.last_beat.sent != core::Instant::min() && machine.agent && machine.agent->is_duplicate()) {
      fleet_.world.say("the operator restarts the refused agent of " + machine.name);
      machine.kill_agent();
      machine.start();
    }
    put_to_work(machine);
  });
}

// It gets the name of another machine, or its own again.
void Operator::rename(Machine& machine) {
  machine.node.name = machine.node.name == machine.name ? fleet_.machines.front()->node.name : machine.name;
  machine.certificate.member.name = machine.node.name;
  fleet_.world.say("the operator renames " + machine.name + " to " + machine.node.name);
  machine.kill_agent();
  machine.start();
  put_to_work(machine);
}

// Its certificate has expired or is revoked, or a restore has left it with another CA than the servers.
bool Operator::is_locked_out(const Machine& machine) const {
  const auto& own = machine.certificate;
  return !own.valid(fleet_.world.wall()) || machine.agent->removed() ||
         std::ranges::none_of(fleet_.cluster.nodes(), [&](const auto& server) {
           const auto& theirs = fleet_.authority.of(*server);
           return !fleet_.cluster.retired(*server) && own.trusts(theirs.issuer) && theirs.trusts(own.issuer);
         });
}

void Operator::retire_removed_servers() {
  for (const auto& removal : core::model::removals_of(fleet_.observed.state()))
    for (const auto& server : fleet_.cluster.nodes())
      if (removal.stage == core::model::RemovalStage::done && removal.machine.server == server->id())
        fleet_.cluster.retire(*server);
}

// Again after each restore of a snapshot that has them.
void Operator::remove_lost_machines() {
  if (fleet_.machines.back()->is_lost) {
    fleet_.lost.push_back(std::move(fleet_.machines.back()));
    fleet_.machines.pop_back();
  }
  const auto& state = fleet_.observed.state();
  for (const auto& machine : fleet_.lost)
    if (const auto& node = machine->node;
        (state.node(node.id) || core::model::is_awaited_after_restore(state, node.id)) &&
        fleet_.world.rng().chance(100))
      fleet_.submit(core::server::PurgeNode{node.id}, drop_answer);
}

// They are left by failed joins and by restores, and would hold up a rotation of the CA.
void Operator::revoke_unused_members() {
  for (const auto& member : core::server::members_of(fleet_.observed.state())) {
    const auto holds = [&](const auto& machine) { return machine->certificate.member.id == member.id; };
    const auto serves = [&](const auto& server) {
      return server->name() == member.id && !fleet_.cluster.retired(*server);
    };
    if (!member.removed && !joining_.contains(member.id) && std::ranges::none_of(fleet_.machines, holds) &&
        std::ranges::none_of(fleet_.cluster.nodes(), serves))
      fleet_.submit(core::server::RevokeMember{member.id}, drop_answer);
  }
}

}  // namespace sim::fleet
