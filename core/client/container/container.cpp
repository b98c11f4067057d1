// SPDX-License-Identifier: MPL-2.0
#include "core/client/container/container.h"

#include <format>

#include "core/client/container/engine_trouble.h"

namespace core::client::container {
namespace {

constexpr Duration kEngineRetry = 1s;
constexpr Duration kEngineStartTimeout = 2min;  // for an engine that is away when a task starts
constexpr Duration kShutdownCheckDelay = 2s;
constexpr Duration kForceInterval = 5s;
constexpr int kNameConflictsMax = 5;
constexpr std::int64_t kSigkill = 9, kSigterm = 15;

ExitResult exit_result(const ContainerState& exited) {
  ExitResult result{.exit_code = exited.exit_code, .oom_killed = exited.oom_killed, .error = exited.error};
  if (result.error.empty() && exited.oom_killed)
    result.error = "OOM Killed";
  else if (result.error.empty() && exited.exit_code != 0)
    result.error = std::format("Docker container exited with non-zero exit code: {}", exited.exit_code);
  return result;
}

}  // namespace

Container::Output Container::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  if (!waits_.take_due(now.at).empty()) enter(State(state_));
  // SIGKILL is repeated, because the engine may have been away.
  if (force_at_ && *force_at_ <= now.at) {
    outbox_.call(Signal{id_, "SIGKILL"});
    force_at_ = now.at + kForceInterval;
  }
  ASSERT(finished() == waits_.empty());
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

// Sets the state and makes its call.
void Container::enter(State state) {
  state_ = std::move(state);
  created_ |= std::holds_alternative<Creating>(state_);
  waits_.call(0, std::visit(Overloaded{
                                [](const FetchingImage&) -> Request { return FetchImage{}; },
                                [&](const Finding&) -> Request { return Inspect{spec_.name}; },
                                [&](const HaltingLeftover&) -> Request { return Halt{spec_.name}; },
                                [](const JoiningNetwork&) -> Request { return JoinNetwork{}; },
                                [&](const Creating&) -> Request { return Create{image_}; },
                                [&](const Reusing&) -> Request {
                                  return Reuse{id_, inspection_.state};
                                },
                                [&](const RemovingLeftover&) -> Request { return Remove{spec_.name}; },
                                [&](const Starting&) -> Request { return Start{id_}; },
                                [&](const Inspecting&) -> Request { return Inspect{id_}; },
                                [&](const Waiting&) -> Request { return Wait{id_}; },
                                [](const ConfirmingExit&) -> Request { return Ping{}; },
                                [](const ReadingExit&) -> Request { return ReadExit{}; },
                                [](const RecordingExit& next) -> Request { return RecordExit{next.result}; },
                                [](const DrainingLogs&) -> Request { return DrainLogs{}; },
                                [&](const Removing&) { return reused_ ? Request(Halt{id_}) : Remove{id_}; },
                                [](const Finished&) -> Request { UNREACHABLE(); },
                            },
                            state_));
}

void Container::enter_after(Duration delay, State state) {
  state_ = std::move(state);
  waits_.until(0, now_.at + delay);
}

// ---- the client's orders -------------------------------------------------------------------------

void Container::on(const StartAsked&) { enter(FetchingImage{}); }

// Without a handle the agent died while it started the task, and the container is looked for by its name.
void Container::on(const AttachAsked& in) {
  life_ = Life::attaching;
  reused_ = spec_.kept;
  started_before_ = in.started_before;
  const auto saved = from_json<Handle>(in.handle.given() ? in.handle.text : "{}");
  if (saved.ok() && !saved->container.empty()) {
    saved_ = true;
    id_ = saved->container;
    image_ = {saved->image, saved->image_name, saved->fetched};
    cut_off_ = !saved->boot.empty() && saved->boot != spec_.boot &&
               in.ended_before_shutdown.find(saved->boot + " " + id_ + "\n") == std::string::npos;
    engine_was_away_ = cut_off_;
    out_.uses_image = *saved;
  }
  enter(Inspecting{});
}

void Container::on(const KillAsked& in) {
  if (life_ == Life::ending) return;
  kill_ = in;
  if (life_ != Life::running) return;
  const auto& created = inspection_.config.stop_signal;
  outbox_.call(Signal{id_, in.signal != 0    ? std::to_string(in.signal)
                           : created.empty() ? "SIGTERM"
                                             : created});
  force_at_ = now_.at + in.grace;
}

// A request that is cancelled may have reached the engine all the same.
void Container::on(const AbortStart&) {
  if (life_ != Life::starting) return;
  const TaskStartFailed report{spec_.task, spec_.run, {Errc::unavailable, "the start was cancelled"}};
  created_ || reused_ ? remove_and_report(report, id_ != spec_.name) : finish(report);
}

// ---- replies -------------------------------------------------------------------------------------

void Container::on(const Replied& in) {
  if (!waits_.take_caller(in.call)) return;
  const auto status = in.result.ok() ? ok_status() : Status(in.result.error());
  std::visit(
      Overloaded{
          [&](const FetchingImage& state) {
            // The image may not be published yet, and proxies answer 404 too: the restart policy
            // decides.
            if (!status.ok() && status.error().code == Errc::not_found)
              return finish(start_failure({Errc::unavailable, status.error().detail}));
            if (auto event = status.ok() ? std::nullopt : pull_failure_event(status.error(), now_.wall))
              return finish(
                  TaskStartFailed{spec_.task, spec_.run, status.error(), false, false, std::move(event)});
            if (!status.ok()) return retry_start(state, status.error());
            image_ = in.as<Image>().value();
            spec_.kept ? enter(Finding{}) : enter(JoiningNetwork{});
          },
          [&](const Finding&) { on_found(in.as<Inspection>()); },
          [&](const HaltingLeftover&) { enter_after(50ms * name_conflicts_, Finding{}); },
          [&](const JoiningNetwork& state) {
            if (!status.ok()) return retry_start(state, status.error());
            reused_ ? enter(Reusing{}) : enter(Creating{});
          },
          [&](const Reusing&) { on_reused(status); },
          [&](const Creating&) { on_created(in.as<std::string>()); },
          [&](const RemovingLeftover&) { enter_after(50ms * name_conflicts_, Creating{}); },
          [&](const Starting&) {
            if (status.ok() || is_lost(status.error())) return enter(Inspecting{});
            remove_and_report(start_failure(start_error(status.error())), false);
          },
          [&](const Inspecting&) { on_inspected(in.as<Inspection>()); },
          [&](const Waiting&) {
            if (status.ok() || status.error().code == Errc::not_found) return enter(Inspecting{});
            engine_was_away_ |= is_lost(status.error());
            enter_after(kEngineRetry, Inspecting{});
          },
          [&](const ConfirmingExit& state) {
            if (status.ok()) return on_exited(state.exited);
            engine_was_away_ = true;
            enter_after(kEngineRetry, Inspecting{});
          },
          [&](const ReadingExit&) {
            if (status.ok()) return end(in.as<ExitResult>().value());
            if (!saved_) return finish(TaskNeverStarted{spec_.task, spec_.run});
            finish(
                TaskLost{spec_.task, spec_.run, {Errc::not_found, "the task's container no longer exists"}});
          },
          [&](const RecordingExit& state) {
            if (!status.ok())
              LOG(log_, warn, "cannot record how a container ended", {"container", id_},
                  {"error", status.error()});
            enter(DrainingLogs{state.result});
          },
          [&](const DrainingLogs& state) {
            const TaskExited report{spec_.task, spec_.run, state.result};
            spec_.remove && !spec_.kept ? remove_and_report(report, false) : finish(report);
          },
          [&](const Removing& state) { on_removed(state, status); },
          [](const Finished&) { UNREACHABLE(); },
      },
      State(state_));
}

// While the engine restarts, a start waits instead of failing, so that it does not use up the task's
// restarts.
void Container::retry_start(State state, const Error& error) {
  if (error.code != Errc::unavailable || (engine_deadline_ && now_.at >= *engine_deadline_))
    return finish(start_failure(error));
  enter_after(kEngineRetry, std::move(state));
  if (engine_deadline_) return;
  engine_deadline_ = now_.at + kEngineStartTimeout;
  out_.to_client.push_back(
      TaskRemark{spec_.task, "Driver", "Waiting for the container engine, which does not answer"});
}

void Container::on_found(const Result<Inspection>& found) {
  if (!found.ok() && found.error().code != Errc::not_found) return retry_start(Finding{}, found.error());
  if (found.ok() && found->state.running) {
    if (++name_conflicts_ <= kNameConflictsMax) return enter(HaltingLeftover{});
    return finish(start_failure({Errc::unavailable, std::format("the container {} still runs", spec_.name)}));
  }
  reused_ = found.ok() && found->state.status != "removing" && found->state.status != "dead";
  started_before_ = reused_ ? found->state.started_at : "";
  if (reused_) {
    inspection_ = *found;
    id_ = found->id;
  }
  enter(JoiningNetwork{});
}

void Container::on_reused(const Status& status) {
  if (status.ok()) {
    out_.uses_image = handle();
    return enter(Starting{});
  }
  if (status.error().code != Errc::conflict) return finish(start_failure(status.error()));
  out_.to_client.push_back(
      TaskRemark{spec_.task, "Driver",
                 "Gets a new container, without the files of the old one: " + status.error().detail});
  reused_ = false;
  started_before_ = "";
  id_ = spec_.name;
  enter(Creating{});
}

// In this run. A kept container has the labels of its first.
bool Container::has_begun(const Inspection& found) const {
  if (found.state.never_began()) return false;
  if (saved_) return true;
  if (spec_.kept) return started_before_ && found.state.started_at != *started_before_;
  const auto run = found.config.labels.find(kRunLabel);
  return life_ == Life::starting ||
         (run != found.config.labels.end() && run->second == std::to_string(spec_.run));
}

// The name is taken by a container that an agent has left, or by a Create whose answer was lost.
void Container::on_created(const Result<std::string>& id) {
  if (id.ok()) {
    id_ = *id;
    out_.uses_image = handle();
    return enter(Starting{});
  }
  // Errc::not_found: the image was removed meanwhile, and the next start fetches it again.
  if (id.error().code == Errc::not_found)
    return finish(start_failure({Errc::unavailable, id.error().detail}));
  if (id.error().code != Errc::conflict) return retry_start(Creating{}, id.error());
  if (++name_conflicts_ <= kNameConflictsMax) return enter(RemovingLeftover{});
  finish(start_failure({Errc::rejected, std::format("a container named {} cannot be removed", spec_.name)}));
}

void Container::on_inspected(const Result<Inspection>& found) {
  if (!found.ok() && found.error().code == Errc::not_found) return on_gone();
  if (!found.ok()) {
    engine_was_away_ = true;
    return enter_after(kEngineRetry, Inspecting{});
  }
  id_ = found->id;
  const auto& state = found->state;
  // The Start of the earlier agent may still be under way.
  if (life_ == Life::attaching && !has_begun(*found))
    return remove_and_report(TaskNeverStarted{spec_.task, spec_.run}, true);
  if (life_ == Life::starting && !has_begun(*found)) return enter(Starting{});  // the request was lost
  // A container that has ended before it was seen running is reported as started first.
  if (state.running || life_ == Life::starting) return on_running(*found);
  if (life_ == Life::attaching) out_.ended_unseen = *found;
  if (engine_was_away_ || kill_ || state.exit_code == 0) return on_exited(state);
  // An engine that shuts down stops its containers, and answers until they have ended. So the exit is the
  // task's own only if the engine is still there afterwards.
  const bool killed =
      !state.oom_killed && (state.exit_code == 128 + kSigkill || state.exit_code == 128 + kSigterm);
  enter_after(killed ? kShutdownCheckDelay : Duration::zero(), ConfirmingExit{state});
}

void Container::on_running(const Inspection& found) {
  inspection_ = found;
  if (found.state.running) engine_was_away_ = cut_off_ = false;
  enter(Waiting{});
  const auto before = std::exchange(life_, Life::running);
  if (before == Life::running) return;
  out_.began_to_run = true;
  if (kill_) on(KillAsked(*kill_));
  const json::Raw saved{to_json(handle())};
  if (before == Life::starting) return out_.to_client.push_back(TaskStarted{spec_.task, spec_.run, saved});
  out_.to_client.push_back(TaskAttached{spec_.task, spec_.run, saved});
}

// Many programs exit with 0 on their stop signal. But if only the engine was away, the container may have run
// on to its end.
void Container::on_exited(const ContainerState& exited) {
  auto result = exit_result(exited);
  result.interrupted = !force_at_ && (cut_off_ || (engine_was_away_ && result.exit_code != 0));
  end(std::move(result));
}

void Container::on_gone() {
  if (life_ == Life::starting)
    return finish(start_failure({Errc::unavailable, "the container was removed before it started"}));
  if (life_ == Life::attaching) return enter(ReadingExit{});
  end({.exit_code = 128 + kSigkill,
       .signal = kSigkill,
       .error = "the container was removed by another program",
       .interrupted = !force_at_});
}

// ---- the end -------------------------------------------------------------------------------------

// The exit is reported once the output is written, and the container's name and ports are free again.
void Container::end(ExitResult result) {
  life_ = Life::ending;
  force_at_.reset();
  enter(RecordingExit{std::move(result)});
}

void Container::remove_and_report(client::Input report, bool may_run) {
  life_ = Life::ending;
  enter(Removing{std::move(report), may_run});
}

// A container that has ended and stays behind is removed by the next start, or as a dangling one.
void Container::on_removed(const Removing& state, const Status& status) {
  if (status.ok() || status.error().code == Errc::not_found) return finish(state.report);
  if (state.may_run && is_lost(status.error())) return enter_after(kEngineRetry, state);
  LOG(log_, warn, "cannot remove a container", {"container", id_}, {"error", status.error()});
  finish(state.report);
}

void Container::finish(client::Input report) {
  life_ = Life::ending;
  force_at_.reset();
  waits_.clear(0);
  state_ = Finished{};
  out_.to_client.push_back(std::move(report));
}

TaskStartFailed Container::start_failure(const Error& error) const {
  return {spec_.task, spec_.run, error, error.code == Errc::invalid, may_help_again(error)};
}

}  // namespace core::client::container
