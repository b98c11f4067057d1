// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/logins_host.h"

#include "core/model/job/connect/consul_identity.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/client/neighbour_checkers.h"

namespace sim::client {

LoginsHost::LoginsHost(Machine& machine)
    : machine_(machine),
      timers_(machine.world),
      stepper_(
          machine.world, [this](Access::Output& out) { carry_out(out); }, machine.consul_tokens, true,
          core::Logger{}) {}

void LoginsHost::ask(For kind, const TaskId& task, const std::string& service, Done<std::string> done) {
  const Access::Ask input{++last_ticket_, kind, task, service};
  waiting_[input.ticket] = {input, std::move(done)};
  stepper_.tell(input);
}

void LoginsHost::with_token(For kind, const TaskId& task, const std::string& service,
                            std::function<void()> use, std::function<void(const core::Error&)> refused) {
  ask(kind, task, service, [=, this](const core::Result<std::string>& token) {
    if (!token.ok()) return refused(token.error());
    if (token->empty() || machine_.consul.token(*token)->works) return use();
    stepper_.tell(Access::Lost{*token});
    refused({core::Errc::denied, "ACL not found"});
  });
}

void LoginsHost::carry_out(Access::Output& out) {
  for (const auto& name : out.erased) machine_.consul_tokens.erase(name);
  for (const auto& call : out.calls.started)
    timers_.in(timers_.rng().jitter(200ms),
               [this, call] { stepper_.reply_to<Access::Replied>(call.id)(answer(call.request)); });
  for (const auto& one : out.tokens) {
    const auto waiter = waiting_.extract(one.first).mapped();
    if (one.second.ok())
      if (auto breach = check_consul_token(waiter.first, *one.second, machine_); !breach.empty())
        machine_.world.fail(std::move(breach));
    timers_.in({}, [done = waiter.second, token = one.second] { done(token); });
  }
}

// A signed identity is the holder's description.
core::Result<LoginsHost::Access::Response> LoginsHost::answer(const Access::Request& request) {
  using Answer = core::Result<Access::Response>;
  const auto issue = [&](const std::string& holder) -> Answer {
    TRY(const auto secret, machine_.consul.issue_token(holder));
    return Access::Response(Access::Record{"", "", "accessor-" + secret, secret});
  };
  return std::visit(
      core::Overloaded{
          [&](const Access::Sign& asked) -> Answer {
            const auto& [task, identity] = asked.holder;
            if (machine_.servers.away()) return no_server();
            const bool signs = has_consul_identities(machine_.servers.allocs().at(task.alloc));
            return Access::Response(signs ? task.alloc.text + "/" + identity : "");
          },
          [&](const Access::LogIn& asked) { return issue(asked.jwt); },
          [&](const Access::Create& asked) {
            return issue(asked.proxy.alloc.text + "/" + std::string(core::model::kServiceIdentityPrefix) +
                         asked.service);
          },
          [&](const Access::Store& asked) -> Answer {
            machine_.consul_tokens[asked.name] = asked.record;
            if (auto* token = machine_.consul.token(asked.record.secret)) token->recorded = true;
            return Access::Response();
          },
          [&](const Access::Revoke& asked) -> Answer {
            if (machine_.processes.runs({core::AllocId{asked.record.alloc}, kMain}))
              machine_.world.fail("a Consul token of " + asked.record.alloc + " is revoked while it runs");
            TRY(machine_.consul.revoke_token(asked.record.secret));
            return Access::Response();
          },
      },
      request);
}

}  // namespace sim::client
