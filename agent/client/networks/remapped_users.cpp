// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/remapped_users.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <format>
#include <sstream>
#include <vector>

#include "agent/client/posix.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

core::Status write_id_map(const std::string& path, const std::string& map) {
  const posix::Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (file.number() < 0 || ::write(file.number(), map.data(), map.size()) < 0)
    return posix::failure("write " + path);
  return core::ok_status();
}

core::Status map_and_enter(pid_t owner, const IdMaps& maps) {
  const auto directory = "/proc/" + std::to_string(owner);
  TRY(write_id_map(directory + "/uid_map", maps.users));
  TRY(write_id_map(directory + "/gid_map", maps.groups));
  const posix::Descriptor network(::open((directory + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC));
  if (::setns(network.number(), CLONE_NEWNET) != 0) return posix::failure("enter the new network");
  return core::ok_status();
}

}  // namespace

std::string id_map(std::string_view subordinate_ids, std::string_view root) {
  struct Range {
    std::string owner, first, count;
  };
  std::vector<Range> ranges;
  std::string owner;
  std::istringstream lines{std::string(subordinate_ids)};
  for (std::string line; std::getline(lines, line);) {
    auto& range = ranges.emplace_back();
    std::istringstream fields(line);
    for (auto* field : {&range.owner, &range.first, &range.count}) std::getline(fields, *field, ':');
    if (range.first == root && owner.empty()) owner = range.owner;
  }
  std::string out;
  std::uint64_t inside = 0;
  for (const auto& range : ranges) {
    const auto count = core::parse_integer<std::uint32_t>(range.count);
    if (range.owner != owner || !count) continue;
    out += std::format("{} {} {}\n", inside, range.first, *count);
    inside += *count;
  }
  return out;
}

core::Result<IdMaps> engine_id_maps(std::string_view root) {
  const auto dot = root.find('.');
  TRY(const auto users, posix::read_file("/etc/subuid"));
  TRY(const auto groups, posix::read_file("/etc/subgid"));
  IdMaps maps{id_map(users, root.substr(0, dot)), id_map(groups, root.substr(dot + 1))};
  if (maps.users.empty() || maps.groups.empty())
    return core::invalid(std::format(
        "the container engine maps root to {}, which is in no range of /etc/subuid and /etc/subgid", root));
  return maps;
}

core::Status unshare_network_for(const IdMaps& maps) {
  const auto owner =
      static_cast<pid_t>(::syscall(SYS_clone, CLONE_NEWUSER | CLONE_NEWNET | SIGCHLD, 0, 0, 0, 0));
  if (owner < 0) return posix::failure("create a user namespace");
  if (owner == 0)
    for (;;) ::pause();
  auto entered = map_and_enter(owner, maps);
  ::kill(owner, SIGKILL);
  ::waitpid(owner, nullptr, 0);
  return entered;
}

}  // namespace agent::client
