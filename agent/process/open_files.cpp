// SPDX-License-Identifier: MPL-2.0
#include "agent/process/open_files.h"

#include <sys/resource.h>

#include <utility>

#include "net/uv/tcp.h"

namespace agent {
namespace {

constexpr core::Duration kCountEvery = std::chrono::seconds(10);
// With a lower limit, a server with some hundred clients gets into trouble.
constexpr rlim_t kEnough = 4096;

rlim_t limit() {
  rlimit now{};
  ::getrlimit(RLIMIT_NOFILE, &now);
  return now.rlim_cur;
}

// The limit at the start of this process. Global, since code that starts processes has no OpenFiles.
const rlim_t kFirstLimit = limit();

}  // namespace

OpenFiles::OpenFiles(net::uv::Loop& loop, core::Logger logger)
    : loop_(loop), log_(std::move(logger)), timer_(loop, [this] { look(); }) {
  rlimit wanted{};
  ::getrlimit(RLIMIT_NOFILE, &wanted);
  wanted.rlim_cur = wanted.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &wanted);
  if (limit() < kEnough)
    LOG(log_, warn, "the limit of open files is low: connections are refused near it", {"limit", limit()});
  else
    LOG(log_, info, "limit of open files", {"limit", limit()});
  timer_.arm(loop_.now() + kCountEvery);
}

void OpenFiles::look() {
  timer_.arm(loop_.now() + kCountEvery);
  const auto turned_away = net::uv::turned_away();
  const auto more = turned_away - std::exchange(told_, turned_away);
  if (more > 0)
    LOG(log_, warn, "refused connections: the limit of open files is nearly reached", {"connections", more},
        {"limit", limit()});
}

void give_first_limit(int pid) {
  rlimit its{};
  if (::prlimit(pid, RLIMIT_NOFILE, nullptr, &its) != 0) return;  // the process has ended
  its.rlim_cur = kFirstLimit;
  ::prlimit(pid, RLIMIT_NOFILE, &its, nullptr);
}

}  // namespace agent
