// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/server_rounds.h"

#include <utility>

namespace agent::client {

using core::client::ServerChoice;

ServerRounds::ServerRounds(net::uv::Loop& loop, net::rpc::ClientPool& pool, core::Rng rng,
                           core::Logger logger)
    : loop_(loop), pool_(pool), log_(std::move(logger)), choice_(rng), timer_(loop, [this] {
        step(ServerChoice::Woke{});
      }) {}

void ServerRounds::begin(Round round, Ended ended) {
  cancel_calls();
  round_ = std::move(round);
  ended_ = std::move(ended);
  addresses_.clear();
  ServerChoice::Begun begun{.servers = {}, .ttl = round_.ttl, .grace = round_.grace};
  for (const auto& address : round_.servers)
    addresses_.emplace(begun.servers.emplace_back(net::uv::to_string(address)), address);
  step(begun);
}

void ServerRounds::step(const ServerChoice::Input& input, core::Bytes answer) {
  auto out = choice_.step(input, loop_.now());
  if (const auto deadline = choice_.next_deadline())
    timer_.arm(*deadline);
  else
    timer_.disarm();
  if (out.ask) ask(*out.ask);
  if (out.verdict) end(std::move(*out.verdict), std::move(answer));
}

void ServerRounds::ask(const std::string& server) {
  calls_[server] = pool_.request({addresses_.at(server)}, round_.method, round_.body, {},
                                 [this, server](core::Result<core::Bytes> body) {
                                   calls_.erase(server);
                                   if (!body.ok()) return step(ServerChoice::Answered{server, body.error()});
                                   step(ServerChoice::Answered{server, core::ok_status()}, std::move(*body));
                                 });
}

void ServerRounds::end(ServerChoice::Verdict verdict, core::Bytes answer) {
  cancel_calls();
  Outcome outcome{.body = std::move(answer), .server = std::nullopt, .verdict = std::move(verdict)};
  if (!outcome.verdict.status.ok()) outcome.body = outcome.verdict.status.error();
  if (const auto& server = outcome.verdict.server) {
    outcome.server = addresses_.at(*server);
    if (in_use_ && in_use_ != outcome.server)
      LOG(log_, info, "moved to another server", {"from", net::uv::to_string(*in_use_)}, {"to", *server});
    in_use_ = outcome.server;
  }
  std::exchange(ended_, nullptr)(outcome);
}

void ServerRounds::cancel_calls() {
  for (const auto& [server, call] : std::exchange(calls_, {})) pool_.cancel(call);
}

}  // namespace agent::client
