// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volume_backups.h"

#include <algorithm>

#include "core/model/stored_record.h"
#include "core/server/volume_backups/orders.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/fleet/agent.h"
#include "tests/support/host_volume_scene.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace backups = core::client::backups;
using BackupWorkplace = backups::Workplace::State;

constexpr const char* kBackedVolume = "archive";
constexpr core::Duration kBackupStepMost = 600ms, kBackupAgeMost = 90s;

void ignore_backup_answer(const core::Result<Answer>&) {}

core::Error backup_fault(const char* text) { return {core::Errc::io, text}; }

}  // namespace

VolumeBackupChecks::VolumeBackupChecks(Fleet& fleet)
    : fleet_(fleet), enabled_(fleet.world.rng().chance(400)) {
  auto& rng = fleet.world.rng();
  policy_ = {.every = 15s, .keep = 2, .to = "/backups"};
  policy_.quiesce = rng.chance(700) ? core::model::Quiesce::pause : core::model::Quiesce::stop;
  if (rng.chance(300)) policy_.command = policy_.restore_command = {"sql"};
}

const core::model::VolumeBackups* VolumeBackupChecks::stored() const {
  const core::model::VolumeBackups* found = nullptr;
  fleet_.observed.state().each_record(core::model::RecordKind::volume_backups, [&](const auto& record) {
    found = core::model::contents_of<core::model::VolumeBackups>(*record);
  });
  return found;
}

// ---- the operator --------------------------------------------------------------------------------

void VolumeBackupChecks::ask(core::server::BackupWish wish, core::Rng& rng) {
  const auto* all = stored();
  if (all == nullptr) return;
  core::server::RunVolumeBackup command{wish, all->ns, all->volume, core::make_uuid(rng)};
  if (rng.chance(500)) command.node = fleet_.machines[rng.below(fleet_.machines.size())]->node.id.text;
  fleet_.world.say("the operator asks for the volume's " + std::string(core::to_word(wish)));
  fleet_.submit(std::move(command), ignore_backup_answer);
}

void VolumeBackupChecks::strike(core::Rng rng) {
  using enum core::server::BackupWish;
  const auto kind = rng.below(100);
  if (enabled_ && kind < 25) ask(kind < 17 ? restore : kind < 22 ? backup : cancel, rng);
}

void VolumeBackupChecks::look() {
  const auto& state = fleet_.observed.state();
  if (!enabled_ || fleet_.observed.level() < core::kLevel4) return;
  if (state.job(job_key(Service::host)) && !state.job(job_key(Service::backed))) {
    auto job = job_of(Service::backed, 0);
    auto& request = job.groups[0].volumes[kBackedVolume] = test::host_volume_command(kBackedVolume);
    request.name = kBackedVolume;
    request.create.emplace().backup = policy_;
    fleet_.submit(core::server::RegisterJob{std::move(job), false, {}}, ignore_backup_answer);
  }
  for (const auto& machine : fleet_.machines) look_at(*machine);
  const auto* all = stored();
  if (all == nullptr) return;
  if (!all->run && (all->torn || all->incomplete) && fleet_.world.rng().chance(200))
    ask(all->torn ? core::server::BackupWish::restore : core::server::BackupWish::backup, fleet_.world.rng());
  // Few faults come after the first backup, so strike() alone would seldom restore one.
  if (!calm_ && !all->run && !all->backups.empty() && fleet_.world.rng().chance(200))
    ask(core::server::BackupWish::restore, fleet_.world.rng());
  // A snapshot of the cluster has the list of its time.
  if (!repository_) return;
  for (const auto& one : all->backups) {
    const auto found = repository_->find(one.id);
    if (found == repository_->end() ? fleet_.observed.restores() == 0
                                    : !found->second.sound || !has_key_file_)
      fleet_.world.fail("I25: the backup " + one.id + " is offered, and " +
                        (found == repository_->end() ? "is gone" : "cannot be restored"));
  }
}

void VolumeBackupChecks::look_at(Machine& machine) {
  const auto& state = fleet_.observed.state();
  auto& host = hosts_[machine.name];
  if (const auto agent = machine.agent ? machine.agents : 0; std::exchange(host.agent, agent) != agent)
    host = Host{.agent = agent,
                .runner = {},
                .timers = {},
                .cancelled = {},
                .holds = {},
                .seen = {},
                .frozen = {},
                .stopped = {},
                .workplaces = std::move(host.workplaces),
                .torn = host.torn};
  if (host.agent != 0 && !host.runner) {
    host.timers = std::make_unique<client::Timers>(fleet_.world);
    host.runner = std::make_unique<client::Stepper<core::client::backups::BackupRunner>>(
        fleet_.world, [this, &machine](backups::Output& out) { carry_out(machine, out); });
    if (!host.workplaces.empty()) host.runner->tell(backups::FoundWorkplaces{});
  }
  if (host.runner && machine.answers() && fleet_.cluster.leader() != nullptr)
    host.runner->tell(backups::Hinted{core::model::backup_stamp(state, machine.node.id)});
  if (host.runner && host.runner->machine().idle() && !host.holds.empty())
    fleet_.world.fail("I23: " + machine.name + " keeps a task paused after its backup has ended");
  const auto* all = stored();
  const auto volume =
      all != nullptr ? core::model::find_made_volume(state, all->ns, all->volume) : std::nullopt;
  if (!volume) return;
  if (volume->node == machine.node.id) {
    if (host.torn && machine.runs(Service::backed) && fleet_.observed.restores() == 0)
      fleet_.world.fail("I22: a task runs on " + machine.name + " with half of a restore");
    return;
  }
  // The operator removes what a restore on another node has left here.
  bool moves = false;
  core::model::each_volume_move(state, [&](const core::model::VolumeMove& move, core::Index) {
    moves = moves || (move.active() && move.has_volume(volume->id));
  });
  if (!moves) machine.volumes.erase(volume->id);
  host.torn = false;
}

// ---- the agent -----------------------------------------------------------------------------------

// Also tells the runner of those that are new.
std::set<VolumeBackupChecks::Life> VolumeBackupChecks::lives_on(Machine& machine) {
  std::set<Life> lives;
  for (const auto& alloc : machine.running())
    if (service_of(*alloc) == Service::backed) lives.emplace(alloc->id, machine.launched.at(alloc->id).run);
  auto& host = hosts_.at(machine.name);
  if (!std::ranges::includes(std::exchange(host.seen, lives), lives))
    host.runner->tell(backups::WriterStarted{"default", {kBackedVolume}});
  return lives;
}

bool VolumeBackupChecks::is_quiet(Machine& machine) {
  const auto& host = hosts_.at(machine.name);
  return std::ranges::all_of(lives_on(machine), [&](const Life& life) {
    return host.frozen.contains(life) || host.stopped.contains(life);
  });
}

backups::Users VolumeBackupChecks::users_on(Machine& machine) {
  const auto& host = hosts_.at(machine.name);
  const auto lives = lives_on(machine);
  backups::Users users;
  for (const auto& [id, runner] : machine.agent->client().allocs()) {
    if (runner.done() || service_of(*runner.alloc()) != Service::backed) continue;
    const auto life = std::ranges::find(lives, id, &Life::first);
    const bool runs = life != lives.end() && !host.stopped.contains(*life);
    users.push_back({.task = {id, client::kMain},
                     .running = runs,
                     .frozen = runs && host.frozen.contains(*life),
                     .started = {runs ? static_cast<std::int64_t>(life->second) : 0}});
  }
  return users;
}

void VolumeBackupChecks::carry_out(Machine& machine, backups::Output& out) {
  auto& host = hosts_.at(machine.name);
  for (const auto& run : out.released) host.holds.erase(run);
  if (host.holds.empty()) host.frozen = host.stopped = {};
  host.cancelled.insert(out.calls.cancelled.begin(), out.calls.cancelled.end());
  for (const auto& call : out.calls.started) begin(machine, call.id, call.request);
}

void VolumeBackupChecks::begin(Machine& machine, core::CallId call, const backups::Request& request) {
  auto& host = hosts_.at(machine.name);
  if (const auto* work = std::get_if<Work>(&request)) return begin(machine, call, *work);
  if (const auto* sweep = std::get_if<backups::Sweep>(&request))
    return void(
        std::erase_if(host.workplaces, [&](const auto& one) { return !sweep->runs.contains(one.first); }));
  const Done<Response> reply = host.runner->reply_to<backups::Replied>(call);
  if (!machine.answers() || machine.agents != host.agent || fleet_.cluster.leader() == nullptr)
    return reply(core::Error{core::Errc::unavailable, "no server answers"});
  if (const auto* sent = std::get_if<backups::SendReport>(&request)) {
    fleet_.world.say(machine.name + " has ended " + std::string(core::to_word(sent->report.stage)) + " " +
                     sent->report.error);
    return fleet_.submit(
        core::server::ReportVolumeBackup{machine.node.id, machine.node.secret_id, sent->report},
        [reply](const core::Result<Answer>& answer) {
          answer.ok() ? reply(Response()) : reply(answer.error());
        });
  }
  auto orders = core::server::backup_orders(fleet_.observed.state(), machine.node.id,
                                            [](const auto&) { return core::Result<core::Bytes>("seed"); });
  if (orders.ok()) return reply(Response(std::move(*orders)));
  fleet_.submit(core::server::SetVariable{core::server::kBackupSeed, {}, {"none", "AAAA"}, core::Index{}},
                ignore_backup_answer);
  reply(orders.error());
}

// A step has its effect at its end, unless the agent has died or the call is cancelled before.
void VolumeBackupChecks::begin(Machine& machine, core::CallId call, const Work& work) {
  auto& host = hosts_.at(machine.name);
  const auto& run = work.order->run;
  const auto alive = [&machine, &host] { return machine.agent && machine.agents == host.agent; };
  if (!alive() || host.cancelled.contains(call)) return;
  if (work.step == backups::Step::hold) host.holds.insert(run.id);
  if (work.step == backups::Step::feed && !fed_.insert(run.id).second)
    return fleet_.world.fail("I23: a dump is fed twice");
  if (work.step == backups::Step::feed) host.workplaces[run.id] = BackupWorkplace::used;
  if (work.step == backups::Step::exchange) {
    if (!host.workplaces.contains(run.id))
      return fleet_.world.fail("I22: a restore replaces files before it has the backup");
    if (machine.runs(Service::backed) && fleet_.observed.restores() == 0)
      return fleet_.world.fail("I22: a restore replaces the files of a running task");
    host.torn = !run.elsewhere();
    if (run.backup.kind == core::model::BackupKind::files) host.workplaces[run.id] = BackupWorkplace::used;
  }
  const Done<Response> reply = host.runner->reply_to<backups::Replied>(call);
  const bool quiet = is_quiet(machine);
  host.timers->in(host.timers->rng().jitter(kBackupStepMost), [=, this, &machine, &host] {
    if (alive() && (!host.cancelled.contains(call) || work.step == backups::Step::exchange))
      reply(finish(machine, work, quiet));
  });
}

VolumeBackupChecks::Response VolumeBackupChecks::save(const Work& work, bool sound) {
  const auto& order = *work.order;
  const core::model::VolumeBackup made{.id = core::hex(core::sha256(std::to_string(++last_snapshot_))),
                                       .time = order.run.started,
                                       .kind = work.step == backups::Step::dump
                                                   ? core::model::BackupKind::dump
                                                   : core::model::BackupKind::files,
                                       .volume = order.volume.id,
                                       .run = order.run.id};
  (*repository_)[made.id] = {made, sound};
  return backups::Snapshots{made};
}

core::Result<VolumeBackupChecks::Response> VolumeBackupChecks::finish(Machine& machine, const Work& work,
                                                                      bool was_quiet) {
  using enum backups::Step;
  auto& host = hosts_.at(machine.name);
  const bool quiet = is_quiet(machine);
  if (work.step == find_users) return Response(users_on(machine));
  if (work.step == hold || work.step == stop) {
    for (const auto& life : lives_on(machine))
      if (work.step == stop) host.stopped.insert(life);
    return Response();
  }
  const bool fails = !calm_ && host.timers->rng().chance(work.step == dump ? 200 : 20);
  if (work.step == dump && fails) save(work, false);  // as restic 0.14 does
  if (fails) return backup_fault("the step fails");
  switch (work.step) {
    case probe:
      return Response(backups::Repository{repository_.has_value()});
    case init:
      if (!repository_) repository_.emplace();
      return Response();
    case store_key:
      has_key_file_ = true;
      return Response();
    case list: {
      backups::Snapshots all;
      for (const auto& [id, one] : *repository_) all.push_back(one.listed);
      return Response(std::move(all));
    }
    case pause:  // takes a moment
      host.timers->in(host.timers->rng().jitter(3 * kBackupStepMost),
                      [&host, lives = lives_on(machine), run = work.order->run.id] {
                        if (host.holds.contains(run)) host.frozen.insert(lives.begin(), lives.end());
                      });
      return Response();
    case first_pass:
    case last_pass:
    case dump:
      return save(work, work.step == dump || (was_quiet && quiet));
    case mark: {  // restic gives it a new id
      auto marked = repository_->extract(work.snapshots.front());
      if (!marked) return backup_fault("no such snapshot");
      marked.key() = marked.mapped().listed.id = core::hex(core::sha256(marked.key()));
      marked.mapped().listed.complete = true;
      repository_->insert(std::move(marked));
      return Response();
    }
    case forget:
      for (const auto& id : work.snapshots) repository_->erase(id);
      return Response();
    default:
      return finish_restore(machine, work);
  }
}

core::Result<VolumeBackupChecks::Response> VolumeBackupChecks::finish_restore(Machine& machine,
                                                                              const Work& work) {
  auto& host = hosts_.at(machine.name);
  const auto& run = work.order->run;
  switch (work.step) {
    case backups::Step::look:
      return Response(backups::Workplace{host.workplaces.contains(run.id) ? host.workplaces.at(run.id)
                                                                          : BackupWorkplace::empty});
    case backups::Step::fetch:
      return repository_->contains(run.backup.id) ? core::Result<Response>(Response())
                                                  : backup_fault("no such snapshot");
    case backups::Step::seal:
      host.workplaces[run.id] = BackupWorkplace::fetched;
      return Response();
    case backups::Step::exchange:
      host.torn = false;
      return Response(backups::Switched{test::on(machine.node.id, work.order->volume).host_path, ""});
    default:
      return Response();
  }
}

std::string VolumeBackupChecks::check_converged() const {
  const auto& observed = fleet_.observed;
  if (!enabled_ || !calm_ || observed.level() < core::kLevel4 || observed.volumes_displaced()) return "";
  const auto* all = stored();
  if (all == nullptr) return "the volume with a backup block has no backups";
  if (all->torn || all->incomplete || (all->run && all->run->restores()))
    return "I23: a restore does not end";
  if (!all->error.empty()) return "the backups of the volume still fail: " + all->error;
  if (fleet_.world.wall() - all->saved.at > kBackupAgeMost) return "the volume has no recent backup";
  if (std::ranges::count(all->backups, all->volume, &core::model::VolumeBackup::volume) > policy_.keep)
    return "old backups of the volume are kept";
  const auto runs = [](const auto& machine) { return machine->runs(Service::backed); };
  return std::ranges::any_of(fleet_.machines, runs) ? "" : "the job of a volume with backups does not run";
}

}  // namespace sim::fleet
