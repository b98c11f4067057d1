// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/ledger.h"

#include <algorithm>

#include "core/model/log/event.h"

namespace sim {

using namespace std::chrono_literals;
using core::raft::Entry;

void Ledger::on_saved(const core::ServerId& server, core::raft::EntryId last) {
  saved_[server] = std::max(saved_[server], last);
}

// The leader may already count with the next configuration, which can have one voter less.
void Ledger::check_saved(const Entry& entry) {
  const std::size_t copies =
      std::ranges::count_if(saved_, [&](const auto& one) { return one.second >= entry.id; });
  if (2 * copies < voters_)
    world_.fail("entry " + to_string(entry.id.index) + " is committed, but only " + std::to_string(copies) +
                " of " + std::to_string(voters_) + " servers have saved it");
  if (entry.kind == core::raft::EntryKind::configuration)
    voters_ = core::raft::decode_configuration(*entry.payload).value().voters();
}

void Ledger::on_committed(const core::ServerId& server, const std::vector<Entry>& entries) {
  for (const auto& entry : entries) {
    const auto at = entry.id.index.value - 1;
    if (at > entries_.size()) return world_.fail(server.text + " committed entries that nobody saw before");
    if (at < entries_.size()) {
      if (entries_[at].digest != entry.digest || entries_[at].id != entry.id)
        return world_.fail("committed entry " + std::to_string(entry.id.index.value) + " is another on " +
                           server.text);
      continue;
    }
    check_saved(entry);
    entries_.push_back(entry);
    world_.note(entry.digest.view());
    if (!entry.request.set()) {
      on_report(entry);
      continue;
    }
    auto& same = committed_[entry.request];
    if (!same.empty()) ++repeated_;
    same.insert(entry.id.index);
  }
}

void Ledger::on_report(const Entry& entry) {
  if (entry.type != core::model::NodeRegistered::kType &&
      entry.type != core::model::AllocsUpdatedByClient::kType)
    return;
  const auto at = entry.payload->find("\"report ");
  if (at == core::Bytes::npos) return;
  const auto name = entry.payload->substr(at + 1, entry.payload->find('"', at + 1) - at - 1);
  if (!reports_.insert(name).second)
    world_.fail("a client's " + name + " is at entry " + std::to_string(entry.id.index.value) + " again");
}

core::Index Ledger::first_of(const core::RequestId& request, core::Index entry) const {
  core::Index begin;
  for (const auto& epoch : epochs_.list)
    if (epoch.entry <= entry) begin = epoch.entry;
  const auto same = committed_.find(request);
  if (same == committed_.end()) return {};
  const auto first = same->second.lower_bound(begin);
  return first == same->second.end() ? core::Index{} : *first;
}

void Ledger::on_restored(const core::server::AppliedEntry& applied) {
  const auto entry = applied.id.index;
  if (epochs_.list.empty() || epochs_.list.back().entry < entry) {
    if (applied.index <= epochs_.index_of(entry))
      world_.fail("the restore at entry " + to_string(entry) + " begins no epoch");
    epochs_.begin({entry, applied.index, ""});
  }
  if (applied.index != epochs_.index_of(entry))
    world_.fail("the restore at entry " + to_string(entry) + " gives servers different indexes");
  restored_at_ = world_.now();
}

void Ledger::on_applied(const core::ServerId& server, const core::server::AppliedEntry& applied,
                        const std::vector<core::model::Change>& batch) {
  const auto index = applied.id.index;
  if (applied.type == core::model::SnapshotRestored::kType && applied.outcome.ok() && !applied.repeats)
    on_restored(applied);
  const auto& request = entries_.at(index.value - 1).request;
  if (!request.set()) return;
  const auto first = first_of(request, index);
  const auto where = "the request of entry " + std::to_string(first.value) + ", again at " +
                     std::to_string(index.value) + " on " + server.text;
  if ((first != index) != (applied.repeats != nullptr)) return world_.fail(where + ": taken for another");
  if (applied.repeats && applied.repeats->index != epochs_.index_of(first))
    world_.fail(where + ": the outcome is another's");
  if (applied.repeats && std::any_of(batch.begin(), batch.end(), [&](const auto& change) {
        return change.index == epochs_.index_of(index);
      }))
    world_.fail(where + ": happened again");
}

void Ledger::on_leader(const core::ServerId& server, core::Term term) {
  const auto [at, first] = leaders_.emplace(term, server);
  if (!first && at->second != server) world_.fail("term " + std::to_string(term.value) + " has two leaders");
}

void Ledger::on_acknowledged(const core::RequestId& request, core::Index answered) {
  ++acknowledged_;
  const auto index = epochs_.entry_at(answered);
  seen_ = std::max(seen_, index);
  const bool stands = request.set()
                          ? first_of(request, index) == index
                          : index.value <= entries_.size() && !entries_[index.value - 1].request.set();
  if (!stands)
    world_.fail("a write was acknowledged at entry " + std::to_string(index.value) +
                " and does not stand there");
}

void Ledger::on_read(const core::ServerId& server, core::Index floor, core::Index answered) {
  ++reads_;
  if (answered < floor)
    world_.fail("a read on " + server.text + " was answered at entry " + std::to_string(answered.value) +
                " after entry " + std::to_string(floor.value) + " had been seen");
  seen_ = std::max(seen_, answered);
}

void Ledger::on_leader_lost(const core::ServerId& server) {
  constexpr core::Duration kSettled = 30s;
  if (calm_since_ && world_.now() - *calm_since_ > kSettled)
    world_.fail(server.text + " lost sight of its leader though nothing goes wrong any more");
}

}  // namespace sim
