// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/consul_keeper.h"

#include <chrono>
#include <utility>

#include "net/http/target.h"

namespace agent::client::services {
namespace {

constexpr core::Duration kSettlePatience = std::chrono::seconds(1), kChecksEvery = std::chrono::seconds(1);

core::Status status_of(const core::Result<core::Bytes>& answer) {
  return answer.ok() ? core::ok_status() : core::Status(answer.error());
}

}  // namespace

ConsulKeeper::ConsulKeeper(net::uv::Loop& loop, discovery::HttpService::Options consul, core::NodeId node,
                           Hooks hooks, core::Logger logger)
    : loop_(loop),
      expected_(consul.expected),
      consul_(loop, std::move(consul), logger),
      books_(std::move(node), loop.now()),
      hooks_(std::move(hooks)),
      log_(std::move(logger)),
      timer_(loop, [this] { go_on(); }),
      patience_(loop,
                [this] {
                  if (on_settled_) std::exchange(on_settled_, nullptr)();
                }),
      checks_(loop, [this] { ask_checks(); }) {
  timer_.arm(loop.now());
}

void ConsulKeeper::want(const core::AllocId& alloc, std::vector<Instance> instances,
                        std::set<std::string> kept) {
  books_.want(alloc, std::move(instances), std::move(kept));
  if (!busy_) timer_.arm(loop_.now());
}

std::optional<bool> ConsulKeeper::there() const {
  if (expected_ || books_.found()) return true;
  return books_.tried() ? std::optional(false) : std::nullopt;
}

void ConsulKeeper::watch_checks(bool closely) {
  if (std::exchange(closely_, closely) == closely) return;
  if (closely)
    checks_.arm(loop_.now());
  else
    checks_.disarm();
}

void ConsulKeeper::ask_checks() {
  consul_.get("/v1/agent/checks", lifetime_.guard([this](const core::Result<core::Bytes>& body) {
    if (closely_) checks_.arm(loop_.now() + kChecksEvery);
    const auto checks = body.ok() ? decode_checks(*body) : core::Result<ChecksInConsul>(body.error());
    if (!checks.ok()) return;
    hooks_.checks(*checks);
    books_.saw(*checks, loop_.now());
    go_on();
  }));
}

void ConsulKeeper::report(const std::string& check, core::model::CheckStatus status,
                          const std::string& output) {
  using core::model::CheckStatus;
  core::json::Writer w;
  w.begin_object();
  w.key("Status");
  w.string(status == CheckStatus::success   ? "passing"
           : status == CheckStatus::warning ? "warning"
                                            : "critical");
  w.key("Output");
  w.string(output);
  w.end_object();
  consul_.put("/v1/agent/check/update/" + net::http::percent_encode(check), w.take(),
              [](const core::Result<core::Bytes>&) {});
}

void ConsulKeeper::settle(std::function<void()> done) {
  on_settled_ = std::move(done);
  patience_.arm(loop_.now() +
                (books_.settled() || !books_.found() ? core::Duration::zero() : kSettlePatience));
}

void ConsulKeeper::go_on() {
  if (busy_) return;
  const auto next = books_.next(loop_.now());
  if (!next) {
    if (on_settled_ && books_.settled()) patience_.arm(loop_.now());
    return timer_.arm(books_.next_deadline());
  }
  busy_ = true;
  std::visit([this](const auto& request) { send(request); }, *next);
}

void ConsulKeeper::answered() {
  busy_ = false;
  for (const auto& complaint : books_.take_complaints()) hooks_.complain(complaint);
  if (std::exchange(was_there_, there()) != there()) hooks_.tried();
  go_on();
}

void ConsulKeeper::send(const ConsulBooks::Look&) {
  consul_.get("/v1/agent/services", lifetime_.guard([this](const core::Result<core::Bytes>& services) {
    auto there = services.ok() ? decode_services(*services) : core::Result<AllInConsul>(services.error());
    if (!there.ok()) {
      books_.looked(there, ChecksInConsul{}, loop_.now());
      return answered();
    }
    consul_.get("/v1/agent/checks",
                lifetime_.guard([this, there = std::move(there)](const core::Result<core::Bytes>& checks) {
                  const auto found =
                      checks.ok() ? decode_checks(*checks) : core::Result<ChecksInConsul>(checks.error());
                  books_.looked(there, found, loop_.now());
                  if (found.ok()) hooks_.checks(*found);
                  answered();
                }));
  }));
}

void ConsulKeeper::send(const ConsulBooks::Put& put) {
  consul_.put("/v1/agent/service/register?replace-existing-checks=true", put.body,
              lifetime_.guard([this, put](const core::Result<core::Bytes>& answer) {
                if (answer.ok()) LOG(log_, debug, "registered in Consul", {"id", put.id});
                books_.put(put, status_of(answer), loop_.now());
                answered();
              }));
}

void ConsulKeeper::send(const ConsulBooks::Drop& drop) {
  consul_.put("/v1/agent/service/deregister/" + net::http::percent_encode(drop.id), {},
              lifetime_.guard([this, drop](const core::Result<core::Bytes>& answer) {
                if (answer.ok()) LOG(log_, debug, "taken out of Consul", {"id", drop.id});
                books_.dropped(drop, status_of(answer), loop_.now());
                answered();
              }));
}

}  // namespace agent::client::services
