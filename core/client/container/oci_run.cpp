// SPDX-License-Identifier: MPL-2.0
#include "core/client/container/oci_run.h"

#include "core/client/container/engine_trouble.h"

namespace core::client::container {

OciRun::Output OciRun::step(const Input& input, Now now) {
  wall_ = now.wall;
  std::visit([this](const auto& in) { on(in); }, input);
  if (stage_ == Stage::supervised) out_.kill = std::exchange(kill_, std::nullopt);
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

void OciRun::call(Stage stage, Request request) {
  stage_ = stage;
  waits_.call(0, request);
}

void OciRun::on(const StartAsked&) { call(Stage::fetching, Request::fetch_image); }

void OciRun::on(const AttachAsked&) {
  stage_ = Stage::supervised;
  out_.attach = true;
}

void OciRun::on(const KillAsked& in) { kill_ = in; }

void OciRun::on(const AbortStart&) {
  if (stage_ == Stage::fetching || stage_ == Stage::preparing)
    fail({Errc::unavailable, "the start was cancelled"}, false);
}

void OciRun::on(const SupervisorEvent& in) {
  if (stage_ != Stage::supervised) return;
  if (const auto* exited = std::get_if<TaskExited>(&in.report)) {
    // As with an engine, also if the container's first process has outlived the kill.
    auto report = *exited;
    if (report.result.oom_killed && report.result.error.empty()) report.result.error = "OOM Killed";
    return end(std::move(report));
  }
  if (!std::holds_alternative<TaskStarted>(in.report) && !std::holds_alternative<TaskAttached>(in.report))
    return end(in.report);
  out_.began_to_run = began_ = true;
  out_.to_client.push_back(in.report);
}

void OciRun::on(const Replied& in) {
  if (!waits_.take_caller(in.call)) return;
  if (stage_ == Stage::releasing) {  // a failed release is retried without the task
    stage_ = Stage::finished;
    return out_.to_client.push_back(std::move(*last_));
  }
  if (!in.result.ok() && stage_ == Stage::fetching)
    return end(TaskStartFailed{task_, run_, in.result.error(), false, may_pull_again(in.result.error()),
                               pull_failure_event(in.result.error(), wall_)});
  if (!in.result.ok()) return fail(in.result.error(), may_help_again(in.result.error()));
  if (stage_ == Stage::fetching) return call(Stage::preparing, Request::prepare);
  stage_ = Stage::supervised;
  out_.launch = true;
}

void OciRun::fail(const Error& error, bool recoverable) {
  end(TaskStartFailed{task_, run_, error, false, recoverable});
}

void OciRun::end(client::Input report) {
  last_ = std::move(report);
  call(Stage::releasing, Request::release);
}

}  // namespace core::client::container
