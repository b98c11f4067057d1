// SPDX-License-Identifier: MPL-2.0
// The step function that keeps the kernel's rules equal to what the node's endpoints need. It works in
// rounds, one action at a time. A round begins with a Look, after each change and once a second, and has
// further actions only where the kernel differs. Changes that arrive during a round share the next one.
//
//   Resting ─a change, or its time─> Looking ─> Mending ─> Resting
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <variant>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/client/firewall/neighbours.h"

namespace core::client::firewall {

// What the kernel has.
struct Sight {
  struct OwnTable {
    std::size_t rules = 0;
    std::uint64_t digest = 0;  // changes with anything in the table
    friend bool operator==(const OwnTable&, const OwnTable&) = default;
  };
  std::uint64_t generation = 0;  // changes with any table of nftables
  std::optional<OwnTable> table = {};
  std::vector<ForeignChain> chains = {};
  std::uint64_t iptables = 0;  // changes with the chains of iptables in which we have rules
  ByFamily<bool> forwards = {};
  ByFamily<bool> guarded = {};  // an agent has switched forwarding on since the host booted
};

// UDP flows to these ports keep their first destination until they are forgotten.
struct Flows {
  PortMapping port;
  ByFamily<std::string> unless_to = {};  // the address that has the port now
};
// The same for a name's address and a backend that it has lost, and for TCP connections without an answer.
using Translations = std::set<std::pair<model::Ipv4, model::Ipv4>>;

class Reconciler {
 public:
  using Ticket = std::uint64_t;
  // An endpoint that an earlier agent made. All must be fed before the first Wake, or their ports are closed.
  struct Found {
    Endpoint endpoint;
  };
  struct Attach {
    Ticket ticket = 0;
    Endpoint endpoint;
  };
  // Its address may be released at once: the next endpoint to get it waits for a table without this one.
  struct Detach {
    std::string id;
  };
  struct ServeDns {
    std::string address;
  };
  // Null: the node has no part in the cluster network. Give it before the Attach of a group, and before the
  // first Wake.
  struct SetCluster {
    std::shared_ptr<const ClusterPart> part;
  };
  // The allocations whose endpoints are closed, also those that are attached later.
  struct SetClosed {
    std::set<std::string> allocs;
  };
  struct Looked {
    Result<Sight> sight;
  };
  struct Done {  // answers every action but Look
    Status status;
  };
  struct Wake {};
  using Input = std::variant<Found, Attach, Detach, ServeDns, SetCluster, SetClosed, Looked, Done, Wake>;

  struct Look {};
  struct ReplaceTable {  // or only elements of it
    std::string script;
    Table table = {};  // the result, for its held copy
  };
  struct StartForwarding {  // and make Sight::guarded true
    Family family = Family::ipv4;
  };
  struct ForgetFlows {
    std::vector<Flows> flows;
    Translations translations = {};
  };
  struct OpenChains {
    std::string script;
  };
  struct TrustBridge {};  // in firewalld
  struct TrustCluster {   // likewise
    ClusterSite site;
  };
  struct MendIptables {
    Passage passage;
  };
  using Action = std::variant<Look, ReplaceTable, StartForwarding, ForgetFlows, OpenChains, TrustBridge,
                              TrustCluster, MendIptables>;

  // Ok: the table has the endpoint's ports. A refused Attach leaves nothing behind.
  struct Answer {
    Ticket ticket = 0;
    Status status;
  };
  struct Output {
    std::optional<Action> action;
    std::vector<Answer> answers;
  };
  // Why the rules are not as they should be. It keeps its first cause while it lasts.
  struct Fault {
    std::string cause;
    bool hits_tasks = false;  // some endpoint needs the table
    friend bool operator==(const Fault&, const Fault&) = default;
  };

  // `used_before`: an earlier agent with this state may have left a table.
  Reconciler(Settings settings, bool used_before) : settings_(std::move(settings)), used_(used_before) {}

  struct Now {
    Instant at;
    WallTime wall = {};
  };
  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;
  const std::optional<Fault>& fault() const { return fault_; }
  // For an agent that stops: the table to leave behind, if the kernel's may have ports of detached endpoints.
  std::optional<std::string> parting_script() const;

 private:
  struct Waiter {
    Ticket ticket = 0;
    std::string id;
    int failures = 0;
  };
  struct Resting {
    std::optional<Instant> until;
  };
  struct Looking {};
  struct Mending {
    Sight sight;
    std::vector<Endpoint> endpoints;  // as they were when the round began
    std::vector<Waiter> waiters;
    Table table = {};
    std::deque<Action> actions = {};  // the first is being carried out
    std::optional<Error> table_error = {}, other_error = {};
  };
  struct Applied {
    Table table;
    Sight::OwnTable seen;
  };

  void on(const Found& found, Instant now, Output& out);
  void on(const Attach& attach, Instant now, Output& out);
  void on(const Detach& detach, Instant now, Output& out);
  void on(const ServeDns& dns, Instant now, Output& out);
  void on(const SetCluster& cluster, Instant now, Output& out);
  void on(const SetClosed& closed, Instant now, Output& out);
  void on(const Looked& looked, Instant now, Output& out);
  void on(const Done& done, Instant now, Output& out);
  void on(const Wake& wake, Instant now, Output& out);
  std::vector<Endpoint> with_closed(std::vector<Endpoint> endpoints) const;
  bool remove(const std::string& id);
  void ask_for_round(Output& out);
  bool wants_table(const std::vector<Endpoint>& endpoints, bool exists) const;
  void begin(Mending& round);
  void verify(Mending& round, const Result<Sight>& sight);
  void plan_rest(Mending& round);
  void go_on(Mending& round, Instant now, Output& out);
  void finish(Mending round, Instant now, Output& out);

  Settings settings_;
  bool used_;                        // whether the table is this agent's business
  std::vector<Endpoint> endpoints_;  // newest first
  std::set<std::string> closed_;
  std::string dns_address_;
  std::shared_ptr<const ClusterPart> cluster_, translated_;  // as wanted, and as the last table had it
  std::variant<Resting, Looking, Mending> state_;
  std::vector<Waiter> waiters_;  // for the next round
  bool again_ = false;           // something changed during this round
  ByFamily<bool> guarded_;
  std::optional<Applied> applied_;
  std::vector<Endpoint> published_;  // what the last table had
  std::vector<Endpoint> inherited_;  // whose old rules may remain, also after they are detached
  std::optional<std::pair<std::uint64_t, Passage>> iptables_mended_;      // at this Sight::iptables
  std::optional<std::uint64_t> trusted_at_;                               // a Sight::generation
  std::optional<std::pair<std::uint64_t, ClusterSite>> cluster_trusted_;  // at this ForeignChain::digest
  int failures_ = 0;                                                      // of rounds in a row
  std::optional<Fault> fault_;
};

}  // namespace core::client::firewall
