// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volumes/backup_io.h"

#include "core/features/volumes/client/snapshots/staging.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/fleet/agent.h"

namespace sim::fleet {

namespace backups = core::client::backups;

namespace {

using namespace std::chrono_literals;
using WorkplaceState = backups::Workplace::State;

constexpr core::Duration kBackupStepMost = 400ms;

}  // namespace

BackupIo::BackupIo(VolumeTools& tools)
    : tools_(tools),
      machine_(tools.machine),
      fleet_(machine_.fleet),
      runner_(fleet_.world,
              [this](backups::Output& out) { tools_.process.when_awake([this, out] { carry_out(out); }); }) {}

void BackupIo::follow(const core::model::NodeOrders& orders) {
  runner_.tell(backups::Listed{orders.backups, orders.has_all_backups});
  tools_.process.soon([this] {
    if (runner_.machine().idle() && !holds_.empty())
      fleet_.world.fail("I23: " + machine_.name + " keeps a task paused after its backup has ended");
  });
}

// Also tells the runner of those that are new.
std::set<BackupIo::Life> BackupIo::lives() {
  std::set<Life> out;
  for (const auto& alloc : machine_.running())
    if (service_of(*alloc) == Service::backed) out.emplace(alloc->id, machine_.launched.at(alloc->id).run);
  if (!std::ranges::includes(std::exchange(seen_, out), out))
    runner_.tell(backups::WriterStarted{"default", {kBackedVolume}});
  return out;
}

bool BackupIo::is_quiet() {
  return std::ranges::all_of(
      lives(), [&](const Life& life) { return frozen_.contains(life) || stopped_.contains(life); });
}

backups::Users BackupIo::users() {
  const auto all = lives();
  backups::Users out;
  for (const auto& [id, runner] : machine_.agent->client().allocs()) {
    if (runner.done() || service_of(*runner.alloc()) != Service::backed) continue;
    const auto life = std::ranges::find(all, id, &Life::first);
    const bool runs = life != all.end() && !stopped_.contains(*life);
    out.push_back({.task = {id, client::kMain},
                   .running = runs,
                   .frozen = runs && frozen_.contains(*life),
                   .started = {runs ? static_cast<std::int64_t>(life->second) : 0}});
  }
  return out;
}

void BackupIo::carry_out(const backups::Output& out) {
  for (const auto& run : out.released) holds_.erase(run);
  if (holds_.empty()) frozen_ = stopped_ = {};
  cancelled_.insert(out.calls.cancelled.begin(), out.calls.cancelled.end());
  for (const auto& call : out.calls.started) {
    const auto reply = runner_.reply_to<backups::Replied>(call.id);
    if (const auto* work = std::get_if<Work>(&call.request)) {
      if (!cancelled_.contains(call.id)) begin(call.id, *work);
    } else if (const auto* sweep = std::get_if<backups::Sweep>(&call.request)) {
      tools_.on_worker([this, runs = sweep->runs] {
        std::erase_if(machine_.workplaces, [&](const auto& one) { return !runs.contains(one.first); });
      });
    } else if (const auto* sent = std::get_if<backups::SendReport>(&call.request)) {
      if (!sent->report.error.empty()) fleet_.world.say(machine_.name + ": " + sent->report.error);
      tools_.report(sent->report, reply);
    } else {
      reply(core::Result<backups::Progress>(backups::Progress{}));
    }
  }
}

// A step has its effect at its end, unless the agent has died or the call is cancelled before.
void BackupIo::begin(core::CallId call, const Work& work) {
  const auto& run = work.order->run;
  const Done<Response> reply = runner_.reply_to<backups::Replied>(call);
  auto& rng = tools_.process.rng();
  if (work.step == backups::Step::exchange)
    return tools_.on_worker([=, this] { reply(exchange(*work.order)); });
  if (work.step == backups::Step::look)  // behind any sweep, as in the agent
    return tools_.on_worker([=, this] {
      if (!cancelled_.contains(call)) reply(finish(work, false));
    });
  if (work.step == backups::Step::hold) holds_.insert(run.id);
  if (work.step == backups::Step::feed &&
      std::exchange(machine_.workplaces[run.id].state, WorkplaceState::used) != WorkplaceState::fetched)
    return fleet_.world.fail("I23: a dump is fed twice");
  // The bucket stalls. A pass that holds no task would wait for it longer than a simulation lasts.
  const bool stalls = work.step == backups::Step::last_pass && fleet_.troubled && rng.chance(30);
  if (stalls && holds_.contains(run.id)) return;
  tools_.process.in(std::chrono::minutes(stalls ? 1 : 0) + rng.jitter(kBackupStepMost),
                    [=, this, quiet = is_quiet()] {
                      if (!cancelled_.contains(call)) reply(finish(work, quiet));
                    });
}

core::Result<BackupIo::Response> BackupIo::finish(const Work& work, bool was_quiet) {
  using enum backups::Step;
  const auto& order = *work.order;
  const bool quiet = is_quiet();
  if (work.step == find_users) return Response(users());
  if (work.step == stop) stopped_.merge(lives());
  if (work.step == hold || work.step == stop) return Response();
  const bool fails = fleet_.troubled && tools_.process.rng().chance(work.step == dump ? 200 : 15);
  if (work.step == dump && fails && fleet_.repository.exists)
    fleet_.repository.save(work, {}, false);  // as restic 0.14 does
  if (fails) return core::Error{core::Errc::io, "the step fails"};
  if (work.step == keep) return keep_present(order, was_quiet && quiet);
  if (work.step >= look) return finish_restore(work);
  if (work.step == snapshot) {
    if (!machine_.volumes.pooled.contains(order.volume.id))
      return core::Error{core::Errc::unsupported, "it is not in the pool"};
    snapshots_[order.run.id] = machine_.volumes.directories.at(order.volume.id);
    return Response();
  }
  if (work.step == confirm) {
    TRY(tools_.copies().confirm(order.volume));
    return Response();
  }
  if (work.step == pause)  // takes a moment
    tools_.process.in(tools_.process.rng().jitter(3 * kBackupStepMost),
                      [this, all = lives(), run = order.run.id] {
                        if (holds_.contains(run)) frozen_.insert(all.begin(), all.end());
                      });
  if (work.step == init && order.has_backups && !order.run.takes_over)
    fleet_.world.fail("I29: a repository that has vanished is started anew");
  TRY(auto response, fleet_.repository.take(work));
  if (work.step != first_pass && work.step != last_pass && work.step != dump) return response;
  if (work.of_snapshot) return fleet_.repository.save(work, snapshots_.at(order.run.id), true);
  const auto directory = machine_.volumes.directories.find(order.volume.id);
  if (directory == machine_.volumes.directories.end())
    return core::Error{core::Errc::not_found, "the directory is gone"};
  return fleet_.repository.save(work, directory->second, work.step == dump || (was_quiet && quiet));
}

// A copy that a writer has disturbed does not count: the runner must make another.
core::Result<BackupIo::Response> BackupIo::keep_present(const core::model::BackupOrder& order, bool quiet) {
  auto& disk = machine_.volumes;
  if (!disk.directories.contains(order.volume.id))
    return core::Error{core::Errc::not_found, "the directory is gone"};
  const auto entry =
      core::client::snapshots::overwritten_entry(order.volume, order.run.id, fleet_.world.wall());
  disk.trashed[entry.id] = {entry, disk.directories.at(order.volume.id)};
  if (quiet) kept_.insert(order.run.id);
  return Response(backups::Switched{"", "/trash/" + entry.id});
}

core::Result<BackupIo::Response> BackupIo::finish_restore(const Work& work) {
  const auto& order = *work.order;
  auto& workplace = machine_.workplaces[order.run.id];
  if (work.step == backups::Step::look) return Response(backups::Workplace{workplace.state});
  if (work.step == backups::Step::fetch) {
    TRY(fleet_.repository.take(work));
    const auto snapshot = fleet_.repository.snapshots.find(order.run.backup.id);
    if (snapshot == fleet_.repository.snapshots.end()) return core::Error{core::Errc::io, "no such snapshot"};
    workplace.data = snapshot->second.data;
    fleet_.volumes.waive(workplace.data);  // the repository has it
  }
  if (work.step == backups::Step::seal) workplace.state = WorkplaceState::fetched;
  if (work.step == backups::Step::discard) workplace = {};
  if (work.step == backups::Step::feed) {
    if (!machine_.processes.runs(work.tasks.at(0))) return core::Error{core::Errc::io, "the task has ended"};
    if (!order.run.elsewhere() && !kept_.contains(order.run.id))
      fleet_.world.fail("I22: a dump is fed over data of which no copy is kept");
    fleet_.volumes.give_up(order.volume, workplace.data);
    fleet_.volumes.waive(std::exchange(machine_.volumes.directories.at(order.volume.id), workplace.data));
  }
  return Response();
}

core::Result<BackupIo::Response> BackupIo::exchange(const core::model::BackupOrder& order) {
  const auto& workplace = machine_.workplaces[order.run.id];
  if (workplace.state == WorkplaceState::empty)
    fleet_.world.fail("I22: a restore replaces files before it has the backup");
  if (machine_.runs(Service::backed))
    fleet_.world.fail("I22: a restore replaces the files of a running task");
  fleet_.volumes.give_up(core::model::restored_volume(order.volume, order.run),
                         order.run.backup.kind == core::model::BackupKind::files ? workplace.data : Store());
  TRY(auto switched, tools_.copies().replace(order, [&](const std::string&) {
    machine_.volumes.directories[order.volume.id] = workplace.data;
    return core::ok_status();
  }));
  return Response(std::move(switched));
}

}  // namespace sim::fleet
