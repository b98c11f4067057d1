// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "cli/common/monitor.h"
#include "cli/features/compose/change.h"
#include "cli/features/compose/dry_run.h"
#include "cli/features/compose/follower.h"
#include "cli/features/compose/project/checkout_guard.h"
#include "cli/features/compose/project/data_from.h"
#include "cli/features/compose/project/docker_data.h"
#include "cli/features/compose/project/images.h"
#include "cli/features/compose/project/ports.h"
#include "cli/features/compose/project/seeds.h"
#include "cli/features/compose/project/shared_routes.h"
#include "cli/features/compose/project/uploads.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/compose/up.h"
#include "cli/job/plan_text.h"
#include "core/features/compose/decisions/arrival.h"
#include "core/features/compose/decisions/project_copy.h"
#include "core/features/compose/job/kept_meta.h"
#include "core/features/compose/job/update.h"
#include "core/features/compose/job/volume_transfer.h"
#include "core/features/compose/job_notes.h"

namespace cli::compose {
namespace {

using project::plan_of;
using project::Planned;

// Refuses a service for which the constraints exclude every node. Exhausted resources are no reason: they may
// become free, even through this update.
core::Status refuse_unplaceable(const core::compose::Project& project, const Planned& plan) {
  std::string text;
  for (const auto& [group, metric] : plan.failed) {
    const auto& service = project.root["services"][group];
    const auto wanted =
        std::max({service["scale"].integer(), service["deploy"]["replicas"].integer(), std::int64_t{1}});
    if (service.is_null() || metric.nodes_exhausted > 0 || metric.nodes_filtered < metric.nodes_evaluated ||
        metric.coalesced_failures + 1 < wanted)
      continue;
    text +=
        core::compose::fault_at(service.place, "services." + group, "no node can run this service:\n").detail;
    for (const auto& line : metric_lines(metric, "  ")) text += line + "\n";
    if (const auto remedies = plan.remedies.find(group); remedies != plan.remedies.end())
      for (const auto& remedy : remedies->second) text += "  Would help: " + remedy + "\n";
  }
  return text.empty() ? core::ok_status() : core::Error{core::Errc::rejected, text + "Nothing was changed."};
}

Names changed_groups(const Planned& plan) {
  Names out;
  if (plan.diff)
    for (const auto& group : plan.diff->groups)
      if (group.type != core::model::DiffType::none) out.insert(group.name);
  return out;
}

// One attempt to update the project: the next version of its job, built from the files and from the
// registered version that was read.
class Proposal {
 public:
  Proposal(Call& call, const Rollout& how) : call_(call), how_(how) {}

  // Reads the files and the registered job. With `arrival`, which the first attempt fills in, it also
  // finishes an `up -V` that was left half done.
  core::Status read(core::compose::ReadOptions options, const project::LocalFiles& files,
                    std::optional<core::compose::Arrival>* arrival) {
    const bool settles = arrival != nullptr;
    TRY(project_, core::compose::read_project(options, files));
    update_.services = selected_ = project::selected_services(project_);
    if (selected_.empty())
      return core::invalid("no service selected: the project has none, or none of their profiles is active");
    // As under Docker Compose, the dependencies of the named services keep their containers.
    if (how_.recreate)
      update_.recreated =
          options.services.empty() ? selected_ : Names(options.services.begin(), options.services.end());
    update_.remove_orphans = how_.remove_orphans;
    if (settles && !*arrival) {
      const auto began = call_.context.now();
      TRY(read_status());
      arrival->emplace(began, status_);
    }
    TRY(read_registered(settles));
    TRY(project::check_env_access(call_, how_.env, registered_));
    has_stored_env_ = !options.stored.empty();
    if (registered_ && !registered_->stop) {
      if (!is_from_compose(*registered_)) return foreign_job(project_.name);
      TRY(running_, progress_of(call_, *registered_));
    }
    if (settles && registered_ && is_from_compose(*registered_)) {
      auto resumed = selected_;
      std::erase_if(resumed,
                    [&](const auto& name) { return how_.renew_volumes && update_.recreated.contains(name); });
      TRY(auto renewed, settle_renewal(call_, *registered_, selected_, resumed, how_.dry_run));
      update_.recreated.merge(renewed);
    }
    // The project is one job, so the translation must include the running services that were not selected.
    options.services.assign(selected_.begin(), selected_.end());
    for (const auto& name : running_ ? services_of(running_->job) : Names()) {
      if (project_.inactive.find(name) != nullptr) options.services.push_back(name);
      if (how_.keep_running) update_.services.erase(name);
    }
    if (options.services.size() > selected_.size()) {
      options.keep = core::compose::ReadOptions::Keep::named;
      TRY(project_, core::compose::read_project(options, files));
    }
    pinning_.emplace(
        call_, project_, registered_,
        project::Pinning::Options{.dry_run = how_.dry_run,
                                  .asks = how_.asks,
                                  .quiet = how_.quiet_pull,
                                  .foresees = how_.foresees,
                                  .builds = how_.builds.what != project::Builds::Do::expect_pushed});
    return translate();
  }

  core::Status build() {
    auto builds = how_.builds;
    builds.services.assign(update_.services.begin(), update_.services.end());
    // Check for errors before the build, because a push changes which image a name refers to.
    if (has_builds()) TRY(check());
    if (how_.provide_images) return how_.provide_images();
    return builds.services.empty() ? core::ok_status() : project::provide_images(call_, project_, builds);
  }

  core::Status pin() {
    // Pinning an image also replaces the dependents with `restart: true`. These may be legacy services, which
    // then need pins too, so repeat.
    for (bool again = true; again;) {
      const auto before = pinning_->images();
      TRY(again, pinning_->settle(next_, update_.services));
      const auto& after = pinning_->images();
      // The cluster may have changed during a build.
      if (has_builds() || after.legacy != before.legacy ||
          core::to_json(after.known) != core::to_json(before.known))
        TRY(translate());
    }
    return pinning_->confirm_losses(update_.services);
  }

  core::Status copy_volumes() const {
    if (how_.provide_volumes) {
      TRY(check());
      return how_.provide_volumes(next_.job);
    }
    if (how_.data_from.empty()) return core::ok_status();
    if (registered_ && is_from_compose(*registered_) && !registered_->stop &&
        core::compose::copied_project(*registered_).empty())
      return core::Error{core::Errc::rejected, "Project " + core::quoted(project_.name) +
                                                   " runs on its own data; -data-from starts a new project"};
    TRY(check());
    return project::copy_volumes(call_, how_.data_from, next_.job, how_.dry_run);
  }

  // Prints the warnings that are not in `said`, and adds them to it.
  void warn(Names& said) const {
    auto all = next_.warnings;
    if (!kept_orphans_.empty()) all.push_back(core::compose::orphans_warning(project_.name, kept_orphans_));
    for (const auto& warning : all)
      if (said.insert(warning).second) print_warnings(call_, {warning});
  }

  core::Status notice_docker_data() const {
    using On = project::OnDockerData;
    return project::notice_docker_data(call_, next_, running_ ? &running_->job : nullptr,
                                       how_.dry_run ? On::tell : (how_.asks ? On::ask : On::warn));
  }

  // Translates the files alone, without merging the registered job, so that the result has the text of a job
  // file.
  core::Result<core::compose::Translation> unmerged() const {
    TRY(auto out, pinning_->translate());
    core::compose::print_kept_meta(next_.job, out.text);
    return out;
  }

  // Whether carry_out() has waited for the project's lock.
  bool has_waited() const { return waited_; }

  // Plans the job, and hands all writes to the servers. Returns nothing if the registered job may have
  // changed since read().
  core::Result<std::optional<RolledOut>> carry_out(const core::compose::Arrival& arrival) {
    RolledOut out{
        .project = project_.name, .services = selected_, .index = {}, .doubtful_orphans = kept_orphans_};
    auto seeded = project::settle_seeds(call_, next_, {.asks = how_.asks && !how_.dry_run});
    // A migration may be in the middle of writing those files.
    if (!seeded.ok() && seeded.error().code == core::Errc::conflict && status_.lock) {
      TRY(wait_for_lock());
      if (waited_) return std::optional<RolledOut>();
    }
    TRY(const auto outdated, std::move(seeded));
    for (auto& group : next_.job.groups)
      if (core::compose::has_service(group, outdated)) core::compose::mark_recreated(group);
    TRY(auto answer, plan_of(call_, file()));
    TRY(const auto plan, call_.shown<Planned>("Error during plan", answer.body.root()));
    if (plan.job_modify_index != base()) return std::optional<RolledOut>();
    ScheduleUpdate schedules;
    TRY(prepare_schedules(schedules));
    const bool unchanged = running_ && plan.diff && plan.diff->type == core::model::DiffType::none;
    if (unchanged) {
      // Upload even if the job is unchanged: the cluster may have lost all copies of a large attachment.
      if (!how_.dry_run) TRY(project::Uploads(call_).send(next_.attachments));
      if (schedules.empty())
        call_.say("==> Project " + core::quoted(out.project) + " is up to date: no changes, nothing to do");
      if (!plan.failed.empty() && !how_.dry_run) {
        call_.err("Some containers are still not placed; see 'nomad why " + out.project + "'");
        out.code = 2;
      }
    } else {
      if (!how_.dry_run) TRY(arrival.check_not_overtaken(status_, changed_groups(plan)));
      TRY(wait_for_lock());
      if (waited_) return std::optional<RolledOut>();
      if (running_ && keep_ended(*running_, selected_, next_.job)) {
        TRY(answer, plan_of(call_, file()));
      }
      if (!how_.is_brief(call_)) TRY(show_plan(answer));
      TRY(refuse_unplaceable(project_, plan));
      TRY(project::check_ports(call_, running_ ? &*running_ : nullptr, next_, answer, how_.dry_run));
      if (guard_ && !how_.dry_run) guard_->note_origin(next_.job);
      if (how_.check_change && registered_ && plan.diff)
        TRY(how_.check_change(*registered_, next_.job, *plan.diff));
      if (running_) project::name_removed_services(call_, running_->job, next_.job, how_.dry_run);
      if (how_.dry_run) TRY(foresee_registration(call_, answer));
    }
    if (how_.dry_run) {
      TRY(out.code, foresee_placement(call_, answer, next_.job, running_ ? &*running_ : nullptr, selected_));
      schedules.announce(call_, true);
      return std::optional(out);
    }
    auto groups = changed_groups(plan);
    groups.insert(update_.services.begin(), update_.services.end());
    const auto applied = write(unchanged, schedules, {{arrival.at()}, {groups.begin(), groups.end()}});
    if (!applied.ok() && applied.error().code == core::Errc::in_use) return std::optional<RolledOut>();
    if (!applied.ok()) return applied.error();
    if (out.code != 0) return std::optional(out);
    out.index = applied->version;
    const auto& evaluation = applied->evaluation;
    TRY(out.code, follow_services(call_, out.project, selected_, how_, evaluation));
    return std::optional(out);
  }

 private:
  core::Index base() const { return registered_ ? registered_->job_modify_index : core::Index(); }
  ReadJob file() const { return project::as_job_file(call_, next_); }
  core::Status check() const { return check_placement(call_, project_, file()); }
  bool has_builds() const {
    return std::ranges::any_of(project_.root["services"].children,
                               [](const auto& service) { return !service["build"].is_null(); });
  }

  // A copy stays one in later commands, which need not repeat the flag.
  std::string copied_project() const {
    return how_.data_from.empty() && registered_ ? core::compose::copied_project(*registered_)
                                                 : how_.data_from;
  }

  core::Status guard_checkout() {
    TRY(auto guard, project::CheckoutGuard::read(call_, project_, registered_));
    const core::compose::JobChange change{&next_.job, how_.remove_orphans, !how_.keep_running};
    TRY(auto verdict, guard_.emplace(std::move(guard)).check(change, how_.take_over, how_.questions));
    kept_orphans_ = std::move(verdict.doubtful_orphans);
    if (!kept_orphans_.empty()) update_.remove_orphans = false;
    return core::ok_status();
  }

  core::Status translate() {
    TRY(next_, pinning_->translate());
    if (const auto source = copied_project(); !source.empty())
      TRY(project::make_copy(call_, source, registered_, next_));
    const bool guards = how_.checks_checkout && !guard_;
    if (guards) TRY(guard_checkout());
    if (registered_) core::compose::carry_notes(*registered_, next_.job);
    if (how_.env == project::EnvAccess::read) core::compose::note_stored_env(next_.job, has_stored_env_);
    if (registered_) core::compose::renew_removed(*registered_, next_.job);
    if (running_) TRY(merge_update(running_->job, update_, next_));
    if (registered_) TRY(keep_doubtful_orphans(*registered_, kept_orphans_, next_));
    if (running_) start_groups(*running_, selected_, next_.job);
    if (how_.adapt) how_.adapt(next_.job);
    if (guards) TRY(project::confirm_shared_routes(call_, registered_, next_.job, how_.questions));
    if (registered_)
      TRY(how_.questions.confirm(call_, core::compose::left_folder_warnings(*registered_, next_.job),
                                 "Go on without that data?"));
    return core::ok_status();
  }

  core::Status show_plan(const Reply& answer) const {
    call_.say("==> Plan for project " + core::quoted(project_.name));
    TRY(auto changes, diff_text(answer.body.root().find("Diff").value, false));
    print_coloured(call_, changes.trim().add("\n\n"));
    return core::ok_status();
  }

  // The job that `down -v` or `up -V` has left in between is no base for the next version.
  core::Status read_registered(bool waits) {
    for (bool again = true; again;) {
      TRY(registered_, registered_job(call_, project_.name));
      if (!waits || how_.dry_run || !registered_ || !(registered_->stop || is_renewing(*registered_))) break;
      TRY(again, await_unlock(call_, project_.name, only_exclusive(how_.deadline)));
    }
    return waits ? read_status() : core::ok_status();
  }

  core::Status read_status() {
    if (how_.dry_run) return core::ok_status();
    TRY(status_, project::project_status(call_, project_.name));
    return core::ok_status();
  }

  // What was read while the lock was held is stale, even if the lock is free by now.
  core::Status wait_for_lock() {
    TRY(waited_, await_unlock(call_, project_.name, {how_.deadline, how_.dry_run}));
    waited_ = waited_ || status_.lock.has_value();
    return core::ok_status();
  }

  bool renews() const { return how_.renew_volumes && !how_.dry_run; }

  core::Status prepare_schedules(ScheduleUpdate& schedules) const {
    if (!copied_project().empty()) return core::ok_status();
    TRY(schedules.prepare(call_, project_, next_.job, update_.services,
                          renews() ? update_.recreated : Names()));
    if (!how_.keep_running || how_.dry_run) return core::ok_status();
    auto kept = selected_;
    std::erase_if(kept, [&](const std::string& name) { return update_.services.contains(name); });
    return schedules.prepare_resumption(call_, {project_.name, {}, next_.job}, kept);
  }

  // Records the checkout and the pins.
  void store_variables(bool changes_job) const {
    if (guard_) guard_->remember(changes_job);
    if (const auto stored = pinning_->store(); !stored.ok() && changes_job)
      print_warnings(call_, {stored.error().detail + ". After 'down', the tags may be looked up again"});
  }

  // Every write of the command to the project is here.
  core::Result<AppliedChange> write(bool unchanged, const ScheduleUpdate& schedules,
                                    core::model::ProjectIntent intent) {
    ProjectChange change{.project = project_.name, .base = base(), .intent = std::move(intent)};
    if (renews())
      TRY(plan_renewal(call_, running_ ? &*running_ : nullptr, update_.recreated, next_.job, change));
    auto& jobs = renews() ? change.deferred_jobs : change.jobs;
    if (!unchanged || renews()) jobs.push_back({file(), base()});
    jobs.insert(jobs.end(), schedules.versions().begin(), schedules.versions().end());
    TRY(change.work.removed_jobs, announce_removed_schedules(call_, project_.name, &next_.job, false));
    const bool has_variables = !jobs.empty();
    if (has_variables) change.variables = project::collect_variables([&] { store_variables(!unchanged); });
    TRY(auto applied, apply_change(call_, std::move(change), how_.deadline));
    if (applied.code != 0)
      return core::Error{core::Errc::conflict,
                         "The services are stopped; 'nomad compose start' starts them."};
    if (!has_variables || !applied.stored_variables) store_variables(!unchanged);
    schedules.announce(call_, false);
    return applied;
  }

  Call& call_;
  const Rollout& how_;
  core::compose::Project project_;
  Names selected_;
  core::compose::Update update_;
  std::optional<core::model::Job> registered_;
  std::optional<core::compose::Progress> running_;
  std::optional<project::CheckoutGuard> guard_;
  Names kept_orphans_;  // they may be the services of another project
  std::optional<project::Pinning> pinning_;
  core::compose::Translation next_;
  core::model::ProjectStatus status_;
  bool waited_ = false, has_stored_env_ = false;
};

}  // namespace

core::Status check_placement(const Call& call, const core::compose::Project& project, const ReadJob& file) {
  TRY(const auto reply, plan_of(call, file));
  TRY(const auto plan, call.shown<Planned>("Error during plan", reply.body.root()));
  return refuse_unplaceable(project, plan);
}

core::Result<core::compose::Translation> job_for_cluster(Call& call,
                                                         const core::compose::ReadOptions& options,
                                                         const project::LocalFiles& files) {
  const Rollout how{.checks_checkout = false, .dry_run = true, .env = project::EnvAccess::skipped};
  Proposal proposal(call, how);
  TRY(proposal.read(options, files, nullptr));
  TRY(proposal.pin());
  return proposal.unmerged();
}

core::Result<RolledOut> roll_out(Call& call, const core::compose::ReadOptions& options,
                                 const project::LocalFiles& files, Rollout how) {
  constexpr int kTries = 5;
  auto said = how.warned;
  std::optional<core::compose::Arrival> arrival;
  for (int tries = 0, failures = 0; failures < kTries; ++tries) {
    Proposal proposal(call, how);
    TRY(proposal.read(options, files, &arrival));
    if (tries == 0) TRY(proposal.build());
    TRY(proposal.pin());
    proposal.warn(said);
    if (tries == 0) TRY(proposal.copy_volumes());
    if (tries == 0) TRY(proposal.notice_docker_data());
    TRY(auto done, proposal.carry_out(*arrival));
    if (done) return std::move(*done);
    failures = proposal.has_waited() ? 0 : failures + 1;
    call.say(proposal.has_waited() ? "==> The project is free; planning again"
                                   : "==> The project has changed meanwhile; planning again");
  }
  return core::Error{core::Errc::conflict, "Others keep changing the project. Try again."};
}

core::Result<project::Builds> read_build_flags(const Call& call, core::compose::ReadOptions& options,
                                               const project::LocalFiles& files) {
  using Kind = core::compose::Node::Kind;
  if (call.has("build") && call.has("no-build"))
    return call.misused("-build and -no-build cannot be used together");
  project::Builds out;
  if (call.has("no-build")) out.what = project::Builds::Do::expect_pushed;
  out.quiet = call.has("quiet-build");
  const auto policy = call.text("pull");
  if (policy.empty() || policy == "policy") return out;
  if (policy != "always" && policy != "missing" && policy != "never")
    return call.misused("-pull takes always, missing or never");
  out.pull = policy == "always";
  TRY(const auto read, core::compose::read_project(options, files));
  for (const auto& service : read.root["services"].children) {
    if (!service["build"].is_null()) continue;
    auto* known = options.overrides.find(service.key);
    (known != nullptr ? *known : options.overrides.set(service.key, typed_value(Kind::map)))
        .set_text("pull_policy", policy);
  }
  return out;
}

}  // namespace cli::compose
