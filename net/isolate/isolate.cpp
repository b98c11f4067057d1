// SPDX-License-Identifier: MPL-2.0
// The parent's side: starts the child, answers its requests, and finds out why it ended without a result.
#include "net/isolate/isolate.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <memory>
#include <utility>

#include "net/isolate/channel.h"
#include "net/isolate/started.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/child.h"

namespace net::isolate {
namespace {

using core::Errc;
using core::Error;

// A child that takes longer than this gives way to the agent's own threads. Quick ones keep their priority,
// so that a busy host does not delay ordinary requests.
constexpr core::Duration kYieldAfter = std::chrono::seconds(2);
constexpr int kYieldedNiceness = 5;

class Supervisor {
 public:
  explicit Supervisor(Limits limits) : limits_(std::move(limits)) {}

  core::Status prepare() {
    TRY(interruption());
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return cannot_start(errno);
    channel_ = uv::Descriptor(ends[0]);
    their_channel_ = uv::Descriptor(ends[1]);
    if (::pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) return cannot_start(errno);
    stderr_ = uv::Descriptor(ends[0]);
    their_stderr_ = uv::Descriptor(ends[1]);
    return core::ok_status();
  }

  // Signals stay blocked in the child until it has removed the agent's handlers.
  core::Status fork(const Closure& work) {
    sigset_t all, before;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    const int pid = ::fork();
    if (pid == 0) {
      ::dup2(their_channel_.number(), STDIN_FILENO);
      for (const int fd : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(their_stderr_.number(), fd);
      die_on_deadlock();
      run_child(child_limits(), work);
    }
    const int error = errno;
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    return pid < 0 ? cannot_start(error) : started(uv::Child(pid));
  }

  core::Status spawn(const std::string& program) {
    return started(
        uv::Child::start({.args = {"nomad", "compute"},
                          .stdio = {their_channel_.number(), their_stderr_.number(), their_stderr_.number()},
                          .file = program}));
  }

  // If the child is gone, result() finds out why.
  void send_call(std::string_view function, const Arguments& arguments) const {
    const auto child = channel();
    for (const auto& argument : arguments)
      if (!child.send({.kind = Message::Kind::argument, .body = argument})) return;
    const auto limits = child_limits();
    std::string start(reinterpret_cast<const char*>(&limits), sizeof limits);
    child.send({.kind = Message::Kind::start, .body = start.append(function)});
  }

  Output result(const Service& service) {
    const auto child = channel();
    auto message = child.receive();
    while (message && message->kind == Message::Kind::request)
      message = interruption().ok() && child.send(Message::of(service(message->body))) ? child.receive()
                                                                                       : std::nullopt;
    return conclude(std::move(message));
  }

  // Returns nothing if the child has reported its start. Otherwise the child has ended early, and this is its
  // result.
  std::optional<Output> await_start() {
    auto message = channel().receive();
    if (message && message->kind == Message::Kind::start) return std::nullopt;
    return conclude(std::move(message));
  }

  bool deadlocked() const { return deadlocked_; }

 private:
  Output conclude(std::optional<Message> last) {
    const auto exit = child_.kill();
    if (last) return std::move(*last).output();
    deadlocked_ = exit.signal == SIGSYS;
    return failure(exit);
  }

  ChildLimits child_limits() const { return {limits_.processor_time.count(), limits_.memory_bytes}; }
  Channel channel() const {
    return Channel(channel_.number(), [this] {
      if (std::chrono::steady_clock::now() - created_ > kYieldAfter)
        ::setpriority(PRIO_PROCESS, static_cast<id_t>(child_.pid()),
                      ::getpriority(PRIO_PROCESS, 0) + kYieldedNiceness);
      return !interruption().ok();
    });
  }

  Error cannot_start(int error) const {
    return {Errc::io, "cannot start a process for " + limits_.what + ": " + std::strerror(error)};
  }
  core::Status started(core::Result<uv::Child> child) {
    their_channel_ = uv::Descriptor(-1);
    their_stderr_ = uv::Descriptor(-1);
    if (!child.ok())
      return Error{Errc::io, "cannot start a process for " + limits_.what + ": " + child.error().detail};
    child_ = std::move(*child);
    return core::ok_status();
  }

  core::Status interruption() const {
    if (limits_.abandoned && limits_.abandoned())
      return Error{Errc::unavailable, limits_.what + " was abandoned"};
    if (std::chrono::steady_clock::now() - limits_.begun <= limits_.elapsed_time) return core::ok_status();
    return Error{Errc::timeout,
                 limits_.what + " did not end within " + core::format_duration(limits_.elapsed_time)};
  }

  Error exceeded(const std::string& limit) const {
    return core::invalid(limits_.what + " exceeded its limit of " + limit);
  }

  // A failed allocation ends the child with a line on stderr, from operator new or from a sanitizer.
  Error failure(uv::ProcessExit exit) const {
    const int signal = exit.signal;
    if (const auto running = interruption(); !running.ok()) return running.error();
    if (signal == SIGPROF)
      return exceeded(core::format_duration(limits_.processor_time) + " of processor time");
    if (signal == SIGXFSZ) return exceeded("2 GiB for a temporary file");
    char buffer[512];
    const auto size = ::read(stderr_.number(), buffer, sizeof buffer);
    const std::string_view reported(buffer, size > 0 ? static_cast<std::size_t>(size) : 0);
    for (const auto words : {"out of memory", "failed to allocate"})
      if (reported.find(words) != reported.npos)
        return exceeded(std::to_string(limits_.memory_bytes >> 20) + " MiB of memory");
    const auto how =
        signal != 0 ? "signal " + std::to_string(signal) : "exit status " + std::to_string(exit.status);
    return {Errc::io,
            "the process for " + limits_.what + " ended with " + how +
                (reported.empty() ? "" : ": " + std::string(reported.substr(0, reported.find('\n'))))};
  }

  const Limits limits_;
  const std::chrono::steady_clock::time_point created_ = std::chrono::steady_clock::now();
  uv::Descriptor channel_{-1}, their_channel_{-1}, stderr_{-1}, their_stderr_{-1};
  uv::Child child_;
  bool deadlocked_ = false;
};

}  // namespace

// A lock that another thread holds at the fork stays locked in the copy. No work can rule that out: the first
// use of a static local takes a lock, and so do libraries. So such a copy ends, and `work` and its requests
// begin again in a new one, within the same limit of elapsed time.
Output run_forked(const Limits& limits, const Closure& work, const Service& service) {
  for (;;) {
    Supervisor supervisor(limits);
    TRY(supervisor.prepare());
    TRY(supervisor.fork(work));
    if (auto output = supervisor.result(service); !supervisor.deadlocked()) return output;
  }
}

Output run_spawned(const Limits& limits, const std::string& program, std::string_view function,
                   const Arguments& arguments) {
  Supervisor supervisor(limits);
  TRY(supervisor.prepare());
  TRY(supervisor.spawn(program));
  supervisor.send_call(function, arguments);
  return supervisor.result({});
}

core::Result<Started> start_spawned(Limits limits, const std::string& program, std::string_view function,
                                    const Arguments& arguments) {
  const auto supervisor = std::make_shared<Supervisor>(std::move(limits));  // shared by copies of the result
  TRY(supervisor->prepare());
  TRY(supervisor->spawn(program));
  supervisor->send_call(function, arguments);
  if (auto early = supervisor->await_start()) return Started([output = std::move(*early)] { return output; });
  return Started([supervisor] { return supervisor->result({}); });
}

}  // namespace net::isolate
