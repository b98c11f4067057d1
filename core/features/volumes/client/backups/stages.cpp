// SPDX-License-Identifier: MPL-2.0
// The steps of each stage. "open" is probe, and list with each password until one fits.
//
//   listing    open
//   saving     confirm, open or init, store_key, unlock, [forget], then one of these, and check:
//                find_users, dump
//                snapshot, last_pass
//                sync, first_pass, hold, (find_users, pause or stop)..., touch, last_pass
//   keeping    mark, list
//   tidying    forget
//   fetching   look, open, fetch, seal, [shelve]
//   switching  find_users..., look, [open, fetch, seal], exchange
//   feeding    look, find_users..., [hold, (find_users, pause or stop)..., keep, find_users...], feed
#include <algorithm>

#include "core/base/limits/volume_backups.h"
#include "core/features/volumes/client/backups/ownership.h"
#include "core/features/volumes/client/backups/runner.h"

namespace core::client::backups {
namespace {

using model::BackupKind;
using model::BackupStage;

constexpr Duration kStoppedPollInterval = 100ms, kFeedPollInterval = 500ms, kUsersPollInterval = 250ms;
// How long a task without passing checks must have run before it is fed a dump. A database does not accept
// connections at once, and its checks may fail just because its data is missing.
constexpr Duration kReadyWithoutChecks = 10s, kReadyDespiteChecks = 1min;
constexpr Duration kDumpWaitsForHealth = 5min;
// The kernel's file times lag behind the clock by a tick.
constexpr Duration kFileTimeSlack = 100ms;

bool is_ready_for_dump(const User& user, WallTime now) {
  if (user.checks == User::Checks::passing) return true;
  const auto needed = user.checks == User::Checks::none ? kReadyWithoutChecks : kReadyDespiteChecks;
  return now - user.started >= needed || user.started > now + needed;
}

// restic divides its files into 256 parts at most.
std::uint32_t parts_to_read(const model::VolumeBackup& made, const model::BackupPolicy& policy) {
  if (made.bytes <= limits::kReadBackWholeBytesMax) return 1;
  return static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(limits::kReadBackTimeMax / policy.every, 1, 256));
}

bool has_snapshot(const Snapshots& snapshots, const std::string& id) {
  return std::ranges::count(snapshots, id, &model::VolumeBackup::id) > 0;
}

// Removes from `snapshots` what earlier runs have left, and returns the ids. Otherwise a repository would
// grow for as long as its backups fail.
std::vector<std::string> take_leftovers(Snapshots& snapshots, const model::BackupOrder& order,
                                        const std::string& parent) {
  std::vector<std::string> ids;
  for (auto& one : std::exchange(snapshots, {})) {
    if (!one.complete && one.volume == order.volume.id && one.id != parent &&
        one.time.at < order.run.started.at)
      ids.push_back(one.id);
    else
      snapshots.push_back(std::move(one));
  }
  return ids;
}

}  // namespace

Result<User> command_task(const Users& users, const model::BackupPolicy& policy) {
  auto fit = users;
  const auto prefer = [&](auto is) {
    if (std::ranges::any_of(fit, is)) std::erase_if(fit, std::not_fn(is));
  };
  std::erase_if(fit, [&](const User& user) { return !policy.task.empty() && user.task.task != policy.task; });
  prefer([](const User& user) { return user.main; });
  prefer([](const User& user) { return user.writes; });
  for (const auto& user : fit)
    if (user.task.task != fit.front().task.task)
      return invalid("the tasks " + quoted(fit.front().task.task) + " and " + quoted(user.task.task) +
                     " both mount the volume: name the one for the command as `task` in the backup block");
  const auto running = std::ranges::find_if(fit, &User::running);
  if (running != fit.end()) return *running;
  return Error{Errc::not_found, "no task " + (policy.task.empty() ? "" : quoted(policy.task) + " ") +
                                    "that mounts the volume is running, so the command cannot run"};
}

void BackupRunner::begin_stage(Run& run) {
  const auto stage = run.order->run.stage;
  if (!run.order->run.is_nodes_turn()) return void(run.state = Resting{});
  // Assume that an earlier run of the agent has changed the volume, until Step::look shows otherwise.
  run.touched = stage == BackupStage::switching || stage == BackupStage::feeding;
  if (stage == BackupStage::switching) return ask(run, Step::find_users);
  if (stage == BackupStage::fetching || stage == BackupStage::feeding) return ask(run, Step::look);
  if (stage == BackupStage::saving) return ask(run, Step::confirm);
  if (run.password && stage == BackupStage::keeping) return on_open(run);
  open(run);
}

void BackupRunner::open(Run& run) {
  const auto& order = *run.order;
  if (!order.refusal.empty() || order.passwords.empty()) return fail(run, order.refusal);
  run.password.reset();
  run.passwords_tried = 0;
  ask(run, Step::probe);
}

void BackupRunner::on_probed(Run& run, Repository repository) {
  const auto& order = *run.order;
  run.repository = std::move(repository);
  // From the stage `fetching` on the backup is chosen, and may be restored from a repository with any
  // identity.
  if (const auto same = check_identity(order, run.repository);
      !same.ok() && order.run.stage < BackupStage::fetching)
    return fail(run, same.error().detail);
  if (run.repository.exists) return ask(run, Step::list, {.password = order.passwords.front()});
  if (order.run.stage == BackupStage::listing) return report(run, {});
  if (order.run.stage != BackupStage::saving)
    return fail(run, "this node finds no backups of the volume in " + order.policy().to +
                         (order.policy().to.starts_with('/')
                              ? ": name the node that has made them, as in `nomad volume restore NAME NODE`"
                              : ""));
  run.password = order.passwords.front();
  ask(run, Step::init);
}

void BackupRunner::on_listed(Run& run, Snapshots snapshots) {
  run.snapshots = std::move(snapshots);
  if (!run.password) run.password = run.order->passwords.at(run.passwords_tried);
  const auto& order = *run.order;
  if (order.run.stage < BackupStage::fetching &&
      is_foreign(order, run.repository, *run.password, run.snapshots)) {
    if (order.run.stage == BackupStage::listing)
      return report(run, {.snapshots = run.snapshots, .foreign = true});
    return report(run, {.error = "another cluster writes to the repository in " + order.policy().to +
                                 ", so this one only reads it. If that cluster is lost: " +
                                 model::volume_command("backup -take-over", order.volume.ns, order.volume.id),
                        .foreign = true});
  }
  on_open(run);
}

void BackupRunner::on_open(Run& run) {
  const auto& ordered = run.order->run;
  const auto& snapshots = run.snapshots;
  switch (ordered.stage) {
    case BackupStage::saving:
      for (const auto& one : snapshots)
        if (one.kind == BackupKind::files) run.parent = one.id;
      run.repository.owner = claim_of(*run.order, run.repository);
      return ask(run, Step::store_key, {.owner = *run.repository.owner});
    case BackupStage::keeping:
      if (std::exchange(run.marked, true) || std::ranges::any_of(snapshots, [&](const auto& one) {
            return one.complete && one.run == ordered.id;
          }))
        return report(run, {.snapshots = snapshots});
      return ask(run, Step::mark, {.snapshots = {ordered.backup.id}, .bytes = ordered.backup.bytes});
    case BackupStage::tidying: {
      auto left = ordered.expired;
      std::erase_if(left, [&](const std::string& id) { return !has_snapshot(snapshots, id); });
      return left.empty() ? report(run, {}) : ask(run, Step::forget, {.snapshots = std::move(left)});
    }
    case BackupStage::fetching:
    case BackupStage::switching:
      if (!has_snapshot(snapshots, ordered.backup.id))
        return fail(run,
                    "the backup " + ordered.backup.id.substr(0, 8) +
                        " is not in the repository that this node reaches: name the node that has made it");
      return run.fetches_later ? report(run, {}) : ask(run, Step::fetch);
    default:
      return report(run, {.snapshots = snapshots});
  }
}

void BackupRunner::save_in_place(Run& run) {
  if (run.order->policy().quiesce == model::Quiesce::none) return pass(run, Step::last_pass);
  run.synced = now_.wall + -kFileTimeSlack;
  ask(run, Step::sync);
}

void BackupRunner::pass(Run& run, Step step, bool of_snapshot) {
  Work work{.of_snapshot = of_snapshot};
  if (!run.parent.empty()) work.snapshots = {run.parent};
  ask(run, step, std::move(work));
}

void BackupRunner::on_users(Run& run, const Users& users) {
  const auto& order = *run.order;
  if (order.run.stage == BackupStage::switching)
    return users.empty() ? ask(run, Step::look) : ask_later(run, Step::find_users, kUsersPollInterval);
  if (order.run.stage == BackupStage::feeding)
    return run.holding ? quiesce(run, users) : feed_when_ready(run, users);
  if (order.policy().command.empty()) return quiesce(run, users);
  const auto user = command_task(users, order.policy());
  if (!user.ok()) return fail(run, user.error().detail);
  // A database that is still starting refuses the dump, or gives one of its temporary server.
  if (user->checks != User::Checks::failing) return ask(run, Step::dump, {.tasks = {user->task}});
  if (now_.at - run.progressed < kDumpWaitsForHealth)
    return ask_later(run, Step::find_users, kFeedPollInterval);
  fail(run, "task " + quoted(user->task.task) + " has not been healthy for " +
                format_duration(kDumpWaitsForHealth) + ", so no dump was made");
}

// A task that cannot be paused is stopped. The freezer of cgroups v1 misses a process that is just calling
// vfork(), until it is told again.
void BackupRunner::quiesce(Run& run, const Users& users) {
  const bool pauses = run.can_pause && run.order->policy().quiesce != model::Quiesce::stop;
  Work work;
  bool quiet = true;
  for (const auto& user : users) {
    const std::pair life(user.task, user.started);
    if (!user.writes || !user.running) continue;
    quiet = quiet && user.frozen;
    if (user.frozen && !pauses) continue;
    if ((pauses ? run.paused : run.stopped).insert(life).second) work.tasks.push_back(user.task);
  }
  if (!work.tasks.empty()) return ask(run, pauses ? Step::pause : Step::stop, std::move(work));
  if (!quiet && pauses) {
    if (now_.at - run.progressed >= limits::kQuiescedStallMax)
      return fail(run, "a process of a task cannot be paused, so the tasks go on");
    run.paused.clear();
  }
  if (!quiet) return ask_later(run, Step::find_users, kStoppedPollInterval);
  if (std::exchange(run.disturbed, false)) return ask(run, Step::find_users);  // `users` may be outdated
  if (run.order->run.stage != BackupStage::feeding) return ask(run, Step::touch, {.since = run.synced});
  // The task is closed to its clients until the dump is loaded, so a large volume may take its time.
  limits_.erase(run.order->run.id);
  ask(run, Step::keep);
}

void BackupRunner::hold(Run& run) {
  run.holding = true;
  run.progressed = now_.at;
  limits_.set(run.order->run.id, now_.at + limits::kQuiescedTimeMax);
  ask(run, Step::hold);
}

void BackupRunner::on_kept(Run& run, std::string path) {
  if (run.disturbed) return hold(run);  // a writer has started during the copy
  run.kept = std::move(path);
  release(run);
  limits_.set(run.order->run.id, now_.at + limits::kRestoreTaskWaitMax);
  ask(run, Step::find_users);
}

void BackupRunner::feed_when_ready(Run& run, const Users& users) {
  const auto user = command_task(users, run.order->policy());
  if (!user.ok() && user.error().code != Errc::not_found) return fail(run, user.error().detail);
  if (!user.ok() || !is_ready_for_dump(*user, now_.wall))
    return ask_later(run, Step::find_users, kFeedPollInterval);
  // The copy comes this late so that it has the last writes. A restore elsewhere has begun with an empty
  // directory.
  if (run.kept.empty() && !run.order->run.elsewhere()) return hold(run);
  limits_.erase(run.order->run.id);
  run.touched = true;
  ask(run, Step::feed, {.tasks = {user->task}});
}

void BackupRunner::on_pass(Run& run, Step step, const Snapshots& made) {
  if (!made.empty()) run.parent = made.front().id;
  run.progressed = now_.at;
  if (step == Step::first_pass) return hold(run);
  if (made.empty()) return fail(run, "restic has not named the new snapshot");
  // A writer has started during the hold, because its start had already passed the launch gate when the hold
  // began. Quiesce it, and repeat the last pass.
  if (run.holding && run.disturbed) return ask(run, Step::find_users);
  run.made = made.front();
  release(run);
  ask(run, Step::check, {.parts = parts_to_read(run.made, run.order->policy())});
}

void BackupRunner::on_workplace(Run& run, Workplace workplace) {
  using enum Workplace::State;
  const auto& ordered = run.order->run;
  run.touched = workplace.state == used;
  if (ordered.stage == BackupStage::feeding) {
    run.touched = workplace.state != fetched;
    if (run.touched) return fail(run, "the agent was restarted while restore_command ran");
    limits_.set(ordered.id, now_.at + limits::kRestoreTaskWaitMax);
    return ask(run, Step::find_users);
  }
  if (workplace.state != empty && ordered.extracts) return ask(run, Step::shelve);
  if (workplace.state != empty)
    return ordered.stage == BackupStage::switching ? ask(run, Step::exchange) : report(run, {});
  run.fetches_later = workplace.in_volume && ordered.stage == BackupStage::fetching;
  open(run);
}

void BackupRunner::on_step(Run& run, Step step, const Replied& reply) {
  const auto& policy = run.order->policy();
  switch (step) {
    case Step::confirm:
      return open(run);
    case Step::probe:
      return on_probed(run, reply.as<Repository>().value());
    case Step::list:
      return on_listed(run, reply.as<Snapshots>().value());
    case Step::init:
      return on_open(run);
    case Step::store_key:
    case Step::unlock:
    case Step::forget:
      if (run.order->run.stage == BackupStage::tidying) return report(run, {});
      if (step == Step::store_key && run.repository.exists) return ask(run, Step::unlock);
      if (auto left = take_leftovers(run.snapshots, *run.order, run.parent);
          !left.empty() ||
          (step == Step::unlock && !policy.command.empty()))  // a failed dump leaves data to prune
        return ask(run, Step::forget, {.snapshots = std::move(left)});
      run.progressed = now_.at;
      if (!policy.command.empty()) return ask(run, Step::find_users);
      return policy.quiesce == model::Quiesce::stop ? save_in_place(run) : ask(run, Step::snapshot);
    case Step::snapshot:
      return pass(run, Step::last_pass, true);
    case Step::sync:
      return pass(run, Step::first_pass);
    case Step::find_users:
      return on_users(run, reply.as<Users>().value());
    case Step::hold:
    case Step::pause:
    case Step::stop:
      return ask(run, Step::find_users);
    case Step::touch:
      return pass(run, Step::last_pass);
    case Step::first_pass:
    case Step::last_pass:
    case Step::dump:
      return on_pass(run, step, reply.as<Snapshots>().value());
    case Step::check:
      return report(run, {.snapshots = {run.made}, .parts = parts_to_read(run.made, policy)});
    case Step::mark:
      return ask(run, Step::list);
    case Step::look:
      return on_workplace(run, reply.as<Workplace>().value());
    case Step::fetch:
      return ask(run, Step::seal);
    case Step::seal:
      if (run.order->run.extracts) return ask(run, Step::shelve);
      return run.order->run.stage == BackupStage::switching ? ask(run, Step::exchange) : report(run, {});
    case Step::discard:
      return fail(run, run.failure);
    case Step::shelve:
    case Step::exchange: {
      const auto done = reply.as<Switched>().value();
      return report(run, {.host_path = done.host_path, .replaced = done.replaced});
    }
    case Step::keep:
      return on_kept(run, reply.as<Switched>().value().replaced);
    case Step::feed:
      return report(run, {.replaced = run.kept});
  }
}

void BackupRunner::on_step_failed(Run& run, Step step, const Error& error) {
  const auto& passwords = run.order->passwords;
  if (step == Step::list && !run.password && error.code == Errc::denied) {
    if (++run.passwords_tried < passwords.size())
      return ask(run, Step::list, {.password = passwords[run.passwords_tried]});
    return report(run,
                  {.error = "the repository in " + run.order->policy().to + " was made by another cluster",
                   .locked = true,
                   .sealed_password = run.repository.sealed_password});
  }
  if (step == Step::forget && run.order->run.stage == BackupStage::saving)
    return on_step(run, step, Replied{0, Response()});  // the backup matters more
  if (step == Step::check)
    return fail(run,
                "the stored data cannot be read back. If it is damaged, rename the repository, and start a "
                "new one with `" +
                    model::volume_command("backup -take-over", run.order->volume.ns, run.order->volume.id) +
                    "`: " + error.detail);
  if (step == Step::keep)
    return fail(run, "the dump was not loaded, because the present data cannot be kept: " + error.detail);
  if (step == Step::snapshot) return save_in_place(run);
  if (step == Step::pause) {
    run.can_pause = false;
    return ask(run, Step::find_users);
  }
  if (step == Step::exchange) run.touched = error.code != Errc::rejected;
  if (step == Step::fetch || step == Step::seal || (step == Step::exchange && !run.touched)) {
    run.failure = error.detail;
    return ask(run, Step::discard);
  }
  fail(run, step == Step::discard ? run.failure : error.detail);
}

}  // namespace core::client::backups
