// SPDX-License-Identifier: MPL-2.0
// The child's side: puts itself under its limits, computes, sends the result and exits.
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstring>
#include <new>

#include "core/base/limits.h"
#include "net/isolate/channel.h"
#include "net/isolate/started.h"

namespace net::isolate {
namespace {

// Sanitizers make code this much slower and larger.
#ifdef SANITIZED
constexpr int kTimeFactor = 50, kMemoryFactor = 4;
#else
constexpr int kTimeFactor = 1, kMemoryFactor = 1;
#endif

// Never raises a limit. False if it cannot be set.
bool lower_limit(decltype(RLIMIT_DATA) resource, rlim_t to) {
  rlimit limit{};
  if (::getrlimit(resource, &limit) != 0) return false;
  limit.rlim_cur = std::min(limit.rlim_cur, to);
  return ::setrlimit(resource, &limit) == 0;
}

// The memory that RLIMIT_DATA counts: private writable mappings.
std::optional<std::uint64_t> data_bytes() {
  char text[256] = {};
  const int fd = ::open("/proc/self/statm", O_RDONLY);
  const bool read = fd >= 0 && ::read(fd, text, sizeof text - 1) > 0;
  ::close(fd);
  unsigned long long pages = 0;
  if (!read || std::sscanf(text, "%*u %*u %*u %*u %*u %llu", &pages) != 1) return std::nullopt;
  return pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

// If the host runs out of memory, the kernel kills this process and not the agent, whose score it inherited.
void volunteer_for_oom_killer() {
  const int fd = ::open("/proc/self/oom_score_adj", O_WRONLY);
  [[maybe_unused]] const auto written = ::write(fd, "1000", 4);
  ::close(fd);
}

// The agent's handlers would write to descriptors that are closed here.
void reset_signals() {
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

bool restrict_self(const ChildLimits& limits) {
  ::closefrom(STDERR_FILENO + 1);
  reset_signals();
  std::set_new_handler([] { PANIC("out of memory"); });  // bad_alloc could unwind into the parent's code
  ::prctl(PR_SET_NAME, "nomad-compute");
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  volunteer_for_oom_killer();
  ::prctl(PR_SET_DUMPABLE, 0);  // exceeding a limit must not write the agent's memory to a core file
  const auto us = std::max<std::int64_t>(limits.processor_ns / 1000 * kTimeFactor, 1);
  const itimerval timer{.it_interval = {}, .it_value = {.tv_sec = us / 1'000'000, .tv_usec = us % 1'000'000}};
  const auto used = data_bytes();
  return used && lower_limit(RLIMIT_DATA, *used + limits.memory_bytes * kMemoryFactor) &&
         lower_limit(RLIMIT_FSIZE, core::limits::kIsolatedFileBytesMax) &&
         ::setitimer(ITIMER_PROF, &timer, nullptr) == 0;
}

Channel channel_to_parent() {
  return Channel(STDIN_FILENO, [] { return false; });
}

Output compute(const ChildLimits& limits, const Closure& work, const Channel& parent) {
  if (!restrict_self(limits))
    return core::Error{core::Errc::io,
                       std::string("cannot limit the resources of a child process: ") + std::strerror(errno)};
  return work([&parent](const std::string& request) -> Output {
    auto reply =
        parent.send({.kind = Message::Kind::request, .body = request}) ? parent.receive() : std::nullopt;
    if (!reply) ::_exit(1);
    return std::move(*reply).output();
  });
}

}  // namespace

void run_child(ChildLimits limits, const Closure& work) {
  const auto parent = channel_to_parent();
  auto result = Message::of(compute(limits, work, parent));
  if (result.body.size() > core::limits::kIsolatedResultBytesMax)
    result = Message::of(core::invalid("the result exceeds the limit of " +
                                       std::to_string(core::limits::kIsolatedResultBytesMax >> 20) + " MiB"));
  ::_exit(parent.send(result) ? 0 : 1);
}

void die_on_deadlock() {
  sock_filter steps[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_futex, 0, 4),
                         BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args[1])),
                         BPF_STMT(BPF_ALU | BPF_AND | BPF_K, static_cast<std::uint32_t>(FUTEX_CMD_MASK)),
                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FUTEX_WAIT, 2, 0),
                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FUTEX_WAIT_BITSET, 1, 0),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP)};
  const sock_fprog filter{std::size(steps), steps};
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);  // systemd's @system-service forbids seccomp(2)
}

void report_started() { channel_to_parent().send({.kind = Message::Kind::start}); }

// The parent sends the arguments, then `start` with the limits and the function's name.
int serve(std::span<const Function> functions) {
  const auto parent = channel_to_parent();
  Arguments arguments;
  auto message = parent.receive();
  for (; message && message->kind == Message::Kind::argument; message = parent.receive())
    arguments.push_back(std::move(message->body));
  ChildLimits limits;
  if (message && message->body.size() >= sizeof limits) {
    std::memcpy(&limits, message->body.data(), sizeof limits);
    for (const auto& function : functions)
      if (function.name == std::string_view(message->body).substr(sizeof limits))
        run_child(limits, [&](const Service&) { return function.run(arguments); });
  }
  std::fputs("This command is started by the agent only.\n", stderr);
  return 1;
}

}  // namespace net::isolate
