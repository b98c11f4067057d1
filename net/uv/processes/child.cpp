// SPDX-License-Identifier: MPL-2.0
#include "net/uv/processes/child.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

namespace net::uv {
namespace {

core::Error child_failure(const std::string& what, int number) {
  return {number == ENOENT || number == EACCES ? core::Errc::not_found : core::Errc::io,
          what + ": " + std::strerror(number)};
}

// No source may have the number of a target while they are copied.
bool place_descriptors(std::vector<int>& sources) {
  const int count = static_cast<int>(sources.size());
  for (int& source : sources) {
    if (source == Child::kNull) source = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    if (source >= 0 && source < count) source = ::fcntl(source, F_DUPFD_CLOEXEC, count);
    if (source < 0) return false;
  }
  int target = 0;
  return std::ranges::all_of(sources, [&](int source) { return ::dup2(source, target++) >= 0; });
}

struct Launch {
  Child::Options& options;
  char *const *args, *const *env;
  int parent;
  volatile int error = 0;
};

// Shares the parent's memory, so it must neither allocate nor run a signal handler.
[[noreturn]] void become_program(Launch& launch) {
  auto& options = launch.options;
  for (int number = 1; number < NSIG; ++number)
    if (::signal(number, SIG_DFL) == SIG_IGN) ::signal(number, SIG_IGN);
  if (options.own == Child::Own::group) ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, options.death_signal, 0, 0, 0);
  if (options.death_signal != 0 && ::getppid() != launch.parent) ::_exit(126);
  const bool detaches = options.own == Child::Own::session;
  if (place_descriptors(options.stdio) && (!detaches || (::setsid() >= 0 && ::chdir("/") == 0))) {
    if (detaches) ::closefrom(static_cast<int>(options.stdio.size()));
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    ::execvpe(options.file.c_str(), launch.args, launch.env);
  }
  launch.error = errno;
  ::_exit(127);
}

// posix_spawn cannot ask for a signal at the parent's death, and fork would copy the page tables of a server.
[[gnu::noinline]] int launch_program(Launch& launch) {
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const int pid = ::vfork();
  if (pid == 0) become_program(launch);
  if (pid < 0) launch.error = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return pid < 0 ? 0 : pid;
}

}  // namespace

std::vector<char*> exec_array(const std::vector<std::string>& words) {
  std::vector<char*> out(words.size() + 1);
  std::ranges::transform(words, out.begin(),
                         [](const auto& word) { return const_cast<char*>(word.c_str()); });
  return out;
}

core::Result<Child> Child::start(Options options) {
  if (options.file.empty()) options.file = options.args.at(0);
  std::array ends{-1, -1};
  if (std::ranges::count(options.stdio, kOutput) > 0 && ::pipe2(ends.data(), O_CLOEXEC) != 0)
    return child_failure("start " + options.file, errno);
  Child child;
  child.output_ = Descriptor(ends[0]);
  const Descriptor theirs(ends[1]);
  std::ranges::replace(options.stdio, kOutput, theirs.number());
  const auto args = exec_array(options.args),
             env = options.env ? exec_array(*options.env) : std::vector<char*>();
  Launch launch{options, args.data(), options.env ? env.data() : environ, ::getpid()};
  child.pid_ = launch_program(launch);
  if (launch.error != 0) return child_failure("start " + options.file, launch.error);
  child.leads_group_ = options.own != Own::nothing;
  return child;
}

Child& Child::operator=(Child&& other) noexcept {
  kill();
  pid_ = std::exchange(other.pid_, 0);
  leads_group_ = other.leads_group_;
  exit_ = other.exit_;
  output_ = std::move(other.output_);
  return *this;
}

core::Result<std::string> Child::read(std::optional<core::Duration> patience) const {
  std::string piece(output() < 0 ? 0 : 1 << 14, '\0');
  while (!piece.empty()) {
    pollfd waiting{output(), POLLIN, 0};
    const int ready =
        ::poll(&waiting, 1, patience ? static_cast<int>(*patience / std::chrono::milliseconds(1)) : -1);
    if (ready == 0) return core::Error{core::Errc::timeout, "it does not answer"};
    const auto size = ready < 0 ? -1 : ::read(output(), piece.data(), piece.size());
    if (size >= 0) return piece.substr(0, static_cast<std::size_t>(size));
    if (errno != EINTR) return child_failure("read its output", errno);
  }
  return piece;
}

core::Result<std::string> Child::read_all(std::optional<core::Duration> patience) const {
  for (std::string all;;) {
    TRY(const auto piece, read(patience));
    if (piece.empty()) return all;
    all += piece;
  }
}

void Child::reap(int flags) {
  while (pid_ > 0) {
    int status = 0;
    const int found = ::waitpid(pid_, &status, flags);
    if (found == 0) return;
    if (found > 0)
      exit_ = WIFSIGNALED(status) ? ProcessExit{0, WTERMSIG(status)} : ProcessExit{WEXITSTATUS(status), 0};
    if (found > 0 || errno != EINTR) pid_ = 0;
  }
}

bool Child::runs() {
  reap(WNOHANG);
  return pid_ > 0;
}

ProcessExit Child::wait() {
  reap(0);
  return exit_;
}

void Child::signal(int number) const {
  if (pid_ > 0) ::kill(pid_, number);
}

ProcessExit Child::kill() {
  if (pid_ > 1 && leads_group_) ::kill(-pid_, SIGKILL);
  signal(SIGKILL);
  return wait();
}

}  // namespace net::uv
