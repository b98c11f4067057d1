// SPDX-License-Identifier: MPL-2.0
// Queries of the state: does what core/server/queries/reading decides, as agent/server/queries/queries does.
#include <utility>

#include "store/state/read/from_view.h"
#include "tests/sim/server/node.h"

namespace sim {

using core::Errc;
using core::Error;
using core::server::Reading;

void Node::ask(core::server::Query query, ReadDone done) {
  if (!alive()) return;
  when_awake(
      [this, read = Read{std::move(query), std::move(done), {}}] {
        if (server_->loading())
          return when_loaded([this, read](const core::Result<core::server::Answer>& loaded) {
            loaded.ok() ? ask(read.query, read.done) : read.done(loaded.error());
          });
        const auto ticket = next_ticket_++;
        reads_.emplace(ticket, read);
        act(ticket, reading_->ask(ticket, read.query, leadership(), clock()));
      },
      kClients);
}

void Node::act(core::server::Ticket ticket, Reading::Move move) {
  if (std::holds_alternative<Reading::Confirm>(move)) {
    in(core::Duration(1), [this, ticket] { confirm(ticket); });
  } else if (const auto* read = std::get_if<Reading::Read>(&move)) {
    in(core::Duration(1), [this, ticket, until = read->watch_until] { read_state(ticket, until); });
  } else if (auto* over = std::get_if<Reading::GiveUp>(&move)) {
    end_query(ticket, std::move(over->error));
  } else if (std::holds_alternative<Reading::Finish>(move)) {
    end_query(ticket, reads_.at(ticket).found);
  } else {
    wake();
  }
}

void Node::confirm(core::server::Ticket ticket) {
  barrier([this, ticket](const core::Result<core::server::Answer>& current) {
    act(ticket, reading_->confirmed(ticket, current.ok() ? core::ok_status() : current.error(), clock()));
  });
}

void Node::barrier(AnswerDone done) {
  const auto ticket = next_ticket_++;
  waiting_.emplace(ticket, std::move(done));
  feed(core::server::BarrierAsked{ticket});
}

void Node::watch(core::server::WatchKey key, core::Duration wait, std::function<void()> woken) {
  const auto ticket = next_ticket_++;
  watches_.emplace(ticket, std::move(woken));
  feed(core::server::WatchAsked{ticket, std::move(key), clock() + wait});
}

// Changes may come between the read and its end, as with a thread that reads.
void Node::read_state(core::server::Ticket ticket, std::optional<core::Instant> watch_until) {
  if (server_->loading()) return world_.fail(name_ + " reads from an outline of its state");
  if (watch_until)
    feed(core::server::WatchAsked{ticket, core::server::watch_key(reads_.at(ticket).query), *watch_until});
  // The agent takes such a list from memory only if the database is far behind. Here every other one does.
  if (const auto& query = reads_.at(ticket).query; ticket % 2 == 0 &&
                                                   storing_->stored() < server_->view()->index() &&
                                                   store::state::view_can_answer(query)) {
    const auto answer = store::state::answer_from_view(*server_->view(), query);
    core::Result<Found> found =
        Found{.state = server_->applied(), .answer = answer.ok() ? answer->index : core::Index{}};
    if (!answer.ok()) found = answer.error();
    return later(options_.timings.apply, [this, ticket, found] { end_read(ticket, found); });
  }
  when_stored(server_->view()->index(), [this, ticket](const core::Status& stored) {
    if (!stored.ok() && !reads_.at(ticket).query.stale) return end_read(ticket, stored.error());
    later(options_.timings.apply, [this, ticket, behind = !stored.ok()] {
      if (const auto again = behind ? reading_->behind(ticket, clock()) : std::nullopt)
        feed(core::server::WatchAsked{ticket, core::server::watch_key(reads_.at(ticket).query), *again});
      later(options_.timings.apply,
            [this, ticket, found = look(reads_.at(ticket).query)] { end_read(ticket, found); });
    });
  });
}

core::Result<Node::Found> Node::look(const core::server::Query& query) {
  if (!reader_) {
    TRY(auto opened, store::state::open_reader(name_ + "/state.db"));
    reader_ = std::make_unique<store::Connection>(std::move(opened));
  }
  TRY(const auto state, store::state::read_meta(*reader_));
  TRY(const auto answer, store::state::answer(*reader_, query));
  return Found{.state = state.last.index, .answer = answer.index};
}

void Node::end_read(core::server::Ticket ticket, core::Result<Found> found) {
  if (!found.ok()) {
    if (found.error().code == Errc::corrupt && !disk_failed_)
      world_.fail(name_ + " cannot read its state: " + found.error().detail);
    reading_->failed(ticket);
    return end_query(ticket, std::move(found));
  }
  reads_.at(ticket).found = *found;
  act(ticket, reading_->read(ticket, found->answer, clock()));
}

void Node::end_query(core::server::Ticket ticket, core::Result<Found> found) {
  const auto read = std::move(reads_.extract(ticket).mapped());
  if (read.query.min_index > 0)
    in(core::Duration(1), [this, ticket] { feed(core::server::WatchDropped{ticket}); });
  read.done(std::move(found));
}

void Node::wake_queries(const std::vector<core::server::Ticket>& woken) {
  for (const auto ticket : woken) {
    if (const auto watch = watches_.extract(ticket)) watch.mapped()();
    if (reads_.contains(ticket)) act(ticket, reading_->woken(ticket, clock()));
  }
}

}  // namespace sim
