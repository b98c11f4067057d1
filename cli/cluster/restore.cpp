// SPDX-License-Identifier: MPL-2.0
#include "cli/cluster/restore.h"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <fstream>

#include "agent/run.h"
#include "cli/common/restore_text.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/model/stored_record.h"
#include "net/secure/sealed_box.h"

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
                 .body = fmt::format(R"({{"RPCPort":{}}})", machine.port + 1),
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

core::Error has_no_keys(const std::string& path) {
  return core::invalid(
      path + " has no keys: its cluster had no recovery key. Use `nomad operator snapshot restore`.");
}

}  // namespace

core::Result<Backup> open_backup(const Call& call, const std::string& path) {
  TRY(const auto file, agent::inspect_snapshot(path));
  TRY(const auto state, agent::load_snapshot(path));
  const auto record = state.view->record(core::server::kRecoveryRecord);
  if (!record) return has_no_keys(path);
  TRY(const auto recovery, core::model::decode_record<core::server::RecoveryRecord>(*record));
  auto typed = call.context.env("NOMAD_RECOVERY_KEY");
  if (typed.empty()) typed = call.context.ui.ask("Recovery key: ").value_or("");
  const auto key = net::secure::parse_key(core::ascii::trim(typed));
  const auto opened =
      key.ok() ? net::secure::open_box(*key, core::from_base64(recovery.sealed).value_or("")) : key.error();
  if (!opened.ok()) return core::Error{core::Errc::denied, "The recovery key does not decrypt " + path};
  Backup out{path, state.region, file.bytes, {}, core::server::members_of(*state.view)};
  TRY(out.kit, core::from_json<core::server::RecoveryKit>(*opened));
  // A snapshot that an operator saved before the first backup has the keys of the cluster's first moment.
  const auto unreadable = agent::unreadable_variables(*state.view, out.kit.wrapping_keys);
  out.without_keys = unreadable > 0;
  if (out.without_keys && !call.has("without-keys"))
    return core::invalid(fmt::format(
        "{} lacks the key that decrypts {} of its variables, so nothing was changed. The key is in the file "
        "secrets.keyring of the cluster's servers, and in each scheduled backup. To restore without those "
        "variables, use -without-keys.",
        path, unreadable));
  return out;
}

core::Result<int> print_backup_plan(const Call& call) {
  if (!call.has("restore")) return call.misused("-plan needs -restore");
  const auto path = call.text("restore");
  TRY(agent::inspect_snapshot(path));
  TRY(const auto state, agent::load_snapshot(path));
  if (!state.view->record(core::server::kRecoveryRecord)) return has_no_keys(path);
  call.out(restore_plan_text(core::server::plan_restore(nullptr, *state.view)));
  return 0;
}

core::Status upload_backup(const Api& api, const Backup& backup) {
  std::ifstream file(backup.path, std::ios::binary);
  Api::Parameters parameters;
  if (backup.without_keys) parameters.emplace_back("without_keys", "true");
  TRY(api.upload("/v1/operator/snapshot", backup.bytes, file, parameters));
  return core::ok_status();
}

core::Status recall_clients(const Call& call, const Api& api, const Backup& backup, const Machine& machine) {
  std::vector<core::server::ClusterMember> clients;
  for (const auto& member : backup.members) {
    if (member.removed) continue;
    if (member.role == core::server::MemberRole::client)
      clients.push_back(member);
    else
      TRY(api.remove("/v1/cluster/member/" + member.id));
  }
  TRY(const auto missed, send_hints(clients, machine));
  if (!clients.empty())
    call.say(fmt::format("{} of {} clients were told of this server.", clients.size() - missed.size(),
                         clients.size()));
  if (!missed.empty())
    call.err(fmt::format("Warning: on {}, set client.servers to [\"{}\"] and reload the agent.",
                         fmt::join(missed, ", "),
                         core::join_host_port(machine.ip, static_cast<std::uint16_t>(machine.port + 1))));
  return core::ok_status();
}

}  // namespace cli::enroll
