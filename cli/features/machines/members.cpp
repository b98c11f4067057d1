// SPDX-License-Identifier: MPL-2.0
// `cluster ticket`, `members`, `backup` and `recovery-key`.
#include "cli/call.h"
#include "cli/features/machines/context_servers.h"
#include "cli/features/machines/requests.h"
#include "core/base/digests/digest.h"

namespace cli::enroll {
namespace {

core::Result<int> list_tickets(const Call& call) {
  TRY(const auto reply, call.get("Error listing tickets", "/v1/cluster/tickets"));
  if (call.has("json")) return call.show_json(reply.body.root());
  TRY(const auto tickets,
      call.shown<std::vector<core::server::JoinTicket>>("Error listing tickets", reply.body.root()));
  std::vector<Row> rows{{"ID", "Role", "Uses", "Expires", "Node Pool"}};
  for (const auto& ticket : tickets)
    rows.push_back(
        {ticket.id, std::string(core::to_word(ticket.role)),
         std::to_string(ticket.uses) + (ticket.uses_max == 0 ? "" : " of " + std::to_string(ticket.uses_max)),
         call.time(ticket.expires.at), ticket.node_pool.empty() ? "<any>" : ticket.node_pool});
  call.out(tickets.empty() ? "No tickets" : call.table(std::move(rows)));
  return 0;
}

core::Result<int> cluster_ticket(Call& call) {
  const bool makes = call.has("server") || call.has("ttl") || call.has("uses") || call.has("node-pool");
  if (int{makes} + int{call.has("list")} + int{call.has("revoke")} > 1)
    return call.misused("-list, -revoke and the flags that create a ticket cannot be combined");
  if (call.has("list")) return list_tickets(call);
  if (call.has("revoke")) {
    const auto whole = core::server::parse_ticket(call.text("revoke"));
    const auto id =
        whole.ok() ? core::server::new_ticket(core::hex(whole->secret), {}, {}, 0).id : call.text("revoke");
    if (const auto revoked = call.api.remove("/v1/cluster/ticket/" + path_id(id)); !revoked.ok())
      return core::within("Error revoking ticket", revoked.error());
    call.out("Revoked ticket " + id);
    return 0;
  }
  if (call.number("uses", 1) < 1) return call.misused("-uses must be at least 1");
  const auto pool = call.text("node-pool");
  if (call.has("node-pool") && pool.empty()) return call.misused("-node-pool must not be empty");
  const auto made = issue_ticket(
      call.api, call.has("server") ? core::server::MemberRole::server : core::server::MemberRole::client,
      call.text("ttl"), static_cast<std::uint64_t>(call.number("uses", 0)), pool);
  if (!made.ok()) return core::within("Error creating ticket", made.error());
  TRY(const auto json, core::json::parse(core::to_json(*made)));
  if (call.has("json")) return call.show_json(json.root());
  call.out(made->command());
  return 0;
}

core::Result<int> list_members(Call& call) {
  TRY(const auto reply, call.get("Error listing members", "/v1/cluster/members"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto members,
      call.shown<std::vector<core::server::ClusterMember>>("Error listing members", reply.body.root()));
  remember_servers(call, members);
  std::vector<Row> rows{{"Name", "Role", "Address", "Certificate Ends", "Node ID"}};
  for (const auto& member : members)
    rows.push_back({member.name, std::string(core::to_word(member.role)), member.address,
                    member.expires.at.set() ? call.time(member.expires.at) : "<unknown>",
                    member.node.empty() ? "<none>" : call.id(member.node.text)});
  call.out(members.empty() ? "No machine has joined with a ticket" : call.table(std::move(rows)));
  return 0;
}

core::Result<int> cluster_backup(Call& call) {
  TRY(const auto reply, call.has("now") ? call.put("Error making backup", "/v1/cluster/backup", "")
                                        : call.get("Error querying backups", "/v1/cluster/backup"));
  TRY(const auto status, call.shown<core::server::BackupStatus>("Error querying backups", reply.body.root()));
  const int code = status.error.empty() ? 0 : 1;
  if (call.as_data()) {
    TRY(call.show_data(reply.body.root()));
    return code;
  }
  std::vector<std::pair<std::string, std::string>> lines{
      {"Every", status.every.count() > 0 ? core::format_duration(status.every) : "never"}};
  if (status.saved.at.set())
    lines.insert(lines.end(), {{"Newest", call.time(status.saved.at)},
                               {"Server", status.server},
                               {"File", status.where},
                               {"Size", size_text(status.bytes)},
                               {"Has Keys", status.has_keys ? "true" : "false"}});
  if (code != 0) lines.emplace_back("Failed", call.time(status.attempted.at) + ": " + status.error);
  call.out(call.key_values(lines));
  return code;
}

core::Result<int> recovery_key(Call& call) {
  const auto key = new_recovery_key(call.api);
  if (!key.ok()) return core::within("Error setting recovery key", key.error());
  call.err("Backups from now on need this key; earlier ones need theirs. It is not shown again.");
  call.out(*key);
  return 0;
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_member_commands() {
  return {
      {{"cluster backup",
        "Shows the newest backup, or makes one",
        {},
        {flag("now", "Make a backup first, on the server that receives the request."), kJson, kTemplate,
         kVerbose},
        "Shows the cluster's newest backup, or creates a backup with -now. The exit code is 1 if the last "
        "backup attempt failed."},
       enroll::cluster_backup},
      {{"cluster members", "Lists the machines that have a certificate", {}, {kJson, kTemplate, kVerbose}},
       enroll::list_members},
      {{"cluster recovery-key",
        "Creates a new recovery key for backups",
        {},
        {},
        "Creates and prints a new recovery key, which decrypts the cluster's keys in a backup. The servers "
        "store only the public key, and encrypt the cluster's keys in each backup with it."},
       enroll::recovery_key},
      {{"cluster ticket",
        "Makes, lists or revokes join tickets",
        {},
        {flag("server", "Create a ticket for a server. Its holder can get all keys of the cluster."),
         option("ttl", "duration", "How long the ticket is valid. Default: 24h, or 1h for a server."),
         number("uses", "How many machines may join with the ticket. Default: no limit."),
         option("node-pool", "name",
                "The node pool of the machines that join. The servers refuse any other."),
         flag("list", "List the tickets, without their secrets."),
         option("revoke", "id", "Revoke this ticket, given by its ID or in full."), kJson, kVerbose},
        "Creates a join ticket, and prints the 'nomad cluster join' command to run on the new machine."},
       enroll::cluster_ticket}};
}

}  // namespace cli
