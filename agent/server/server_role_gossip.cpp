// SPDX-License-Identifier: MPL-2.0
// The parts of a server that depend on gossip: members, keyrings, announcements and leaving.
#include <utility>

#include "agent/server/cluster/gossip_options.h"
#include "agent/server/cluster/scheduler_types.h"
#include "agent/server/cluster/server_tags.h"
#include "agent/server/keys/keyring_file.h"
#include "agent/server/rpc_options.h"
#include "agent/server/server_options.h"
#include "agent/server/server_role.h"

namespace agent::server {
namespace {

void count(core::gossip::Change change, const Meters& meters) {
  using core::gossip::Change;
  if (change == Change::joined) meters.members_joined.add();
  if (change == Change::updated) meters.members_updated.add();
  if (change == Change::left) meters.members_left.add();
  if (change == Change::failed) meters.members_failed.add();
}

}  // namespace

core::Status ServerRole::start_gossip(const config::Config& config, const std::string& rpc, core::Rng rng,
                                      const core::Logger& logger,
                                      std::function<void(const core::Error&)> on_failed) {
  TRY(auto options, gossip_options(config, id_, rpc));
  options.gossip.tags = with_loading(std::move(options.gossip.tags), loading());
  options.keys = std::exchange(keys_, std::nullopt);
  auto started = GossipHost::start(
      loop_, env_, std::move(options), [this](const auto& events) { on_members(events); }, rng,
      logger.named("gossip"));
  if (!started.ok()) return core::within("failed to start gossip", std::move(started).error());
  gossip_ = std::move(*started);
  schedulers_ = config::Schedulers::of(config.server);
  look_for_schedulers();
  start_keyrings(config, logger.named("keyring"));
  regions_ = std::make_unique<Regions>(loop_, *gossip_, region_, neighbour_options(config, protection()),
                                       rng.fork());
  if (const auto authority = config::authority_of(config); !authority.empty())
    replicator_ = std::make_unique<Replicator>(
        loop_, *driver_, *forwarder_, *regions_,
        Replicator::Options{authority, config.acl.replication_token.text}, logger.named("replication"));
  departures_ = std::make_unique<Departures>(loop_, *driver_, *gossip_, *tls_, logger.named("server"));
  autopilot_ = std::make_unique<Autopilot>(loop_, *driver_, *gossip_, *tls_, autopilot_config(config),
                                           heartbeat_interval(config), logger.named("autopilot"));
  membership_->report_with([this] { return autopilot_->report(); });
  autopilot_->look();
  const auto join = config::joining(config.server);
  joins_ = std::make_unique<Joins>(loop_, *gossip_,
                                   Joins::Options{.start_join = join.start_join,
                                                  .retry_join = join.retry_join,
                                                  .retry_max = join.retry_max,
                                                  .retry_interval = join.retry_interval},
                                   std::move(on_failed), logger.named("gossip"));
  return core::ok_status();
}

void ServerRole::start_keyrings(const config::Config& config, const core::Logger& logger) {
  if (auto* keys = gossip_->keys()) {
    const auto on_changed = [this](const net::secure::Keyring& changed) {
      if (follows_keyring_) *credentials_ = net::secure::Credentials::of_server(changed);
    };
    own_keyring_ = std::make_unique<OwnKeyring>(loop_, env_, keyring_path(config.server.data_dir), *keys,
                                                on_changed, logger);
  }
  const auto servers = [this] {
    std::vector<Keyrings::Server> found;
    gossip_->members().for_each([&](const core::gossip::Member& member) {
      if (member.name == gossip_->self().name || (member.lives() && !member.leaving))
        found.push_back({member.name, member.endpoint});
    });
    return found;
  };
  keyrings_ = std::make_unique<Keyrings>(
      loop_, own_keyring_.get(),
      Keyrings::Links{.self = gossip_->self().name,
                      .life = gossip_->session(),
                      .servers = servers,
                      .ask = [this](const auto& to, const core::Bytes& question, core::Duration timeout,
                                    auto done) { gossip_->ask(to, question, timeout, std::move(done)); }},
      logger);
  gossip_->on_question([this](net::FrameAnswerer::Ticket ticket, core::ByteView question) {
    keyrings_->answer(question, lifetime_.guard([this, ticket](const core::Result<core::Bytes>& answer) {
      gossip_->answer(ticket, answer.ok() ? std::optional(*answer) : std::nullopt);
    }));
  });
}

void ServerRole::move(const config::Config& config) {
  const auto rpc = advertised_rpc(config);
  auto gossip = gossip_options(config, id_, rpc);
  ASSERT(gossip.ok());  // as it was at the start
  wire_->move(rpc);
  formation_->move(rpc);
  gossip_->announce(gossip->gossip.endpoint,
                    with_loading(with_schedulers_off(gossip->gossip.tags, schedulers_.off()), loading()));
}

void ServerRole::announce_loaded() {
  gossip_->announce(gossip_->self().endpoint, with_loading(gossip_->self().tags, false));
}

void ServerRole::set_schedulers(config::Schedulers schedulers) {
  schedulers_ = std::move(schedulers);
  driver_->set_scheduler_workers(schedulers_.threads());
  gossip_->announce(gossip_->self().endpoint, with_schedulers_off(gossip_->self().tags, schedulers_.off()));
  look_for_schedulers();
}

// Gossip is only a hint: which servers belong to the cluster is decided by the configuration that
// Raft commits.
void ServerRole::on_members(const std::vector<core::gossip::MemberEvent>& events) {
  using core::gossip::Change;
  for (const auto& event : events) {
    count(event.change, driver_->meters());
    if (regions_) regions_->heard(event);
    const auto server = server_in(event.member);
    if (!server || server->region != region_ || server->id == id_) continue;
    if (event.change == Change::joined || event.change == Change::updated) {
      // With certificates, an address counts only when the server there has confirmed it in its greeting.
      if (!tls_->settings.required()) wire_->heard(server->id, server->rpc_address());
      formation_->add(server->rpc_address());
    }
    if (event.change == Change::left || event.change == Change::reaped)
      formation_->forget(server->rpc_address());
  }
  if (departures_) departures_->look();
  if (!gossip_) return;
  look_for_schedulers();
  driver_->servers_failed({failed_servers(gossip_->members(), region_)});
}

void ServerRole::look_for_schedulers() {
  auto missing = schedulers_missing(schedulers_.off(), gossip_->members(), region_);
  if (missing == schedulers_missing_) return;
  schedulers_missing_ = missing;
  for (const auto& type : missing)
    LOG(log_, warn, "no server has a scheduler for this type of jobs: they wait", {"type", type});
  if (missing.empty()) LOG(log_, info, "jobs of all types are scheduled");
  driver_->schedulers_missing(std::move(missing));
}

// The leader is also asked over RPC: it may not believe gossip (departures.h), and gossip does not tell an
// operator's request from autopilot's.
void ServerRole::force_leave(const std::string& name, bool prune) {
  const auto* member = gossip_->members().find(name);
  const auto server = member != nullptr && !member->lives() ? server_in(*member) : std::nullopt;
  gossip_->force_leave(name, prune);
  if (!server || server->region != region_) return;
  const bool needed = tls_->settings.required() && driver_->configuration().find(server->id) != nullptr;
  bool lives = false;  // under another name
  gossip_->members().for_each([&](const core::gossip::Member& other) {
    if (const auto tags = server_in(other)) lives = lives || (tags->id == server->id && other.lives());
  });
  if (lives) return;
  membership_->remove({.which = {.id = server->id, .address = {}}, .passed_on = false},
                      lifetime_.guard([this, name, needed](const core::Status& removed) {
                        if (needed && !removed.ok())
                          LOG(log_, warn, "cannot remove a server that was forced to leave", {"name", name},
                              {"error", removed.error()});
                      }));
}

void ServerRole::leave(std::function<void()> done) {
  formation_->leave();
  const auto goodbye = [this, done = std::move(done)](const core::Result<core::Unit>&) {
    gossip_->leave(done);
  };
  const auto& configuration = driver_->configuration();
  // The leader removes a server without a vote when gossip says that it left, if it believes gossip.
  const bool asks = configuration.is_voter(id_)
                        ? configuration.voters() > 1
                        : tls_->settings.required() && configuration.find(id_) != nullptr;
  if (!asks) return goodbye(core::Unit{});
  membership_->remove({.which = {.id = id_, .address = {}}, .passed_on = false}, lifetime_.guard(goodbye));
}

}  // namespace agent::server
