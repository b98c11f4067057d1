// SPDX-License-Identifier: MPL-2.0
#include "agent/server/server_role.h"

#include <utility>

#include "agent/config/keys.h"
#include "agent/server/cluster/machines.h"
#include "agent/server/history/historian.h"
#include "agent/server/keys/keyring_file.h"
#include "agent/server/rpc_options.h"
#include "agent/server/server_options.h"
#include "agent/server/to_leader.h"
#include "core/base/limits.h"
#include "core/server/cluster/member_names.h"
#include "core/server/load/stuck.h"
#include "core/server/rpc/methods.h"
#include "core/server/still_loading.h"
#include "net/secure/keys.h"
#include "net/uv/address.h"
#include "store/state/image.h"
#include "store/state/read/alloc_file.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;

// Memory for log entries that followers may still need.
constexpr std::size_t kTailBytes = 16 * core::limits::kMiB;
// A hand-over takes some round trips and a few syncs; one that takes longer will not succeed.
constexpr core::Duration kStopPatience = std::chrono::seconds(2);
constexpr core::Duration kRevocationPause = std::chrono::seconds(1);

// A data directory belongs to one region: a changed setting must not turn it into another region's.
core::Status check_region(const Recovered& recovered, const config::Config& config) {
  const auto& region = recovered.machine->region();
  if (!region.empty() && region != config.region)
    return Error{Errc::invalid, config.server.data_dir + ": belongs to region \"" + region +
                                    "\", and this agent is configured for \"" + config.region + "\""};
  return core::ok_status();
}

}  // namespace

ServerRole::ServerRole(net::uv::Loop& loop, core::metrics::Registry& metrics, core::Logger logger)
    : gauges_(metrics),
      health_gauges_(metrics),
      loop_(loop),
      log_(std::move(logger)),
      patience_(loop, [this] { stopped(); }),
      revocations_(loop, [this] { follow_revocations(); }) {}
ServerRole::~ServerRole() = default;

void ServerRole::stop(std::function<void()> done) {
  on_stopped_ = std::move(done);
  patience_.arm(loop_.now() + kStopPatience);
  const auto drain = [this](const core::Status&) { forwarder_->when_idle([this] { stopped(); }); };
  if (driver_->leads() && !driver_->alone())
    driver_->transfer(std::nullopt, drain);
  else
    drain(core::ok_status());
}

void ServerRole::stopped() {
  if (on_stopped_) std::exchange(on_stopped_, nullptr)();
}

core::Result<std::unique_ptr<ServerRole>> ServerRole::start(net::uv::Loop& loop, const config::Config& config,
                                                            core::metrics::Registry& metrics, Hooks hooks,
                                                            core::Logger logger) {
  if (config.server.require_encryption.value_or(false) && config.server.encrypt.empty() &&
      !has_keyring(config.server.data_dir))
    return Error{Errc::invalid,
                 "server.require_encryption is set, and there is no key: nothing would be encrypted (see "
                 "server.encrypt). A server whose data directory was lost must join the cluster again: see "
                 "docs/operating/lost-machines.md#replacing-a-lost-server"};
  std::unique_ptr<ServerRole> role(new ServerRole(loop, metrics, logger.named("server")));
  core::Rng rng(net::secure::random_seed());
  TRY(auto recovered, recover(role->env_, config.server.data_dir, kTailBytes, rng, logger.named("server"), {},
                              StateRead::outline_if_large, store::state::AllocFile::kRecent));
  role->id_ = recovered.id;
  role->started_ = loop.wall();
  role->region_ = config.region;
  TRY(check_region(recovered, config));
  const HistoryOptions history{config.server.data_dir, config.server.log_retention,
                               config.server.log_retention_size.bytes().value()};
  TRY(retain(role->env_, history, recovered));
  TRY(role->keys_,
      open_keyring(role->env_, config.server.data_dir, config.server.encrypt.text, logger.named("keyring")));
  TRY(const auto rpc_keys, config::rpc_keys(config, role->keys_));
  role->credentials_ = server_credentials(rpc_keys);
  role->tls_ = hooks.tls;
  role->own_certificate_ = std::move(hooks.own_certificate);
  role->follows_keyring_ = config.server.rpc_key.empty();
  role->start_raft(config, std::move(recovered), Meters(metrics), rng, logger, hooks.on_failed);
  TRY(role->start_services(config, history, metrics, rng, logger));
  TRY(role->listen(config, rng, logger));
  TRY(role->start_gossip(config, advertised_rpc(config), rng.fork(), logger, std::move(hooks.on_failed)));
  TRY(role->start_features(config, metrics, std::move(hooks.other_agents), logger));
  role->follow_revocations();
  return role;
}

core::Status ServerRole::start_features(const config::Config& config, core::metrics::Registry& metrics,
                                        std::function<net::tls::ContextPtr()> other_agents,
                                        const core::Logger& logger) {
  const RoleParts parts{loop_,
                        env_,
                        metrics,
                        *driver_,
                        *forwarder_,
                        *queries_,
                        *archives_,
                        *wrapping_,
                        *secrets_,
                        *peers_,
                        *wire_,
                        listener_->dispatcher(),
                        *tunnels_,
                        *gossip_,
                        own_keyring_.get(),
                        std::move(other_agents)};
  for (const auto* table : feature_tables(&Feature::server)) {
    if (table->start_role == nullptr) continue;
    TRY(auto role, table->start_role(parts, config, logger));
    feature_roles_.add(std::move(role));
  }
  return core::ok_status();
}

// Once a second at most, since records may change thousands of times in one; but the first change at once.
void ServerRole::follow_revocations() {
  if (auto revoked = core::server::revoked_names(*driver_->view(), region_); revoked != tls_->revoked) {
    tls_->revoked = std::move(revoked);
    listener_->close_unfit();
  }
  if (own_certificate_) {
    const auto own = own_certificate_();
    driver_->certificate_read({own.name, own.certificate_issued, own.certificate_expires, own.renews});
  }
  const auto again = [this] {
    revocations_.arm(std::max(loop_.now(), revocations_read_ + kRevocationPause));
  };
  revocations_read_ = loop_.now();
  driver_->watch({core::server::Topic::records, {}}, std::chrono::minutes(1), lifetime_.guard(again));
}

core::Error ServerRole::discard_state(const core::Error& damage) {
  const auto& path = driver_->state_path();
  LOG(log_, warn, "state database is rebuilt", {"path", path}, {"reason", damage.detail});
  const auto discarded = store::state::discard(env_, path);
  must_start_again_ = discarded.ok();
  return discarded.ok() ? damage : discarded.error();
}

net::rpc::PoolOptions ServerRole::vetted_peer_options(const config::Config& config) {
  auto options = peer_options(config, protection());
  options.vet = [this](net::rpc::Connection& server, net::uv::Done<core::Unit> done) {
    formation_->vet(server, std::move(done));
  };
  return options;
}

// Before they are needed: when the leader dies, a handshake would wait behind those of all its clients.
void ServerRole::connect_peers() {
  if (!forwarder_ || !driver_->leader()) return;
  others_ = wire_->others();
  feed_watchdog();
  if (!driver_->has_leader()) return;
  for (const auto& address : others_) {
    peers_->connect(address);
    forwarder_->connect(address);
  }
}

void ServerRole::feed_watchdog() {
  fed_at_ = loop_.now();
  const auto leader = driver_->leader().value_or(core::ServerId{});
  watchdog_->feed(others_, [self = id_, leader, pulse = pulse_](core::Duration unfed) {
    const auto report = core::server::report_stuck(self, leader, unfed, pulse);
    return report ? std::optional(core::to_compact_json(*report)) : std::nullopt;
  });
}

void ServerRole::send_load(const core::server::LoadReported& load) {
  if (const auto leader = driver_ ? address_of_leader(*driver_, *wire_) : std::nullopt)
    (void)peers_->notify(*leader, core::server::kLoadNotice, core::to_compact_json(load));
}

void ServerRole::start_raft(const config::Config& config, Recovered recovered, Meters meters, core::Rng& rng,
                            const core::Logger& logger,
                            const std::function<void(const core::Error&)>& on_failed) {
  const auto advertised = advertised_rpc(config);
  ServerDriver::Options options;
  options.server = server_config(config, recovered.id, !recovered.machine->cluster_id().empty());
  options.server.outline = !recovered.machine->loaded();
  options.seed = rng.next();
  pulse_ = options.server.pulse;
  options.trailing_entries = static_cast<std::uint64_t>(config.server.trailing_logs);
  options.events_kept = config.server.enable_event_broker.value_or(true)
                            ? static_cast<std::size_t>(config.server.event_buffer_size.value_or(100))
                            : 0;
  options.meters = std::move(meters);
  if (recovered.fresh && config.server.bootstrap_expect == 1)
    options.bootstrap.peers = {{.id = recovered.id, .address = advertised, .voter = true}};
  const auto state_path = recovered.state_path;
  peers_ = std::make_unique<net::rpc::ClientPool>(loop_, vetted_peer_options(config), rng.fork());
  wire_ = std::make_unique<RaftWire>(
      loop_, *peers_, recovered.id, advertised,
      RaftWire::Hooks{
          .on_received = [this](core::raft::Received message) { driver_->receive(std::move(message)); },
          .on_unreachable = [this](const core::ServerId& peer) { driver_->unreachable(peer); }},
      logger.named("raft"));
  driver_ = std::make_unique<ServerDriver>(
      loop_, std::move(options), std::move(recovered),
      ServerDriver::Hooks{
          .send = [this](const core::raft::Envelope& envelope) { wire_->send(envelope); },
          .on_failed = on_failed,
          .set_state_aside = [this, state_path] { return store::state::set_aside(env_, state_path); },
          .on_leadership =
              [this] {
                if (forwarder_) forwarder_->leader_changed();
                if (formation_) formation_->look();
                if (departures_) departures_->look();
                if (autopilot_) autopilot_->look();
                if (secrets_) secrets_->on_leader_changed();
                connect_peers();
              },
          .on_configuration =
              [this](const core::raft::Configuration& peers) {
                wire_->use(peers);
                if (listener_) listener_->servers_changed();
                connect_peers();
                if (autopilot_) autopilot_->look();
              },
          .on_log_damaged =
              [this](const core::Error& error) {
                if (log_repair_) log_repair_->repair(error);
              },
          .on_loaded = [this] { announce_loaded(); },
          .on_unloadable = [this, on_failed](const core::Error& damage) { on_failed(discard_state(damage)); },
          .send_load = [this](const core::server::LoadReported& load) { send_load(load); }},
      logger);
}

core::Status ServerRole::start_services(const config::Config& config, const HistoryOptions& history,
                                        core::metrics::Registry& metrics, core::Rng& rng,
                                        const core::Logger& logger) {
  forwarder_ = std::make_unique<Forwarder>(loop_, *driver_, vetted_peer_options(config), *wire_, rng.fork());
  watchdog_ = std::make_unique<net::rpc::Watchdog>(loop_, peer_options(config, protection()),
                                                   core::server::kLoadNotice, rng.fork());
  driver_->work().after_each_turn([this] {
    if (!others_.empty() && loop_.now() - fed_at_ > pulse_ / 4) feed_watchdog();
  });
  formation_ = std::make_unique<Formation>(
      loop_, *driver_, *peers_, *wire_,
      Formation::Options{.self = id_,
                         .address = advertised_rpc(config),
                         .expect = static_cast<std::uint64_t>(config.server.bootstrap_expect),
                         .peers = config.server.static_peers},
      logger.named("server"));
  TRY(wrapping_,
      WrappingKeys::open({.loop = loop_, .env = env_, .driver = *driver_, .pool = *peers_, .wire = *wire_},
                         config.server.data_dir, logger.named("keyring")));
  secrets_ = std::make_unique<Secrets>(loop_, *driver_, *forwarder_, *wrapping_, logger.named("keyring"));
  TRY(queries_, Queries::open(loop_, *driver_, *secrets_, rng.fork()));
  sql_ = std::make_unique<SqlQueries>(loop_, *driver_, *queries_);
  history_ = make_historian(loop_, env_, *driver_, *queries_, history, logger.named("history"));
  identities_ = std::make_unique<Identities>(loop_, *driver_, *queries_, *secrets_, *peers_, *wire_);
  acl_ = std::make_unique<AclEnforcement>(loop_, *driver_, *forwarder_, *queries_, config.acl.enabled,
                                          logger.named("acl"));
  job_gauges_ = std::make_unique<JobGauges>(loop_, metrics, *queries_,
                                            !config.telemetry.disable_dispatched_job_summary_metrics);
  TRY(auto vault, vault::Api::open(loop_, config.vault));
  vault_ = std::make_unique<VaultTokens>(loop_, std::move(vault), logger.named("vault"));
  service_ = std::make_unique<RpcService>(loop_, *driver_, *forwarder_, *queries_, *identities_, *acl_,
                                          *secrets_, *vault_, identity_settings(config));
  archives_ = std::make_unique<Archives>(
      loop_, env_, *driver_, *forwarder_, *queries_, *wrapping_,
      Archives::Options{.directory = config.server.data_dir + "/archives", .region = config.region},
      rng.fork(), logger.named("server"));
  membership_ = std::make_unique<Membership>(loop_, *driver_, *peers_, *wire_);
  machines_ =
      std::make_unique<Machines>(Machines::Dependencies{loop_, *driver_, *forwarder_, *peers_, *wire_},
                                 config.node_name, config.server.data_dir);
  lender_ = std::make_unique<Lender>(*driver_);
  log_repair_ = std::make_unique<LogRepair>(loop_, env_, config.server.data_dir, *driver_, *peers_, *wire_,
                                            id_, logger.named("server"));
  gateway_ = std::make_unique<LocalGateway>(*driver_, *forwarder_, *queries_, *archives_, *membership_,
                                            *identities_, *secrets_);
  return core::ok_status();
}

core::Status ServerRole::listen(const config::Config& config, core::Rng& rng, const core::Logger& logger) {
  tunnels_ =
      std::make_unique<NodeTunnels>(loop_, peer_options(config, protection()), rng.fork(), tunnel_hooks());
  service_->call_nodes_with([this](const core::NodeId& node, net::uv::Done<core::Unit> done) {
    tunnels_->open(node, [done = std::move(done)](const auto& made) mutable {
      done(made.ok() ? core::ok_status() : made.error());
    });
  });
  for (const auto* table : feature_tables(&Feature::server)) {
    if (table->make_service == nullptr) continue;
    feature_services_.push_back(
        table->make_service({loop_, *driver_, *queries_, *secrets_, config.server.data_dir}));
    service_->add(*feature_services_.back());
  }
  TRY(listener_, RpcListener::listen(
                     loop_, rpc_address(config), listener_options(config, protection()), *service_,
                     [this](net::rpc::Dispatcher& dispatcher) {
                       dispatcher.guard([this](net::rpc::Method method) {
                         return loading() ? core::server::check_while_loading(method) : core::ok_status();
                       });
                       wire_->serve(dispatcher);
                       dispatcher.on_notice(
                           core::server::kLoadNotice, net::rpc::kServers,
                           [this](core::ByteView body, const net::rpc::Peer&) {
                             if (auto load = core::from_json<core::server::LoadReported>(body); load.ok())
                               driver_->load_reported(std::move(*load));
                           });
                       forwarder_->serve(dispatcher);
                       formation_->serve(dispatcher);
                       membership_->serve(dispatcher);
                       machines_->serve(dispatcher);
                       lender_->serve(dispatcher);
                       wrapping_->serve(dispatcher);
                       tunnels_->serve(dispatcher);
                       for (const auto& service : feature_services_) service->serve(dispatcher);
                       identities_->serve(dispatcher);
                       serve_replication(dispatcher, *driver_, *queries_, *identities_);
                       serve_passed(dispatcher);
                     },
                     logger.named("rpc")));
  listener_->on_server([this] { connect_peers(); });
  return core::ok_status();
}

void ServerRole::reload(const config::Config& fresh) {
  listener_->close_unfit();
  feature_roles_.reload(fresh);
  if (replicator_) replicator_->use_token(fresh.acl.replication_token.text);
  const auto* gossip = gossip_->keys();
  const auto keys = config::rpc_keys(fresh, gossip ? std::optional(*gossip) : std::nullopt);
  if (!keys.ok()) {
    LOG(log_, error, "cannot reload the RPC keys; keeping the old ones", {"error", keys.error()});
    return;
  }
  if (keys->has_value() != (credentials_ != nullptr)) {
    LOG(log_, warn, "turning RPC encryption on or off needs a restart",
        {"encrypted", credentials_ != nullptr});
    return;
  }
  follows_keyring_ = fresh.server.rpc_key.empty();
  if (!*keys) return;
  auto credentials = net::secure::Credentials::of_server(**keys);
  if (*credentials_ == credentials) return;
  *credentials_ = std::move(credentials);
  LOG(log_, info, "reloaded the RPC keys", {"keys", (*keys)->keys().size()});
}

void ServerRole::pass_to(const std::string& server, const net::http::Request& request,
                         const net::http::Responder& responder, net::relay::Hooks hooks) {
  const auto status = driver_->status();
  std::optional<net::uv::Address> in_raft;
  for (const auto& peer : status.configuration.peers)
    if (peer.id.text == server) in_raft = wire_->find(peer.id);
  regions_->pass_to(server, std::move(in_raft), request, responder, std::move(hooks));
}

NodeTunnels::Hooks ServerRole::tunnel_hooks() {
  return {.connection_of = [this](const core::NodeId& node) { return listener_->connection_of(node); },
          .other_servers = [this] { return wire_->others(); },
          .authenticate = std::bind_front(&RpcService::authenticate, service_.get())};
}

void ServerRole::serve_passed(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(
      core::server::kHttpRequest, net::rpc::kClients | net::rpc::kNeighbours,
      [this](net::rpc::Inbound inbound) {
        if (on_passed_) return on_passed_(std::move(inbound));
        inbound.reply.fail({Errc::unavailable, "this server does not accept forwarded requests yet"});
      });
}

}  // namespace agent::server
