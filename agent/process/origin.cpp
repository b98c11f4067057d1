// SPDX-License-Identifier: MPL-2.0
#include "agent/process/origin.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <vector>

#include "agent/process/service_manager.h"
#include "agent/run.h"
#include "net/uv/processes/child.h"

namespace agent {
namespace {

static_assert(kTrialSignal == SIGUSR2);

struct Origin {
  std::vector<std::string> arguments, environment;
  rlimit open_files{};
  std::vector<pid_t> children;
};

Origin& origin() {
  static Origin one;
  return one;
}

// Whoever has started the agent keeps the time, so this also ends a program that hangs. Zero: no limit.
void limit_trial(core::Duration time) {
  ServiceManager(::getenv).end_us_after(time);
  const sigval seconds{.sival_int = static_cast<int>(std::chrono::ceil<std::chrono::seconds>(time).count())};
  if (has_launcher()) ::sigqueue(::getppid(), kTrialSignal, seconds);
}

void begin_trial(const NextProgram& next) {
  const net::uv::Descriptor errors(
      ::open(next.errors_file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (errors.number() >= 0) ::dup2(errors.number(), STDERR_FILENO);
  limit_trial(next.trial);
}

}  // namespace

void note_origin(int argc, char** argv) {
  origin().arguments.assign(argv, argv + argc);
  for (char** entry = environ; *entry != nullptr; ++entry) origin().environment.emplace_back(*entry);
  ::getrlimit(RLIMIT_NOFILE, &origin().open_files);
  std::ifstream children("/proc/thread-self/children");
  for (pid_t child = 0; children >> child;) origin().children.push_back(child);
}

void end_trial() {
  limit_trial({});
  ::dup2(STDOUT_FILENO, STDERR_FILENO);
}

void reap_inherited_children() {
  std::erase_if(origin().children, [](pid_t child) { return ::waitpid(child, nullptr, WNOHANG) != 0; });
}

bool has_launcher() {
  const char* given = std::getenv(kLauncherVariable);
  return given != nullptr && given == std::to_string(::getppid());
}

core::Error replace_process(const NextProgram& next) {
  std::fflush(nullptr);
  if (next.trial > core::Duration::zero()) begin_trial(next);
  ::setrlimit(RLIMIT_NOFILE, &origin().open_files);
  ::signal(SIGHUP, SIG_IGN);  // until the next agent can take a reload
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::execve(next.path.c_str(), net::uv::exec_array(origin().arguments).data(),
           net::uv::exec_array(origin().environment).data());
  return {core::Errc::io, "cannot start " + next.path + ": " + std::strerror(errno)};
}

}  // namespace agent
