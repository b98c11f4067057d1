// SPDX-License-Identifier: MPL-2.0
// The data that templates read from Consul and from the servers. Each item is watched with blocking queries,
// once however many tasks need it with the same token. If a source does not answer, its last data is kept.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "core/client/hooks/consul_logins.h"
#include "core/client/hooks/context.h"

namespace core::client::hooks {

class TemplateSources {
 public:
  // `logins` must outlive the object.
  TemplateSources(Context& context, ConsulLogins& logins)
      : context_(context), logins_(logins), waits_(context.outbox) {}

  // Sets all items that the task's templates need. Secrets are ignored.
  void follow(const TaskId& task, const model::AllocPtr& alloc, std::set<tmpl::Need> needs);
  void set_consul(bool present);
  // The routes of the ingress avoid the instances in these subnets.
  void set_silent(const std::vector<model::Ipv4Range>& subnets);
  // Call when it may have become known which token the task has for Consul.
  void on_login(const TaskId& task);
  void add_known(const TaskId& task, tmpl::Known& known) const;
  // Whether the servers have refused the task a variable that it needs.
  bool denied(const TaskId& task, const tmpl::Need& need) const;
  // A query to Consul that fails now. The servers are left out: while they fail, nobody can be told.
  std::optional<FailedQuery> failure(const TaskId& task) const;

  // The data that has changed since the last call, after it had been known.
  std::set<tmpl::Need> take_changed(const TaskId& task);
  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return followers_.empty() && watches_.empty() && waits_.empty(); }

 private:
  struct Watch {
    std::set<TaskId> followers;
    std::optional<tmpl::Value> value;
    std::uint64_t index = 0;
    bool denied = false;
    Instant next_query = {};  // an answer before this time delays the next query
    Backoff retry{250ms, 1min};
    std::optional<Error> failure = {};  // of the last query to Consul
  };
  struct Follower {
    model::AllocPtr alloc;
    std::set<tmpl::Need> needs;
    std::map<tmpl::Need, tmpl::Need>
        watched;  // by the need in the template; without those that await a login
    std::set<tmpl::Need> changed = {};
  };

  std::optional<tmpl::Need> resolve(const TaskId& task, const model::Allocation& alloc, tmpl::Need need);
  void query(const tmpl::Need& item, std::uint64_t index);
  void on_failure(const tmpl::Need& need, Watch& watch, const Error& error);
  void set_failure(Watch& watch, std::optional<Error> failure);
  void announce(const Watch& watch);

  Context& context_;
  ConsulLogins& logins_;
  bool has_consul_ = true;
  std::vector<model::Ipv4Range> silent_;
  std::map<TaskId, Follower> followers_;
  std::map<tmpl::Need, Watch> watches_;
  Waits<tmpl::Need, Request> waits_;
};

}  // namespace core::client::hooks
