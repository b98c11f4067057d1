// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/vault_health.h"

#include <utility>

namespace agent::client {
namespace {

constexpr core::Duration kHealthEvery = std::chrono::seconds(15);
constexpr unsigned kSilentMax = 4;  // tolerates a restart of Vault

struct Health {
  bool sealed = false;
  std::string version, cluster_name, cluster_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("sealed", &Health::sealed);
    visit("version", &Health::version);
    visit("cluster_name", &Health::cluster_name);
    visit("cluster_id", &Health::cluster_id);
  }
};

bool set_vault(const std::optional<Health>& health, core::model::Node& node) {
  auto attributes = node.attributes.to_map();
  const auto set = [&](const char* key, const std::string& value) {
    attributes.erase(key);
    if (health && !value.empty()) attributes.emplace(key, value);
  };
  const auto said = health.value_or(Health{});
  set("vault.accessible", "true");
  set("vault.version", said.version);
  set("vault.cluster_name", said.cluster_name);
  set("vault.cluster_id", said.cluster_id);
  const core::model::StringMap fresh(attributes);
  if (fresh == node.attributes) return false;
  node.attributes = fresh;
  return true;
}

}  // namespace

VaultHealth::VaultHealth(net::uv::Loop& loop, vault::Api& api, NodeDriver& node, core::Logger logger,
                         OnFault on_fault)
    : loop_(loop),
      api_(api),
      node_(node),
      log_(std::move(logger)),
      on_fault_(std::move(on_fault)),
      again_(loop, [this] { ask(); }) {
  again_.arm(loop.now());
}

void VaultHealth::ask() {
  api_.send(
      {.path = "sys/health?standbyok=true&perfstandbyok=true&sealedcode=200", .in_root_namespace = true},
      lifetime_.guard([this](const core::Result<std::string>& answer) { hear(answer); }));
}

void VaultHealth::hear(const core::Result<std::string>& answer) {
  again_.arm(loop_.now() + kHealthEvery);
  const auto health = answer.ok() ? core::from_json<Health>(*answer) : core::Result<Health>(answer.error());
  const bool well = health.ok() && !health->sealed && !health->version.empty();
  const auto fault = health.ok() ? core::Error{core::Errc::unavailable, "Vault is sealed"} : health.error();
  if (well || silent_ > 0) on_fault_(well ? std::nullopt : std::optional(fault));
  if (!well && ++silent_ != kSilentMax) return;
  if (!well)
    LOG(log_, warn, "Vault does not answer: tasks that need it are not placed here", {"error", fault});
  else
    silent_ = 0;
  node_.change_node(
      [&](core::model::Node& node) { return set_vault(well ? std::optional(*health) : std::nullopt, node); });
}

}  // namespace agent::client
