// SPDX-License-Identifier: MPL-2.0
// `var lock`: runs a command while it holds the lock of a variable.
//
//   acquire (waits) ─> start the command ─> renew at 0.7 x TTL ─> the command ends ─> release
//                                                └─> lost ─> SIGTERM, after the lock's delay SIGKILL
#include <signal.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/access/variable_file.h"
#include "cli/call.h"
#include "cli/commands.h"
#include "core/base/limits.h"
#include "net/http/client/client.h"
#include "net/uv/processes/process.h"
#include "net/uv/signal.h"
#include "net/uv/timer.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;
using core::model::OpenVariable;

constexpr core::Duration kLockTimeout = std::chrono::seconds(15);  // Nomad's TTL and delay
constexpr int kBusy = 429;
constexpr core::Duration kRenewAgainMin = std::chrono::milliseconds(100);
// How long one request waits for a change of the variable.
constexpr core::Duration kWatchMax = std::chrono::minutes(5);

struct LockOptions {
  OpenVariable variable;
  std::vector<std::string> command;
  core::Duration ttl{}, delay{}, backoff{};
  std::int64_t retries = 0;
};

core::Result<core::Duration> time_from(const Call& call, const char* flag, core::Duration otherwise) {
  if (!call.has(flag)) return otherwise;
  const auto time = core::parse_duration(call.text(flag));
  if (!time.ok() || *time < core::Duration::zero())
    return call.misused("-" + std::string(flag) + " must be a duration, as in 30s");
  return *time;
}

// A shell takes the command as one argument.
std::vector<std::string> in_shell(const Call& call, const std::vector<std::string>& words) {
  std::string all;
  for (const auto& word : words) all += (all.empty() ? "" : " ") + word;
  auto shell = call.context.env("SHELL");
  if (shell.empty()) shell = "/bin/sh";
  return {std::move(shell), "-c", std::move(all)};
}

core::Result<LockOptions> lock_options(const Call& call) {
  LockOptions out;
  out.variable.ns.clear();
  std::size_t next = 0;
  std::string path;
  if (!call.word(0).starts_with('@')) path = trimmed_path(call.words[next++]);
  if (call.word(next).starts_with('@')) {
    TRY(out.variable, read_variable(call.words[next++].substr(1), "hcl"));
  }
  if (!path.empty()) out.variable.path = path;
  out.command.assign(call.words.begin() + static_cast<std::ptrdiff_t>(next), call.words.end());
  if (out.variable.path.empty()) return call.misused("The path of a variable is needed");
  if (out.command.empty()) return call.misused("A command is needed, to be run while the lock is held");
  if (!call.given("shell") || call.has("shell")) out.command = in_shell(call, out.command);
  TRY(out.ttl, time_from(call, "ttl", kLockTimeout));
  TRY(out.delay, time_from(call, "delay", kLockTimeout));
  TRY(out.backoff, time_from(call, "backoff", out.ttl * 11 / 10));
  out.retries = call.number("max-retry", 5);
  if (out.retries < 0) return call.misused("-max-retry must be 0 or more");
  return out;
}

std::string lock_body(const LockOptions& options) {
  OpenVariable body;
  body.ns = options.variable.ns;
  body.items = options.variable.items;
  body.lock = {
      .id = {}, .ttl = core::format_duration(options.ttl), .delay = core::format_duration(options.delay)};
  return core::to_json(body);
}

// The lock as this program holds it. `until` counts from when the request was sent, so the servers never
// let it lapse earlier.
struct HeldLock {
  std::string path, body;  // of requests about it
  core::Instant until;
};

// Tries again when the variable changes, and after `backoff` at the latest.
core::Result<HeldLock> acquire(const Call& call, const LockOptions& options, net::uv::Loop& loop) {
  const auto path = "/v1/var/" + path_id(options.variable.path);
  for (bool told = false;; told = true) {
    const auto before = call.api.get(path);
    const auto asked = loop.now();
    const auto reply = call.api.change(path, lock_body(options), {{"lock-acquire", ""}});
    if (!reply.ok()) return reply.error();
    if (!reply->conflict) {
      OpenVariable locked;
      TRY(core::decode(reply->body.root(), locked));
      if (!locked.lock) return Error{Errc::unsupported, "the servers do not support variable locks"};
      OpenVariable mine;
      mine.ns = locked.ns;
      mine.lock = {.id = locked.lock->id, .ttl = {}, .delay = {}};
      HeldLock held{.path = path, .body = core::to_json(mine), .until = asked + options.ttl};
      // Overloaded servers may have had the request repeated for longer than the lock lasts.
      if (const auto now = loop.now(); now - asked > options.ttl / 2) {
        const auto renewed = call.api.change(path, held.body, {{"lock-renew", ""}});
        if (renewed.ok() && !renewed->conflict) held.until = now + options.ttl;
      }
      return held;
    }
    if (call.has("early-return")) return Error{Errc::conflict, "somebody else holds the lock"};
    if (!told && call.has("verbose")) call.err("Somebody else holds the lock: waiting for it");
    const auto pause = std::max(options.backoff, core::limits::kLockBackoffMin);
    if (before.ok() && before->index > 0 &&
        call.api
            .get(path, {{"index", std::to_string(before->index)},
                        {"wait", core::format_duration(std::min(pause, kWatchMax))}})
            .ok())
      continue;
    net::uv::Timer timer(loop, [&loop] { loop.stop(); });  // who may not read the variable cannot watch it
    timer.arm(loop.now() + pause);
    loop.run();
  }
}

class GuardedCommand {
 public:
  GuardedCommand(const Call& call, const LockOptions& options, HeldLock lock, net::uv::Loop& loop)
      : call_(call),
        options_(options),
        lock_(std::move(lock)),
        loop_(loop),
        client_(loop),
        renew_(loop, [this] { renew(); }),
        kill_(loop, [this] { signal(SIGKILL); }) {}

  // The exit code of the command, or why it was ended.
  core::Result<int> run() {
    TRY(server_, call_.api.url());
    // In a session of its own, so that a signal reaches everything that the command has started.
    auto started = net::uv::Process::spawn(
        loop_,
        {.file = options_.command.front(), .args = options_.command, .stdio = {0, 1, 2}, .detached = true},
        [this](net::uv::ProcessExit exit) {
          exit_ = exit;
          if (lost_) signal(SIGKILL);  // what it has started and left behind
          loop_.stop();
        });
    if (!started.ok()) {
      release();
      return core::within("cannot run " + core::quoted(options_.command.front()), started.error());
    }
    process_.emplace(std::move(*started));
    std::vector<net::uv::Signal> passed_on;
    for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT})
      passed_on.emplace_back(loop_, number, [this, number] { signal(number); });
    renew_.arm(lock_.until - options_.ttl * 3 / 10);
    loop_.run();
    if (lost_) return core::within("the lock was lost, so the command was stopped", *lost_);
    release();
    return exit_.signal != 0 ? 128 + exit_.signal : static_cast<int>(exit_.status);
  }

 private:
  void signal(int number) { ::kill(-process_->pid(), number); }

  void renew() {
    const auto asked = loop_.now();
    if (asked >= lock_.until) return lose({Errc::timeout, "the lock could not be renewed in time"});
    net::http::Outgoing request{
        .method = net::http::Method::put,
        .target = server_.base_path + call_.api.target(lock_.path, {{"lock-renew", ""}}),
        .headers = call_.api.headers(),
        .body = lock_.body,
        .tls = call_.api.tls(),
        .timeout = lock_.until - asked};
    client_.send(server_.server, std::move(request),
                 [this, asked](const core::Result<net::http::Response>& answer) { renewed(asked, answer); });
  }

  // Only an agent that has trouble itself is asked again.
  void renewed(core::Instant asked, const core::Result<net::http::Response>& answer) {
    if (lost_) return;
    if (answer.ok() && answer->status == 200) {
      failures_ = 0;
      lock_.until = asked + options_.ttl;
      return renew_.arm(asked + options_.ttl * 7 / 10);
    }
    const auto why = answer.ok() ? Error{Errc::conflict, answer->body.text()} : answer.error();
    const bool refused = answer.ok() && answer->status < 500 && answer->status != kBusy;
    if (refused || ++failures_ > options_.retries) return lose(why);
    if (call_.has("verbose")) call_.err("The lock is not renewed yet: " + why.detail);
    const auto left = lock_.until - loop_.now();
    renew_.arm(loop_.now() + std::max(left / (options_.retries - failures_ + 2), kRenewAgainMin));
  }

  // Nobody can acquire the lock before its delay is over. The command must have ended by then.
  void lose(Error why) {
    lost_ = std::move(why);
    signal(SIGTERM);
    kill_.arm(std::max(lock_.until, loop_.now()) + options_.delay);
  }

  void release() {
    const auto released = call_.api.put(lock_.path, lock_.body, {{"lock-release", ""}});
    if (!released.ok())
      call_.err("Cannot release the lock, so it is held until its TTL ends: " + released.error().detail);
  }

  const Call& call_;
  const LockOptions& options_;
  HeldLock lock_;
  net::uv::Loop& loop_;
  net::http::Client client_;
  net::http::Url server_;
  std::optional<net::uv::Process> process_;
  net::uv::ProcessExit exit_;
  std::optional<Error> lost_;
  std::int64_t failures_ = 0;
  net::uv::Timer renew_, kill_;
};

core::Result<int> lock_variable(Call& call) {
  TRY(const auto options, lock_options(call));
  net::uv::Loop loop;
  auto lock = acquire(call, options, loop);
  if (!lock.ok()) return core::within("Lock error", lock.error());
  if (call.has("verbose")) call.err("The lock is held: running the command");
  auto code = GuardedCommand(call, options, std::move(*lock), loop).run();
  if (!code.ok()) return core::within("Lock error", code.error());
  return code;
}

}  // namespace

Commands var_lock_commands() {
  return {
      {{"var lock",
        "Runs a command while it holds the lock of a variable",
        {"path-or-file", "[file]", "command..."},
        {option("ttl", "duration", "How long the lock lasts unless it is renewed; 15s by default."),
         option("delay", "duration",
                "How long nobody can acquire the lock after it was not renewed in time; 15s by default."),
         option("backoff", "duration", "How long to wait before trying again; by default 1.1 x -ttl."),
         flag("early-return", "Give up at once if somebody else holds the lock."),
         number("max-retry", "Failed attempts to renew the lock until it counts as lost; 5 by default."),
         flag("shell", "Run the command in $SHELL or /bin/sh (the default). -shell=false runs it directly."),
         flag("verbose", "Report progress on standard error.")},
        "Waits until nobody else holds the variable's lock, acquires it and runs the command. The variable "
        "is created if it does not exist. A specification such as \"@spec.nv.hcl\" sets its items, and can "
        "set its path. When the command ends, nomad releases the lock and exits with the command's exit "
        "code. If the lock is lost, the command gets SIGTERM, and SIGKILL when the delay is over."},
       lock_variable}};
}

}  // namespace cli
