// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/autopilot.h"

#include <algorithm>
#include <utility>

#include "agent/server/cluster/server_tags.h"
#include "core/model/stored_record.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kRound = 2s;  // Nomad polls its servers' health this often
// While a server seems unhealthy. Often the leader was just elected, or was itself held up for a moment, and
// its report should not blame the others for a whole round.
constexpr core::Duration kSecondLook = 250ms;

}  // namespace

core::server::AutopilotSettings autopilot_config(const config::Config& config) {
  const auto& given = config.autopilot;
  return {.cleanup_dead_servers = given.cleanup_dead_servers.value_or(true),
          .last_contact_threshold = given.last_contact_threshold,
          .max_trailing_logs = static_cast<std::uint64_t>(given.max_trailing_logs),
          .min_quorum = static_cast<std::uint64_t>(given.min_quorum),
          .stabilization_time = given.server_stabilization_time};
}

Autopilot::Autopilot(net::uv::Loop& loop, ServerDriver& driver, GossipHost& host, const net::rpc::Tls& tls,
                     core::server::AutopilotSettings configured, core::Duration heartbeat,
                     core::Logger logger)
    : loop_(loop),
      driver_(driver),
      host_(host),
      tls_(tls),
      configured_(std::move(configured)),
      contact_least_(2 * heartbeat),
      rules_(configured_),
      log_(std::move(logger)),
      timer_(loop, [this] { round(); }) {}

// A new leader judges at once: until its first round it reports all others as unhealthy.
void Autopilot::look() {
  if (!timer_.armed() || !leading_since_) timer_.arm(loop_.now());
}

void Autopilot::round() {
  if (!driver_.leads()) {
    rules_.rest();
    leading_since_.reset();
  }
  if (driver_.leader() != driver_.self()) return;
  const bool alone = driver_.configuration().peers.size() < 2;
  if (!driver_.leads() || !alone) timer_.arm(loop_.now() + kRound);
  if (driver_.leads() && !leading_since_) leading_since_ = loop_.now();
  if (!driver_.leads() || alone) return;
  auto settings = report().settings;
  settings.last_contact_threshold = std::max(settings.last_contact_threshold, contact_least_);
  rules_.use(std::move(settings));
  std::map<core::ServerId, core::server::Autopilot::Heard> heard;
  std::map<core::ServerId, std::string> names;
  host_.members().for_each([&](const core::gossip::Member& member) {
    const auto server = server_in(member);
    if (!server) return;
    // Several members may claim an id: one that was renamed, or an impostor. A living one counts.
    if (const auto other = heard.find(server->id); other != heard.end() && other->second.lives) return;
    heard.insert_or_assign(
        server->id, core::server::Autopilot::Heard{.lives = member.lives(), .since = member.changed_at});
    names.insert_or_assign(server->id, member.name);
  });
  const auto raft = driver_.status();
  if (tls_.settings.required()) core::server::doubt_gossip(heard, raft, *leading_since_);
  const auto advice = rules_.look(raft, heard, loop_.now());
  for (const auto& id : advice.take_out) {
    if (!names.contains(id)) {
      LOG(log_, info, "another server has taken the place of a failed one; removing that", {"id", id});
      remove(id);
      continue;
    }
    LOG(log_, info, "a failed server did not return; marking it as left", {"name", names[id]}, {"id", id});
    host_.force_leave(names[id], false);
    if (tls_.settings.required()) remove(id);
  }
  if (!advice.promote.empty()) promote(advice.promote.front());
  if (advice == core::server::Autopilot::Advice{} && !report().health.healthy)
    timer_.arm(loop_.now() + kSecondLook);
}

core::server::ServerHealth Autopilot::judged(const core::raft::Peer& peer,
                                             const core::raft::StatusReport& raft) const {
  core::server::ServerHealth out;
  out.id = peer.id;
  out.address = peer.address;
  out.voter = peer.voter;
  out.leader = raft.leader == peer.id;
  out.gossip_status = "none";
  out.last_contact = core::format_duration(core::Duration::zero());  // clients read a duration in any case
  bool loading = false;
  host_.members().for_each([&](const core::gossip::Member& member) {
    const auto server = server_in(member);
    if (!server || server->id != peer.id) return;
    out.name = member.name;
    out.gossip_status = to_string(member.standing());
    out.version = server->build;
    loading = loading || (server->loading && member.lives());
  });
  auto since = rules_.healthy_since(peer.id);
  if (peer.id == driver_.self()) {
    if (driver_.leads()) since = leading_since_.value_or(loop_.now());
    out.last_index = raft.last.index;
  }
  for (const auto& other : raft.peers) {
    if (other.peer.id != peer.id) continue;
    out.last_index = other.match;
    if (other.heard_at) out.last_contact = core::format_duration(loop_.now() - *other.heard_at);
  }
  if (loading) since.reset();  // it votes, but could not take the place of the leader
  out.healthy = since.has_value();
  if (since) out.stable_since.at = loop_.wall() + (*since - loop_.now());
  // The leader knows the last index of the others' logs, and the term only where they reach its own end.
  if (out.last_index == raft.last.index) out.last_term = raft.last.term;
  return out;
}

core::server::AutopilotReport Autopilot::report() const {
  core::server::AutopilotReport out;
  out.settings = configured_;
  if (const auto record = driver_.view()->record(core::server::kAutopilotRecord)) {
    if (auto stored = core::model::decode_record<core::server::AutopilotSettings>(*record); stored.ok())
      out.settings = std::move(*stored);
    else
      out.settings.cleanup_dead_servers = false;  // the record may have forbidden it
    out.create_index = record->create_index;
    out.modify_index = record->modify_index;
  }
  const auto raft = driver_.status();
  auto& health = out.health;
  health.leader = raft.leader.value_or(core::ServerId{});
  std::size_t healthy_voters = 0;
  for (const auto& peer : raft.configuration.peers) {
    health.servers.push_back(judged(peer, raft));
    if (peer.voter) health.voters.push_back(peer.id);
    healthy_voters += peer.voter && health.servers.back().healthy ? 1 : 0;
  }
  const auto majority = health.voters.size() / 2 + 1;
  health.failure_tolerance = healthy_voters > majority ? healthy_voters - majority : 0;
  health.healthy = std::all_of(health.servers.begin(), health.servers.end(),
                               [](const auto& server) { return server.healthy; });
  return out;
}

void Autopilot::remove(const core::ServerId& id) {
  if (std::exchange(removing_, true)) return;
  driver_.change_peers(core::raft::RemovePeer{id}, lifetime_.guard([this](const core::Status& removed) {
    removing_ = false;
    if (!removed.ok()) LOG(log_, warn, "cannot remove a failed server yet", {"error", removed.error()});
  }));
}

void Autopilot::promote(const core::ServerId& id) {
  if (promoting_) return;
  promoting_ = true;
  LOG(log_, info, "a server is stable: it becomes a voter", {"id", id});
  driver_.change_peers(core::raft::PromotePeer{id}, lifetime_.guard([this](const core::Status& promoted) {
    promoting_ = false;
    if (!promoted.ok()) LOG(log_, warn, "cannot promote a server to voter yet", {"error", promoted.error()});
  }));
}

}  // namespace agent::server
