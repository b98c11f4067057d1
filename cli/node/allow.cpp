// SPDX-License-Identifier: MPL-2.0
// `node allow`: changes the grants (core/container/grants.h) of the client on this machine. It needs no
// server and no token: whoever may write to the agent's state and signal it is that node's operator.
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "core/base/text/integer.h"
#include "core/container/grants.h"

namespace cli {
namespace {

constexpr core::Duration kGrantPollInterval = std::chrono::milliseconds(100);
constexpr core::Duration kGrantTimeout = std::chrono::seconds(30);

struct LocalClient {
  pid_t pid = 0;
  std::filesystem::path folder;
};

std::vector<std::filesystem::path> entries_of_folder(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> out;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed))
    out.push_back(at->path());
  return out;
}

// A task may call itself an agent, but it has another user or another root directory.
bool is_own_agent(const std::filesystem::path& process) {
  struct stat owner {};
  std::error_code ignored;
  if (::stat(process.c_str(), &owner) != 0 || owner.st_uid != ::geteuid() ||
      !std::filesystem::equivalent(process / "root", "/", ignored))
    return false;
  const auto words = read_file((process / "cmdline").string());
  return words.ok() && std::string_view(*words).substr(words->find('\0') + 1).starts_with({"agent\0", 6});
}

core::Result<LocalClient> find_local_client(const Call& call) {
  std::map<std::filesystem::path, pid_t> found;
  std::error_code ignored;
  for (const auto& process : entries_of_folder("/proc")) {
    const auto pid = core::parse_integer<pid_t>(process.filename().string());
    if (!pid || !is_own_agent(process)) continue;
    for (const auto& open : entries_of_folder(process / "fd"))
      if (const auto target = std::filesystem::read_symlink(open, ignored);
          target.filename() == core::container::kGrantsFolder &&
          (!call.has("state-dir") ||
           std::filesystem::equivalent(target.parent_path(), call.text("state-dir"), ignored)))
        found.emplace(target, *pid);
  }
  if (found.size() == 1) return LocalClient{found.begin()->second, found.begin()->first};
  if (found.empty())
    return core::Error{
        core::Errc::not_found,
        "Found no running client of release 0.5 or later. Run this on the node, as its agent's user: "
        "usually with sudo."};
  std::string text = "Several clients run on this machine. Choose one with:";
  for (const auto& [folder, pid] : found) text += "\n  -state-dir " + folder.parent_path().string();
  return core::invalid(text);
}

core::container::Grants stored_grants(const LocalClient& client) {
  core::container::Grants out;
  for (const auto& file : entries_of_folder(client.folder))
    if (core::container::parse_grant(file.filename().string()).ok()) out.insert(file.filename().string());
  return out;
}

core::Status put_in_force(const Call& call, const LocalClient& client) {
  if (::kill(client.pid, SIGHUP) != 0)
    return core::Error{core::Errc::io, std::string("Cannot signal the agent: ") + std::strerror(errno)};
  const auto deadline = call.context.now() + kGrantTimeout;
  return poll_progress(kGrantPollInterval, [&]() -> core::Result<bool> {
    const auto text = read_file((client.folder / core::container::kGrantsInForce).string());
    if (text.ok() && *text == core::container::grants_text(stored_grants(client))) return true;
    if (call.context.now() < deadline) return false;
    return core::Error{
        core::Errc::timeout,
        "The change is stored, but the agent has not reloaded its configuration; see its log. It "
        "takes effect at the next reload or start."};
  });
}

core::Result<int> allow_on_node(Call& call) {
  if (call.has("revoke") && call.words.empty())
    return call.misused("-revoke needs the permissions to take back");
  core::container::Grants named;
  for (const auto& word : call.words) {
    auto grant = core::container::parse_grant(word);
    if (!grant.ok()) return call.misused(grant.error().detail);
    named.insert(std::move(*grant));
  }
  TRY(const auto client, find_local_client(call));
  for (const auto& grant : named)
    if (call.has("revoke") && !stored_grants(client).contains(grant))
      return core::invalid(grant +
                           " was not granted with this command. The agent's configuration may allow it.");
  for (const auto& grant : named) {
    const auto file = (client.folder / grant).string();
    if (!call.has("revoke"))
      TRY(write_whole(file, "", 0600));
    else if (::unlink(file.c_str()) != 0)
      return core::Error{core::Errc::io, "Cannot delete " + file + ": " + std::strerror(errno)};
  }
  if (!named.empty()) TRY(put_in_force(call, client));
  std::string all;
  for (const auto& grant : stored_grants(client)) all += " " + grant;
  call.out("Beyond its configuration, this node allows the containers of all jobs:" +
           (all.empty() ? " nothing" : all));
  return 0;
}

}  // namespace

Commands node_allow_commands() {
  return {
      {{"node allow",
        "Gives containers on this machine a permission",
        {"[permission...]"},
        {flag("revoke", "Take these permissions back. Containers that run keep them until they restart."),
         option("state-dir", "path", "The client's state directory, if several clients run here.")},
        "Run it as root on the node. A permission is volumes (all paths of the node), privileged, cap:NAME, "
        "runtime:NAME, pid:host, ipc:host, uts:host or userns:host. It holds for all jobs, and most let a "
        "job's author take over the node.\n\nThe permissions add to the agent's configuration, which the "
        "agent reloads; its tasks go on. Without arguments, the command lists them.",
        {},
        {},
        Asks::no_agent},
       allow_on_node}};
}

}  // namespace cli
