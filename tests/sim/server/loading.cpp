// SPDX-License-Identifier: MPL-2.0
// A start with an outline of the state: the slow load, as agent/server does it, and the check of the
// heartbeats that are answered meanwhile.
#include <algorithm>
#include <utility>

#include "store/by_two.h"
#include "store/state/image.h"
#include "store/state/results.h"
#include "tests/sim/server/node.h"

namespace sim {

bool Node::draw_slow_load() {
  return options_.faults.load > core::Duration::zero() && !calm_ && !id_.empty() && rng_.chance(800);
}

void Node::start(core::server::Storing::Load) {
  load_begun_ = true;
  later(calm_ ? options_.timings.apply : options_.faults.load, [this] { end_load(); });
}

void Node::end_load() {
  if (!std::exchange(load_begun_, false)) return;
  store::Flag never;
  auto loaded = store::state::load(*machine_, never);
  if (!loaded.ok() && loaded.error().code == core::Errc::corrupt) return rebuild_state(loaded.error());
  if (!loaded.ok() && storing_->failed(loaded.error(), clock())) return wake();
  if (loaded.ok()) {
    world_.say(name_ + " has loaded its state");
    storing_->loaded();
    if (disk_fault_) before_rot_.reset();  // the check itself might not be able to read
    check_rows();
  }
  tell(std::move(loaded));
}

void Node::rebuild_state(const core::Error& damage) {
  world_.say(name_ + " starts again: " + damage.detail);
  if (const auto discarded = store::state::discard(disk_, name_ + "/state.db"); !discarded.ok())
    return give_up(discarded.error());
  if (std::exchange(dying_, true)) return;
  world_.after(core::Duration(1), [this, life = life_] {
    if (life != life_) return;
    disk_.end_process();
    die();
    start_again(*this);
  });
}

void Node::when_loaded(AnswerDone done) {
  const auto ticket = next_ticket_++;
  waiting_.emplace(ticket, std::move(done));
  feed(core::server::LoadAwaited{ticket});
}

Node::AnswerDone Node::checking_early(const core::server::Command& command, AnswerDone done) {
  const auto* heartbeat = command.get_if<core::server::UpdateNodeStatus>();
  if (server_->leads()) {
    if (heartbeat != nullptr && answered_early_.contains(heartbeat->node))
      answered_early_[heartbeat->node].until = {};  // it is told another time now
    return done;
  }
  return [this, node = heartbeat != nullptr ? heartbeat->node : core::NodeId{},
          done = std::move(done)](core::Result<core::server::Answer> answer) {
    if (answer.ok() && node.empty()) world_.fail(name_ + " carries out a command before it leads");
    if (answer.ok()) {
      world_.say(name_ + " answers a heartbeat from its outline");
      answered_early_[node] = {server_->status().term, clock() + answer->heartbeat_ttl};
    }
    done(std::move(answer));
  };
}

// An early answer has said that the node is as in the outline, and that it has time until its next heartbeat.
void Node::check_early_answers(const core::server::Applied& applied) {
  for (const auto& change : applied.changes) {
    const auto* changed = change.fact.get_if<core::model::NodeChanged>();
    const auto* removed = change.fact.get_if<core::model::NodeRemoved>();
    if (changed == nullptr && removed == nullptr) continue;
    const auto early = answered_early_.find(changed != nullptr ? changed->node->id : removed->node);
    const auto entry = std::ranges::find(applied.entries, change.index, &core::server::AppliedEntry::index);
    if (early == answered_early_.end() || entry == applied.entries.end()) continue;
    const auto& [node, told] = *early;
    if (entry->id.term < told.term)
      world_.fail(name_ + " answered a heartbeat of " + node.text + " without entry " +
                  to_string(entry->id.index) + ", which changes the node");
    if (entry->id.term == told.term && changed != nullptr && changed->node->away() && clock() < told.until)
      world_.fail(name_ + " marks " + node.text + " down within the time that it told the node");
  }
}

}  // namespace sim
