// SPDX-License-Identifier: MPL-2.0
// Damage to files on a server's disk, and its repair from other servers.
#include "store/log/repair.h"
#include "store/state/read/reader.h"
#include "store/state/tables/dump.h"
#include "tests/sim/server/node.h"

namespace sim {

using core::Errc;
using core::Error;

std::string Node::any_file(const std::string& directory, std::string_view ending) {
  std::vector<std::string> found;
  for (auto& path : disk_.files())
    if (path.starts_with(name_ + directory) && path.ends_with(ending)) found.push_back(std::move(path));
  return found.empty() ? "" : found[rng_.below(found.size())];
}

bool Node::rot_snapshot() {
  const auto path = any_file("/snapshots/", ".db");
  if (path.empty()) return false;
  const auto offset = rng_.below(disk_.contents(path).size());
  disk_.flip(path, offset, static_cast<std::uint8_t>(1 << rng_.below(8)));
  rotten_ = true;
  world_.say(name_ + " rots: " + path + ": offset " + std::to_string(offset));
  return true;
}

std::optional<Node::StoredState> Node::stored_state() const {
  const auto disk = disk_.after_kill();
  SqliteMount mount(name_, *disk);
  const auto look = [this]() -> core::Result<StoredState> {
    StoredState out;
    TRY(auto db, store::Connection::open(name_ + "/state.db", {.access = store::Access::read_write}));
    TRY(out.digest, store::state::digest_of(db));
    TRY(const auto page_bytes, db.get_integer("PRAGMA page_size"));
    TRY(auto meta, db.query("SELECT applied_index, applied_term FROM meta"));
    TRY(const bool found, meta.step());
    if (found) out.applied = {.term = {meta.unsigned_integer(1)}, .index = {meta.unsigned_integer(0)}};
    TRY(auto pages,
        db.query("SELECT pageno FROM dbstat WHERE pagetype = 'leaf' AND pageno > 1"
                 " AND name IN (SELECT name FROM sqlite_schema WHERE type = 'table') ORDER BY pageno"));
    for (;;) {
      TRY(const bool more, pages.step());
      if (!more) return out;
      out.pages.push_back((pages.unsigned_integer(0) - 1) *
                          static_cast<std::uint64_t>(page_bytes.value_or(0)));
    }
  };
  auto found = look();
  if (!found.ok()) return std::nullopt;
  return std::move(found).value();
}

// Flips random bits in the pages that contain rows, until one of them changes the state. Many do not: a page
// has unused space, or there is a newer copy of it in the write-ahead log.
bool Node::rot_row(const std::string& path, core::Rng& rng) {
  constexpr int kTries = 24;
  constexpr std::uint64_t kPageBytes = 4096;
  auto before = stored_state();
  if (!before || before->pages.empty()) return false;
  for (int i = 0; i < kTries; ++i) {
    const auto offset = before->pages[rng.below(before->pages.size())] + rng.below(kPageBytes);
    if (offset >= disk_.contents(path).size()) continue;  // the page is only in the write-ahead log
    const auto mask = static_cast<std::uint8_t>(1 << rng.below(8));
    disk_.flip(path, offset, mask);
    const auto after = stored_state();
    if (after && after->digest == before->digest) {
      disk_.flip(path, offset, mask);
      continue;
    }
    world_.say(name_ + " rots: " + path + ": offset " + std::to_string(offset) + ", in a row");
    if (!before_rot_) before_rot_ = std::move(before);
    return true;
  }
  return false;
}

// The state must equal the one before the damage, whether the database was rebuilt, or the damage disappeared
// in a power failure or through a second flip. If the last transactions are missing, there is nothing to
// compare.
void Node::check_rows() {
  const auto before = std::exchange(before_rot_, std::nullopt);
  if (!before || machine_->applied() != before->applied) return;
  const auto now = machine_->digest();
  if (!now.ok() || *now != before->digest)
    world_.fail(name_ + " takes a row that rotted for what was written");
}

// Damages a row of the state database, or the magic string in its header. The server must rebuild the
// database from snapshot and log.
bool Node::rot_state() {
  constexpr std::uint64_t kMagicBytes = 16;
  const auto path = any_file("/state", ".db");
  if (path.empty() || disk_.contents(path).size() < kMagicBytes) return false;
  auto aside = rng_;  // a copy, so that later draws do not depend on these
  if (aside.chance(800) && rot_row(path, aside)) return true;
  disk_.flip(path, rng_.below(kMagicBytes), 1);
  world_.say(name_ + " rots: " + path);
  return true;
}

// Damages only committed entries: these can be repaired from another server's log or snapshot. Entries that
// exist only on this server could not be.
void Node::rot() {
  ASSERT(!server_up());
  if (rng_.chance(300) && rot_state()) return;
  if (rng_.chance(300) && rot_snapshot()) return;
  const auto path = any_file("/log/", ".seg");
  if (path.empty()) return;
  const auto used = disk_.contents(path).find_last_not_of('\0') + 1;
  if (used <= store::log::kHeaderBytes) return;
  const auto offset = store::log::kHeaderBytes + rng_.below(used - store::log::kHeaderBytes);
  const auto mask = static_cast<std::uint8_t>(1 << rng_.below(8));
  disk_.flip(path, offset, mask);
  const auto hole = store::log::find_hole(disk_, name_);
  rotten_ = hole.ok() && *hole && (*hole)->wanted() <= committed_up_to_;
  if (rotten_)
    world_.say(name_ + " rots: " + (*hole)->describe());
  else
    disk_.flip(path, offset, mask);
}

core::Result<core::raft::Message> Node::lend(const agent::server::LossQuestion& question) {
  if (repairing()) return repair_->answer(question);
  if (!alive() || paused_) return Error{Errc::unavailable, name_ + " is down"};
  if (const auto* ask = std::get_if<core::server::FetchSnapshot>(&question))
    return agent::server::piece_of(*snapshots_, *ask);
  const auto& ask = std::get<core::server::FetchEntries>(question);
  TRY(auto entries, log_->read(ask.first, ask.last, kTailBytes));
  return agent::server::append_of(ask.first, std::move(entries));
}

void Node::leave_repair() {
  ASSERT(repairing());
  disk_.end_process();
  die();
}

bool Node::repair(Node& other) {
  for (auto took = agent::server::Repair::Took::some; took == agent::server::Repair::Took::some;) {
    const auto answer = other.lend(repair_->question());
    if (!answer.ok()) break;
    const auto taken = repair_->take(*answer);
    if (!taken.ok()) {
      give_up(taken.error());
      return false;
    }
    took = *taken;
    if (took == agent::server::Repair::Took::whole) return true;
  }
  repair_->turn_to_next();
  return false;
}

bool Node::repair(const std::vector<std::unique_ptr<Node>>& others) {
  const auto question = repair_->look();
  if (!question.ok()) return give_up(question.error()), false;
  if (!*question) return true;
  for (const auto& other : others) {
    if (other.get() == this) continue;
    if (repair(*other)) {
      world_.say(name_ + " is repaired by " + other->name());
      return false;  // more data may be missing
    }
    if (dying_) return false;
  }
  repair_->no_peer_had_it();
  return false;
}

}  // namespace sim
