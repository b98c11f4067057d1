// SPDX-License-Identifier: MPL-2.0
#include "store/history/past.h"

#include <algorithm>

#include "core/history/telling.h"

namespace store::history {
namespace {

// Two moments can be looked at in turns.
constexpr std::size_t kReplicasMax = 2;
// The memory and disk that a state needs, by the size of its checkpoint: for itself, and for what the log
// adds.
constexpr std::uint64_t kNeedPerCheckpointByte = 3, kNeedLeast = 64 * core::limits::kMiB;

const Error kUnfinished{Errc::timeout,
                        "the history is not available yet: the server is still reading its Raft log"};

std::string scratch_directory(const std::string& directory) {
  return history_directory(directory) + "/scratch";
}

}  // namespace

Past::Past(Env& env, Options options, Journal journal, state::Omitted omitted)
    : env_(env),
      options_(std::move(options)),
      archive_(env, options_.directory),
      journal_(std::move(journal)),
      omitted_(std::move(omitted)) {}

Past::~Past() { static_cast<void>(journal_.flush()); }

Result<std::unique_ptr<Past>> Past::open(Env& env, Options options) {
  const auto scratch = scratch_directory(options.directory);
  TRY(env.make_directories(scratch));
  TRY(const auto left, env.list(scratch));
  for (const auto& name : left) TRY(env.remove(scratch + "/" + name));
  TRY(auto journal,
      Journal::open(env, history_directory(options.directory), options.last, options.index_file_bytes));
  TRY(auto omitted, state::Omitted::read(env, options.directory));
  std::unique_ptr<Past> out(new Past(env, std::move(options), std::move(journal), std::move(omitted)));
  TRY(out->archive_.forget_after(out->options_.last));
  return out;
}

Status Past::look(Index last) {
  last_ = last;
  return archive_.look(last);
}

// A command makes several requests for the same moment.
Result<Index> Past::index_at(core::WallTime time) {
  if (last_moment_ && last_moment_->first == time) return last_moment_->second;
  TRY(const auto index, history::index_at(archive_, time, last_));
  if (index < last_) last_moment_ = {time, index};
  return index;
}

Result<std::unique_ptr<Replica>> Past::load(const Checkpoint& checkpoint) {
  const auto need = kNeedLeast + kNeedPerCheckpointByte * checkpoint.bytes;
  const auto short_of_memory = [&] { return options_.free_memory && options_.free_memory() < need; };
  if (replicas_.size() == kReplicasMax) replicas_.erase(replicas_.begin());
  if (short_of_memory()) replicas_.clear();
  TRY(const auto free, env_.free_bytes(options_.directory));
  if (free < need || short_of_memory())
    return Error{Errc::busy, "an earlier state needs " + std::to_string(need / core::limits::kMiB) +
                                 " MiB of " + (free < need ? "disk" : "memory") +
                                 ", which this server cannot spare"};
  const auto path = scratch_directory(options_.directory) + "/" + std::to_string(++loaded_) + ".db";
  auto loaded = Replica::load(env_, archive_, checkpoint, path, omitted_);
  if (loaded.ok() || loaded.error().code != Errc::corrupt) return loaded;
  archive_.pass_over(checkpoint);  // the next try begins at the checkpoint before
  return kUnfinished;
}

// The one that has the least left to apply, from a checkpoint that is not after `newest_start`.
Result<Replica*> Past::replica_for(Index index, Index newest_start) {
  const auto& checkpoint = archive_.checkpoint_at(newest_start);
  auto best = replicas_.end();
  for (auto one = replicas_.begin(); one != replicas_.end(); ++one) {
    const auto at = (*one)->applied();
    const bool fits = at >= checkpoint.last.index && at <= index && (*one)->loaded_at() <= newest_start &&
                      (!(*one)->crosses_upgrade() || (*one)->loaded_at() == checkpoint.last.index);
    if (fits && (best == replicas_.end() || at > (*best)->applied())) best = one;
  }
  if (best != replicas_.end()) {
    std::rotate(best, std::next(best), replicas_.end());
  } else {
    TRY(auto loaded, load(checkpoint));
    replicas_.push_back(std::move(loaded));
  }
  return replicas_.back().get();
}

Result<core::server::Applied> Past::advance(Index last) {
  auto applied = replicas_.back()->advance(archive_, last);
  if (!applied.ok()) replicas_.pop_back();
  return applied;
}

Result<Replica*> Past::state_at(Index index, const Late& late, bool replayed) {
  if (index > last_)
    return Error{Errc::not_found,
                 "there is no log entry " + to_string(index) + " yet: the log ends with " + to_string(last_)};
  if (index < archive_.begin())
    return Error{Errc::not_found, "the state at entry " + to_string(index) +
                                      " is not kept: the history of this server begins with entry " +
                                      to_string(archive_.begin())};
  TRY(auto* const replica, replica_for(index, replayed && index > archive_.begin() ? index.prev() : index));
  while (replica->applied() < index) {
    TRY(advance(index));
    if (replica->applied() < index && late()) return kUnfinished;
  }
  return replica;
}

Result<core::server::Applied> Past::applied_after(Index index, const Late& late) {
  TRY(state_at(index, late));
  return advance(last_);
}

Status Past::note(const core::model::StateView& before, const core::server::Applied& applied) {
  const Journal::Range entries{applied.entries.front().id.index, applied.entries.back().id.index};
  const auto gap = journal_.gap_in(entries);
  if (!gap || gap->first != entries.first || gap->last != entries.last) return core::ok_status();
  return journal_.add(entries, core::history::tell(before, applied));
}

Status Past::fill(Journal::Range gap, const Late& late) {
  TRY(auto* const replica, state_at(gap.first.prev(), late));
  while (replica->applied() < gap.last) {
    const auto before = replica->machine().view();
    TRY(const auto applied, advance(gap.last));
    TRY(note(*before, applied));
    if (replica->applied() < gap.last && late()) return kUnfinished;
  }
  return core::ok_status();
}

Result<core::history::Walk> Past::history_entries_from(Index first, const Late& late) {
  first = std::max(first, archive_.begin().next());
  while (const auto gap = journal_.gap_in({first, last_})) TRY(fill(*gap, late));
  return core::history::Walk([this, first](std::string_view id, Index up_to, const Visitor& visit) -> Status {
    auto walked = journal_.walk(id, {first, up_to}, visit);
    if (!walked.ok() && walked.error().code == Errc::corrupt) return kUnfinished;
    return walked;
  });
}

Status Past::prune(core::WallTime now) {
  TRY(archive_.prune(options_.retention, now, journal_.bytes()));
  return journal_.forget_through(archive_.begin());
}

}  // namespace store::history
