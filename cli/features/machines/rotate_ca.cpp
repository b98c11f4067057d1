// SPDX-License-Identifier: MPL-2.0
// `cluster rotate-ca`: asks the servers to replace the CA, and shows how far they are.

#include <format>

#include "cli/common/progress.h"
#include "cli/features/machines/context_servers.h"
#include "cli/features/machines/requests.h"
#include "cli/text/plain_text.h"
#include "core/features/machines/membership/ca_rotation.h"

namespace cli::enroll {
namespace {

using core::model::CaPhase;
using core::server::CaRotationStatus;

constexpr const char* kRotationPath = "/v1/cluster/ca-rotation";
constexpr core::Duration kRotationPoll = std::chrono::milliseconds(250);
// When the command names the machines that it waits for. The working machines of a small cluster have
// answered by then.
constexpr core::Duration kStragglersNamedAfter = std::chrono::seconds(8);
// How long requests may fail. Each phase closes the connections between the servers, which may then elect
// another leader.
constexpr core::Duration kRotationSilence = std::chrono::seconds(45);
constexpr std::size_t kStragglersShown = 20;

constexpr const char* kAfterRotation =
    R"(The CA, the gossip key and the key of the variables are replaced, and all tickets have ended.

Give the new CA certificate, tls/ca.pem of any member, to all other users and programs:

    nomad context set -ca-cert /etc/nomad.d/tls/ca.pem

A server that was removed may still know these, which you must replace yourself:
  - the values that variables had, and secrets in job files
  - ACL tokens that were sent to it or stored on it
  - credentials in its configuration, such as those for S3 and Vault
  - the earlier root keys, with which it can forge the identity of a running task. Restart the
    allocations, then delete those keys with `nomad operator root keyring remove`
Earlier backups bring the old CA back.)";

std::string phase_sentence(CaPhase phase) {
  switch (phase) {
    case CaPhase::none:
      return "The CA has never been replaced";
    case CaPhase::trust:
      return "Phase 1 of 4: the machines learn to trust the new CA";
    case CaPhase::issue:
      return "Phase 2 of 4: the machines get certificates of the new CA";
    case CaPhase::retire:
      return "Phase 3 of 4: the machines drop the old CA and the old gossip key";
    case CaPhase::seal:
      return "Phase 4 of 4: the leader replaces the root key and makes a backup";
    case CaPhase::done:
      return "The rotation is complete";
    case CaPhase::cancelled:
      return "The rotation was cancelled: the CA stays as it was";
  }
  return "Phase: " + std::string(core::to_word(phase));
}

std::string straggler_names(const std::vector<core::model::CaStraggler>& machines) {
  std::string out;
  for (std::size_t i = 0; i < std::min(machines.size(), kStragglersShown); ++i)
    out += (i == 0 ? "" : ", ") + plain_word(machines[i].name);
  return machines.size() > kStragglersShown
             ? std::format("{} and {} more", out, machines.size() - kStragglersShown)
             : out;
}

std::string waiting_sentence(const CaRotationStatus& status) {
  if (status.waiting.empty()) return "";
  return "Waiting for " + straggler_names(status.waiting) +
         ". A machine that is down or lacks tls.auto_renew does not answer. " +
         (!status.servers_suffice
              ? "More than half of the servers must: start them, or remove those that are lost."
          : status.forced ? "The rotation will go on without them."
                          : "Start or remove them, or go on without them with -force.");
}

void print_left_behind(const Call& call, const CaRotationStatus& status) {
  std::vector<core::model::CaStraggler> cut_off, late;
  for (const auto& machine : status.left_behind)
    (machine.phase == CaPhase::retire ? late : cut_off).push_back(machine);
  if (!cut_off.empty()) call.out("Left behind, and must join again: " + straggler_names(cut_off));
  if (!late.empty()) call.out("Trusting the old CA until they are back: " + straggler_names(late));
}

core::Result<CaRotationStatus> follow_rotation(Call& call, CaRotationStatus status) {
  auto answered = call.context.now(), phase_began = answered;
  std::string told;
  call.say(phase_sentence(status.phase));
  call.api.use_timeout(kStragglersNamedAfter);
  TRY(poll_progress(kRotationPoll, [&]() -> core::Result<bool> {
    const auto fresh = decoded<CaRotationStatus>(call.api.get(kRotationPath));
    const auto now = call.context.now();
    if (!fresh.ok()) {
      call.api.choose_server();
      if (now - answered < kRotationSilence) return false;
      return core::within("The rotation goes on, but cannot be followed", fresh.error());
    }
    answered = now;
    if (fresh->new_authority != status.new_authority)
      return core::Error{core::Errc::conflict, "The cluster has another rotation now: see -status"};
    if (fresh->phase != status.phase) {
      phase_began = now;
      call.say(phase_sentence(fresh->phase));
    }
    status = *fresh;
    if (auto waiting = waiting_sentence(status);
        now - phase_began >= kStragglersNamedAfter && waiting != told) {
      told = std::move(waiting);
      if (!told.empty()) call.say(told);
    }
    return !under_way(status.phase);
  }));
  return status;
}

core::Result<int> rotate_ca(Call& call) {
  const bool looks = call.has("status"), cancels = call.has("cancel");
  if ((looks || cancels) && (looks == cancels || call.has("force") || call.has("detach")))
    return call.misused("-status and -cancel cannot be used with other flags of this command");
  if (!looks && !cancels) {
    TRY(const auto members, cluster_members(call.api));
    remember_servers(call, members);
  }
  const auto reply = looks ? call.api.get(kRotationPath)
                     : cancels
                         ? call.api.remove(kRotationPath)
                         : call.api.put(kRotationPath, std::format(R"({{"Force":{}}})", call.has("force")));
  TRY(auto status, decoded<CaRotationStatus>(reply));
  TRY(const bool stored, remember_authority(call, status));
  if (!stored && !looks && !cancels)
    call.err(
        "Warning: no context has got the new CA certificate. Copy tls/ca.pem from a server when the rotation "
        "has ended.");
  if (looks || cancels || call.has("detach")) {
    call.out(phase_sentence(status.phase));
    if (!status.waiting.empty()) call.out(waiting_sentence(status));
    print_left_behind(call, status);
    return 0;
  }
  TRY(call.api.trust(status.new_authority));
  TRY(status, follow_rotation(call, status));
  TRY(remember_authority(call, status));
  if (status.phase != CaPhase::done) return 1;
  print_left_behind(call, status);
  call.out(kAfterRotation);
  TRY(const auto backup, decoded<core::server::BackupStatus>(call.api.get("/v1/cluster/backup")));
  if (backup.error.empty()) return 0;
  call.err("No backup has the new CA yet: " + plain_word(backup.error) +
           "\nCorrect that, and run `nomad cluster backup -now`.");
  return 1;
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_rotate_commands() {
  return {
      {{"cluster rotate-ca",
        "Replaces the cluster's CA and its gossip key",
        {},
        {flag("force",
              "End the present phase without the machines that do not answer. They must join again."),
         flag("detach", "Start the rotation, and do not wait for its end."),
         flag("status", "Only show how far the last rotation is."),
         flag("cancel", "Cancel a rotation that is in its first phase.")},
        "Replaces the CA, the certificates of all machines, the gossip key and the key of the variables, "
        "while "
        "the cluster runs. Use it after you have removed a server. The servers do the work, so an "
        "interrupted "
        "command stops nothing, and a repeated one follows the rotation that is under way. All tickets end. "
        "The context in use gets the new CA certificate; all other users need it too."},
       enroll::rotate_ca}};
}

}  // namespace cli
