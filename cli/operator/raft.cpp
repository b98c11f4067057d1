// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"

namespace cli {
namespace {

struct Peer {
  std::string node, id, address, protocol;
  bool leader = false, voter = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Node", &Peer::node);
    visit("ID", &Peer::id);
    visit("Address", &Peer::address);
    visit("RaftProtocol", &Peer::protocol);
    visit("Leader", &Peer::leader);
    visit("Voter", &Peer::voter);
  }
};
struct Peers {
  std::vector<Peer> servers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Servers", &Peers::servers);
  }
};

struct Server {
  std::string id, address;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Server::id);
    visit("Address", &Server::address);
  }
};
struct HandedOver {
  std::optional<Server> to;
  bool noop = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("To", &HandedOver::to);
    visit("Noop", &HandedOver::noop);
  }
};

// The server given with -peer-id or -peer-address.
struct Named {
  std::string id, address;

  bool empty() const { return id.empty() && address.empty(); }
  Api::Parameters parameters() const {
    if (empty()) return {};
    return {address.empty() ? std::pair<std::string, std::string>("id", id)
                            : std::pair<std::string, std::string>("address", address)};
  }
  std::string text() const { return address.empty() ? "id \"" + id + "\"" : "address \"" + address + "\""; }
};

core::Result<Named> named(const Call& call, const std::string& failing) {
  Named out{call.text("peer-id"), call.text("peer-address")};
  if (!out.id.empty() && !out.address.empty())
    return core::Error{core::Errc::invalid, failing + ": cannot give both an address and id"};
  if (out.id.empty() || core::is_uuid(out.id)) return out;
  // The terminal shows abbreviated ids, so a prefix is accepted: look up the full id.
  const auto peers = call.read<Peers>(failing, "/v1/operator/raft/configuration", {{"stale", "true"}});
  if (!peers.ok()) return out;
  std::vector<std::string> meant;
  for (const auto& peer : peers->servers)
    if (peer.id.starts_with(out.id)) meant.push_back(peer.id);
  if (meant.size() == 1) out.id = meant.front();
  return out;
}

core::Result<int> list_peers(Call& call) {
  constexpr auto kFailing = "Error getting peers: Failed to retrieve raft configuration";
  Api::Parameters parameters;
  if (call.has("stale")) parameters.emplace_back("stale", "true");
  TRY(const auto reply, call.get(kFailing, "/v1/operator/raft/configuration", parameters));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto peers, call.shown<Peers>(kFailing, reply.body.root()));
  std::vector<Row> rows{{"Node", "ID", "Address", "State", "Voter", "RaftProtocol"}};
  for (const auto& peer : peers.servers)
    rows.push_back({peer.node, call.context.columns > 0 ? call.id(peer.id) : peer.id, peer.address,
                    peer.leader ? "leader" : "follower", peer.voter ? "true" : "false", peer.protocol});
  call.out(call.table(rows, {"RaftProtocol", "Voter"}));
  return 0;
}

core::Result<int> remove_peer(Call& call) {
  const std::string failing = "Error removing peer";
  TRY(const auto peer, named(call, failing));
  if (peer.empty())
    return core::Error{core::Errc::invalid,
                       failing + ": an address or id is required for the peer to remove"};
  auto reply = call.api.remove("/v1/operator/raft/peer", peer.parameters());
  if (!reply.ok()) return core::within(failing, std::move(reply).error());
  call.out("Removed peer with " + peer.text());
  return 0;
}

core::Result<int> transfer_leadership(Call& call) {
  const std::string failing = "Error transferring leadership";
  TRY(const auto peer, named(call, failing));
  TRY(const auto reply, call.put(failing, "/v1/operator/raft/transfer-leadership", "", peer.parameters()));
  TRY(const auto handed, call.shown<HandedOver>(failing, reply.body.root()));
  if (handed.noop)
    call.out("The peer with " + peer.text() + " is already the leader");
  else if (handed.to)
    call.out("Transferred leadership to peer with id \"" + handed.to->id + "\" and address \"" +
             handed.to->address + "\"");
  else
    call.out("Transferred leadership");
  return 0;
}

}  // namespace

Commands operator_raft_commands() {
  const std::vector<Flag> peer{
      option("peer-id", "id", "The server's ID, as list-peers shows it."),
      option("peer-address", "ip:port", "The server's address, as an alternative to its ID.")};
  return {{{"operator raft list-peers",
            "Lists the Raft peers",
            {},
            {flag("stale", "Answer even without a leader."), kVerbose, kJson, kTemplate},
            "Lists the servers in the Raft configuration."},
           list_peers},
          {{"operator raft remove-peer",
            "Takes a server out of the cluster",
            {},
            peer,
            "Removes a server from the Raft configuration. Use it for a server that is permanently gone. A "
            "server that is still running stays up, outside the cluster."},
           remove_peer},
          {{"operator raft transfer-leadership",
            "Makes another server the leader",
            {},
            peer,
            "Transfers Raft leadership to the given server, or by default to the server with the most "
            "up-to-date log. No "
            "write is "
            "lost or refused "
            "meanwhile."},
           transfer_leadership}};
}

}  // namespace cli
