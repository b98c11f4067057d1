// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/nft_session.h"

#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "agent/client/networks/program.h"

namespace agent::client {
namespace {

constexpr int kScriptDescriptor = 3;
// nft prints nothing after a success. So a second command follows, whose output is known.
constexpr std::string_view kRunScript = "include \"/proc/self/fd/3\"\ndescribe ct direction\n",
                           kScriptEnded = "ct_dir";

}  // namespace

core::Result<std::unique_ptr<NftSession>> NftSession::start() {
  auto program = find_system_program("nft");
  std::unique_ptr<NftSession> out(new NftSession);
  out->script_ = posix::Descriptor(::memfd_create("rules", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (out->script_.number() < 0 || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return posix::failure("prepare nft");
  out->line_ = posix::Descriptor(ends[0]);
  const posix::Descriptor theirs(ends[1]);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::posix_spawn_file_actions_adddup2(&actions, theirs.number(), standard);
  ::posix_spawn_file_actions_adddup2(&actions, out->script_.number(), kScriptDescriptor);
  std::string interactive = "-i", no_history = "HOME=/nonexistent", language = "LC_ALL=C";
  const std::array<char*, 3> command{program.data(), interactive.data(), nullptr},
      environment{no_history.data(), language.data(), nullptr};
  pid_t pid = 0;
  const int failed =
      ::posix_spawn(&pid, program.c_str(), &actions, nullptr, command.data(), environment.data());
  ::posix_spawn_file_actions_destroy(&actions);
  if (failed != 0)
    return core::Error{core::Errc::not_found, std::string("start nft: ") + std::strerror(failed)};
  out->pid_ = pid;
  return out;
}

NftSession::~NftSession() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

core::Status NftSession::run(const std::string& script, core::Duration patience) {
  if (::ftruncate(script_.number(), 0) != 0 ||
      ::pwrite(script_.number(), script.data(), script.size(), 0) != static_cast<ssize_t>(script.size()))
    return posix::failure("write the rules");
  const timeval wait{std::chrono::ceil<std::chrono::seconds>(patience).count(), 0};
  ::setsockopt(line_.number(), SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
  if (::send(line_.number(), kRunScript.data(), kRunScript.size(), MSG_NOSIGNAL) < 0)
    return posix::failure("ask nft");
  std::string said;
  while (said.find(kScriptEnded) == std::string::npos) {
    std::array<char, 4096> buffer{};
    const auto n = ::recv(line_.number(), buffer.data(), buffer.size(), 0);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return core::Error{core::Errc::io, "nft does not answer: " + said.substr(0, said.find('\n'))};
    said.append(buffer.data(), static_cast<std::size_t>(n));
  }
  const auto error = said.find("Error");
  if (error == std::string::npos) return core::ok_status();
  return core::Error{core::Errc::io, "nft: " + said.substr(error, said.find('\n', error) - error)};
}

}  // namespace agent::client
