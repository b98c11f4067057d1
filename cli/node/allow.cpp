// SPDX-License-Identifier: MPL-2.0
// `node allow`: changes the grants (core/container/grants.h) of the client on this machine.
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "cli/feature.h"
#include "cli/node/local_agent.h"
#include "core/container/grants.h"

namespace cli {
namespace {

constexpr core::Duration kGrantPollInterval = std::chrono::milliseconds(100);
constexpr core::Duration kGrantTimeout = std::chrono::seconds(30);

core::Result<LocalAgent> find_local_client(const Call& call) {
  auto found = find_local_agent(core::container::kGrantsFolder, call.text("state-dir"));
  if (found.ok() || found.error().code != core::Errc::not_found) return found;
  return core::Error{
      core::Errc::not_found,
      "Found no running client. Run this on the node, as its agent's user: usually with sudo."};
}

core::container::Grants stored_grants(const LocalAgent& client) {
  core::container::Grants out;
  for (const auto& file : entries_of_folder(client.folder))
    if (core::container::parse_grant(file.filename().string()).ok()) out.insert(file.filename().string());
  return out;
}

core::Status put_in_force(const Call& call, const LocalAgent& client) {
  TRY(reload_local_agent(client));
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

// False if there are none.
bool show_machine_permissions(const Call& call) {
  std::string all;
  for (const auto* feature : features())
    for (const auto& permission : feature->machine_permissions)
      if (permission.is_given(call.text("state-dir"))) all += " " + std::string(permission.word);
  if (!all.empty()) call.out("This machine allows the cluster:" + all);
  return !all.empty();
}

core::Result<int> allow_on_node(Call& call) {
  if (call.has("revoke") && call.words.empty())
    return call.misused("-revoke needs the permissions to take back");
  std::vector<const MachinePermission*> for_machine;
  auto words = call.words;
  for (const auto* feature : features())
    for (const auto& permission : feature->machine_permissions)
      if (std::erase(words, permission.word) > 0) for_machine.push_back(&permission);
  core::container::Grants named;
  for (const auto& word : words) {
    auto grant = core::container::parse_grant(word);
    if (!grant.ok()) return call.misused(grant.error().detail);
    named.insert(std::move(*grant));
  }
  for (const auto* permission : for_machine)
    TRY(permission->change(call, call.text("state-dir"), !call.has("revoke")));
  if (call.words.empty() && show_machine_permissions(call) && !find_local_client(call).ok()) return 0;
  if (!for_machine.empty() && named.empty()) return 0;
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
        "Gives containers or the cluster a permission on this machine",
        {"[permission...]"},
        {flag("revoke", "Take these permissions back. Containers that run keep them until they restart."),
         option("state-dir", "path", "The agent's state directory, if several agents run here.")},
        "Run it as root on the node. A permission is volumes (all paths of the node), privileged, cap:NAME, "
        "runtime:NAME, pid:host, ipc:host, uts:host or userns:host. It holds for all jobs, and most let a "
        "job's author take over the node. The permission maintenance gives jobs nothing: it lets a "
        "management token "
        "upgrade and reboot the machine, also a server without a client. The permission builds lets the node "
        "build followed repositories.\n\nThe permissions add to the "
        "agent's configuration, which the "
        "agent reloads; its tasks go on. Without arguments, the command lists them.",
        {},
        {},
        Asks::no_agent},
       allow_on_node}};
}

}  // namespace cli
