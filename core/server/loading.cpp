// SPDX-License-Identifier: MPL-2.0
#include "core/server/loading.h"

#include <algorithm>
#include <string>

#include "core/model/access/members.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/commands/commands.h"
#include "core/server/rpc/methods.h"
#include "core/server/still_loading.h"

namespace core::server {
namespace {

template <class... Events>
constexpr bool is_type_among(std::uint16_t type) {
  return ((type == Events::kType) || ...);
}

// These change no node, no member of the cluster and not the feature level. They are most of a log, and are
// not decoded. An event that is named neither here nor in TouchedNodes::add() touches all nodes.
constexpr bool spares_nodes(std::uint16_t type) {
  using namespace model;
  return is_type_among<
      JobRegistered, JobDeregistered, PeriodicLaunched, JobDispatched, JobStabilitySet, JobVersionTagged,
      JobScalingNoted, EvalsUpdated, Reaped, PlansApplied, AllocsUpdatedByClient, AllocTransitionsSet,
      DeploymentStatusSet, DeploymentPromoted, AllocHealthSet, ServicesChanged, VariableSet, VariableDeleted,
      VariableLocked, VariableUnlocked, RootKeyAdded, RootKeyRemoved, CsiVolumesChanged, VolumeBackupsChanged,
      ImagePushed, ImageNameDeleted, ImageCopiesChanged, ImagesSwept, IngressChanged, TicketIssued,
      TicketRevoked, BackupNoted, RecoveryKitSealed, SnapshotPieceSent>(type);
}

bool is_read_by_heartbeats(const model::RecordKey& record) {
  return record == model::kLevelRecord ||
         (record.kind == model::RecordKind::cluster && record.name.starts_with(model::kMemberRecords));
}

// Each returns false if the event may touch any node.
struct NameTouched {
  std::set<NodeId>& nodes;

  bool operator()(const model::NodeRegistered& event) const { return one(event.node.id); }
  bool operator()(const model::NodeDrainChanged& event) const { return one(event.node); }
  bool operator()(const model::NodeEligibilityChanged& event) const { return one(event.node); }
  bool operator()(const model::DuplicateRefused& event) const { return one(event.node); }
  bool operator()(const model::MemberBound& event) const { return one(event.node); }
  bool operator()(const model::NodeStatusChanged& event) const {
    for (const auto& change : event.nodes) nodes.insert(change.node);
    return true;
  }
  bool operator()(const model::NodesDeregistered& event) const {
    nodes.insert(event.nodes.begin(), event.nodes.end());
    return true;
  }
  bool operator()(const model::RecordsChanged& event) const {
    const auto is_read = [](const model::Record& record) { return is_read_by_heartbeats(key(record)); };
    return std::ranges::none_of(event.records, is_read) &&
           std::ranges::none_of(event.removed, is_read_by_heartbeats);
  }
  template <class Other>
  bool operator()(const Other&) const {
    return false;
  }

 private:
  bool one(const NodeId& node) const {
    nodes.insert(node);
    return true;
  }
};

}  // namespace

// A command that another server forwards may be a heartbeat; others wait as they do for any new leader.
// AskStatus answers from Raft, or needs a barrier, which is refused.
Status check_while_loading(std::uint16_t method) {
  for (const auto without_state :
       {UpdateNodeStatus::kMethod, Forwarded::kMethod, AskStatus::kMethod, Greeting::kMethod,
        FetchEntries::kMethod, FetchSnapshot::kMethod, kAskMachine})
    if (method == without_state) return ok_status();
  return Error{Errc::unavailable, kStillLoading};
}

void TouchedNodes::add(const raft::Entry& entry) {
  if (all_ || entry.kind != raft::EntryKind::command || spares_nodes(entry.type)) return;
  const auto event = model::decode_event(entry.type, *entry.payload);
  all_ = !event.ok() || !event->visit(NameTouched{nodes_});
}

Loading::Loading(ServerId self, std::shared_ptr<const model::StateView> outline,
                 leader::HeartbeatConfig heartbeats, Rng rng)
    : self_(std::move(self)),
      outline_(std::move(outline)),
      config_(heartbeats),
      rng_(rng),
      ttls_(heartbeats, rng_.fork()) {
  on_failed_servers({});
}

void Loading::on_raft(const raft::Output& out) {
  if (out.install) touched_.add_all();
  for (const auto& entry : out.committed) {
    touched_.add(entry);
    committed_in_ = entry.id.term;
  }
}

void Loading::on_leadership(const raft::LeadershipChanged& changed, Instant now) {
  elected_ = changed.role == raft::Role::leader ? std::optional(changed.term) : std::nullopt;
  if (other_leader_) passed_over_[*other_leader_] = now + kOfferAgain;
  other_leader_ = changed.leader == self_ ? std::nullopt : changed.leader;
}

void Loading::on_failed_servers(const std::vector<FailedServer>& failed) {
  ttls_.suspect(find_suspects(*outline_, failed).nodes);
}

void Loading::on_whole(std::vector<Reply>& replies) {
  whole_ = true;
  for (const auto& [until, ticket] : std::exchange(waiting_, {})) replies.push_back({ticket, Answer{}});
}

// Even a refusal waits for the whole state: a node acts on it, for example by registering again.
Result<Answer> Loading::heartbeat(const UpdateNodeStatus& command, Instant now, WallTime wall) {
  ASSERT(takes_heartbeats());
  const Error later{Errc::unavailable, kStillLoading};
  const auto node = outline_->node(command.node);
  // Any other status would be judged by the node's allocations.
  const bool stays_ready =
      node && node->status == model::NodeStatus::ready && command.status == model::NodeStatus::ready;
  if (!stays_ready || touched_.contains(command.node)) return later;
  UuidSeries no_evals(0);
  Setting context{.view = *outline_, .rng = rng_, .eval_ids = no_evals, .now = wall, .region = {}};
  auto prepared = prepare(command, context);
  auto* const answer = prepared.ok() ? std::get_if<Answer>(&*prepared) : nullptr;
  if (answer == nullptr) return later;
  answer->heartbeat_ttl = told_[command.node] = ttls_.beat(command.node, now);
  answer->nodes = outline_->node_count();
  return std::move(*answer);
}

// Taking up the duties of a large state holds up heartbeats too, so they get no less than any other node.
void Loading::pass_on(leader::HeartbeatTracker& duty, Instant now) const {
  for (const auto& [node, ttl] : told_) {
    duty.beat(node, now);  // so that no suspicion shortens the time
    duty.look_again(node, now + std::max(config_.failover_ttl, ttl + config_.grace));
  }
}

std::optional<ServerId> Loading::take_successor(const raft::StatusReport& raft, Instant now) {
  if (whole_ || handing_over_ || !takes_heartbeats()) return std::nullopt;
  for (const auto& other : raft.peers) {
    if (!other.peer.voter || other.match < raft.last.index) continue;
    auto& until = passed_over_.try_emplace(other.peer.id, now).first->second;
    if (now < until) continue;
    until = now + kOfferAgain;
    handing_over_ = true;
    return other.peer.id;
  }
  return std::nullopt;
}

// Clients of Nomad's API look for the first words to decide that they may try again.
void Loading::advance(Instant now, std::vector<Reply>& replies) {
  for (; !waiting_.empty() && waiting_.front().first <= now; waiting_.pop_front())
    replies.push_back({waiting_.front().second,
                       other_leader_
                           ? Error{Errc::unavailable, kStillLoading}
                           : Error{Errc::no_leader, std::string("No cluster leader: ") + kStillLoading}});
}

std::optional<Instant> Loading::next_deadline() const {
  return waiting_.empty() ? std::nullopt : std::optional(waiting_.front().first);
}

}  // namespace core::server
