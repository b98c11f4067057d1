// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/lease/guard.h"

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "agent/client/executor/lease/lease_socket.h"
#include "agent/client/executor/lease/tether.h"
#include "agent/client/executor/signals.h"
#include "agent/client/executor/supervisor.h"

namespace agent::client {
namespace {

using core::client::LeaseWatchdog;

constexpr int kGuardSocket = 3;
constexpr int kEngineRetryMs = 1000;
constexpr timeval kEnginePatience{2, 0};

class ContainerGuard {
 public:
  explicit ContainerGuard(char** argv)
      : host_(argv[1]), port_(argv[2]), container_(argv[3]), mark_(argv[5]), signal_(std::atoi(argv[4])) {}
  void run(int signals);

 private:
  bool hear_agent();
  bool hear_signals(int signals);
  bool send(int signal) const;
  posix::Descriptor connect_engine() const;

  std::string host_, port_, container_, mark_;
  int signal_;
  int tethered_ = 0;  // the container's process
  bool signaled_ = false;
  LeaseWatchdog watchdog_;
  std::optional<core::client::Lease> lease_;
  core::Duration kill_timeout_{};
};

void ContainerGuard::run(int signals) {
  for (bool killing = false;;) {
    pollfd ready[] = {{kGuardSocket, POLLIN, 0}, {signals, POLLIN, 0}};
    ::poll(ready, 2, killing ? kEngineRetryMs : lease_wait_ms(watchdog_));
    if (!hear_agent() || !hear_signals(signals)) return;
    const auto due = watchdog_.step(LeaseWatchdog::Woke{}, boot_time());
    if (due != LeaseWatchdog::Output::nothing) ::close(::open(mark_.c_str(), O_WRONLY | O_CREAT, 0600));
    if (due == LeaseWatchdog::Output::signal && !signaled_) (void)send(signal_);
    killing = killing || due == LeaseWatchdog::Output::kill;
    if (killing && send(SIGKILL)) return;
  }
}

// False when the container has ended. The engine's process id means nothing if it runs on another machine or
// in another namespace, so the process must be in the container's control group.
bool ContainerGuard::hear_agent() {
  while (const auto note = receive_lease_note(kGuardSocket)) {
    if (note->over) return false;
    signaled_ = signaled_ || note->signaled;
    if (note->signaled) continue;
    if (note->signal == 0) {
      (void)watchdog_.step(LeaseWatchdog::Renewed{note->lease()}, boot_time());
      lease_ = note->lease();
      continue;
    }
    signal_ = static_cast<int>(note->signal);
    kill_timeout_ = core::Duration(note->grace_ns);
    const auto pid = static_cast<int>(note->pid);
    const auto groups = posix::read_file("/proc/" + std::to_string(pid) + "/cgroup");
    if (tethered_ == 0 && pid > 1 && groups.ok() && groups->find(container_) != std::string::npos &&
        tether_container(pid))
      tethered_ = pid;
  }
  return true;
}

// False when the container has ended. SIGTERM, as at a shutdown of the machine, ends the lease.
bool ContainerGuard::hear_signals(int signals) {
  for (signalfd_siginfo info{}; ::read(signals, &info, sizeof info) == sizeof info;)
    if (info.ssi_signo == SIGTERM)
      (void)watchdog_.step(
          LeaseWatchdog::Renewed{core::client::ending_early(lease_, boot_time(), kill_timeout_)},
          boot_time());
  for (int status = 0; tethered_ != 0;) {
    const int found = ::waitpid(tethered_, &status, WNOHANG | __WALL);
    if (found == 0) break;
    if (found < 0 || !WIFSTOPPED(status)) return false;
    resume_tethered(tethered_, status >> 8);
  }
  return true;
}

posix::Descriptor ContainerGuard::connect_engine() const {
  const auto to = [](const sockaddr* address, socklen_t size) {
    posix::Descriptor socket(::socket(address->sa_family, SOCK_STREAM, 0));
    for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
      ::setsockopt(socket.number(), SOL_SOCKET, option, &kEnginePatience, sizeof kEnginePatience);
    return ::connect(socket.number(), address, size) == 0 ? std::move(socket) : posix::Descriptor(-1);
  };
  if (host_.starts_with('/')) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    host_.copy(address.sun_path, sizeof address.sun_path - 1);
    return to(reinterpret_cast<const sockaddr*>(&address), sizeof address);
  }
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  posix::Descriptor socket(-1);
  if (::getaddrinfo(host_.c_str(), port_.c_str(), &wanted, &found) != 0) return socket;
  for (const auto* one = found; one != nullptr && socket.number() < 0; one = one->ai_next)
    socket = to(one->ai_addr, one->ai_addrlen);
  ::freeaddrinfo(found);
  return socket;
}

// False if it is not known that the signal was sent or that the container does not run.
bool ContainerGuard::send(int signal) const {
  if (tethered_ != 0) {
    signal_process(tethered_, signal);
    return true;
  }
  const auto engine = connect_engine();
  const auto request = "POST /containers/" + container_ + "/kill?signal=" + std::to_string(signal) +
                       " HTTP/1.1\r\nHost: engine\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
  char line[13] = {};  // "HTTP/1.1 204"
  if (::send(engine.number(), request.data(), request.size(), MSG_NOSIGNAL) < 0 ||
      ::recv(engine.number(), line, sizeof line - 1, MSG_WAITALL) != sizeof line - 1)
    return false;
  const int status = std::atoi(line + 9);
  return status / 100 == 2 || status == 404 || status == 409;
}

}  // namespace

int run_guard(int argc, char** argv) {
  if (argc != 6 || ::fcntl(kGuardSocket, F_GETFD) < 0) {
    std::fputs("nomad executor guard is started by the agent, not by hand\n", stderr);
    return 1;
  }
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  if (const int child = ::fork(); child != 0) return child < 0 ? 1 : 0;
  ::prctl(PR_SET_NAME, "nomad-executor", 0, 0, 0);
  ::close_range(kGuardSocket + 1, ~0U, 0);
  ContainerGuard guard(argv);
  let_go_of_code();
  guard.run(::signalfd(-1, &all, SFD_NONBLOCK));
  return 0;
}

}  // namespace agent::client
