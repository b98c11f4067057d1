// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/supervised.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>

#include "agent/client/drivers/inside_run.h"
#include "agent/client/drivers/inside_session.h"
#include "agent/client/drivers/signals.h"
#include "agent/client/executor/cgroup.h"
#include "agent/client/orphans.h"
#include "agent/client/posix.h"
#include "agent/client/usage/process_use.h"
#include "core/base/json.h"

namespace agent::client {
namespace {

namespace cc = core::client;
using core::Errc;
using core::Error;
using core::Status;
using net::uv::Descriptor;

constexpr auto kRetry = std::chrono::milliseconds(20);    // until a new supervisor listens
constexpr auto kClearing = std::chrono::milliseconds(5);  // between checks for remaining processes of a task
constexpr int kClearingsMax = 200;
constexpr int kLockTriesMax = 2000;

// Returns a descriptor that holds the lock while open. Errc::in_use: a supervisor holds it.
core::Result<Descriptor> take_lock(const std::string& path) {
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.number() < 0) return posix::failure("open " + path);
  if (::flock(file.number(), LOCK_EX | LOCK_NB) == 0) return file;
  if (errno == EWOULDBLOCK) return Error{Errc::in_use, path + " is locked by another process"};
  return posix::failure("lock " + path);
}

cc::ExitResult result_of(const Ended& ended) {
  return {ended.exit_code, ended.signal, ended.oom_killed, "", ended.interrupted};
}

}  // namespace

Ending ending_of(const StopRules& rules) {
  const auto own = signal_number(rules.signal);
  return {own.value_or(SIGINT), own.value_or(SIGTERM),
          std::max<std::int64_t>(rules.timeout / std::chrono::milliseconds(1), Ending().shutdown_grace_ms)};
}

core::json::Raw handle_of(const Begun& begun) {
  core::json::Writer w;
  w.begin_object();
  w.key("Pid");
  w.int64(begun.pid);
  w.key("StartTicks");
  w.uint64(begun.start_ticks);
  w.end_object();
  return {w.take()};
}

Supervised::Supervised(net::uv::Loop& loop, cc::TaskId id, std::uint64_t run, std::string control_dir,
                       std::string cgroup, Tell tell)
    : loop_(loop),
      id_(std::move(id)),
      run_(run),
      control_dir_(std::move(control_dir)),
      cgroup_(std::move(cgroup)),
      tell_(std::move(tell)) {}

// Must be the last call of its caller: `tell` may destroy this object.
void Supervised::say(cc::Input input) {
  const auto tell = tell_;
  tell(std::move(input));
}

void Supervised::later(std::function<void()> fn) {
  deferred_ = std::make_unique<net::uv::Deferred>(loop_, std::move(fn));
  deferred_->schedule();
}

// ---- start ---------------------------------------------------------------------------------------

std::unique_ptr<Supervised> Supervised::start(net::uv::Loop& loop, Launcher& launcher, cc::TaskId id,
                                              Launch launch, Tell tell) {
  std::unique_ptr<Supervised> task(
      new Supervised(loop, std::move(id), launch.run, launch.control_dir, launch.cgroup, std::move(tell)));
  task->starting_ = true;
  task->ending_ = launch.ending();
  task->unsent_.push_back(encode(launch));
  task->begin(launcher);
  return task;
}

// The supervisor of the previous run reports the task's end before it exits, so it may still hold the lock.
void Supervised::begin(Launcher& launcher) {
  auto pair = launch_supervisor(launcher);
  if (pair.ok()) return talk(std::move(pair->ours));
  if (pair.error().code == Errc::in_use && ++lock_tries_ < kLockTriesMax) {
    retry_.emplace(loop_, [this, &launcher] { begin(launcher); });
    return retry_->arm(loop_.now() + kClearing);
  }
  over_ = true;
  later([this, error = pair.error()] { say(cc::TaskStartFailed{id_, run_, error, false, true}); });
}

core::Result<net::uv::Pipe> Supervised::launch_supervisor(Launcher& launcher) {
  TRY(posix::make_directories(control_dir_, 0700));
  auto lock = take_lock(control_path(kLockFile));
  if (!lock.ok()) {
    // The agent may have lost track of an earlier run, and a task must never run twice.
    if (lock.error().code == Errc::in_use) (void)end_supervised(control_dir_);
    return lock.error();
  }
  for (const char* stale : {kExitFile, kBegunFile, kControlSocket, kStopFile})
    ::unlink(control_path(stale).c_str());
  TRY(auto pair, net::uv::socket_pair(loop_));
  TRY(launcher.launch(pair.theirs, *lock));
  pair.theirs = Descriptor(-1);
  return pair;
}

// ---- attach --------------------------------------------------------------------------------------

std::unique_ptr<Supervised> Supervised::attach(net::uv::Loop& loop, cc::TaskId id, std::uint64_t run,
                                               std::string control_dir, std::string cgroup,
                                               const core::json::Raw& handle, Tell tell) {
  std::unique_ptr<Supervised> task(
      new Supervised(loop, std::move(id), run, std::move(control_dir), std::move(cgroup), std::move(tell)));
  task->later([self = task.get(), was_started = !handle.text.empty()] { self->look_for(was_started); });
  return task;
}

void Supervised::look_for(bool was_started) {
  const auto lock =
      posix::exists(control_dir_)
          ? take_lock(control_path(kLockFile))
          : Error{Errc::not_found, "the task's control directory " + control_dir_ + " no longer exists"};
  if (!lock.ok() && lock.error().code == Errc::in_use) return connect();
  over_ = true;
  if (tell_recorded_end()) return;
  const auto begun = posix::read_file(control_path(kBegunFile));
  if (!begun.ok() && !was_started) return say(cc::TaskNeverStarted{id_, run_});
  clear_away(cc::TaskLost{
      id_, run_,
      Error{Errc::not_found, "the task's supervisor exited without recording the task's exit status"}});
}

// A socket's path may be too long for an address, so the path of the directory's descriptor is used.
void Supervised::connect() {
  auto directory = posix::open_directory(control_dir_);
  if (!directory.ok()) {
    over_ = true;
    return say(cc::TaskLost{id_, run_, directory.error()});
  }
  directory_ = std::move(*directory);
  const auto path = "/proc/self/fd/" + std::to_string(directory_.number()) + "/" + kControlSocket;
  connect_.emplace(loop_, path, [this](core::Result<net::uv::Stream> stream) {
    if (stream.ok()) {
      talk(std::move(*stream));
      connect_.reset();
      return;
    }
    // The supervisor does not listen yet, or has just ended: check again.
    retry_.emplace(loop_, [this] { look_for(true); });
    retry_->arm(loop_.now() + kRetry);
  });
}

// ---- while it runs -------------------------------------------------------------------------------

void Supervised::talk(net::uv::Stream stream) {
  stream_.emplace(std::move(stream));
  stream_->read([this](core::ByteView bytes) { on_bytes(bytes); }, [this](Status) { on_silence(); });
  for (auto& order : unsent_) stream_->write(std::move(order));
  unsent_.clear();
}

void Supervised::on_bytes(core::ByteView bytes) {
  unread_ += bytes;
  auto message = take_message(unread_);
  // There are at most two messages. The second is the last, and handling it may destroy this object.
  if (message.ok() && *message && std::holds_alternative<Begun>(**message) && !over_) {
    auto rest = take_message(unread_);
    if (!rest.ok() || !*rest) return on_message(**message);
    later([this, last = std::move(**rest)] { on_message(last); });
    return on_message(**message);
  }
  if (!message.ok()) return on_silence();
  if (*message) on_message(**message);
}

void Supervised::on_message(const Message& message) {
  if (over_) return;
  if (const auto* begun = std::get_if<Begun>(&message)) {
    if (running_) return;
    running_ = true;
    pid_ = begun->pid;
    if (starting_) return say(cc::TaskStarted{id_, run_, handle_of(*begun)});
    return say(cc::TaskAttached{id_, run_, handle_of(*begun)});
  }
  over_ = true;
  stream_.reset();
  if (const auto* refused = std::get_if<Refused>(&message)) {
    if (!starting_) return say(cc::TaskNeverStarted{id_, run_});
    return say(
        cc::TaskStartFailed{id_, run_, Error{Errc::invalid, refused->why}, false, refused->recoverable});
  }
  if (const auto* ended = std::get_if<Ended>(&message))
    return say(cc::TaskExited{id_, run_, result_of(*ended)});
  UNREACHABLE();
}

// The connection ended without a message about the task's end.
void Supervised::on_silence() {
  stream_.reset();
  if (over_) return;
  over_ = true;
  if (tell_recorded_end()) return;
  if (!running_ && starting_)
    return clear_away(cc::TaskStartFailed{
        id_, run_, Error{Errc::unavailable, "the supervisor ended before the task began"}, false, true});
  if (!running_)
    return clear_away(cc::TaskLost{id_, run_, Error{Errc::not_found, "the task's supervisor exited"}});
  clear_away(cc::TaskExited{
      id_,
      run_,
      {128 + SIGKILL, SIGKILL, false, "the task's supervisor was killed, and the task with it", true}});
}

// Reports `last` only when no process of the task is left, so that the next task finds its ports and files
// free. The number of tries is limited, because some processes cannot be killed.
void Supervised::clear_away(cc::Input last) {
  if (end_leftovers(control_dir_, cgroup_) || ++clearings_ > kClearingsMax) return say(std::move(last));
  retry_.emplace(loop_, [this, last = std::move(last)] {
    auto again = last;
    clear_away(std::move(again));
  });
  retry_->arm(loop_.now() + kClearing);
}

bool Supervised::tell_recorded_end() {
  const auto text = posix::read_file(control_path(kExitFile));
  if (!text.ok()) return false;
  const auto ended = parse_ended(*text);
  if (!ended.ok() || ended->run != run_) return false;
  say(cc::TaskExited{id_, run_, result_of(*ended)});
  return true;
}

void Supervised::kill(int signal, core::Duration grace) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(grace).count();
  auto order =
      encode(Stop{signal, static_cast<std::uint32_t>(std::clamp<std::int64_t>(ms, 0, UINT32_MAX / 2))});
  if (over_) return;
  if (stream_)
    stream_->write(std::move(order));
  else
    unsent_.push_back(std::move(order));
}

// The caller repeats this whenever the allocation changes, also when the task has started.
void Supervised::stop_with(const StopRules& rules) {
  const auto ending = ending_of(rules);
  if (!running_ || over_ || ending == ending_) return;
  if (posix::replace_file(control_dir_, kStopFile, ending_text(ending), false).ok()) ending_ = ending;
}

Status Supervised::signal(int signal) {
  if (over_ || !stream_) return Error{Errc::not_found, "task is not running"};
  stream_->write(encode(Deliver{signal}));
  return core::ok_status();
}

core::Result<std::unique_ptr<CommandRun>> Supervised::run_inside(const InsideCommand& command,
                                                                 std::function<void(CommandEnd)> done) {
  if (over_ || pid_ == 0) return Error{Errc::not_found, "the task is not running"};
  if (!user_.ok()) return user_.error();
  return InsideRun::start(loop_, {pid_, cgroup_, *user_}, command, std::move(done));
}

core::Result<std::unique_ptr<CommandSession>> Supervised::open_inside(const InsideCommand& command,
                                                                      bool terminal, SessionOutlets outlets) {
  if (over_ || pid_ == 0) return Error{Errc::not_found, "the task is not running"};
  if (command.changes.any())
    return Error{Errc::unsupported, "user, workdir, env and entrypoint are only for containers"};
  if (!outlets.output) return Error{Errc::unsupported, "detach is only for containers"};
  if (!user_.ok()) return user_.error();
  return InsideSession::start(loop_, {pid_, cgroup_, *user_}, command, terminal, std::move(outlets));
}

// Errors are ignored: without a cpuset group the task simply is not restricted.
void Supervised::confine(const std::string& cores) {
  if (running_ && !over_ && !cgroup_.empty()) (void)Cgroup(find_cgroup_tree(), cgroup_).confine(cores);
}

std::string Supervised::control_group() const {
  return over_ || pid_ == 0 || cgroup_.empty() ? std::string() : Cgroup(find_cgroup_tree(), cgroup_).path();
}

ReadUse Supervised::use() const {
  if (over_ || pid_ == 0) return nullptr;
  if (cgroup_.empty()) return [pid = pid_] { return use_of_tree(pid); };
  return [group = Cgroup(find_cgroup_tree(), cgroup_)] { return use_of_cgroup(group); };
}

}  // namespace agent::client
