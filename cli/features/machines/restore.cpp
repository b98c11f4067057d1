// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/restore.h"

#include <format>
#include <fstream>

#include "agent/run.h"
#include "cli/common/restore_text.h"
#include "core/base/text/join.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace cli::enroll {
namespace {

constexpr core::Duration kHintTimeout = std::chrono::seconds(3);
constexpr std::size_t kHintsAtOnce = 256;

// Returns the names of the clients that did not accept the hint.
core::Result<std::vector<std::string>> send_hints(const std::vector<core::server::ClusterMember>& clients,
                                                  const Machine& machine) {
  TRY(const auto tls, net::tls::Context::of_client({.any_name = true, .ca_pem = machine.authority}));
  std::vector<std::string> missed;
  net::uv::Loop loop;
  net::http::Client http(loop);
  std::size_t next = 0, open = 0;
  std::function<void()> send_more = [&] {
    for (; next < clients.size() && open < kHintsAtOnce; ++next) {
      const auto address = core::parse_host_port(clients[next].address, 0);
      if (!address.ok()) continue;
      ++open;
      http.send(*address,
                {.method = net::http::Method::put,
                 .target = "/v1/cluster/server-hint",
                 .body = std::format(R"({{"RPCPort":{}}})", machine.port + 1),
                 .tls = tls,
                 .timeout = kHintTimeout},
                [&, name = clients[next].name](const core::Result<net::http::Response>& answer) {
                  if (!answer.ok() || answer->status != 200) missed.push_back(name);
                  --open;
                  send_more();
                });
    }
    if (open == 0) loop.stop();
  };
  loop.defer(send_more);
  loop.run();
  return missed;
}

}  // namespace

core::Result<Backup> open_backup(const Call& call) {
  TRY(auto out, find_backup(call));
  // A snapshot that an operator saved before the first backup has only the keys from the cluster's creation.
  const auto unreadable = agent::unreadable_variables(*out.state.view, out.kit.wrapping_keys);
  out.without_keys = unreadable > 0;
  if (out.without_keys && !call.has("without-keys"))
    return core::invalid(std::format(
        "{} lacks the key that decrypts {} of its variables, so nothing was changed. The key is in the file "
        "secrets.keyring of the cluster's servers, and in each scheduled backup. To restore without those "
        "variables, use -without-keys.",
        out.where, unreadable));
  return out;
}

core::Result<int> print_backup_plan(const Call& call) {
  if (!call.has("restore")) return call.misused("-plan needs -restore");
  TRY(const auto backup, find_backup(call));
  if (call.has("trial")) explain_trial(call);
  call.out(restore_plan_text(core::server::plan_restore(nullptr, *backup.state.view)));
  return 0;
}

core::Status upload_backup(const Call& call, const Api& api, const Backup& backup) {
  std::ifstream file(backup.path, std::ios::binary);
  Api::Parameters parameters{{call.has("trial") ? "trial" : "takeover", "true"}};
  if (backup.without_keys) parameters.emplace_back("without_keys", "true");
  TRY(api.upload("/v1/operator/snapshot", backup.bytes, file, parameters));
  return core::ok_status();
}

core::Status recall_clients(const Call& call, const Backup& backup, const Machine& machine) {
  std::vector<core::server::ClusterMember> clients;
  for (const auto& member : core::server::members_of(*backup.state.view))
    if (!member.removed && member.role == core::server::MemberRole::client) clients.push_back(member);
  TRY(const auto missed, send_hints(clients, machine));
  if (!clients.empty())
    call.say(std::format("{} of {} clients were told of this server.", clients.size() - missed.size(),
                         clients.size()));
  if (!missed.empty())
    call.err(std::format(
        "Warning: on {}, set client.servers to [\"{}\"] and reload the agent. If such a machine is lost too, "
        "jobs and volumes wait five minutes for it, or until `nomad cluster remove -force <name>`.",
        core::join(missed, ", "),
        core::join_host_port(machine.ip, static_cast<std::uint16_t>(machine.port + 1))));
  return core::ok_status();
}

void explain_trial(const Call& call) {
  call.say(
      "This is a trial. The cluster has keys of its own, contacts no machine of the backup's cluster, writes "
      "no backups, orders no certificates and has no CSI volumes.");
  call.err(
      "Warning: the jobs do run in a trial, with their real variables. They can send mail, and write to "
      "databases and other services outside the cluster.");
}

void print_next_step(const Call& call, const Backup& backup) {
  bool backed_up = false;
  core::model::each_dynamic_host_volume(*backup.state.view,
                                        [&](const core::model::DynamicHostVolume& volume, const auto&) {
                                          backed_up |= volume.backup.has_value();
                                        });
  if (backed_up)
    call.out("\nNext, bring back the volumes of the lost machines:\n\n    nomad volume restore -lost");
}

}  // namespace cli::enroll
