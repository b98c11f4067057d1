// SPDX-License-Identifier: MPL-2.0
// The step function for a node's groups in the cluster network. While there are any, it follows the servers'
// directory, and says what the firewall, DNS and /etc/hosts must have. It lets a group start when the names
// of its job resolve, and lets it stop when its requests are answered. It also runs the watch of listeners.h.
//
//   Ask ─link is ready─> Answer ─> (the agent makes the network) ─> Joined ─names are known─> Answer
//
// Guarantees: without servers, everything stays as it was last heard, also over a restart of the agent; a
// group's own node takes it out of its names at once.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <variant>

#include "core/base/backoff.h"
#include "core/base/containers/deadlines.h"
#include "core/client/io.h"
#include "core/features/network/client/mesh/link.h"
#include "core/features/network/client/names/listeners.h"
#include "core/features/network/client/names/node_ports.h"
#include "core/features/network/client/names/refusals.h"
#include "core/features/network/client/names/routed_drains.h"

namespace core::client::names {

// The state that is saved for the next run of the agent.
struct Saved {
  std::string range, subnet, device;
  model::NamesUpdate catalogue;
  std::vector<NodeSocket> sockets = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Range", &Saved::range);
    visit("Subnet", &Saved::subnet);
    visit("Device", &Saved::device);
    visit("Catalogue", &Saved::catalogue);
    visit("Sockets", &Saved::sockets);
  }
};

class Names {
 public:
  using Ticket = std::uint64_t;
  struct LinkChanged {
    mesh::Link link;
  };
  struct DnsOpened {
    std::uint16_t port = 0;
  };
  // The node's first name server that groups can reach; 0: none.
  struct NodeResolver {
    model::Ipv4 address = 0;
  };
  // Any allocation of the node. `alloc` is null once its tasks have ended.
  struct Seen {
    AllocId id;
    model::AllocPtr alloc = {};
    model::TaskStates tasks = {};  // needed only if needs_tasks()
    bool stopping = false;
  };
  // A network that an earlier agent made. No rules are given before the first Woke, so that none is missing.
  struct Found {
    AllocId id;
    model::Ipv4 address = 0;
  };
  struct Ask {
    Ticket ticket = 0;
    AllocId id;
  };
  struct Joined {
    Ticket ticket = 0;
    AllocId id;
    model::Ipv4 address = 0;
  };
  struct Fetched {
    Result<model::NamesUpdate> update;
  };
  struct RefusalsRead {
    std::vector<Refused> refused;
  };
  struct Use {
    bool listens = false;  // on some TCP port
    bool busy = false;     // a connection to it waits for an answer, or was in use a moment ago
  };
  struct UseRead {
    AllocId id;
    Result<Use> use;
  };
  struct ListenersRead {
    AllocId id;
    Result<Listeners> listeners;
  };
  struct NodeSocketsRead {
    Result<std::vector<NodeSocket>> sockets;
  };
  using Wake = Woke;
  using Input = std::variant<LinkChanged, DnsOpened, NodeResolver, Seen, Found, Ask, Joined, Fetched,
                             RefusalsRead, UseRead, ListenersRead, NodeSocketsRead, Woke>;

  struct Answer {
    Ticket ticket = 0;
    Result<mesh::Link> link;
  };
  struct Output {
    std::optional<std::shared_ptr<const firewall::ClusterRules>> rules;  // before `answers`
    std::map<AllocId, std::string> hosts;                                // likewise; hosts_lines()
    std::vector<Answer> answers;
    std::optional<model::NamesPlace> fetch;  // answered by Fetched
    bool save = false;
    bool read_refusals = false;                        // answered by RefusalsRead
    std::vector<AllocId> read_use;                     // answered by UseRead
    std::vector<AllocId> read_listeners;               // answered by ListenersRead
    std::optional<NodePorts::Look> read_node_sockets;  // answered by NodeSocketsRead
    std::vector<ConditionChanged> conditions;
    std::vector<NetworkReported> reports;
    std::vector<TaskUnhealthy> unhealthy;
    std::vector<TaskRemark> remarks;
  };

  explicit Names(const Saved& saved = {});
  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;

  static bool needs_tasks(const model::Allocation& alloc);
  Saved saved() const;
  bool unsaved() const { return save_at_.has_value(); }
  const Catalogue& catalogue() const { return catalogue_; }
  // Null if no group of this node has that address.
  const model::Allocation* asker(model::Ipv4 address) const;

 private:
  enum class Drain : std::uint8_t { not_asked, waiting, reading, done };
  struct Group {
    Seen seen = {};
    model::Ipv4 address = 0;
    std::optional<Ticket> asks = {}, joins = {};
    Instant patience = {};  // the timeout of `asks` or `joins`
    std::optional<std::string> hosts = {};
    Drain drain = Drain::not_asked;
    Instant drain_began = {};
    std::vector<std::pair<model::Refusal, Instant>> refusals = {};  // each with its last time
    // When a full list of refusals may take a new entry.
    Instant replace_at = Instant::min();
    std::optional<NetworkReported> reported = {};
    bool given_up = false;
    int looks_unheard = 0;
  };

  void on(const LinkChanged& in);
  void on(const DnsOpened& in);
  void on(const NodeResolver& in);
  void on(const Seen& in);
  void on(const Found& in);
  void on(const Ask& in);
  void on(const Joined& in);
  void on(const Fetched& in);
  void on(const RefusalsRead& in);
  void on(const UseRead& in);
  void on(const ListenersRead& in);
  void on(const NodeSocketsRead& in);
  void on(const Woke& in);
  void end(const AllocId& id);
  void look_at(const AllocId& id, Group& group);
  void answer(Group& group);
  bool awaits_servers(const Group& group) const;
  bool knows_names(const Group& group) const;
  void give_up_strays();
  void repeat_addresses();
  void publish();
  void follow();
  void changed();

  Now now_ = {};
  Output out_;
  bool begun_ = false;
  mesh::Link link_;
  std::optional<firewall::ClusterSite> site_;  // stays while groups have addresses in it
  std::uint16_t dns_port_ = 0;
  model::Ipv4 node_resolver_ = 0;
  Catalogue catalogue_;
  std::map<AllocId, Group> groups_;
  LocalGroups local_;
  Departed departed_;
  NodePorts node_ports_;
  std::shared_ptr<const firewall::ClusterRules> rules_;
  bool stale_ = false;  // the rules or the hosts files may be out of date
  bool fetching_ = false, reading_ = false;
  Instant fetch_at_ = Instant::min(), read_at_ = Instant::min();
  Backoff retry_{250ms, 5s};
  std::optional<Instant> save_at_;
  Deadlines<AllocId> drains_;
  ListenerWatch listeners_;
  RoutedDrains routed_;
};

}  // namespace core::client::names
