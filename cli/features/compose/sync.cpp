// SPDX-License-Identifier: MPL-2.0
// `compose sync`. It registers a version of the job that differs only in the revisions of edited files. The
// servers update the allocations in place, and their nodes change the mounts. The command only follows that.

#include <format>

#include "cli/common/progress.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/edited_files.h"
#include "cli/features/compose/project/lock.h"
#include "cli/features/compose/schedules.h"
#include "core/base/text/join.h"
#include "core/features/compose/job/update.h"

namespace cli::compose {
namespace {

using core::model::Delivery;
using core::model::Job;
using core::model::Revisions;

constexpr std::int64_t kSyncWaitSeconds = 300;
// For one request to a node, and for a node whose requests keep failing.
constexpr core::Duration kNodeAnswerAwaited = std::chrono::seconds(15);

core::Error refused_sync(const std::string& why) {
  return {core::Errc::rejected,
          why + "\nNothing was changed. 'nomad compose up' delivers the files in new containers."};
}

core::WallTime deadline_of(const Call& call) {
  const auto seconds = std::clamp<std::int64_t>(call.number("wait-timeout", kSyncWaitSeconds), 0, 1'000'000);
  return call.context.now() + std::chrono::seconds(seconds);
}

std::string container_on_node(const Container& one) {
  return std::format("{}-{} on {}", one.service, one.number, one.alloc.node_name);
}

core::Result<Delivery> delivery_of(const Call& call, const Container& one) {
  auto api = call.api;
  api.use_timeout(kNodeAnswerAwaited);
  TRY(const auto reply, api.get("/v1/client/allocation/" + path_id(one.alloc.id.text) + "/attachments"));
  using Deliveries = std::map<std::string, Delivery>;
  TRY(auto all, call.shown<Deliveries>("Error reading the node's answer", reply.body.root()));
  return all[one.service];
}

// Waits until each running container has the files, or cannot get them. The others get them when they start.
class DeliveryWait {
 public:
  // `wanted`: by service.
  DeliveryWait(const Call& call, std::string project, std::map<std::string, Revisions> wanted)
      : call_(call), project_(std::move(project)), wanted_(std::move(wanted)) {}

  // Returns the exit code.
  core::Result<int> run() {
    deadline_ = deadline_of(call_);
    TRY(poll_eagerly(kPollInterval, [this] { return look(); }));
    if (!failed_) return 0;
    call_.err(
        "The new files are part of the job, and the nodes keep trying. 'nomad compose sync' checks again.");
    return 1;
  }

 private:
  core::Result<bool> look() {
    TRY(const auto containers, containers_of(call_, project_));
    bool all = true;
    for (const auto& one : containers) {
      const auto key = one.alloc.id.text + one.service;
      if (!wanted_.contains(one.service) || one.alloc.terminal() || one.state() == Container::State::exited ||
          settled_.contains(key))
        continue;
      // A container that keeps crashing may never run long enough for its node to record a delivery.
      if (one.state() == Container::State::restarting &&
          one.alloc.client_status != core::model::ClientStatus::unknown) {
        settled_.insert(key);
        call_.say("==> " + container_on_node(one) + " is restarting, and gets the files when it starts");
        continue;
      }
      const auto outcome = outcome_of(one);
      all = all && (!outcome.ok() || *outcome);
      if (outcome.ok() && !*outcome) continue;
      settled_.insert(key);
      failed_ = failed_ || !outcome.ok();
      if (!outcome.ok())
        call_.err(container_on_node(one) + " does not have the files: " + outcome.error().detail);
      else
        call_.say("==> " + container_on_node(one) + " has the files");
    }
    return all;
  }

  // False while the answer is open.
  core::Result<bool> outcome_of(const Container& one) {
    if (one.alloc.client_status == core::model::ClientStatus::unknown)
      return core::Error{core::Errc::unavailable, "its node is down"};
    const auto asked = call_.context.now();
    const auto delivery = delivery_of(call_, one);
    // A node does not know an allocation that has only just been placed.
    if (!delivery.ok() && one.has_started()) {
      const auto since = silent_.try_emplace(one.alloc.node_id.text, asked).first->second;
      if (call_.context.now() - since >= kNodeAnswerAwaited)
        return core::within("its node does not answer", delivery.error());
    }
    if (delivery.ok()) silent_.erase(one.alloc.node_id.text);
    if (delivery.ok() && std::ranges::includes(delivery->revisions, wanted_.at(one.service))) {
      if (delivery->error.empty()) return true;
      return core::Error{core::Errc::io, delivery->error};
    }
    if (call_.context.now() < deadline_) return false;
    return core::Error{core::Errc::timeout, "they have not arrived within -wait-timeout"};
  }

  const Call& call_;
  std::string project_;
  std::map<std::string, Revisions> wanted_;
  core::WallTime deadline_;
  std::map<std::string, core::WallTime> silent_;  // since when, by node
  Names settled_;
  bool failed_ = false;
};

class FileSync {
 public:
  FileSync(const Call& call, const Stack& stack) : call_(call), stack_(stack), job_(*stack.job) {}

  // Returns nothing if it has waited for the project's lock, so that what it has read is stale.
  core::Result<std::optional<int>> run() {
    TRY(const auto local, compare_mounts(call_, stack_));
    TRY(choose(local));
    TRY(const bool waited, await_lock());
    if (waited) return std::optional<int>();
    TRY(const int code, deliver(local));
    return std::optional(code);
  }

 private:
  // The servers would take the version, since it replaces no container. But a migration must not get other
  // files halfway.
  core::Result<bool> await_lock() const {
    if (file_.attached.empty()) return false;
    auto next = job_;
    project::LockWait wait{.dry_run = call_.has("dry-run"),
                           .services = core::compose::request_in_place(next, file_.attached)};
    if (call_.has("wait-timeout")) wait.deadline = deadline_of(call_);
    return project::await_unlock(call_, stack_.name, wait);
  }

  core::Result<int> deliver(const LocalMounts& local) {
    if (!file_.attached.empty()) TRY(prepare());
    warn_of_other_changes();
    show_choice();
    if (call_.has("dry-run")) return 0;
    if (!file_.attached.empty()) TRY(register_version());
    TRY(update_schedules(local));
    TRY(const int code, DeliveryWait(call_, stack_.name, awaited()).run());
    if (code != 0 || file_.attached.empty()) return code;
    // A service may have written to one of the files since prepare().
    if (const auto again = check_merge(call_, stack_, file_.attached);
        again.ok() || again.error().code != core::Errc::conflict)
      return 0;
    call_.err(
        "A service has changed files meanwhile, and keeps them. 'nomad compose up -dry-run' names them.");
    return 1;
  }

  bool is_selected(const std::string& service) const {
    return call_.words.empty() ? !stack_.checkout.doubtful_orphans.contains(service)
                               : std::ranges::count(call_.words, service) > 0;
  }

  // A path is one attachment, so it reaches all services that mount it, as under Docker Compose.
  core::Status choose(const LocalMounts& local) {
    for (const auto& group : job_.groups)
      for (const auto& task : group.tasks)
        for (const auto& use : core::compose::edited_mounts(task, local.revisions))
          if (is_selected(task.name)) file_.attached.try_emplace(use.name, local.contents.at(use.name));
    for (const auto& [name, content] : file_.attached)
      if (const auto fixed = core::compose::replaced_for(job_, name); !fixed.empty())
        return refused_sync(
            std::format("{} cannot change in the running containers of {}.", name, core::join(fixed, ", ")));
    return core::ok_status();
  }

  void show_choice() const {
    if (file_.attached.empty()) call_.say("==> No mounted file has changed");
    for (const auto& group : job_.groups)
      for (const auto& task : group.tasks)
        for (const auto& use : task.attachments)
          if (file_.attached.contains(use.name))
            call_.say(std::format("==> {} {} to {}:{}", call_.has("dry-run") ? "Would deliver" : "Delivering",
                                  use.name, task.name, use.destination));
  }

  // Builds the next version, and refuses it if it would replace a container or overwrite a service's file.
  core::Status prepare() {
    file_.job = job_;
    receivers_ = core::compose::request_in_place(file_.job, file_.attached);
    TRY(const auto now, progress_of(call_, job_));
    core::compose::keep_ended(now, {}, file_.job);
    TRY(const auto reply, project::plan_of(call_, file_));
    TRY(refuse_replacements(reply));
    return check_merge(call_, stack_, file_.attached);
  }

  core::Status refuse_replacements(const Reply& plan) const {
    TRY(const auto planned, call_.shown<project::Planned>("Error during plan", plan.body.root()));
    const auto diff = planned.diff.value_or(core::model::JobDiff());
    auto before = core::compose::path_revisions(job_);
    for (const auto& [name, revision] : planned_revisions(job_, diff))
      if (core::model::base_revision(revision) != core::model::base_revision(before[name]))
        return refused_sync(name +
                            " needs a new mount: it has changed between a file and a folder, or its size has "
                            "passed the limit for large files. Or the servers have release 0.5.");
    using Updates = std::map<std::string, core::model::DesiredUpdates>;
    const auto annotations = plan.body.root().find("Annotations").value;
    TRY(const auto groups,
        call_.shown<Updates>("Error during plan", annotations.find("DesiredTGUpdates").value));
    for (const auto& [group, updates] : groups)
      if (updates.destructive + updates.canary > 0)
        return refused_sync("A new version of the job would replace containers of " + group +
                            ": an update has not finished, or their nodes no longer suit them.");
    return core::ok_status();
  }

  core::Status register_version() {
    TRY(submit(call_, file_, job_.job_modify_index));
    TRY(auto registered, registered_job(call_, stack_.name));
    if (!registered || registered->stop)
      return core::Error{core::Errc::conflict, "The project was stopped meanwhile"};
    job_ = std::move(*registered);
    return core::ok_status();
  }

  // Their next runs get the files. The servers ignore a job that has not changed.
  core::Status update_schedules(const LocalMounts& local) const {
    auto services = services_of(job_);
    std::erase_if(services,
                  [&](const auto& name) { return !is_selected(name) && !receivers_.contains(name); });
    TRY(const auto schedules, schedules_of(call_, stack_, services));
    for (const auto& schedule : schedules) {
      ReadJob file;
      file.job = schedule.job;
      for (const auto& [name, revision] : core::compose::path_revisions(schedule.job))
        if (local.contents.contains(name) && (is_selected(schedule.service) || file_.attached.contains(name)))
          file.attached[name] = local.contents.at(name);
      if (!file.attached.empty()) TRY(submit(call_, file, schedule.job.job_modify_index));
    }
    return core::ok_status();
  }

  // Includes what an earlier `sync` has registered, which may not have arrived.
  std::map<std::string, Revisions> awaited() const {
    std::map<std::string, Revisions> out;
    for (const auto& group : job_.groups)
      for (const auto& task : group.tasks)
        for (const auto& [name, revision] : core::model::mounted_revisions(task))
          if (file_.attached.contains(name) ||
              (is_selected(task.name) && core::model::is_in_place_revision(revision)))
            out[task.name][name] = revision;
    return out;
  }

  // The services that `up` would change, apart from the contents of their mounted files.
  core::Result<Names> other_changes() const {
    const project::LocalFiles files;
    TRY(auto options, read_options(call_));
    options.stored = stack_.stored_env;
    // The stack was read without the services' env files, which may need stored values too.
    if (stack_.env == project::EnvAccess::skipped) {
      TRY(const auto env, project::add_stored_env(call_, options, files, project::EnvUse::inspect));
      TRY(project::check_env_access(call_, env, job_));
    }
    TRY(auto read, core::compose::read_project(options, files));
    auto services = project::selected_services(read);
    for (const auto& name : services_of(job_))
      if (read.inactive.find(name) != nullptr) services.insert(name);
    options.services.assign(services.begin(), services.end());
    options.keep = core::compose::ReadOptions::Keep::named;
    TRY(read, core::compose::read_project(options, files));
    TRY(auto next, project::job_of(call_, read, true, {}, core::compose::images_in(&job_)));
    const bool removes = stack_.checkout.doubtful_orphans.empty();
    TRY(merge_update(job_, {.services = services, .remove_orphans = removes}, next));
    core::compose::keep_run_state(job_, next.job);
    const auto mounted = core::compose::path_revisions(job_);
    std::erase_if(next.attachments, [&](const auto& one) { return mounted.contains(one.first); });
    TRY(const auto reply, project::plan_of(call_, project::as_job_file(call_, std::move(next))));
    TRY(const auto plan, call_.shown<project::Planned>("Error during plan", reply.body.root()));
    Names changed;
    if (plan.diff)
      for (const auto& group : plan.diff->groups)
        if (group.type != core::model::DiffType::none) changed.insert(group.name);
    return changed;
  }

  void warn_of_other_changes() const {
    const auto changed = other_changes();
    if (!changed.ok())
      print_warnings(call_, {"cannot check the project for other changes: " + changed.error().detail});
    else if (!changed->empty())
      print_warnings(call_, {std::format("other changes of {} are left for 'nomad compose up'; its -dry-run "
                                         "shows them",
                                         core::join(*changed, ", "))});
  }

  const Call& call_;
  const Stack& stack_;
  Job job_;       // as it is registered
  ReadJob file_;  // its next version, with only the contents that change
  Names receivers_;
};

core::Result<std::optional<int>> try_sync(Call& call) {
  TRY(const auto stack, find_own_stack(call));
  TRY(check_services(stack, call.words));
  if (!stack.job || stack.job->stop) return core::Error{core::Errc::rejected, not_running_text(stack.name)};
  if (!stack.files) return call.misused("This command needs the Compose file; name it with -f");
  TRY(project::check_env_access(call, stack.env, stack.job));
  const auto registered = services_of(*stack.job);
  for (const auto& name : call.words)
    if (!registered.contains(name))
      return core::invalid("service " + core::quoted(name) +
                           " has no container; 'nomad compose up' creates one");
  return FileSync(call, stack).run();
}

core::Result<int> sync_files(Call& call) {
  for (;;) {
    TRY(const auto code, try_sync(call));
    if (code) return *code;
  }
}

}  // namespace

Command sync_command() {
  return {
      {"compose sync",
       "Delivers edited files to the running containers of services",
       {"[service...]"},
       with_project_flags({flag("dry-run", "Say what would be delivered, and change nothing."),
                           number("wait-timeout", "Wait this many seconds for the nodes. Default: 300.")}),
       "Delivers the mounted files and folders of the project that have changed, also those of configs and "
       "secrets, and returns when the containers have them. The containers keep running; reload or restart "
       "a program that has read the old file. A file reaches all services that mount it. Other changes are "
       "left for 'compose up'.\n\nExit code 1: an error, or a container does not have the files."},
      sync_files};
}

}  // namespace cli::compose
