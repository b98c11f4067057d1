// SPDX-License-Identifier: MPL-2.0
// Writes of users and clients: does what core/server/forwarding decides, as agent/server/forwarder does.
#include <utility>

#include "core/server/rpc/command_wire.h"
#include "tests/sim/overload/processor.h"
#include "tests/sim/server/node.h"

namespace sim {

using core::Errc;
using core::Error;
using core::server::Answer;
using core::server::Command;
using core::server::Forwarding;

void Node::submit(Command command, AnswerDone done) {
  if (!alive()) return;
  when_awake([this, write = Write{std::move(command), std::move(done), {}, false, 0, {}}] { admit(write); },
             kClients);
}

void Node::take_over(const core::ServerId& from, Command command, core::RequestId id, AnswerDone done) {
  if (!alive()) return done(Error{Errc::unavailable, name_ + " is down"});
  when_awake([this, write = Write{std::move(command), std::move(done), id, true, 0, {}}] { admit(write); },
             from.text);
}

core::server::Leadership Node::leadership() const {
  const bool leads = server_->leads();
  const auto configuration = server_->status().configuration;
  return {.leader = leader_ ? &*leader_ : nullptr,
          .leads = leads,
          .about_to_lead = leader_ == id_ && !leads,
          .alone = configuration.voters() == 1 && configuration.is_voter(id_),
          .applying = server_->applying(),
          .takes_heartbeats = server_->takes_heartbeats()};
}

void Node::admit(const Write& write) {
  if (processor_ == nullptr) return take(write);
  const auto [method, body] = core::server::to_wire(write.command);
  const auto lane = core::server::lane_of_method(method, write.passed_on);
  if (!lane) return take(write);
  processor_->admit(*lane, [this, write](const core::Status& admitted) {
    admitted.ok() ? take(write) : write.done(admitted.error());
  });
}

void Node::take(Write write) {
  const auto seen = leadership();
  if (!Forwarding::needed(seen, write.passed_on))
    return carry_out(write.command, write.id,
                     [this, write](core::Result<Answer> answer) { tell(write, std::move(answer)); });
  const auto ticket = next_ticket_++;
  const auto& kept = writes_.emplace(ticket, std::move(write)).first->second;
  act(ticket, kept.passed_on ? forwarding_->take_over(ticket, kept.id, seen, clock(),
                                                      kept.command.is<core::server::UpdateNodeStatus>())
                             : forwarding_->submit(ticket, kept.command, seen, clock()));
}

void Node::tell(const Write& write, core::Result<Answer> answer) {
  const bool writes = !write.command.is<core::server::RenewLock>();
  if (!write.passed_on && writes && answer.ok() && answer->index.value != 0)
    ledger_.on_acknowledged(write.id, answer->index);
  write.done(std::move(answer));
}

void Node::act(core::server::Ticket ticket, Forwarding::Move move) {
  auto& write = writes_.at(ticket);
  const auto attempt = ++write.attempts;
  write.asked.reset();
  const auto settled = [this, life = life_, ticket, attempt](core::Result<Answer> answer) {
    if (life == life_ && alive()) settle(ticket, attempt, std::move(answer));
  };
  if (const auto* here = std::get_if<Forwarding::CarryOut>(&move)) {
    write.id = here->id;
    in(core::Duration(1),
       [this, command = write.command, id = here->id, settled] { carry_out(command, id, settled); });
  } else if (const auto* away = std::get_if<Forwarding::Send>(&move)) {
    write.id = away->id;
    write.asked = leader_;
    in(away->timeout, [settled] { settled(Error{Errc::timeout, "no answer in time"}); });
    pass_on_(id_, *leader_, write.command, away->id,
             [this, settled, from = *leader_](const core::Result<Answer>& answer) {
               when_awake([settled, answer] { settled(answer); }, from.text);
             });
  } else if (auto* over = std::get_if<Forwarding::GiveUp>(&move)) {
    tell(writes_.extract(ticket).mapped(), std::move(over->error));
  } else {
    wake();
  }
}

void Node::settle(core::server::Ticket ticket, std::uint64_t attempt, core::Result<Answer> answer) {
  const auto write = writes_.find(ticket);
  if (write == writes_.end() || write->second.attempts != attempt) return;  // an attempt that was given up
  if (!answer.ok()) return act(ticket, forwarding_->failed(ticket, std::move(answer).error(), clock()));
  forwarding_->settled(ticket);
  tell(writes_.extract(write).mapped(), std::move(answer));
}

void Node::act_on_due() {
  while (auto due = forwarding_->take_due(leadership(), clock())) act(due->ticket, std::move(due->move));
  while (auto due = reading_->take_due(leadership(), clock())) act(due->ticket, std::move(due->move));
}

void Node::look_at_leadership(const std::optional<core::raft::LeadershipChanged>& changed) {
  if (changed) leader_ = changed->leader;
  if (std::exchange(led_, server_->leads()) == server_->leads() && !changed) return;
  forwarding_->leader_changed(leadership(), clock());
  reading_->leader_changed(leadership(), clock());
  act_on_due();
}

// The connection to this server broke, and with it the requests on it.
void Node::lose_answers(const core::ServerId& of) {
  std::vector<std::pair<core::server::Ticket, std::uint64_t>> lost;
  for (const auto& [ticket, write] : writes_)
    if (write.asked == of) lost.emplace_back(ticket, write.attempts);
  for (const auto& [ticket, attempt] : lost)
    settle(ticket, attempt, Error{Errc::unknown_fate, "the connection broke"});
}

}  // namespace sim
