// SPDX-License-Identifier: MPL-2.0
// Decides where a write is carried out: here while this server leads, else on the leader. While there is
// none, the write waits for one until kHold has passed.
//
//   submit ─> CarryOut or Send ─> failed ─> Wait ─> take_due ─> CarryOut or Send ─> ... ─> settled or GiveUp
//
// If the answer to a write is lost, the write may have been carried out. So each has a request id: when it is
// sent again, the state recognises the id and returns the first outcome instead of applying the write twice
// (core/model/request.h). Only when kHold has passed is the outcome reported as unknown. Reports of clients
// have no id: clients repeat them with newer content anyway. A heartbeat needs none to be sent again.
//
// The caller keeps the commands, chooses their tickets, and does what each move says.
#pragma once

#include <map>
#include <memory_resource>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "core/base/request_ids.h"
#include "core/server/commands/command.h"

namespace core::server {

// The leadership, as one server sees it.
struct Leadership {
  const ServerId* leader = nullptr;  // null: unknown
  bool leads = false;                // this server, which has applied all that earlier leaders committed
  bool about_to_lead = false;        // it is elected, but has not applied all of that yet
  bool alone = false;                // it is the only voter, so no other server could lead
  bool applying = false;             // it knows of committed entries that it has not applied yet
  bool takes_heartbeats = false;     // it is about to lead, and answers these already (loading.h)
};

// Reports of a client about its own node. The client repeats them with newer content; a retry of an older
// report could overwrite a newer one.
bool is_report(const Command& command);

class Forwarding {
 public:
  // How long a command waits for a leader before it is refused: Nomad's RPCHoldTimeout.
  static constexpr Duration kHold = std::chrono::seconds(5);

  struct CarryOut {  // on this server
    RequestId id;    // unset: must not be sent twice
  };
  struct Send {  // to the leader
    RequestId id;
    Duration timeout;
  };
  struct Wait {};  // until take_due() returns the ticket
  struct GiveUp {  // answer with this error; the ticket is forgotten
    Error error;
  };
  using Move = std::variant<CarryOut, Send, Wait, GiveUp>;
  struct Due {
    Ticket ticket = 0;
    Move move;
  };

  // `rng` must be seeded differently on each server: request ids start at a random number, and two servers
  // must not use the same ones.
  explicit Forwarding(Rng rng) : ids_(rng) {}

  // Whether a command needs this class. If not, this server carries it out and its answer is final: nobody
  // else could lead, or the server that passed the command on repeats it if need be.
  static bool needed(const Leadership& seen, bool passed_on) {
    return !seen.leads || !(seen.alone || passed_on);
  }

  // A command enters the cluster at this server.
  Move submit(Ticket ticket, const Command& command, const Leadership& seen, Instant now);
  // The same for a request that has no id: it is only sent again if it was certainly not carried out.
  Move submit_once(Ticket ticket, const Leadership& seen, Instant now);
  // Another server takes this one for the leader and has sent a command. It is not sent any further.
  Move take_over(Ticket ticket, RequestId id, const Leadership& seen, Instant now, bool heartbeat = false);
  // The command of the last move was answered, or could not be sent.
  void settled(Ticket ticket) { writes_.erase(ticket); }
  Move failed(Ticket ticket, Error error, Instant now);

  // Makes all waiting writes due, and those that another leader than the present one has not answered yet.
  void leader_changed(const Leadership& seen, Instant now);
  // The next write that is due. If it is still being sent, cancel that. Call this until there is none.
  std::optional<Due> take_due(const Leadership& seen, Instant now);
  std::optional<Instant> next_wake() const;

 private:
  struct Write {
    RequestId id;
    Instant until;
    bool passed_on = false;
    bool heartbeat = false;
    bool uncertain = false;         // an earlier attempt may have been carried out
    std::optional<ServerId> asked;  // the leader that has not answered yet
    bool repeatable() const { return id.set() || heartbeat; }
  };
  Move start(Ticket ticket, Write write, const Leadership& seen, Instant now);
  Move next(Ticket ticket, Write& write, const Leadership& seen, Instant now);
  Move wait(Ticket ticket, const Write& write, Instant now);
  Move give_up(Ticket ticket, Error error);

  RequestIds ids_;
  std::pmr::unsynchronized_pool_resource memory_;  // of writes_: a write then allocates nothing
  std::pmr::map<Ticket, Write> writes_{&memory_};
  std::set<std::pair<Instant, Ticket>> waiting_;
};

}  // namespace core::server
