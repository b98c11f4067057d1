// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/launcher.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/client/executor/executor.h"
#include "agent/client/executor/inside.h"
#include "agent/client/executor/signals.h"
#include "agent/client/posix.h"
#include "agent/process/open_files.h"

extern char** environ;

namespace agent::client {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using net::uv::Descriptor;

namespace {

constexpr int kTrialMs = 30'000;  // a mount that hangs must not prevent the agent's start

std::vector<char*> to_vector(std::vector<std::string>& words) {
  std::vector<char*> out;
  for (auto& word : words) out.push_back(word.data());
  out.push_back(nullptr);
  return out;
}

// Reads from the child until it closes its end.
Result<std::string> read_all(const Descriptor& from) {
  std::string text;
  char buffer[1024];
  for (;;) {
    pollfd ready{from.number(), POLLIN, 0};
    const int polled = ::poll(&ready, 1, kTrialMs);
    if (polled < 0 && errno == EINTR) continue;
    if (polled <= 0)
      return Error{Errc::unavailable,
                   "the isolation check timed out after " + std::to_string(kTrialMs / 1000) + " seconds"};
    const auto n = ::read(from.number(), buffer, sizeof buffer);
    if (n < 0) return posix::failure("read");
    if (n == 0) return text;
    text.append(buffer, static_cast<std::size_t>(n));
  }
}

}  // namespace

std::vector<std::string> loader_environment() {
  std::vector<std::string> out;
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (std::string_view(*entry).starts_with("LD_")) out.emplace_back(*entry);
  return out;
}

net::uv::ProcessOptions inside_options(const TaskProcess& task, const std::string& how,
                                       const std::vector<std::string>& words,
                                       const std::map<std::string, std::string>& variables) {
  net::uv::ProcessOptions out{
      .file = "/proc/self/exe",
      .args = {"nomad", "executor", kInside, std::to_string(task.pid), task.cgroup, how}};
  out.args.insert(out.args.end(), words.begin(), words.end());
  auto& env = out.env.emplace(loader_environment());
  for (const auto& [name, value] : variables) env.push_back(kForCommand + name + "=" + value);
  if (!task.user) return out;
  env.push_back(std::string(kInsideUser) + "=" + std::to_string(task.user->uid) + " " +
                std::to_string(task.user->gid));
  for (const auto group : task.user->groups) env.back() += " " + std::to_string(group);
  return out;
}

Launcher::Launcher(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop), options_(std::move(options)), log_(std::move(logger)) {}

const Trial& Launcher::host() {
  if (host_) return *host_;
  const auto text = ask_host();
  if (!text.ok())
    LOG(log_, warn, "cannot detect which isolation this host supports", {"error", text.error()});
  return host_.emplace(parse_trial(text.ok() ? *text : ""));
}

Result<std::string> Launcher::ask_host() const {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return posix::failure("pipe");
  const Descriptor ours(ends[0]);
  Descriptor theirs(ends[1]);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, theirs.number(), STDOUT_FILENO);
  auto words = options_.args;
  words.emplace_back(kTry);
  auto environment = loader_environment();
  pid_t pid = 0;
  const int failed = ::posix_spawn(&pid, options_.file.c_str(), &actions, nullptr, to_vector(words).data(),
                                   to_vector(environment).data());
  ::posix_spawn_file_actions_destroy(&actions);
  if (failed != 0) return Error{Errc::io, "start " + options_.file + ": " + std::strerror(failed)};
  theirs = Descriptor(-1);
  auto text = read_all(ours);
  if (!text.ok()) signal_process(pid, SIGKILL);
  while (::waitpid(pid, nullptr, 0) < 0 && errno == EINTR) {
  }
  return text;
}

Status Launcher::start() {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return posix::failure("socketpair");
  Descriptor ours(ends[0]);
  Descriptor theirs(ends[1]);
  net::uv::ProcessOptions options;
  options.file = options_.file;
  options.args = options_.args;
  options.env = loader_environment();
  options.cwd = "/";
  options.stdio = {-1, -1, -1, theirs.number()};
  options.detached = true;
  TRY(auto process, net::uv::Process::spawn(loop_, options, [this](net::uv::ProcessExit exit) {
        LOG(log_, warn, "executor ended", {"status", exit.status}, {"signal", exit.signal});
        socket_ = Descriptor(-1);
      }));
  process_.emplace(std::move(process));
  give_first_limit(process_->pid());  // before it forks: children inherit the limit
  socket_ = std::move(ours);
  return core::ok_status();
}

Status Launcher::launch(const Descriptor& connection, const Descriptor& lock) {
  if (socket_.number() >= 0 && send(connection.number(), lock.number()).ok()) return core::ok_status();
  socket_ = Descriptor(-1);
  TRY(start());
  return send(connection.number(), lock.number());
}

// One byte with two descriptors; it is always sent and received as a whole.
Status Launcher::send(int connection, int lock) {
  char byte = 0;
  iovec data{&byte, 1};
  const int descriptors[2] = {connection, lock};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof descriptors)] = {};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  auto* header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof descriptors);
  std::memcpy(CMSG_DATA(header), descriptors, sizeof descriptors);
  if (::sendmsg(socket_.number(), &message, MSG_NOSIGNAL | MSG_DONTWAIT) != 1)
    return posix::failure("send to the executor");
  return core::ok_status();
}

}  // namespace agent::client
