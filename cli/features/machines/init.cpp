// SPDX-License-Identifier: MPL-2.0
// `cluster init`: the first machine of a cluster, new or from a backup.
#include <unistd.h>

#include <filesystem>
#include <format>

#include "agent/run.h"
#include "cli/contexts.h"
#include "cli/features/machines/requests.h"
#include "cli/features/machines/restore.h"
#include "cli/features/machines/restore_images.h"
#include "cli/features/network/switching.h"
#include "core/model/settings/scheduler_config.h"
#include "net/secure/keys.h"
#include "net/tls/member_certificate.h"

namespace cli::enroll {
namespace {

using core::server::MemberRole;

constexpr const char* kOwnPorts = "A firewall may block this machine's own ports.";

core::Status choose_backups(const Call& call, const Backup* backup, core::server::ServerSecrets& secrets) {
  if (call.has("trial")) return core::ok_status();
  if (!secrets.backups) secrets.backups = {.every = std::chrono::hours(1), .keep = 24, .path = "backups"};
  auto plan = backup != nullptr && !backup->is_named_file ? backup->place : *secrets.backups;
  if (call.has("backup-to")) {
    TRY(plan, place_of_backups(call, call.text("backup-to")));
    if (!plan.path.starts_with("s3://") && !plan.path.starts_with('/'))
      return call.misused("-backup-to must begin with / or s3://");
  }
  plan.every = secrets.backups->every;
  plan.keep = secrets.backups->keep;
  secrets.backups = std::move(plan);
  return core::ok_status();
}

// A backup of a cluster that was configured by hand has no CA, and may have no gossip key.
core::Status make_keys(const Call& call, const Backup* backup, Machine& machine) {
  auto kit = backup != nullptr && !call.has("trial") ? backup->kit : core::server::RecoveryKit{};
  if (kit.secrets.authority_key.empty()) {
    TRY(auto made, net::tls::make_authority({.name = "", .days = net::tls::kAuthorityDays}));
    kit.authority = std::move(made.certificate);
    kit.secrets.authority_key = std::move(made.key);
  }
  if (kit.secrets.gossip_keys.empty()) kit.secrets.gossip_keys = {net::secure::generate_key()};
  TRY(choose_backups(call, backup, kit.secrets));
  machine.authority = kit.authority;
  machine.server = kit.secrets;
  machine.key = net::tls::make_key();
  TRY(const auto public_key, net::tls::public_key_of(machine.key));
  TRY(const auto id, net::tls::key_id(public_key));
  TRY(machine.certificate,
      net::tls::certify_member({public_key, machine.region, core::server::member_name(id, machine.region),
                                true, machine.ip, net::tls::kMemberCertificateLife, machine.alt_names},
                               {kit.authority, kit.secrets.authority_key}));
  return core::ok_status();
}

// Bootstraps the ACL system. A restored cluster is bootstrapped already; the reset index in its refusal
// allows a second bootstrap.
core::Status make_first_token(const Machine& machine, const Installation& installation,
                              const std::string& token) {
  constexpr std::string_view kIndex = "reset index: ";
  TRY(const auto api, own_api(machine, ""));
  const auto bootstrap = [&] {
    return api.put("/v1/acl/bootstrap", std::format(R"({{"BootstrapSecret":"{}"}})", token));
  };
  auto made = bootstrap();
  if (const auto at = made.ok() ? std::string::npos : made.error().detail.find(kIndex);
      at != std::string::npos) {
    const auto reset = installation.server_file("acl-bootstrap-reset");
    TRY(write_whole(reset, made.error().detail.substr(at + kIndex.size()), 0600));
    made = bootstrap();
    ::unlink(reset.c_str());
  }
  return made.ok() ? core::ok_status() : core::within("Error creating the first token", made.error());
}

struct SchedulerReply {
  core::model::SchedulerConfig config;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SchedulerConfig", &SchedulerReply::config);
  }
};

// Sets the scheduler algorithm to "spread". Users add machines to survive a failure, and bin packing would
// leave them empty.
core::Status choose_spreading(const Api& api) {
  constexpr const char* kPath = "/v1/operator/scheduler/configuration";
  TRY(auto reply, decoded<SchedulerReply>(api.get(kPath)));
  reply.config.algorithm = "spread";
  TRY(api.put(kPath, core::to_json(reply.config)));
  return core::ok_status();
}

core::Status print_tickets(const Call& call, const Api& api) {
  TRY(const auto server, issue_ticket(api, MemberRole::server, "", 0));
  TRY(const auto client, issue_ticket(api, MemberRole::client, "", 0));
  call.out("\nAdd two more servers within an hour, so that one may fail:\n\n    " + server.command() +
           "\n\nAdd machines that only run tasks, within a day:\n\n    " + client.command() +
           "\n\n`nomad cluster ticket` makes new tickets.");
  return core::ok_status();
}

core::Result<int> init_again(Call& call, Installation& installation) {
  if (call.has("restore"))
    return core::invalid(
        "This machine is set up already, in " + installation.configuration() +
        ". To restore a backup into a running cluster, use `nomad operator snapshot restore`.");
  TRY(const auto code, installation.resume());
  if (!call.has("foreground")) call.say("`nomad cluster ticket` prints the command for another machine.");
  return code;
}

core::Status found_cluster(const Call& call, Installation& installation, Machine& machine,
                           const Backup* backup) {
  const auto token = net::secure::random_uuid();
  const auto reserved = installation.server_file("acl-bootstrap-digest");
  machine.bootstraps = true;
  TRY(installation.write(machine));
  TRY(write_whole(reserved, net::secure::secret_digest(token), 0600));
  if (backup != nullptr && !backup->kit.wrapping_keys.empty())
    TRY(write_whole(installation.server_file("secrets.keyring"), core::to_json(backup->kit.wrapping_keys),
                    0600));
  TRY(installation.start(machine, kOwnPorts));
  // With an empty disk the server would otherwise bootstrap a second cluster, whose first token anybody could
  // take.
  machine.bootstraps = false;
  TRY(installation.write_configuration(machine));
  TRY(make_first_token(machine, installation, token));
  TRY(const auto api, own_api(machine, token));
  std::string recovery_key;
  if (backup != nullptr) {
    TRY(const auto images, send_images(call, api, *backup));
    TRY(upload_backup(call, api, *backup));
    TRY(make_first_token(machine, installation, token));
    TRY(api.put("/v1/agent/reload", ""));  // makes the server list itself among the restored members
    announce_images(call, api, images);
  } else {
    TRY(api.get("/.well-known/jwks.json"));  // makes the key of variables, so that every snapshot has it
    TRY(choose_spreading(api));
    TRY(recovery_key, new_recovery_key(api));
  }
  TRY(store_context(call, machine, machine.address(), token));
  ::unlink(reserved.c_str());
  TRY(installation.commit());
  call.say(std::format(
      "The cluster runs at https://{}. Its address and management token are in {}: try `nomad status`.",
      machine.address(), own_contexts(call)));
  if (backup == nullptr)
    if (const auto range = enable_network(call, api, call.text("network-range")); !range.ok())
      call.err("Warning: " + range.error().detail);
  if (backup == nullptr)
    call.out(
        "\nOnly this recovery key opens the cluster's backups. It is not shown again: keep it elsewhere.\n\n "
        "   " +
        recovery_key);
  else if (!call.has("trial"))
    TRY(recall_clients(call, *backup, machine));
  if (const auto printed = print_tickets(call, api); !printed.ok())
    return core::within("The cluster runs, but has made no tickets; `nomad cluster ticket` makes them",
                        printed.error());
  if (backup != nullptr) print_next_step(call, *backup);
  return core::ok_status();
}

core::Result<int> init_cluster(Call& call) {
  if (call.has("trial") && !call.has("restore")) return call.misused("-trial needs -restore");
  if (call.has("trial") && call.has("backup-to"))
    return call.misused("-backup-to cannot be used with -trial: a trial makes no backups");
  if (call.has("plan")) return print_backup_plan(call);
  if (call.has("without-keys") && !call.has("restore")) return call.misused("-without-keys needs -restore");
  if (call.has("network-range") && call.has("restore"))
    return call.misused("-network-range cannot be used with -restore: the backup has the range");
  Installation installation(call);
  if (installation.complete()) return init_again(call, installation);
  if (call.has("network-range"))
    if (const auto range = agent::free_network_range(call.text("network-range")); !range.ok())
      return call.misused("-network-range: " + range.error().detail);
  std::optional<Backup> backup;
  if (call.has("restore")) {
    TRY(backup, open_backup(call));
    if (call.has("trial")) explain_trial(call);
  }
  TRY(installation.begin());
  TRY(auto machine, choose_machine(call, true, ""));
  machine.region = backup ? backup->state.region : call.has("region") ? call.text("region") : "global";
  if (call.has("region") && machine.region != call.text("region"))
    return call.misused("-region must match the backup's region, which is " + machine.region);
  TRY(core::server::check_member_name(machine.region));
  TRY(make_keys(call, backup ? &*backup : nullptr, machine));
  if (backup && !call.has("trial") && backup->kit.authority != machine.authority)
    call.err(
        "Warning: the backup's cluster had no certificate authority of its own, so its clients must join "
        "anew");
  TRY(found_cluster(call, installation, machine, backup ? &*backup : nullptr));
  return installation.follow();
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_init_commands() {
  return {
      {{"cluster init",
        "Makes this machine the first of a secured cluster",
        {},
        enroll::with_machine_flags(
            {option("region", "name", "The cluster's region. Default: global."),
             option("network-range", "cidr",
                    "The IPv4 range of the cluster network. Default: the first of some private ranges "
                    "that this machine has no route to."),
             option("backup-to", "place",
                    "Where backups are stored: a directory that all servers have, "
                    "or s3://bucket/prefix. S3 uses the keys, region and endpoint "
                    "of the AWS_ variables. Default: each server's own disk."),
             option("restore", "place",
                    "Restore the cluster from this backup, or from the newest one in this directory or "
                    "s3://bucket/prefix. The recovery key is "
                    "read from $NOMAD_RECOVERY_KEY or standard input."),
             flag("plan",
                  "With -restore: list the allocations that the restore would start, and change nothing."),
             flag("trial",
                  "With -restore: make a separate cluster for a drill, which leaves the machines and the "
                  "backups of the original alone. Its jobs do run."),
             flag("without-keys",
                  "With -restore: go on even if the backup lacks the key of its variables.")}),
        "Sets up this machine as the first server of a secured cluster. Creates a CA, keys and the first "
        "token. Writes a configuration, and starts the agent as server "
        "and client. Stores a context, and prints the commands for the other machines. A failed run "
        "leaves nothing behind. A repeated run only starts the agent.",
        {},
        {},
        Asks::no_agent},
       enroll::init_cluster}};
}

}  // namespace cli
