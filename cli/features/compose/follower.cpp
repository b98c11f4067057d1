// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/follower.h"

#include <fmt/format.h>
#include <algorithm>

#include "cli/common/deployment_text.h"
#include "cli/common/monitor.h"
#include "cli/common/progress.h"
#include "core/features/compose/decisions/verdict.h"

namespace cli::compose {
namespace {

using core::compose::Stage;
using core::compose::Verdict;

// A node reports the end of a container that exits at once some 25 ms after its start.
constexpr core::Duration kEarlyExitAwaited = std::chrono::milliseconds(50);

class Follower {
 public:
  Follower(const Call& call, core::model::Job job, const Names& services, const Rollout& how)
      : call_(call), now_{std::move(job)}, services_(services), how_(how) {}

  core::Result<int> follow(const std::string& evaluation) {
    const bool whole = std::ranges::all_of(
        now_.job.groups, [&](const auto& group) { return group.count == 0 || is_own(group); });
    monitored_ =
        !evaluation.empty() && whole && !how_.is_brief(call_) && !how_.until_started && !how_.deadline;
    if (const int code = evaluation.empty() ? 0 : follow_evaluation(evaluation); code != 0) return code;
    TRY(await_verdict(!evaluation.empty()));
    if (verdict_.kind == Verdict::Kind::succeeded) return 0;
    if (verdict_.kind == Verdict::Kind::deployment_failed)
      return follow_deployment(call_.context, call_.api, now_.deployment->id.text, false);
    const auto service = "Service " + core::quoted(verdict_.service);
    if (verdict_.kind == Verdict::Kind::does_not_start)
      return core::Error{core::Errc::rejected, service + " does not start: " + verdict_.cause +
                                                   "\nThe cluster keeps trying; see 'nomad why " +
                                                   now_.job.id.text + "'"};
    call_.err(service + " has failed; see 'nomad compose logs " + verdict_.service + "'");
    return 1;
  }

 private:
  bool is_own(const core::model::TaskGroup& group) const {
    return core::compose::has_service(group, services_);
  }

  // Monitors the evaluation. With brief output, it is printed only if a placement has failed.
  int follow_evaluation(const std::string& id) const {
    ProgressUi silent(call_.context.ui, true);
    const Context unseen{.ui = silent, .env = call_.context.env, .now = call_.context.now};
    if (how_.is_brief(call_))
      if (const int code = monitor(unseen, call_.api, id, {.deployment = false}); code != 2) return code;
    return monitor(call_.context, call_.api, id, {.deployment = monitored_});
  }

  void show(const core::model::TaskGroup& group, Stage stage) {
    if (monitored_ || std::exchange(shown_[group.name], stage) == stage) return;
    for (const auto& task : group.tasks)
      call_.out(fmt::format(" Service {}  {}", task.name, stage_word(stage)));
  }

  // Polls until there is a verdict. If the command only waits for the start, it checks once more after a
  // short delay, to catch containers that exit at once.
  core::Status await_verdict(bool new_version) {
    bool looks_again = new_version && how_.until_started;
    return poll_progress(kEarlyExitAwaited, [&]() -> core::Result<bool> {
      TRY(poll_eagerly(kPollInterval, [this] { return has_arrived(); }));
      return verdict_.kind != Verdict::Kind::succeeded || !std::exchange(looks_again, false);
    });
  }

  core::Result<bool> has_arrived() {
    TRY(now_, progress_of(call_, now_.job));
    for (const auto& group : now_.job.groups)
      if (is_own(group)) show(group, now_.stage(group));
    verdict_ = judge_services(now_, services_, how_.until_started);
    if (verdict_.kind != Verdict::Kind::waiting) return true;
    if (how_.deadline && call_.context.now() > *how_.deadline)
      return core::Error{
          core::Errc::timeout,
          "The services are not healthy after -wait-timeout. The deployment goes on; see 'nomad why " +
              now_.job.id.text + "'"};
    return false;
  }

  const Call& call_;
  core::compose::Progress now_;
  const Names& services_;
  const Rollout& how_;
  std::map<std::string, std::optional<Stage>> shown_;
  Verdict verdict_;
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
