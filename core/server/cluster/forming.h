// SPDX-License-Identifier: MPL-2.0
// Decides how a server joins a cluster, or begins a new one. It greets the addresses it was given and the
// peers in its Raft configuration.
//
//   take_due ─> greet all ─> met ─┬─ one belongs to a cluster ──────────> Join: ask it to take us in
//                                 └─ `expect` servers, all of them new ─> Begin: a cluster of all of them
//
// It greets at growing intervals until the configuration has this server under its current address, and
// whenever it knows no leader. A leader corrects its own address itself. Raft does not tell a removed server
// that it was removed: it loses its leader, and learns the reason when a server in its old configuration
// answers that it does not know it. Then it asks to be added again.
//
// Servers that begin a cluster together all write the same first entry, so any of them may win the first
// election.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/raft/io.h"
#include "core/server/cluster/peer_api.h"

namespace core::server {

class Forming {
 public:
  struct Options {
    ServerId self;
    std::string address;             // our address, as other servers dial it
    std::uint64_t expect = 0;        // servers that begin a cluster together; 0: only join
    std::vector<std::string> peers;  // addresses to greet; may include this server's
  };
  // This server's current view of its cluster.
  struct Known {
    const raft::Configuration& configuration;  // in force
    const std::string& cluster_id;             // empty: the first leader has not created it yet
    bool leads = false;
    bool leaderless = false;  // this server neither leads nor knows who does
  };

  struct Round {
    std::vector<std::string> greet;                 // and all peers of the configuration
    std::optional<raft::UpdateAddress> correction;  // to be committed by this leader; then call corrected()
  };
  struct Rest {};
  struct Join {};  // send join_request() to the server that was greeted, then call joined()
  struct Begin {   // make this the first entry of the log
    raft::Configuration servers;
  };
  struct Crowd {  // more servers than `expect` want to begin a cluster, so none does
    std::size_t servers = 0;
    std::uint64_t expect = 0;
  };
  using Move = std::variant<Rest, Join, Begin, Crowd>;

  Forming(Options options, Instant now);

  // Adds an address, or removes it. True: greet it at once, because no round is coming.
  [[nodiscard]] bool add(const std::string& peer, const Known& known, Instant now);
  void forget(const std::string& peer) { std::erase(options_.peers, peer); }
  const std::string& address() const { return options_.address; }
  // Other servers reach us at `address` from now on.
  void move(std::string address, const Known& known, Instant now);
  // The leader has changed or was lost.
  void look(const Known& known, Instant now);
  // This server leaves the cluster: it stops greeting others, and does not ask to be added again.
  void leave() { leaving_ = true; }

  std::optional<Round> take_due(const Known& known, Instant now);
  std::optional<Instant> next_wake() const { return round_at_; }

  Greeting greeting(const Known& known) const;
  Greeting answer_to(const Greeting& asker, const Known& known) const;
  // Refuses a server that is too old, or of another cluster. `where`: its address.
  static Status judge(const Greeting& greeting, const std::string& where, const Known& known);
  // A server that passed judge() answered our greeting.
  Move met(const Greeting& greeting, const Known& known, Instant now);
  JoinCluster join_request() const {
    return {.id = options_.self, .address = options_.address, .level = kOwnLevel};
  }
  void joined(bool taken_in);
  void corrected() { correcting_ = false; }

  // The change of configuration for a server that asks to join; nullopt: none, it is a member under that
  // address. A new one becomes a voter once it has proved stable (autopilot.h).
  static std::optional<raft::PeerChange> taking_in(const JoinCluster& who, const Known& known);

  // Why there is no leader yet, for the log; empty if no server is missing. `reached`: voters to which there
  // is a connection, this server included.
  std::string missing(const Known& known, std::size_t reached) const;

 private:
  // The configuration has us under our current address, and no peer in it said that we were removed.
  bool settled(const Known& known) const;
  // There is nothing to greet others for.
  bool at_rest(const Known& known) const { return leaving_ || (settled(known) && !known.leaderless); }
  void start_over(Instant now);
  Move begin(const Known& known) const;
  std::string missing_founders() const;

  Options options_;
  std::map<ServerId, Greeting> met_;
  bool joining_ = false;
  bool taken_out_ = false;  // a peer answered that its configuration lacks us
  bool correcting_ = false;
  bool leaving_ = false;
  Backoff retry_{100ms, 5s};
  Duration pause_ = retry_.next();  // between rounds
  std::optional<Instant> round_at_;
};

}  // namespace core::server
