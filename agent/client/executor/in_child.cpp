// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/in_child.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "agent/client/posix.h"

namespace agent::client {

using core::Errc;
using core::Error;
using core::Status;

Status in_child(const std::function<Status()>& step) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return posix::failure("pipe");
  const posix::Descriptor read(ends[0]);
  posix::Descriptor write(ends[1]);
  const int pid = ::fork();
  if (pid < 0) return posix::failure("fork");
  if (pid == 0) {
    const auto status = step();
    if (!status.ok())
      (void)!::write(write.number(), status.error().detail.data(), status.error().detail.size());
    ::_exit(status.ok() ? 0 : 1 + static_cast<int>(status.error().code));
  }
  write = posix::Descriptor(-1);
  std::string why(512, '\0');
  ssize_t n = 0;
  while ((n = ::read(read.number(), why.data(), why.size())) < 0 && errno == EINTR) {
  }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (status == 0) return core::ok_status();
  why.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
  const auto code = WIFEXITED(status) ? static_cast<Errc>(WEXITSTATUS(status) - 1) : Errc::io;
  return Error{code, why.empty() ? "the child process was killed" : why};
}

}  // namespace agent::client
