// SPDX-License-Identifier: MPL-2.0
#include "agent/foreign_data.h"

#include <fstream>

#include "agent/client/posix.h"

namespace agent {
namespace {

namespace posix = client::posix;

// BoltDB files have this mark after the header of their first page.
bool is_bolt_file(const std::string& path) {
  constexpr std::string_view kMark = "\xed\xda\x0c\xed";
  constexpr std::size_t kMarkAt = 16;
  std::string head(kMarkAt + kMark.size(), '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), static_cast<std::streamsize>(head.size()));
  return head.ends_with(kMark);
}

// Each of these returns a file by which the directory is known, or nothing. An earlier release may have run
// in HashiCorp's directory and left its files there; where our state is beside them, the directory is ours.

std::string foreign_server_file(const std::string& directory) {
  if (directory.empty() || posix::exists(directory + "/log") || posix::exists(directory + "/state.db"))
    return "";
  for (const char* name : {"/raft/raft.db", "/raft/wal", "/raft/peers.info"})
    if (posix::exists(directory + name)) return directory + name;
  return "";
}

std::string foreign_client_file(const std::string& directory) {
  const auto state = directory + "/state.db";
  if (directory.empty()) return "";
  if (posix::exists(state)) return is_bolt_file(state) ? state : "";
  return posix::exists(directory + "/client-id") ? directory + "/client-id" : "";
}

// Tasks can create such files, so they count only before the client's first start.
std::string foreign_task_file(const config::Client& client) {
  if (!client.enabled || posix::exists(client.state_dir + "/state.db") ||
      posix::exists(client.state_dir + "/tasks"))
    return "";
  for (const auto& alloc : posix::list(client.alloc_dir)) {
    const auto logs = client.alloc_dir + "/" + alloc + "/alloc/logs/";
    for (const auto& name : posix::list(logs))
      if (name.starts_with('.') && name.ends_with(".stdout.fifo")) return logs + name;
  }
  return "";
}

}  // namespace

core::Status refuse_foreign_data(const config::Config& config) {
  for (const auto& file : {foreign_server_file(config.server.data_dir),
                           foreign_client_file(config.client.state_dir), foreign_task_file(config.client)})
    if (!file.empty())
      return core::Error{core::Errc::conflict,
                         file +
                             " belongs to HashiCorp Nomad, whose data this program cannot read. Nothing was "
                             "changed, and no task was stopped. Give this agent a data_dir of its own, and "
                             "submit the jobs to the new cluster."};
  return core::ok_status();
}

std::optional<std::string> unread_peers_file(const config::Config& config) {
  const auto file = config.server.data_dir + "/raft/peers.json";
  if (!config.server.enabled || !posix::exists(file)) return std::nullopt;
  return file +
         " is not read by this program. If most servers are lost for good, restore their state as "
         "docs/operating/lost-machines.md describes. While the cluster has a leader, `nomad cluster remove` "
         "takes a "
         "lost server out.";
}

}  // namespace agent
