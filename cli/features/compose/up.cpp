// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/up.h"

#include <unistd.h>
#include <algorithm>

#include "cli/common/log_stream.h"
#include "cli/features/compose/logs.h"
#include "cli/features/compose/ps.h"
#include "cli/features/compose/release_check.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/ingress/job_urls.h"
#include "core/features/ingress/requested_routes.h"

namespace cli::compose {
namespace {

constexpr core::Duration kLastLinesAwaited = std::chrono::seconds(10);

bool aborts(const Call& call) {
  return call.has("abort-on-container-exit") || call.has("abort-on-container-failure") ||
         call.has("exit-code-from");
}

bool attaches(const Call& call) {
  return aborts(call) || call.has("attach") || call.has("attach-dependencies") || call.has("no-attach");
}

core::Status show_result(const Call& call, const std::string& project) {
  call.out("");
  TRY(const auto job, registered_job(call, project));
  if (!job) return core::ok_status();
  TRY(show_containers(call, *job));
  auto urls = job_urls(call, *job);
  // The servers do not look at Traefik's labels while the ingress is off.
  if (urls.empty())
    for (const auto& url : core::ingress::urls_of(*job))
      urls.push_back(url + " (not served yet: see 'nomad ingress status')");
  if (!urls.empty()) call.out("");
  for (const auto& url : urls) call.out("URL: " + url);
  return core::ok_status();
}

// Prints the services' output until the user ends the command, or until a container's exit ends the project.
class Attached {
 public:
  Attached(const Call& call, const RolledOut& done)
      : call_(call), done_(done), printer_(call, shown_services(call, done)) {}

  core::Result<int> follow() {
    // A container that fails also fails the deployment, but its exit code is what was asked for.
    if (done_.code != 0) TRY(look());
    if (done_.code != 0 && !exited_) return done_.code;
    Api::Parameters parameters{{"follow", "true"}};
    if (done_.index.value > 0) parameters.emplace_back("from_index", to_string(done_.index));
    const auto streamed = stream_job_logs(call_.api, done_.project, std::move(parameters),
                                          [this](const core::logs::Line& line) { return take(line); });
    if (!streamed.ok()) return core::within("Error reading logs", streamed.error());
    TRY(status_);
    if (!exited_) return aborts(call_) ? 1 : 0;
    call_.err("==> " + exited_->service + "-" + std::to_string(exited_->number) +
              " has exited; stopping the project");
    TRY(auto job, registered_job(call_, done_.project));
    TRY(stop_project(call_,
                     {done_.project, {}, std::move(job), {.doubtful_orphans = done_.doubtful_orphans}}));
    return exited_->exit_code().value_or(1);
  }

 private:
  static Names shown_services(const Call& call, const RolledOut& done) {
    auto out =
        call.has("attach") ? Names(call.all("attach").begin(), call.all("attach").end()) : done.services;
    for (const auto& name : call.all("no-attach")) out.erase(name);
    return out;
  }

  // Prints a line, and returns false to end the stream. After a container's exit, the stream continues until
  // its last line has arrived, or for at most kLastLinesAwaited.
  bool take(const core::logs::Line& line) {
    if (!printer_.take(line)) return false;
    if (line.event == core::logs::kEnded) ended_.insert(line.alloc);
    if (!aborts(call_) || (exited_ && !line.alloc.empty())) return true;
    if (exited_)
      return !ended_.contains(exited_->alloc.id.text) && call_.context.now() - looked_ < kLastLinesAwaited;
    if (call_.context.now() - looked_ < kPollInterval) return true;
    status_ = look();
    return status_.ok();
  }

  core::Status look() {
    TRY(auto containers, containers_of(call_, done_.project));
    looked_ = call_.context.now();
    for (auto& container : containers) {
      if (container.state() != Container::State::exited || !done_.services.contains(container.service))
        continue;
      if (call_.has("exit-code-from")
              ? container.service == call_.text("exit-code-from") || container.task.failed
              : call_.has("abort-on-container-exit") || container.exit_code() != 0)
        exited_ = std::move(container);
    }
    return core::ok_status();
  }

  const Call& call_;
  const RolledOut& done_;
  LogPrinter printer_;
  core::WallTime looked_;
  core::Status status_ = core::ok_status();
  std::optional<Container> exited_;
  Names ended_;  // the allocations whose lines have all come
};

}  // namespace

void set_scale(core::compose::ReadOptions& options, const std::string& service, const std::string& count) {
  using Kind = core::compose::Node::Kind;
  auto& keys = options.overrides.set(service, typed_value(Kind::map));
  keys.set("scale", {}).tag = core::compose::Node::Tag::reset;
  keys.set("deploy", typed_value(Kind::map)).set_text("replicas", count);
}

core::Result<int> up(Call& call) {
  using Keep = core::compose::ReadOptions::Keep;
  for (const std::string flag : {"force-recreate", "renew-anon-volumes"})
    if (call.has(flag) && call.has("no-recreate"))
      return call.misused("-" + flag + " and -no-recreate cannot be used together");
  if (attaches(call) && (call.has("detach") || call.has("wait")))
    return call.misused("-detach and -wait cannot be used with the flags that follow the output");
  const project::LocalFiles files;
  TRY(auto options, read_options(call));
  options.services = call.words;
  options.keep = call.has("no-deps") ? Keep::named : Keep::named_and_needed;
  TRY(const auto counts, call.pairs("scale"));
  for (const auto& [service, count] : counts) set_scale(options, service, count);
  Rollout how;
  TRY(how.env, project::add_stored_env(call, options, files, project::EnvUse::deploy));
  TRY(how.builds, read_build_flags(call, options, files));
  how.keep_running = call.has("no-recreate");
  how.renew_volumes = call.has("renew-anon-volumes");
  how.recreate = call.has("force-recreate") || how.renew_volumes;
  how.asks = !call.has("yes") && call.context.columns > 0 && ::isatty(STDIN_FILENO) != 0;
  how.quiet_pull = call.has("quiet-pull");
  how.verbose = call.has("verbose");
  how.remove_orphans = !call.given("remove-orphans") || call.has("remove-orphans");
  how.dry_run = how.foresees = call.has("dry-run");
  how.take_over = call.has("take-over");
  how.data_from = call.text("data-from");
  how.questions = project::Questions(how.asks && !how.dry_run);
  if (how.dry_run && !call.has("no-build")) how.builds.what = project::Builds::Do::check;
  how.until_started = (call.has("detach") && !call.has("wait")) || attaches(call);
  if (const auto seconds = call.number("wait-timeout", 0); seconds > 0)
    how.deadline = call.context.now() + std::chrono::seconds(std::min<std::int64_t>(seconds, 1'000'000'000));

  TRY(const auto read, core::compose::read_project(options, files));
  for (const auto* flag : {"attach", "no-attach", "exit-code-from"})
    for (const auto& name : call.all(flag))
      if (read.root["services"].find(name) == nullptr) return core::invalid("no such service: " + name);
  TRY(auto done, roll_out(call, options, files, how));
  if (call.has("dry-run")) return done.code;
  TRY(done.code, conclude_release(call, done, how));
  if (done.code == 1 && aborts(call)) return Attached(call, done).follow();
  if (done.code != 0) return done.code;
  TRY(show_result(call, done.project));
  return attaches(call) ? Attached(call, done).follow() : core::Result<int>(0);
}

}  // namespace cli::compose
