// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/backups/orders.h"

#include "core/base/digests/hmac.h"
#include "core/model/settings/epochs.h"

namespace core::server {
namespace {

Status add_backup_secrets(model::BackupOrder& order, const model::Variable& seed,
                          const model::StateView& view, const OpenVariableBytes& open) {
  const auto& volume = order.volume;
  TRY(const auto secret, open(seed));
  order.passwords = {to_base64(hmac_sha256(secret, volume.ns + "\n" + volume.name))};
  order.owner.cluster = to_base64(hmac_sha256(secret, "owner"));
  if (const auto offered = view.variable(offered_password_key(volume.ns, volume.name))) {
    TRY(order.passwords.emplace_back(), open(*offered));
  }
  const auto& policy = order.policy();
  if (policy.to.starts_with('/')) return ok_status();
  const auto path = policy.credentials.empty() ? std::string(model::kBackupCredentials) : policy.credentials;
  const auto variable = view.variable({volume.ns, path});
  if (!variable && policy.by_operator && policy.credentials.empty()) return ok_status();  // the agent's own
  if (!variable)
    return Error{Errc::not_found, "the credentials for S3 are missing: nomad var put " +
                                      (volume.ns == "default" ? "" : "-namespace " + volume.ns + " ") + path +
                                      " AWS_ACCESS_KEY_ID=... AWS_SECRET_ACCESS_KEY=..."};
  TRY(const auto text, open(*variable));
  TRY(const auto items, from_json<model::Items>(text));
  for (const char* name : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_REGION",
                           "AWS_DEFAULT_REGION", "AWS_ENDPOINT_URL"})
    if (const auto item = items.find(name); item != items.end() && !item->second.empty())
      order.credentials.insert(*item);
  if (!order.credentials.contains("AWS_ACCESS_KEY_ID") ||
      !order.credentials.contains("AWS_SECRET_ACCESS_KEY"))
    return invalid("the variable " + quoted(path) +
                   " needs the items AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  return ok_status();
}

}  // namespace

model::VariableKey offered_password_key(const std::string& ns, const std::string& volume_name) {
  return {ns, "@volume-backups/offered/" + volume_name};
}

Result<std::vector<model::BackupOrder>> backup_orders(const model::StateView& view, const NodeId& node,
                                                      const OpenVariableBytes& open) {
  std::vector<model::BackupOrder> orders;
  model::each_backup_run(view, node, [&](const model::VolumeBackups& backups) {
    auto volume = model::find_dynamic_host_volume(view, backups.ns, backups.volume);
    if (!volume || backups.run->epoch != model::Epochs::of(view).current()) return;
    volume->backup = backups.policy;
    const bool reached = !backups.policy.to.starts_with('/') || backups.seen_on == node;
    orders.push_back({.run = *backups.run,
                      .volume = std::move(*volume),
                      .owner = {.id = backups.repository, .epoch = backups.run->epoch},
                      .has_backups = reached && !backups.backups.empty(),
                      .interrupted = backups.interrupted,
                      .parts_read = backups.parts_read});
  });
  const auto seed = view.variable(kBackupSeed);
  if (!seed && !orders.empty()) return Error{Errc::not_found, "the secret for backups is being made"};
  for (auto& order : orders) {
    const auto added = add_backup_secrets(order, *seed, view, open);
    if (!added.ok()) order.refusal = added.error().detail;
  }
  return orders;
}

void add_backup_orders(const model::StateView& view, const NodeId& node, const OpenVariableBytes& open,
                       model::NodeOrders& out) {
  auto orders = backup_orders(view, node, open);
  out.has_all_backups =
      orders.ok() && std::ranges::all_of(*orders, [](const auto& order) { return order.refusal.empty(); });
  if (out.has_all_backups) out.backups = std::move(*orders);
}

}  // namespace core::server
