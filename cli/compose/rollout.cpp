// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "cli/common/attachments.h"
#include "cli/common/deployment_text.h"
#include "cli/common/monitor.h"
#include "cli/common/progress.h"
#include "cli/compose/up.h"
#include "cli/job/plan_text.h"
#include "cli/job/run_wait.h"
#include "core/compose/job/update.h"
#include "core/model/alloc/task_end.h"

namespace cli::compose {
namespace {

using core::model::Deployment;
using core::model::Job;

struct Planned {
  std::optional<core::model::JobDiff> diff;
  std::map<std::string, core::model::AllocMetric> failed;
  std::map<std::string, std::vector<std::string>> remedies;
  core::Index job_modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Diff", &Planned::diff);
    visit("FailedTGAllocs", &Planned::failed);
    visit("Remedies", &Planned::remedies);
    visit("JobModifyIndex", &Planned::job_modify_index);
  }
};

core::json::Writer request_for(const ReadJob& file) {
  core::json::Writer w;
  w.begin_object();
  w.key("Job");
  w.raw(core::model::job_to_api(file.job));
  write_attachments(w, file.attached);
  return w;
}

core::Result<Reply> plan_of(const Call& call, const ReadJob& file) {
  auto w = request_for(file);
  w.key("Diff");
  w.boolean(true);
  w.end_object();
  return call.put("Error during plan", "/v1/job/" + path_id(file.job.id.text) + "/plan", w.take());
}

// A lack of room may pass, also through the update itself. A node that does not suit will not.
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

// Follows a version of the job until it runs.
class Follower {
 public:
  Follower(const Call& call, const std::string& job, const Rollout& how)
      : call_(call), job_(job), how_(how) {}

  core::Result<int> follow(const std::string& evaluation) const {
    const bool by_itself = how_.until_started || how_.deadline;
    int code = 0;
    if (!evaluation.empty()) code = monitor(call_.context, call_.api, evaluation, {.deployment = !by_itself});
    if (code != 0) return code;
    if (by_itself) TRY(poll_progress(kPollInterval, [this] { return has_arrived(); }));
    TRY(const auto deployment, current_deployment());
    if (!deployment || deployment->status == core::model::DeploymentStatus::successful) return 0;
    if (deployment->active() && how_.until_started) return 0;
    return follow_deployment(call_.context, call_.api, deployment->id.text, false);
  }

  core::Index version;  // the job's modify index

 private:
  core::Result<std::optional<Deployment>> current_deployment() const {
    TRY(auto all,
        call_.newest<Deployment>("Error querying deployments", "/v1/job/" + path_id(job_) + "/deployments"));
    for (auto& deployment : all)
      if (deployment.job_spec_modify_index == version) return std::optional(std::move(deployment));
    return std::optional<Deployment>();
  }

  core::Result<bool> has_arrived() const {
    TRY(const auto deployment, current_deployment());
    if (deployment && !deployment->active()) return true;
    if (how_.deadline && call_.context.now() > *how_.deadline)
      return core::Error{
          core::Errc::timeout,
          "The services are not healthy after -wait-timeout. The deployment goes on; see 'nomad why " + job_ +
              "'"};
    if (deployment && !how_.until_started) return false;
    TRY(const auto containers, containers_of(call_, job_));
    bool started = !deployment ||
                   std::all_of(deployment->groups.begin(), deployment->groups.end(), [](const auto& group) {
                     return group.second.placed_allocs >= group.second.desired_total;
                   });
    for (const auto& container : containers) {
      if (container.has_started() || container.alloc.server_terminal()) continue;
      if (container.alloc.modify_index >= version && (container.task.restarts > 0 || container.task.failed))
        return core::Error{core::Errc::rejected,
                           "Service " + core::quoted(container.service) +
                               " does not start: " + core::model::end_of(container.task) +
                               "\nThe cluster keeps trying; see 'nomad why " + job_ + "'"};
      started = started && container.alloc.client_terminal();
    }
    return started;
  }

  const Call& call_;
  const std::string& job_;
  const Rollout& how_;
};

Names selected_services(const core::compose::Project& project) {
  Names out;
  for (const auto& service : project.root["services"].children) out.insert(service.key);
  return out;
}

// The job that a command would make of one registered version.
struct Proposal {
  core::compose::Project project;
  Names selected = {}, updated = {};
  ReadJob file = {};
  core::Index base = {};  // the modify index of that version
  bool runs = false;
};

core::Result<Proposal> propose(const Call& call, core::compose::ReadOptions options,
                               const project::LocalFiles& files, const Rollout& how) {
  TRY(auto read, core::compose::read_project(options, files));
  Proposal out{std::move(read)};
  out.updated = out.selected = selected_services(out.project);
  if (out.selected.empty())
    return core::invalid("no service selected: the project has none, or none of their profiles is active");
  TRY(const auto registered, registered_job(call, out.project.name));
  if (registered) out.base = registered->job_modify_index;
  out.runs = registered && !registered->stop;
  if (out.runs && !is_from_compose(*registered)) return foreign_job(out.project.name);

  // The job is one, so it has to be made with the services that run and were not selected.
  options.services.assign(out.selected.begin(), out.selected.end());
  for (const auto& name : out.runs ? services_of(*registered) : Names()) {
    if (out.project.inactive.find(name) != nullptr) options.services.push_back(name);
    if (how.keep_running) out.updated.erase(name);
  }
  if (options.services.size() > out.selected.size()) {
    options.keep = core::compose::ReadOptions::Keep::named;
    TRY(out.project, core::compose::read_project(options, files));
  }
  TRY(auto translation, project::job_of(call, out.project, true));
  if (out.runs)
    TRY(core::compose::merge_update(*registered, {out.updated, how.recreate, how.remove_orphans},
                                    translation));
  out.file = project::as_job_file(call, std::move(translation));
  return out;
}

// Unset: the job is no longer at the proposal's base.
core::Result<std::optional<RolledOut>> carry_out(const Call& call, const Proposal& proposal,
                                                 const Rollout& how) {
  std::optional<RolledOut> overtaken;
  RolledOut out{.project = proposal.project.name, .services = proposal.selected, .index = {}};
  TRY(const auto answer, plan_of(call, proposal.file));
  TRY(const auto plan, call.shown<Planned>("Error during plan", answer.body.root()));
  if (plan.job_modify_index != proposal.base) return overtaken;
  Follower follower(call, out.project, how);
  std::string evaluation;
  if (proposal.runs && plan.diff && plan.diff->type == core::model::DiffType::none) {
    call.say("==> Project " + core::quoted(out.project) + " is up to date: no changes, nothing to do");
    follower.version = plan.job_modify_index;
    if (how.dry_run) return std::optional(out);
    if (!plan.failed.empty()) {
      call.err("Some containers are still not placed; see 'nomad why " + out.project + "'");
      out.code = 2;
      return std::optional(out);
    }
  } else {
    call.say("==> Plan for project " + core::quoted(out.project));
    TRY(auto changes, diff_text(answer.body.root().find("Diff").value, false));
    print_coloured(call, changes.trim().add("\n\n"));
    TRY(refuse_unplaceable(proposal.project, plan));
    if (how.dry_run) return std::optional(out);
    auto submitted = submit(call, proposal.file, proposal.base);
    if (!submitted.ok())
      if (const auto now = registered_job(call, out.project);
          now.ok() && *now && (*now)->job_modify_index != proposal.base)
        return overtaken;
    TRY(const auto reply, std::move(submitted));
    if (const auto found = reply.body.root().find("Warnings");
        found.present && found.value.kind() == core::json::Kind::string && !found.value.string().empty())
      call.err(fitted("Job Warnings:\n" + std::string(found.value.string()), call.context.columns));
    TRY(const auto registration, call.shown<Registration>("Error submitting job", reply.body.root()));
    TRY(evaluation, call.evaluation("Error submitting job", reply));
    follower.version = out.index = registration.version;
  }
  TRY(out.code, follower.follow(evaluation));
  if (out.code == 1 && evaluation.empty())
    call.err("To try this version again: nomad compose up --force-recreate");
  return std::optional(out);
}

}  // namespace

core::Status check_placement(const Call& call, const core::compose::Project& project, const ReadJob& file) {
  TRY(const auto reply, plan_of(call, file));
  TRY(const auto plan, call.shown<Planned>("Error during plan", reply.body.root()));
  return refuse_unplaceable(project, plan);
}

core::Result<Reply> submit(const Call& call, const ReadJob& file, core::Index expected) {
  auto w = request_for(file);
  if (!file.submission.source.empty() && file.submission.size() <= core::limits::kSubmissionBytesMax) {
    w.key("Submission");
    core::encode(w, file.submission);
  }
  w.key("EnforceIndex");
  w.boolean(true);
  w.key("JobModifyIndex");
  w.uint64(expected.value);
  w.end_object();
  return call.put("Error submitting job", "/v1/jobs", w.take());
}

core::Result<RolledOut> roll_out(Call& call, const core::compose::ReadOptions& options,
                                 const project::LocalFiles& files, Rollout how) {
  constexpr int kTries = 5;
  TRY(auto proposal, propose(call, options, files, how));
  print_warnings(call, proposal.file.warnings);
  how.builds.services.assign(proposal.updated.begin(), proposal.updated.end());
  // A push changes what an image's name means, so refusals come first.
  if (std::ranges::any_of(proposal.project.root["services"].children,
                          [](const auto& service) { return !service["build"].is_null(); }))
    TRY(check_placement(call, proposal.project, proposal.file));
  if (!proposal.updated.empty()) TRY(project::provide_images(call, proposal.project, how.builds));
  for (int tries = 0; tries < kTries; ++tries) {
    TRY(auto done, carry_out(call, proposal, how));
    if (done) return std::move(*done);
    call.say("==> The project has changed meanwhile; planning again");
    TRY(proposal, propose(call, options, files, how));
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
