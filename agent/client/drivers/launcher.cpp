// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/launcher.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/client/executor/executor.h"
#include "agent/client/executor/inside.h"
#include "agent/client/posix.h"
#include "agent/process/open_files.h"
#include "net/uv/processes/child.h"

extern char** environ;

namespace agent::client {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using net::uv::Descriptor;

namespace {

constexpr core::Duration kTrialPatience =
    std::chrono::seconds(30);  // a mount that hangs must not prevent the agent's start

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
  using net::uv::Child;
  auto words = options_.args;
  words.emplace_back(kTry);
  TRY(auto child, Child::start({.args = words,
                                .env = loader_environment(),
                                .stdio = {Child::kNull, Child::kOutput},
                                .file = options_.file}));
  auto text = child.read_all(kTrialPatience);
  if (!text.ok()) return core::within("the isolation check", text.error());
  child.wait();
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
