// SPDX-License-Identifier: MPL-2.0
// The node of a client: its identity and fingerprint, and their updates when the host changes.
#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "agent/client/alloc_dir/volumes.h"
#include "agent/client/client_role.h"
#include "agent/client/fingerprint/capacity.h"
#include "agent/client/fingerprint/certificate.h"
#include "agent/client/fingerprint/chosen.h"
#include "agent/client/fingerprint/cloud.h"
#include "agent/client/fingerprint/consul.h"
#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/fingerprint/network.h"
#include "agent/client/fingerprint/node_cores.h"
#include "agent/client/fingerprint/node_ports.h"
#include "agent/client/posix.h"
#include "core/base/version.h"
#include "core/model/node/advertised.h"
#include "core/model/node/instance.h"
#include "net/secure/keys.h"

namespace agent::client {
namespace {

// The node's id and secret: from the configuration, from the database, or new.
core::Result<store::client_state::Identity> identity(const config::Config& config,
                                                     store::client_state::ClientDb& db, core::Rng& rng) {
  TRY(auto known, db.identity());
  if (known && (config.client.node_id.empty() || config.client.node_id == known->node_id)) return *known;
  store::client_state::Identity fresh{
      .node_id = config.client.node_id.empty() ? core::make_uuid(rng) : config.client.node_id,
      .secret = net::secure::random_uuid()};
  TRY(db.put_identity(fresh));
  return fresh;
}

// A copy of the directory has another inode or is on a machine with another boot id.
core::Result<std::string> own_instance(const std::string& state_dir) {
  struct stat found {};
  if (::stat(state_dir.c_str(), &found) != 0) return posix::failure("stat " + state_dir);
  const auto facts =
      posix::boot_id() + " " + std::to_string(found.st_dev) + " " + std::to_string(found.st_ino);
  return core::hex(core::sha256(facts).substr(0, 8));
}

}  // namespace

core::Result<core::model::Node> ClientRole::make_node(const config::Config& config,
                                                      const std::vector<std::unique_ptr<Driver>>& drivers,
                                                      store::client_state::ClientDb& db, core::Rng& rng) {
  TRY(const auto who, identity(config, db, rng));
  const auto& client = config.client;
  FingerprintOptions options;
  options.alloc_dir = client.alloc_dir;
  options.network_interface = client.network_interface;
  options.service_address = client.service_address;
  options.network_speed = client.network_speed;
  options.cpu_total_compute = client.cpu_total_compute;
  options.memory_total_mb = client.memory_total_mb;
  options.version = core::kVersion;
  options.advertise_address = config.advertise.http;
  fingerprint_ = options;
  TRY(const auto settings, config::driver_settings(config));
  auto found = fingerprint_chosen(options, settings.fingerprints);
  if (config.tls.http) found.attributes[std::string(core::model::kHttpsAttribute)] = "true";
  TRY(found.attributes[core::model::kInstanceAttribute], own_instance(client.state_dir));
  std::vector<Driver*> borrowed;
  for (const auto& driver : drivers) borrowed.push_back(driver.get());
  fingerprint_drivers(borrowed, loop_.wall(), found);
  core::model::Node node;
  node.id = core::NodeId{who.node_id};
  node.secret_id = who.secret;
  node.http_addr = options.advertise_address;
  node.attributes = core::model::StringMap(found.attributes);
  node.resources = std::move(found.resources);
  node.drivers = std::move(found.drivers);
  node.devices = std::move(found.devices);
  if (::geteuid() == 0 && launcher_->host().isolate.empty()) {
    for (const auto& mode : networks_->modes())
      found.attributes["network.modes"] += (found.attributes["network.modes"].empty() ? "" : ",") + mode;
    found.attributes.merge(networks_->attributes());
    node.attributes = core::model::StringMap(found.attributes);
  }
  if (!client.cloud.empty() && settings.fingerprints.has("env_" + client.cloud))
    if (const auto asked = fingerprint_cloud(client.cloud, client.cloud_metadata_address, node); !asked.ok())
      LOG(log_, warn, "cannot read this node's cloud attributes", {"cloud", client.cloud},
          {"error", asked.error()});
  TRY(node.host_volumes, host_volumes(client.host_volumes));
  node.reserved.cpu = client.reserved.cpu;
  node.reserved.memory_mb = client.reserved.memory_mb;
  node.reserved.disk_mb = client.reserved.disk_mb;
  const bool confines = ::geteuid() == 0 && launcher_->host().confine.empty();
  cores_ = offer_cores(client, confines ? found.cores : "", node);
  std::vector<std::string> troubles;
  core::model::set_host_networks(find_host_networks(client.host_networks, net::uv::interfaces(), troubles),
                                 node);
  for (const auto& trouble : troubles)
    LOG(log_, error, "jobs cannot use a network of this node", {"why", trouble});
  reserve_ports(client, node);
  add_capacity_attributes(client, node);
  fingerprint_certificate(config, node);
  node.datacenter = config.datacenter;
  node.name = config.node_name;
  node.node_class = client.node_class;
  if (!client.node_pool.empty()) node.node_pool = client.node_pool;
  node.status = core::model::NodeStatus::ready;
  return node;
}

void ClientRole::consul_is(const std::optional<discovery::ConsulSelf>& consul) {
  driver_->change_node([&](core::model::Node& node) { return fingerprint_consul(consul, node); });
}

void ClientRole::move(const config::Config& config) {
  for (const auto& role : roles_) role->on_moved(config);
  driver_->change_node([&](core::model::Node& node) {
    auto attributes = node.attributes.to_map();
    node.http_addr = attributes["nomad.advertise.address"] = config.advertise.http;
    node.attributes = core::model::StringMap(attributes);
    return true;
  });
}

void ClientRole::follow_network(const config::Config& config) {
  const auto renew = [this] {
    driver_->change_node([this](core::model::Node& node) { return renew_network(fingerprint_, node); });
  };
  network_ = std::make_unique<net::uv::AddressWatch>(
      loop_, [this] { return own_network(fingerprint_); },
      [this, renew] {
        LOG(log_, info, "this node's network changed", {"address", network_->now().ip},
            {"interface", network_->now().interface});
        renew();
      });
  renew();  // the network may have changed since the node was created
  if (config.client.host_networks.empty()) return;
  host_networks_ = std::make_unique<HostNetworkWatch>(
      loop_, config.client.host_networks,
      [this, client = config.client](const core::model::HostNetworks& found) {
        driver_->change_node([&](core::model::Node& node) {
          if (!core::model::set_host_networks(found, node)) return false;
          reserve_ports(client, node);
          return true;
        });
      });
}

}  // namespace agent::client
