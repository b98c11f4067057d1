// SPDX-License-Identifier: MPL-2.0
// The step function for the Consul tokens of tasks and services. Each logs in with its workload identity, if
// the servers sign one for Consul. A proxy's configuration contains its token, and the job can read it, so it
// must never be the agent's: without an identity, a token with only the rights of the service is created.
//
//   ask ─> Signing ─> LoggingIn ─> Storing ─> known ─> Revoking
//     └─> (a proxy) ─> Creating ─────^
//
// Guarantees: a token is handed out only to its holder, and only after it is stored for the next agent; it is
// revoked when its allocation has ended, and not before.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <variant>

#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/client/io.h"

namespace core::client::services {

class ConsulAccess {
 public:
  using Ticket = std::uint64_t;
  struct Holder {
    TaskId task;           // without a name for a service of the group
    std::string identity;  // empty: the agent has created the token
    friend auto operator<=>(const Holder&, const Holder&) = default;
  };
  // Also the form of Consul's answers. A record without a secret says that the holder has no identity.
  struct Record {
    std::string alloc, task, accessor, secret;
    std::string identity = {};
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("AllocID", &Record::alloc);
      visit("Task", &Record::task);
      visit("AccessorID", &Record::accessor);
      visit("SecretID", &Record::secret);
      visit("Identity", &Record::identity);
    }
  };
  using Records = std::map<std::string, Record>;  // by the name under which they are stored

  struct Sign {  // response: std::string, the identity; empty if the servers sign none
    Holder holder;
  };
  // The response to these two is a Record, without a secret if Consul has no access control.
  struct LogIn {
    Holder holder;
    std::string jwt;
  };
  struct Create {
    TaskId proxy;
    std::string service;
  };
  struct Store {  // response: Unit
    std::string name;
    Record record;
  };
  struct Revoke {  // response: Unit, also if Consul does not know the token
    Record record;
  };
  using Request = std::variant<Sign, LogIn, Create, Store, Revoke>;
  using Response = std::variant<Unit, std::string, Record>;

  // Answered once in Output::tokens. Errc::denied for a proxy: the agent's token may not create tokens.
  struct Ask {
    enum class For { task, service, proxy };
    Ticket ticket = 0;
    For kind = For::task;
    TaskId task;
    std::string service = {};
  };
  struct Lost {  // Consul does not know the token: its holder logs in again at its next use
    std::string token;
  };
  struct Sweep {  // an allocation may have ended; the function must stay valid
    std::function<bool(const AllocId&)> is_live;
  };
  using Replied = Reply<Response>;
  using Input = std::variant<Ask, Lost, Sweep, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    Calls<Request> calls;
    std::vector<std::pair<Ticket, Result<std::string>>> tokens;  // empty: the holder has none
    std::vector<std::string> erased;                             // names of records
  };

  // `may_create`: the agent has a token of its own.
  ConsulAccess(const Records& stored, bool may_create, Logger logger);
  ConsulAccess(const ConsulAccess&) = delete;
  ConsulAccess& operator=(const ConsulAccess&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return revocations_.next_deadline(); }
  bool empty() const { return tokens_.empty() && logins_.empty(); }

 private:
  struct Token {
    Record record;
    bool usable = false;  // it is stored, and neither lost nor being revoked
  };
  struct Login {
    enum class Stage { signing, asking_consul, storing };
    std::vector<Ask> waiting;
    Stage stage = Stage::signing;
    std::string name = {};  // of the record that is being stored
  };

  void on(const Ask& in);
  void on(const Lost& in);
  void on(const Sweep& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void obtain(const Holder& holder, const Ask& ask);
  void answer(const Holder& holder, const Ask& ask, const Result<std::string>& token);
  void on_login(const Holder& holder, const Replied& reply);
  void store(const Holder& holder, Record record);
  void finish(const Holder& holder, const Result<std::string>& token);
  void sweep();
  void on_revoked(const std::string& name, const Replied& reply);

  bool may_create_;
  Logger log_;
  Instant now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  std::map<std::string, Token> tokens_;  // by name
  std::map<Holder, Login> logins_;
  Waits<Holder, Request> login_calls_{outbox_};
  Waits<std::string, Request> revocations_{outbox_};
  std::function<bool(const AllocId&)> is_live_;
};

}  // namespace core::client::services
