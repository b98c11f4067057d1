// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/supervisor.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <tuple>

#include "agent/client/executor/cgroup.h"
#include "agent/client/executor/child.h"
#include "agent/client/executor/container.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/executor/lease/ending.h"
#include "agent/client/executor/lease/lease_socket.h"
#include "agent/client/executor/lease/tether.h"
#include "agent/client/executor/rotating_log.h"
#include "agent/client/executor/signals.h"
#include "agent/client/executor/wire.h"
#include "agent/client/paths/beneath.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::client::LeaseKeeper;
using posix::Descriptor;

constexpr std::size_t kAgentsMax = 4;  // normally one; the connection of the previous agent may still be open

struct PipePair {
  Descriptor read{-1}, write{-1};
};

Result<PipePair> make_pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return posix::failure("pipe");
  return PipePair{Descriptor(ends[0]), Descriptor(ends[1])};
}

std::int64_t now_ms() { return boot_time().time_since_epoch() / std::chrono::milliseconds(1); }

void set_nonblocking(int fd) { ::fcntl(fd, F_SETFL, ::fcntl(fd, F_GETFL) | O_NONBLOCK); }

// The connection of one agent.
struct Peer {
  Descriptor fd;
  core::Bytes unread;
};

struct Stream {  // the task's stdout or stderr
  Descriptor pipe;
  RotatingLog log;
};

class Supervisor {
 public:
  Supervisor(Descriptor agent, Descriptor lock, const CgroupTree& tree)
      : tree_(tree), lock_(std::move(lock)) {
    peers_.push_back({std::move(agent), {}});
  }

  int run();

 private:
  Result<Launch> receive_launch();
  Status listen();
  Result<PipePair> open_stream(const char* kind);
  Status start();
  Status fork_task(PipePair out, PipePair err);
  Status start_container(PipePair out, PipePair err);
  Status note_begun();
  void refuse(const Error& error);

  void loop();
  void accept_agent();
  void hear(Peer& peer);
  void obey(const Message& message);
  void keep_lease();
  void on_signal();
  void hear_signals();
  void collect_children();
  void signal_task(int number);
  void signal_group(int number);
  void kill_all();
  void finish();
  void record_end() const;
  static void drain(Stream& stream);
  void tell(const Message& message);
  int wait_ms() const;

  const CgroupTree& tree_;
  Descriptor lock_;
  std::vector<Peer> peers_;
  Launch launch_;
  std::optional<Cgroup> cgroup_;
  Descriptor listener_{-1}, signals_{-1}, status_{-1}, lease_socket_{-1};
  std::vector<Stream> streams_;
  PipePair input_;  // of a container that has an open standard input; nothing is written
  Begun begun_;
  int child_ = -1;  // the task, or the first process of its PID namespace
  std::optional<Ended> ended_;
  std::optional<std::int64_t> kill_at_ms_;  // when the grace period ends
  bool interrupted_ = false;                // told to end by SIGTERM or by its lease, not by an agent
  bool lease_signaled_ = false;
  LeaseKeeper lease_;
  bool tethered_ = false;
  std::optional<GroupTether> group_tether_;
  bool stands_still_ = false;
};

// ---- start ---------------------------------------------------------------------------------------

int Supervisor::run() {
  ::setsid();
  std::ignore = ::chdir("/");
  ::prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);  // orphaned processes of the task become our children
  ::prctl(PR_SET_NAME, "nomad-executor", 0, 0, 0);
  auto launch = receive_launch();
  if (!launch.ok()) return 1;  // the agent has changed its mind or ended
  launch_ = std::move(*launch);
  if (const auto status = start(); !status.ok()) {
    refuse(status.error());
    return 1;
  }
  keep_lease();
  tell(begun_);
  launch_.args = {};
  launch_.env = {};
  if (launch_.container) launch_.container = ContainerLaunch{};
  let_go_of_code();
  loop();
  finish();
  return 0;
}

Result<Launch> Supervisor::receive_launch() {
  auto& peer = peers_.front();
  char buffer[4096];
  for (;;) {
    TRY(auto message, take_message(peer.unread));
    if (message && std::holds_alternative<Launch>(*message)) return std::get<Launch>(std::move(*message));
    if (message) return Error{Errc::corrupt, "the supervisor's first message must be a launch request"};
    const auto n = ::read(peer.fd.number(), buffer, sizeof buffer);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return Error{Errc::unavailable, "the agent closed its connection to the supervisor"};
    peer.unread.append(buffer, static_cast<std::size_t>(n));
  }
}

// A socket's path may be too long for an address, so the path of the directory's descriptor is used.
Status Supervisor::listen() {
  TRY(const auto directory, posix::open_directory(launch_.control_dir));
  listener_ = Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (listener_.number() < 0) return posix::failure("socket");
  ::unlinkat(directory.number(), kControlSocket, 0);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const auto path = "/proc/self/fd/" + std::to_string(directory.number()) + "/" + kControlSocket;
  std::memcpy(address.sun_path, path.c_str(), path.size() + 1);
  if (::bind(listener_.number(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    return posix::failure("bind control socket");
  if (::listen(listener_.number(), kAgentsMax) != 0) return posix::failure("listen on control socket");
  return core::ok_status();
}

Result<PipePair> Supervisor::open_stream(const char* kind) {
  if (launch_.log_files_max == 0) {  // the output is discarded
    PipePair nowhere{Descriptor(-1), Descriptor(::open("/dev/null", O_WRONLY | O_CLOEXEC))};
    if (nowhere.write.number() < 0) return posix::failure("open /dev/null");
    return nowhere;
  }
  TRY(auto pipe, make_pipe());
  TRY(auto directory, paths::find_directory(paths::place_below(launch_.alloc_dir, launch_.logs_dir)));
  set_nonblocking(pipe.read.number());
  streams_.push_back({std::move(pipe.read), RotatingLog(std::move(directory), launch_.log_name + "." + kind,
                                                        {launch_.log_file_bytes_max, launch_.log_files_max},
                                                        LogTimes(launch_.control_dir, kind))});
  return pipe;
}

Status Supervisor::start() {
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  sigset_t heard;
  ::sigemptyset(&heard);
  ::sigaddset(&heard, SIGCHLD);
  ::sigaddset(&heard, SIGTERM);
  signals_ = Descriptor(::signalfd(-1, &heard, SFD_CLOEXEC | SFD_NONBLOCK));
  if (signals_.number() < 0) return posix::failure("signalfd");
  TRY(listen());
  TRY(lease_socket_, open_lease_socket(launch_.control_dir));
  const auto lease = LeaseNote{static_cast<std::int64_t>(launch_.lease_ends_ns),
                               static_cast<std::int64_t>(launch_.lease_grace_ns)}
                         .lease();
  if (lease && lease->ends <= boot_time()) return Error{Errc::io, "the task's lease ran out before it began"};
  (void)lease_.step(LeaseKeeper::Renewed{lease}, boot_time());
  TRY(auto out, open_stream("stdout"));
  TRY(auto err, open_stream("stderr"));
  if (launch_.container) return start_container(std::move(out), std::move(err));
  if (!launch_.cgroup.empty()) {
    cgroup_.emplace(tree_, launch_.cgroup);
    TRY(cgroup_->create(launch_.limits));
    if (!launch_.cores.empty()) TRY(cgroup_->confine(launch_.cores));
  }
  if (launch_.isolation) TRY(separate_children(*launch_.isolation));
  return fork_task(std::move(out), std::move(err));
}

Status Supervisor::start_container(PipePair out, PipePair err) {
  const auto& container = *launch_.container;
  cgroup_.emplace(tree_, launch_.cgroup);
  TRY(const auto console,
      container.terminal ? listen_for_terminal(container) : Result<Descriptor>(Descriptor(-1)));
  TRY(input_, container.open_input ? make_pipe() : Result<PipePair>(PipePair{}));
  TRY(fork_task(std::move(out), std::move(err)));
  TRY(child_, await_runtime(container, std::exchange(child_, -1)));
  TRY(note_begun());
  if (!container.terminal) return core::ok_status();
  TRY(auto terminal, receive_terminal(console.number()));
  set_nonblocking(terminal.number());
  if (streams_.empty())
    streams_.push_back({Descriptor(-1), RotatingLog(Descriptor(-1), "", {})});  // discards
  streams_.front().pipe = std::move(terminal);
  return core::ok_status();
}

Status Supervisor::note_begun() {
  begun_ = {launch_.run, child_, posix::start_ticks(child_)};
  return posix::replace_file(launch_.control_dir, kBegunFile, begun_text(begun_, posix::boot_id()), false);
}

// The task starts only after everything that an agent needs to find it is on disk.
Status Supervisor::fork_task(PipePair out, PipePair err) {
  TRY(auto gate, make_pipe());
  TRY(auto report, make_pipe());
  TRY(auto status, make_pipe());
  const int self = ::getpid();
  if (launch_.isolation && !launch_.isolation->private_pids && launch_.user)
    launch_.user = with_own_group(*launch_.user, self);
  child_ = ::fork();
  if (child_ < 0) return posix::failure("fork");
  if (child_ == 0) {
    gate.write = Descriptor(-1);  // otherwise the gate would never close for this process
    become_task(launch_,
                {gate.read.number(), report.write.number(), status.write.number(), out.write.number(),
                 err.write.number(), input_.read.number()},
                cgroup_ && !launch_.container ? &*cgroup_ : nullptr, self);
  }
  for (auto* pipe : {&report, &status, &out, &err}) pipe->write = Descriptor(-1);
  status_ = std::move(status.read);
  TRY(note_begun());
  const char go = 1;
  (void)!::write(gate.write.number(), &go, 1);
  std::string why(512, '\0');
  ssize_t n = 0;
  while ((n = ::read(report.read.number(), why.data(), why.size())) < 0 && errno == EINTR) {
  }
  if (n <= 0) return core::ok_status();  // closed by a successful exec
  why.resize(static_cast<std::size_t>(n));
  return Error{Errc::invalid, why};
}

void Supervisor::refuse(const Error& error) {
  kill_all();
  if (cgroup_) (void)cgroup_->remove();
  ::unlink((launch_.control_dir + "/" + kBegunFile).c_str());
  ::unlink((launch_.control_dir + "/" + kControlSocket).c_str());
  tell(Refused{error.code == Errc::no_space || error.code == Errc::io, error.detail});
}

// ---- while it runs -------------------------------------------------------------------------------

int Supervisor::wait_ms() const {
  const int lease = lease_wait_ms(lease_);
  if (!kill_at_ms_) return lease;
  const int kill = static_cast<int>(std::max<std::int64_t>(0, *kill_at_ms_ - now_ms()));
  return lease < 0 ? kill : std::min(lease, kill);
}

void Supervisor::loop() {
  std::vector<pollfd> ready;
  while (!ended_) {
    ready = {
        {signals_.number(), POLLIN, 0}, {listener_.number(), POLLIN, 0}, {lease_socket_.number(), POLLIN, 0}};
    for (const auto& stream : streams_) ready.push_back({stream.pipe.number(), POLLIN, 0});
    for (const auto& peer : peers_) ready.push_back({peer.fd.number(), POLLIN, 0});
    if (::poll(ready.data(), ready.size(), wait_ms()) < 0 && errno != EINTR) return;
    std::size_t i = 3;
    for (auto& stream : streams_)
      if (ready[i++].revents != 0 && stream.log.drain(stream.pipe.number()) == RotatingLog::State::ended)
        stream.pipe = Descriptor(-1);  // poll skips negative descriptors
    for (auto& peer : peers_)
      if (ready[i++].revents != 0) hear(peer);
    std::erase_if(peers_, [](const Peer& peer) { return peer.fd.number() < 0; });
    if (ready[1].revents != 0) accept_agent();
    if (ready[0].revents != 0) on_signal();
    if (!ended_ && (ready[2].revents != 0 || lease_.next_deadline())) keep_lease();
    if (kill_at_ms_ && *kill_at_ms_ <= now_ms()) {
      kill_at_ms_.reset();
      signal_task(SIGKILL);
    }
  }
}

void Supervisor::accept_agent() {
  Descriptor fd(::accept4(listener_.number(), nullptr, nullptr, SOCK_CLOEXEC));
  if (fd.number() < 0) return;
  if (peers_.size() == kAgentsMax) peers_.erase(peers_.begin());
  peers_.push_back({std::move(fd), {}});
  const auto hello = encode(begun_);
  (void)::send(peers_.back().fd.number(), hello.data(), hello.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void Supervisor::hear(Peer& peer) {
  char buffer[512];
  const auto n = ::recv(peer.fd.number(), buffer, sizeof buffer, MSG_DONTWAIT);
  if (n < 0 && (errno == EAGAIN || errno == EINTR)) return;
  if (n > 0) peer.unread.append(buffer, static_cast<std::size_t>(n));
  for (;;) {
    auto message = take_message(peer.unread);
    if (n <= 0 || !message.ok()) {
      peer.fd = Descriptor(-1);
      return;
    }
    if (!*message) return;
    obey(**message);
  }
}

void Supervisor::obey(const Message& message) {
  if (const auto* stop = std::get_if<Stop>(&message)) {
    // Many programs take a second kill signal as an order to end at once.
    if (!std::exchange(lease_signaled_, false) || stop->signal == SIGKILL) signal_task(stop->signal);
    if (stands_still_) signal_group(SIGCONT);  // a stopped process cannot handle the signal
    kill_at_ms_ = now_ms() + stop->grace_ms;
  }
  if (const auto* deliver = std::get_if<Deliver>(&message)) signal_task(deliver->signal);
}

// The task of a lease must also end if this process is killed together with the agent and the executor.
void Supervisor::keep_lease() {
  while (const auto note = receive_lease_note(lease_socket_.number()))
    (void)lease_.step(LeaseKeeper::Renewed{note->lease()}, boot_time());
  if (lease_.next_deadline() && !std::exchange(tethered_, true)) {
    if (launch_.container) (void)tether_container(child_);
    group_tether_.emplace(child_);
  }
  const auto due = lease_.step(LeaseKeeper::Woke{}, boot_time());
  if (due == LeaseKeeper::Output::nothing) return;
  if (!kill_at_ms_) interrupted_ = true;
  if (due == LeaseKeeper::Output::kill) return signal_task(SIGKILL);
  if (kill_at_ms_) return;  // it has got a kill signal
  lease_signaled_ = true;
  signal_task(current_ending(launch_).kill_signal);
  if (stands_still_) signal_group(SIGCONT);
}

void Supervisor::signal_task(int number) {
  if (ended_) return;
  if (number == SIGSTOP || number == SIGCONT) return signal_group(number);
  signal_process(child_, number);
}

// SIGSTOP and SIGCONT go to the whole process group: a process cannot forward SIGSTOP, because it cannot
// catch it.
void Supervisor::signal_group(int number) {
  const auto inside = launch_.isolation ? children_of(child_) : std::vector<int>{child_};
  if (inside.empty()) return;
  stands_still_ = number == SIGSTOP;
  signal_process_group(inside.front(),
                       number);  // the task is the oldest child; orphans of its namespace come after it
}

void Supervisor::on_signal() {
  hear_signals();
  collect_children();
}

void Supervisor::hear_signals() {
  signalfd_siginfo info{};
  while (::read(signals_.number(), &info, sizeof info) == sizeof info) {
    if (info.ssi_signo != SIGTERM) continue;
    // The machine is shutting down.
    interrupted_ = true;
    const auto ending = current_ending(launch_);
    signal_task(ending.shutdown_signal);
    if (!kill_at_ms_) kill_at_ms_ = now_ms() + ending.shutdown_grace_ms;
  }
}

// The task itself is reaped only after all its remaining processes were killed. Until then its process group
// id cannot be reused for other processes.
void Supervisor::collect_children() {
  siginfo_t info{};
  while (!ended_ && ::waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0) {
    if (info.si_code == CLD_TRAPPED) {
      // Only the stop is taken, even if the task has been killed since.
      siginfo_t stop{};
      if (::waitid(P_PID, static_cast<id_t>(info.si_pid), &stop, WSTOPPED | WNOHANG) == 0 && stop.si_pid != 0)
        resume_tethered(stop.si_pid, stop.si_status);
    } else if (info.si_pid != child_) {
      ::waitpid(info.si_pid, nullptr, 0);
    } else {
      const bool returned = info.si_code == CLD_EXITED;
      ended_ = Ended{launch_.run, returned ? info.si_status : 128 + info.si_status,
                     returned ? 0 : info.si_status, false, false};
    }
    info = {};
  }
  if (!ended_ || !launch_.isolation) return;
  int status = 0;  // the task's status, as reported by its parent in the namespace
  if (::read(status_.number(), &status, sizeof status) != sizeof status) return;
  ended_->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  ended_->exit_code = WIFSIGNALED(status) ? 128 + ended_->signal : WEXITSTATUS(status);
}

void Supervisor::tell(const Message& message) {
  const auto bytes = encode(message);
  for (auto& peer : peers_)
    (void)::send(peer.fd.number(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

// ---- the end -------------------------------------------------------------------------------------

// Kills everything that the task has started. The number of rounds is limited, because some processes cannot
// be killed.
void Supervisor::kill_all() {
  if (child_ > 0) signal_process_group(child_, SIGKILL);
  for (int round = 0; round < 200; ++round) {
    bool left = cgroup_ && cgroup_->kill();
    // Orphaned processes are our children now, even if they are in another session.
    for (const int orphan : children()) signal_process(orphan, SIGKILL);
    int pid = 0;
    while ((pid = ::waitpid(-1, nullptr, WNOHANG)) > 0) {
    }
    left |= pid == 0;
    if (!left) return;
    ::poll(nullptr, 0, 5);
  }
}

void Supervisor::finish() {
  ASSERT(ended_);
  kill_all();
  for (auto& stream : streams_) drain(stream);
  if (cgroup_) {
    ended_->oom_killed = cgroup_->oom_killed();
    (void)cgroup_->remove();
  }
  hear_signals();  // at a shutdown the task may get the signal before us
  ended_->interrupted = interrupted_ && !ended_->oom_killed;
  record_end();
  ::unlink((launch_.control_dir + "/" + kControlSocket).c_str());
  tell(*ended_);
}

// On a full disk the file `begun` becomes the exit file: writing over it needs no space.
void Supervisor::record_end() const {
  const auto text = ended_text(*ended_), begun = launch_.control_dir + "/" + kBegunFile;
  if (posix::replace_file(launch_.control_dir, kExitFile, text, true).ok()) return;
  const Descriptor file(::open(begun.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
  if (posix::write_all(file.number(), text, begun).ok() &&
      ::ftruncate(file.number(), static_cast<off_t>(text.size())) == 0 && ::fsync(file.number()) == 0)
    ::rename(begun.c_str(), (launch_.control_dir + "/" + kExitFile).c_str());
}

// Reads what is still in the pipe; there are no writers any more.
void Supervisor::drain(Stream& stream) {
  for (int turns = 0; turns < 16 && stream.pipe.number() >= 0; ++turns) {
    pollfd left{stream.pipe.number(), POLLIN, 0};
    if (::poll(&left, 1, 0) <= 0 || stream.log.drain(stream.pipe.number()) == RotatingLog::State::ended)
      return;
  }
}

}  // namespace

int supervise(Descriptor agent, Descriptor lock, const CgroupTree& tree) {
  return Supervisor(std::move(agent), std::move(lock), tree).run();
}

}  // namespace agent::client
