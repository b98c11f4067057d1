// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/follower.h"

#include <algorithm>
#include <format>

#include "cli/common/deployment_text.h"
#include "cli/common/job_health.h"
#include "cli/common/monitor.h"
#include "cli/common/progress.h"
#include "cli/features/compose/waiting.h"
#include "core/features/compose/decisions/verdict.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/requested_routes.h"

namespace cli::compose {
namespace {

using core::compose::Stage;
using core::compose::Verdict;
using core::compose::Wait;

// A node reports the end of a container that exits at once some 25 ms after its start.
constexpr core::Duration kEarlyExitAwaited = std::chrono::milliseconds(50);

// A server that is cut off or frozen refuses no request, so only a timeout shows it.
constexpr core::Duration kAnswerAwaited = std::chrono::seconds(10);

// False if the token may not read the setting.
bool is_scheduler_paused(const Call& call) {
  const auto reply = call.api.get("/v1/operator/scheduler/configuration");
  if (!reply.ok() || !reply->body.root().find("SchedulerConfig").present) return false;
  const auto setting = reply->body.root().find("SchedulerConfig").value.find("PauseEvalBroker");
  bool paused = false;
  return setting.present && core::decode(setting.value, paused).ok() && paused;
}

// Whether the request may succeed once the servers have restarted, or have elected a leader.
bool may_pass(const core::Error& error) {
  return error.code == core::Errc::unavailable || error.code == core::Errc::rejected;
}

class Follower {
 public:
  Follower(const Call& call, core::model::Job job, const Names& services, const Rollout& how)
      : call_(call), now_{std::move(job)}, services_(services), how_(how), report_(call.context.now()) {
    call_.api.use_timeout(kAnswerAwaited);
  }

  core::Result<int> follow(const std::string& evaluation) {
    const bool whole = std::ranges::all_of(
        now_.job.groups, [&](const auto& group) { return group.count == 0 || is_own(group); });
    monitored_ =
        !evaluation.empty() && whole && !how_.is_brief(call_) && !how_.until_started && !how_.deadline;
    if (!evaluation.empty()) TRY(await_scheduler(evaluation));
    const int code = evaluation.empty() || has_given_up() ? 0 : follow_evaluation(evaluation);
    if (code != 0 && !has_given_up() && !was_cut_off(code) && !may_get_room(code)) return code;
    if (code != 0) monitored_ = false;
    if (!has_given_up()) TRY(await_verdict(!evaluation.empty()));
    if (has_given_up()) return std::max(code, give_up());
    if (verdict_.kind == Verdict::Kind::succeeded)
      if (const auto ended = await_surplus(call_, now_, services_); !ended.ok() && !may_pass(ended.error()))
        return ended.error();
    return conclude();
  }

 private:
  bool is_own(const core::model::TaskGroup& group) const {
    return core::compose::has_service(group, services_);
  }
  bool has_given_up() const { return !remarks_.ending.empty(); }
  std::string see_why() const { return "see 'nomad why " + now_.job.id.text + "'"; }

  core::Result<int> conclude() const {
    if (verdict_.kind == Verdict::Kind::succeeded) return 0;
    if (verdict_.kind == Verdict::Kind::deployment_failed)
      return follow_deployment(call_.context, call_.api, now_.deployment->id.text, false);
    const auto service = "Service " + core::quoted(verdict_.service);
    if (verdict_.kind == Verdict::Kind::does_not_start)
      return core::Error{core::Errc::rejected, service + " does not start: " + verdict_.cause +
                                                   "\nThe cluster keeps trying; " + see_why()};
    if (verdict_.kind == Verdict::Kind::node_down) {
      call_.err(service + " waits for node " + verdict_.cause + ", which is down; " + see_why());
      return 2;
    }
    call_.err(service + " has failed; see 'nomad compose logs " + verdict_.service + "'");
    return 1;
  }

  // Prints why the wait has ended, and returns the exit code.
  int give_up() const {
    call_.err(remarks_.ending);
    if (remarks_.unplaced && health_ && health_->problem)
      call_.err(fitted(health_->problem->detail + ". " + health_->problem->remedy, call_.context.columns));
    call_.err("The change stays registered, and the cluster goes on with it when it can; " + see_why());
    return remarks_.unplaced ? 2 : 1;
  }

  // The monitor would wait for the evaluation in silence.
  core::Status await_scheduler(const std::string& id) {
    std::uint64_t index = 0;
    return poll_eagerly(kPollInterval, [&]() -> core::Result<bool> {
      const auto reply = call_.get("Error reading evaluation", "/v1/evaluation/" + path_id(id),
                                   {{"index", std::to_string(index)}, {"wait", "1s"}});
      if (!reply.ok()) return outlast(reply.error());
      index = reply->index;
      TRY(const auto eval,
          call_.shown<core::model::Evaluation>("Error reading evaluation", reply->body.root()));
      deployment_ = eval.deployment_id;
      if (eval.terminal()) return true;
      if (is_review_due())
        print_waits(call_, review({core::compose::scheduler_wait(is_scheduler_paused(call_))}));
      return has_ended();
    });
  }

  // Monitors the evaluation. With brief output, it is printed only if a placement has failed.
  int follow_evaluation(const std::string& id) {
    ProgressUi silent(call_.context.ui, true);
    const Context unseen{.ui = silent, .env = call_.context.env, .now = call_.context.now};
    if (how_.is_brief(call_))
      if (const int code = monitor(unseen, call_.api, id, {.deployment = false}); code != 2) return code;
    return monitor(call_.context, call_.api, id,
                   {.deployment = monitored_, .watch = [this] { return watch(); }});
  }

  std::optional<std::vector<std::string>> watch() {
    std::vector<std::string> lines;
    if (is_review_due() && read_progress().ok() && verdict_.kind == Verdict::Kind::waiting)
      lines = review(current_waits());
    return has_given_up() ? std::nullopt : std::optional(std::move(lines));
  }

  // The monitor ends at the first request that fails, although the deployment goes on.
  bool was_cut_off(int code) {
    using enum core::model::DeploymentStatus;
    if (code != 1) return false;
    if (const auto read = read_progress(); !read.ok()) return may_pass(read.error());
    if (!now_.deployment) return deployment_.empty();
    return now_.deployment->id == deployment_ && now_.deployment->status != failed &&
           now_.deployment->status != cancelled;
  }

  // A service that this version removes keeps its ports and its memory until its container has ended.
  bool may_get_room(int code) {
    return code == 2 && read_progress().ok() && std::ranges::any_of(now_.allocs, [&](const auto& alloc) {
             return now_.job.group(alloc.task_group) == nullptr &&
                    (!alloc.client_terminal() || alloc.modify_index >= now_.job.job_modify_index);
           });
  }

  void show(const core::model::TaskGroup& group, Stage stage) {
    if (monitored_ || std::exchange(shown_[group.name], stage) == stage) return;
    for (const auto& task : group.tasks)
      call_.out(std::format(" Service {}  {}", task.name, stage_word(stage)));
  }

  // Polls until there is a verdict. If the command only waits for the start, it checks once more after a
  // short delay, to catch containers that exit at once.
  core::Status await_verdict(bool new_version) {
    bool looks_again = new_version && how_.until_started;
    return poll_progress(kEarlyExitAwaited, [&]() -> core::Result<bool> {
      TRY(poll_eagerly(kPollInterval, [this] { return has_arrived(); }));
      return has_given_up() || verdict_.kind != Verdict::Kind::succeeded ||
             !std::exchange(looks_again, false);
    });
  }

  core::Status read_progress() {
    TRY(now_, progress_of(call_, now_.job));
    verdict_ = judge_services(now_, services_, how_.until_started);
    return core::ok_status();
  }

  core::Result<bool> has_arrived() {
    if (const auto read = read_progress(); !read.ok()) return outlast(read.error());
    for (const auto& group : now_.job.groups)
      if (is_own(group)) show(group, now_.stage(group));
    if (verdict_.kind != Verdict::Kind::waiting) return true;
    if (is_review_due()) print_waits(call_, review(current_waits()));
    return has_ended();
  }

  core::Result<bool> has_ended() const {
    if (!has_given_up() && how_.deadline && call_.context.now() > *how_.deadline)
      return core::Error{
          core::Errc::timeout,
          "The services are not healthy after -wait-timeout. The deployment goes on; " + see_why()};
    return has_given_up();
  }

  // Waits for servers that do not answer. Returns whether the wait has ended.
  core::Result<bool> outlast(const core::Error& error) {
    if (!may_pass(error)) return error;
    if (is_review_due()) print_waits(call_, review({core::compose::servers_wait(error.detail)}));
    return has_ended();
  }

  std::vector<Wait> current_waits() {
    auto evals = call_.read<std::vector<core::model::Evaluation>>(
        "Error querying evaluations", "/v1/job/" + path_id(now_.job.id.text) + "/evaluations");
    if (!evals.ok() && may_pass(evals.error())) return {core::compose::servers_wait(evals.error().detail)};
    core::compose::Circumstances around{call_.context.now()};
    if (evals.ok()) around.evals = std::move(*evals);
    health_ = health_of(call_.api, key(now_.job));
    if (health_) around.causes = health_->causes;
    around.scheduler_paused =
        std::ranges::any_of(around.evals, [](const auto& eval) { return !eval.terminal(); }) &&
        is_scheduler_paused(call_);
    if (core::ingress::asks_for_ingress(now_.job))
      if (const auto report = call_.read<core::ingress::JobReport>(
              "Error querying the ingress", "/v1/job/" + path_id(now_.job.id.text) + "/ingress");
          report.ok())
        around.checking.insert(report->checking.begin(), report->checking.end());
    return waits_of(now_, around, services_, how_.until_started);
  }

  bool is_review_due() const { return report_.is_due(call_.context.now()); }
  // Returns the lines to print.
  std::vector<std::string> review(const std::vector<Wait>& waits) {
    remarks_ = report_.review(waits, call_.context.now());
    return remarks_.lines;
  }

  Call call_;
  core::compose::Progress now_;
  const Names& services_;
  const Rollout& how_;
  std::map<std::string, std::optional<Stage>> shown_;
  Verdict verdict_;
  core::DeploymentId deployment_;  // of the evaluation
  core::compose::WaitReport report_;
  core::compose::WaitReport::Remarks remarks_;
  std::optional<core::health::Verdict> health_;
  bool monitored_ = false;  // the deployment is shown as for any job
};

}  // namespace

core::Result<int> follow_services(const Call& call, const std::string& project, const Names& services,
                                  const Rollout& how, const std::string& evaluation) {
  TRY(auto job, registered_job(call, project));
  if (!job || job->stop) return core::Error{core::Errc::conflict, "The project was stopped meanwhile"};
  return Follower(call, std::move(*job), services, how).follow(evaluation);
}

}  // namespace cli::compose
