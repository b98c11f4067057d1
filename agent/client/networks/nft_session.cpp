// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/nft_session.h"

#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "agent/client/networks/program.h"

namespace agent::client {
namespace {

// nft prints nothing after a success. So a second command follows, whose output is known.
constexpr std::string_view kRunScript = "include \"/proc/self/fd/3\"\ndescribe ct direction\n",
                           kScriptEnded = "ct_dir";

}  // namespace

core::Result<std::unique_ptr<NftSession>> NftSession::start() {
  std::unique_ptr<NftSession> out(new NftSession);
  out->script_ = posix::Descriptor(::memfd_create("rules", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (out->script_.number() < 0 || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return posix::failure("prepare nft");
  out->line_ = posix::Descriptor(ends[0]);
  const posix::Descriptor theirs(ends[1]);
  TRY(out->child_,
      net::uv::Child::start(
          {.args = {"nft", "-i"},
           .env = std::vector<std::string>{"HOME=/nonexistent", "LC_ALL=C"},  // so it keeps no history
           .stdio = {theirs.number(), theirs.number(), theirs.number(), out->script_.number()},
           .file = find_system_program("nft")}));
  return out;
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
