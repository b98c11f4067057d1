// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/child.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/client/executor/container.h"
#include "agent/client/executor/inherited.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/executor/signals.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/node_file.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

constexpr std::string_view kIsolatedPath = "/usr/local/bin:/usr/bin:/bin";

[[noreturn]] void give_up(int report, const Error& error) {
  (void)!::write(report, error.detail.data(), error.detail.size());
  ::_exit(127);
}

void check(int report, const Status& status) {
  if (!status.ok()) give_up(report, status.error());
}

bool is_file(const std::string& path) {
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode);
}

// A file with several names may be another user's.
void make_executable(const std::string& path, const std::vector<std::string>& own) {
  const auto file = paths::find_on_node(path);
  struct stat info {};
  if (!file.ok() || ::fstat(file->number(), &info) != 0 || !S_ISREG(info.st_mode) || info.st_nlink != 1 ||
      (info.st_mode & 0555) == 0555)
    return;
  for (const auto& each : own)
    if (const auto directory = paths::open_root(each);
        directory.ok() && paths::is_inside(file->number(), directory->number()) &&
        paths::on_same_mount(file->number(), directory->number()))
      (void)paths::set_owner(file->number(), {.mode = info.st_mode | 0555, .uid = {}, .gid = {}}, path);
}

Status enter_own(const Launch& launch, const std::string& path) {
  TRY(const auto directory, paths::find(paths::place_below(launch.alloc_dir, path), paths::Links::follow));
  if (::fchdir(directory.number()) != 0) return posix::failure("chdir " + path);
  return core::ok_status();
}

// Lets the kernel kill this process when its parent dies.
void die_with_parent(int report) {
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0) != 0)
    give_up(report, posix::failure("set parent death signal"));
}

void reset_signals() {
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

Status take_stdio(const ChildPipes& pipes) {
  posix::Descriptor nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  if (nothing.number() < 0) return posix::failure("open /dev/null");
  if (::dup2(pipes.in >= 0 ? pipes.in : nothing.number(), 0) < 0 || ::dup2(pipes.out, 1) < 0 ||
      ::dup2(pipes.err, 2) < 0)
    return posix::failure("dup2");
  return core::ok_status();
}

// /dev/stdout and /dev/stderr open the pipes again, which only their owner may do.
void give_pipes_to(const Identity& user) {
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO})
    if (struct stat info{}; ::fstat(stream, &info) == 0 && S_ISFIFO(info.st_mode))
      (void)!::fchown(stream, user.uid, user.gid);
}

std::string_view path_of(const Launch& launch) {
  if (launch.isolation) return kIsolatedPath;
  for (const auto& entry : launch.env)
    if (entry.starts_with("PATH=")) return std::string_view(entry).substr(5);
  return kIsolatedPath;
}

std::vector<char*> to_vector(const std::vector<std::string>& words, const std::string* first) {
  std::vector<char*> out;
  if (first != nullptr) out.push_back(const_cast<char*>(first->c_str()));
  for (const auto& word : words) out.push_back(const_cast<char*>(word.c_str()));
  out.push_back(nullptr);
  return out;
}

[[noreturn]] void execute(const Launch& launch, int report, int parent) {
  const auto& directory = launch.work_dir.empty() ? launch.task_dir : launch.work_dir;
  // The task's user may be unable to pass the directories above its own. Any other directory it must be able
  // to enter itself.
  const bool entered =
      !launch.isolation && directory.starts_with(launch.alloc_dir + "/") && enter_own(launch, directory).ok();
  const auto own = launch.isolation ? std::vector<std::string>{"/", "/alloc"} : std::vector{launch.alloc_dir};
  auto command = find_command(launch.command, launch.task_dir, path_of(launch), own);
  ::umask(022);
  if (launch.isolation) check(report, bound_capabilities(launch.isolation->capabilities));
  if (launch.isolation) check(report, forbid_new_privileges());
  if (launch.user)
    check(report, become_with_capabilities(*launch.user, launch.isolation ? launch.isolation->ambient : 0));
  if (!entered && ::chdir(directory.c_str()) != 0) give_up(report, posix::failure("chdir " + directory));
  // What is not in the task's directory is searched as the task's user, from its working directory.
  if (!command.ok() || !command->starts_with(launch.task_dir + "/"))
    command = find_command(launch.command, launch.task_dir, path_of(launch), {});
  if (!command.ok()) give_up(report, command.error());
  die_with_parent(report);                  // changing the user has reset it
  if (::getppid() != parent) ::_exit(127);  // the parent has died already
  reset_signals();
  const auto args = to_vector(launch.args, &launch.command);
  const auto env = to_vector(launch.env, nullptr);
  ::execve(command->c_str(), args.data(), env.data());
  give_up(report, posix::failure("exec " + *command));
}

// Runs in the first process of an isolated task's PID namespace. All signals are blocked here, so that they
// stay pending until sigwaitinfo() takes them; otherwise the kernel would discard them.
[[noreturn]] void look_after(int task, int status_pipe) {
  sigset_t all;
  ::sigfillset(&all);
  for (;;) {
    const int number = ::sigwaitinfo(&all, nullptr);
    if (number > 0 && number != SIGCHLD) signal_process(task, number);
    if (number != SIGCHLD) continue;
    for (int pid = 0, status = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (pid != task) continue;
      (void)!::write(status_pipe, &status, sizeof status);
      ::_exit(0);  // the kernel then kills all other processes in the namespace
    }
  }
}

}  // namespace

Result<std::string> find_command(const std::string& command, const std::string& task_dir,
                                 std::string_view path, const std::vector<std::string>& own) {
  for (const auto& candidate : {task_dir + "/local/" + command, task_dir + "/" + command}) {
    if (!is_file(candidate)) continue;
    make_executable(candidate, own);
    return candidate;
  }
  if (command.find('/') != std::string::npos) {
    if (is_file(command)) return command;
    return Error{Errc::not_found, "file " + command + " not found"};
  }
  for (auto rest = path; !rest.empty();) {
    const auto directory = rest.substr(0, rest.find(':'));
    rest.remove_prefix(std::min(rest.size(), directory.size() + 1));
    if (directory.empty()) continue;
    const auto candidate = std::string(directory) + "/" + command;
    if (is_file(candidate) && ::access(candidate.c_str(), X_OK) == 0) return candidate;
  }
  return Error{Errc::not_found, "file " + command + " not found under path " + std::string(path)};
}

void become_task(const Launch& launch, const ChildPipes& pipes, const Cgroup* cgroup, int supervisor) {
  die_with_parent(pipes.report);  // before the gate: if the supervisor died earlier, it never opens
  ::setsid();
  char go = 0;
  while (::read(pipes.gate, &go, 1) < 0 && errno == EINTR) {
  }
  if (go != 1) ::_exit(127);
  if (cgroup != nullptr) check(pipes.report, cgroup->join());
  shed_privileged_treatment(launch.oom_score_adj);
  check(pipes.report, take_stdio(pipes));
  if (launch.container) {
    reset_signals();
    give_up(pipes.report, become_runtime(*launch.container));
  }
  if (launch.user) give_pipes_to(*launch.user);
  check(pipes.report, join_network(launch.network, launch.hostname));
  if (!launch.isolation) execute(launch, pipes.report, supervisor);

  check(pipes.report, enter_root(*launch.isolation));
  const int first = ::getpid();  // 1 in its own PID namespace
  const int task = ::fork();
  if (task < 0) give_up(pipes.report, posix::failure("fork"));
  if (task == 0) {
    ::setsid();
    execute(launch, pipes.report, first);
  }
  // Close everything, so that pipes end when the task or the supervisor closes them.
  ::dup2(pipes.status, 0);
  ::close_range(1, ~0U, 0);
  look_after(task, 0);
}

}  // namespace agent::client
