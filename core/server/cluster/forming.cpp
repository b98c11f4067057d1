// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/forming.h"

#include "core/base/too_old.h"

#include <algorithm>
#include <utility>

namespace core::server {
namespace {

bool in_configuration(const raft::Configuration& configuration, const ServerId& id,
                      const std::string& address) {
  const auto* peer = configuration.find(id);
  return peer != nullptr && peer->address == address;
}

std::string more_servers(std::uint64_t count) {
  return std::to_string(count) + (count == 1 ? " more server" : " more servers");
}

}  // namespace

Forming::Forming(Options options, Instant now) : options_(std::move(options)) {
  if (!options_.peers.empty()) round_at_ = now;
}

bool Forming::settled(const Known& known) const {
  return in_configuration(known.configuration, options_.self, options_.address) && !taken_out_;
}

void Forming::start_over(Instant now) {
  retry_.reset();
  pause_ = retry_.next();
  round_at_ = now;
}

bool Forming::add(const std::string& peer, const Known& known, Instant now) {
  auto& peers = options_.peers;
  if (std::find(peers.begin(), peers.end(), peer) == peers.end()) peers.push_back(peer);
  if (settled(known)) return true;
  start_over(now);
  return false;
}

void Forming::move(std::string address, const Known& known, Instant now) {
  options_.address = std::move(address);
  look(known, now);
}

void Forming::look(const Known& known, Instant now) {
  if (!at_rest(known)) start_over(now);
}

std::optional<Forming::Round> Forming::take_due(const Known& known, Instant now) {
  if (!round_at_ || *round_at_ > now) return std::nullopt;
  round_at_.reset();
  // A leader is a member, whatever a peer that lags behind has answered.
  if (known.leads) taken_out_ = false;
  if (at_rest(known)) return std::nullopt;
  Round round{.greet = options_.peers, .correction = std::nullopt};
  // Other servers ask the leader to change their address; the leader has to do it for itself.
  if (known.leads && !correcting_ && known.configuration.find(options_.self) != nullptr) {
    correcting_ = true;
    round.correction = raft::UpdateAddress{options_.self, options_.address};
  }
  pause_ = retry_.next();
  round_at_ = now + pause_;
  return round;
}

Greeting Forming::greeting(const Known& known) const {
  return {.id = options_.self,
          .address = options_.address,
          .expect = options_.expect,
          .founded = !known.configuration.peers.empty(),
          .knows_you = false,
          .cluster_id = known.cluster_id,
          .level = kOwnLevel};
}

Greeting Forming::answer_to(const Greeting& asker, const Known& known) const {
  auto answer = greeting(known);
  answer.knows_you = in_configuration(known.configuration, asker.id, asker.address);
  return answer;
}

// A server that is in our configuration, or has us in its own, belongs to our cluster even if the cluster ids
// differ: after a restore from another cluster's snapshot the id changes, and not every server has applied
// that yet.
Status Forming::judge(const Greeting& greeting, const std::string& where, const Known& known) {
  TRY(check_not_too_old("the server at " + where, greeting.level));
  const auto& own = known.cluster_id;
  if (own.empty() || greeting.cluster_id.empty() || greeting.cluster_id == own) return ok_status();
  if (greeting.knows_you || known.configuration.find(greeting.id) != nullptr) return ok_status();
  return Error{Errc::denied, "the server at " + where + " belongs to cluster " + greeting.cluster_id +
                                 ", this one to " + own};
}

Forming::Move Forming::met(const Greeting& greeting, const Known& known, Instant now) {
  if (greeting.id == options_.self || leaving_) return Rest{};
  // Only a server in our own configuration can tell us that we were removed from it: others may be of
  // another cluster.
  if (settled(known) && greeting.founded && !greeting.knows_you &&
      known.configuration.find(greeting.id) != nullptr) {
    taken_out_ = true;
    round_at_ = now + pause_;
  }
  if (settled(known) || known.leads) return Rest{};
  met_.insert_or_assign(greeting.id, greeting);
  if (!greeting.founded) return begin(known);
  if (std::exchange(joining_, true)) return Rest{};
  return Join{};
}

// A new cluster begins only if all servers are new, expect the same number of servers, and are exactly that
// many. If there were more, two groups of them could each begin a cluster.
Forming::Move Forming::begin(const Known& known) const {
  if (options_.expect < 2 || !known.configuration.peers.empty()) return Rest{};
  raft::Configuration configuration;
  configuration.put({.id = options_.self, .address = options_.address, .voter = true});
  for (const auto& [id, greeting] : met_) {
    if (greeting.founded) return Rest{};
    if (greeting.expect == options_.expect)
      configuration.put({.id = id, .address = greeting.address, .voter = true});
  }
  const auto count = configuration.peers.size();
  if (count < options_.expect) return Rest{};
  if (count > options_.expect) return Crowd{count, options_.expect};
  return Begin{std::move(configuration)};
}

void Forming::joined(bool taken_in) {
  joining_ = false;
  if (taken_in) taken_out_ = false;
}

std::optional<raft::PeerChange> Forming::taking_in(const JoinCluster& who, const Known& known) {
  const auto* present = known.configuration.find(who.id);
  if (present == nullptr) return raft::AddPeer{{.id = who.id, .address = who.address, .voter = false}};
  if (present->address == who.address) return std::nullopt;
  return raft::UpdateAddress{who.id, who.address};
}

std::string Forming::missing(const Known& known, std::size_t reached) const {
  const auto voters = known.configuration.voters();
  if (voters == 0) return missing_founders();
  const auto needed = voters / 2 + 1;
  if (reached >= needed) return "";
  return "no leader: waiting for " + more_servers(needed - reached) + " (" + std::to_string(reached) +
         " of " + std::to_string(voters) + " voters are there, " + std::to_string(needed) + " are needed)";
}

std::string Forming::missing_founders() const {
  if (options_.expect == 0)
    return "waiting for a cluster to join: bootstrap_expect is not set, so this server does not bootstrap "
           "one";
  std::uint64_t met = 1;
  std::string others;
  for (const auto& [id, greeting] : met_) {
    if (greeting.expect == options_.expect)
      ++met;
    else
      others += "; " + greeting.address + " has bootstrap_expect = " + std::to_string(greeting.expect);
  }
  if (met >= options_.expect) return "";
  return "waiting for " + more_servers(options_.expect - met) +
         " (bootstrap_expect = " + std::to_string(options_.expect) + ")" + others;
}

}  // namespace core::server
