// SPDX-License-Identifier: MPL-2.0
#include "store/state/state_machine.h"

#include <iterator>

#include "core/base/assert.h"
#include "core/base/fields.h"
#include "core/model/log/payload.h"
#include "core/model/settings/trial.h"
#include "store/state/apply/apply.h"
#include "store/state/commit.h"
#include "store/state/read/alloc_file.h"
#include "store/state/restoration.h"
#include "store/state/tables/dump.h"
#include "store/state/tables/rows.h"
#include "store/state/tables/schema.h"
#include "store/write_ahead.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;
using core::Result;

// Rows are appended and objects are read from memory, so the writer needs little more of the file than the
// inner pages of the indexes. Other pages mostly come from the operating system's cache.
constexpr std::size_t kCacheKib = 16 * 1024;
// 16 MiB. Pages that many transactions change, such as those of indexes, are then written once for all of
// them.
constexpr std::size_t kCheckpointPages = 4096;
// For the connection that reads single rows now and then.
constexpr std::size_t kAsideCacheKib = 256;

// How long a commit waits while another program has the file locked. Then it fails with Errc::busy and the
// caller tries again later.
constexpr core::Duration kBusyTimeout = std::chrono::milliseconds(200);
// A restore needs the file in the middle of an entry, so there it can only wait.
constexpr core::Duration kBusyTimeoutOfRestore = std::chrono::minutes(10);

// The disk is full, or another program has the file locked. The file is unchanged, and a later try may
// succeed.
bool passes(const Error& error) { return error.code == Errc::no_space || error.code == Errc::busy; }

Error at(const raft::Entry& entry, Error error) {
  return within("log entry " + to_string(entry.id.index), std::move(error));
}

void repeat(const model::RequestPtr& settled, Applied& applied) {
  if (settled->refused) applied.outcome = *settled->refused;
  applied.set_indexes(*settled);
  applied.evals = settled->evals;
  applied.repeats = settled;
}

model::SettledRequest settled(const raft::Entry& entry, const Applied& applied) {
  model::SettledRequest out;
  out.set_indexes(applied);
  out.id = entry.request;
  out.index = applied.index;
  out.evals = applied.evals;
  if (!applied.outcome.ok()) out.refused = std::make_shared<const Error>(applied.outcome.error());
  return out;
}

bool restores(const raft::Entry& entry) {
  return entry.kind == raft::EntryKind::command && entry.type == model::SnapshotRestored::kType;
}

// A request is carried out, or refused, once: by the first of its entries.
Status apply_command(const raft::Entry& entry, Draft& draft, Applied& applied) {
  const bool named = entry.request.set();
  if (const auto before = named ? draft.request(entry.request) : nullptr) {
    repeat(before, applied);
    return core::ok_status();
  }
  TRY(auto event, model::take_event(entry.type, *entry.payload, entry.decoded.get()));
  applied.outcome = std::move(event).visit([&](auto&& e) { return apply(std::move(e), draft, applied); });
  // The result of a restore is known only after its pieces were checked; restore() records it.
  if (named && !(restores(entry) && applied.outcome.ok())) draft.settle(settled(entry, applied));
  return core::ok_status();
}

// An error means that the entry itself makes no sense. If an event is refused, that is an outcome, not an
// error.
Status carry_out(const raft::Entry& entry, Draft& draft, Applied& applied) {
  switch (entry.kind) {
    case raft::EntryKind::noop:
      return core::ok_status();
    case raft::EntryKind::configuration: {
      TRY(auto configuration, raft::decode_configuration(*entry.payload));
      draft.set_configuration(std::move(configuration));
      return core::ok_status();
    }
    case raft::EntryKind::command:
      return apply_command(entry, draft, applied);
  }
  return Error{Errc::corrupt, "unknown kind of entry"};
}

// A failure here is the fault of the entry, which all servers have agreed on. It is not reported as
// Errc::corrupt, because rebuilding the database would not help.
Status apply_entry(const raft::Entry& entry, const Omitted& omitted, Draft& draft, Applied& applied) {
  if (omitted.holds(entry)) {
    applied.outcome = Error{Errc::rejected, "an operator had the entry left out"};
    return core::ok_status();
  }
  auto status = carry_out(entry, draft, applied);
  if (status.ok()) return status;
  return Error{Errc::unsupported, "cannot be applied: " + status.error().detail + "; " + how_to_omit(entry)};
}

}  // namespace

struct StateMachine::State {
  Connection db;
  std::unique_ptr<AllocFile> alloc_file;  // null: allocations stay in memory whole
  model::Cluster cluster;
  Books books;
  std::shared_ptr<const model::StateView> view;
  std::optional<Draft> draft;                           // changes since the last commit
  std::shared_ptr<const model::StateView> draft_begin;  // the view that the draft is based on
  std::shared_ptr<Commit> commit;                       // begun, or failed and to be tried again
  bool commit_under_way = false;
  std::optional<Connection> aside;  // for reads while a commit uses `db`
  std::optional<Error> failed;
  Omitted omitted;
  bool migrated = false;
  bool loaded = true;

  explicit State(Connection opened) : db(std::move(opened)) {}

  void publish() {
    cluster.advance(books.position.index());
    cluster.set_table_indexes(books.table_indexes);
    view = cluster.snapshot();
  }

  void open_draft() {
    if (draft) return;
    draft_begin = view;
    draft.emplace(
        *draft_begin, books,
        [this](const model::JobKey& key, core::Index version) { return load(load_version, key, version); },
        [this](const model::JobKey& key, core::Index version) {
          return load(load_submission, key, version);
        });
  }

  template <class T>
  Result<T> load(Result<T> (*read)(Connection&, const model::JobKey&, core::Index), const model::JobKey& key,
                 core::Index version) {
    if (!commit_under_way) return read(db, key, version);
    if (!aside) {
      TRY(aside, Connection::open(db.path(), {.access = Access::read_only, .cache_kib = kAsideCacheKib}));
    }
    return read(*aside, key, version);
  }

  // Adds what the draft did since the last call to the view.
  void settle(Batch& batch) {
    auto changes = draft->take_changes();
    cluster.apply(changes);
    for (const auto* summary : draft->take_summaries()) cluster.put(*summary);
    publish();
    if (batch.changes.empty())
      batch.changes = std::move(changes);
    else
      std::move(changes.begin(), changes.end(), std::back_inserter(batch.changes));
  }

  Result<Batch> advance(std::span<const raft::Entry> entries) {
    Batch batch;
    batch.applied.reserve(entries.size());
    for (const auto& entry : entries) {
      ASSERT(entry.id.index == books.position.applied.index.next());
      ASSERT(entry.id.term >= books.position.applied.term);
      if (restores(entry)) TRY(store_before_restore(batch));
      open_draft();
      Applied applied;
      applied.id = entry.id;
      applied.type = entry.type;
      draft->begin_entry(entry);
      applied.index = draft->index();
      if (auto status = apply_entry(entry, omitted, *draft, applied); !status.ok())
        return at(entry, std::move(status).error());
      if (draft->failure()) return at(entry, *draft->failure());
      draft->end_entry();
      continue_chains(*draft);
      if (restores(entry) && applied.outcome.ok() && !applied.repeats)
        if (auto status = restore(entry, applied, batch); !status.ok())
          return at(entry, std::move(status).error());
      batch.applied.push_back(std::move(applied));
    }
    open_draft();
    settle(batch);
    return batch;
  }

  // A restore reads its pieces from the file. The file must not get the position of the restoring entry
  // before it has the restored state, or a crash between the two would skip the restore on this server.
  Status store_before_restore(Batch& batch) {
    open_draft();
    settle(batch);
    return waiting_for_file([this] { return commit_all(); });
  }

  template <class Write>
  Status waiting_for_file(Write write) {
    TRY(set_busy_timeout(db, kBusyTimeoutOfRestore));
    TRY(write());
    return set_busy_timeout(db, kBusyTimeout);
  }

  // Replaces the state by the snapshot in the pieces. Returns an error only if the disk fails; a snapshot
  // that is invalid is an outcome.
  Status restore(const raft::Entry& entry, Applied& applied, Batch& batch) {
    TRY(const auto event, core::from_json<model::SnapshotRestored>(*entry.payload));
    std::optional<Error> unreadable;  // a piece that this server cannot read says nothing about the snapshot
    const auto open_at = [&](const std::string& path) {
      const auto pieces = [&, next = stored_pieces(db, event.restore)] {
        auto piece = next();
        if (!piece.ok()) unreadable = piece.error();
        return piece;
      };
      return open_image(pieces,
                        {.scratch_path = path, .digest = event.digest, .region = books.position.region});
    };
    // SQLite reports some failed reads as damage. All servers must refuse alike, so no disk has a say in
    // that.
    auto image = [&] {
      if (db.path() == kInMemory) return open_at(db.path());
      auto on_disk = open_at(db.path() + ".restore");
      if (on_disk.ok() || unreadable || !is_fault_of_image(on_disk.error())) return on_disk;
      return open_at(std::string(kInMemory));
    }();
    if (unreadable) return *unreadable;
    if (!image.ok()) {
      if (!is_fault_of_image(image.error())) return image.error();
      applied.outcome = image.error();
      draft->drop_pieces();
      if (entry.request.set()) draft->settle(settled(entry, applied));
      return core::ok_status();
    }
    const bool trial = event.trial || model::is_trial(*view);  // never takes the snapshot's cluster ID
    TRY(move_to(*image, trial ? books.position : place_of_restored(), *view, event));
    TRY(take_over(image->scratch.db(), entry, applied));
    settle(batch);
    draft.reset();  // it is in the file
    batch.replaced = true;
    return core::ok_status();
  }

  // A cluster with nodes keeps its id, so that its clients recognise it. A cluster without nodes takes the id
  // of the snapshot: after the loss of all servers, new servers that restore the snapshot get the old clients
  // back.
  Position place_of_restored() const {
    auto at = books.position;
    bool joined = false;
    view->each_node([&](const model::NodePtr&) { joined = true; });
    if (!joined) at.cluster_id.clear();
    return at;
  }

  // All that the entry writes goes into the image first, so that the file gets it in one transaction.
  Status take_over(Connection& image, const raft::Entry& entry, Applied& applied) {
    cluster.recall();
    TRY(load_all(image));
    open_draft();
    draft->begin_entry(entry);
    applied.index = draft->index();
    if (entry.request.set()) draft->settle(settled(entry, applied));
    Commit last(image, seal(draft->take_dirty(), books));
    last.write();
    TRY(*last.outcome());
    return waiting_for_file([&] { return db.copy_from(image); });
  }

  // Reads the whole state again.
  Status load_all(Connection& from) {
    ASSERT(!commit_under_way);
    commit.reset();
    draft.reset();
    draft_begin.reset();
    cluster = {};
    books = {};
    if (alloc_file) alloc_file->serve(cluster);
    TRY(load_rows(from, cluster, books));
    publish();
    return core::ok_status();
  }

  Status load_outline() {
    loaded = false;
    TRY(load_meta(db, books));
    TRY(load_nodes(db, cluster));
    return load_records(db, cluster);
  }

  // The server runs meanwhile. It takes no lock: the digests of the rows show what other programs write.
  Status load_rest(Flag& stop) {
    TRY(const auto reading, Transaction::begin(db, Transaction::Kind::read));
    const auto outlined = books.position.meta();
    db.interrupt_by(&stop);
    const auto read = load_all(db);
    db.interrupt_by(nullptr);
    TRY(read);
    if (books.position.meta() != outlined)
      return Error{Errc::corrupt, db.path() + ": the database has changed since the server started"};
    loaded = true;
    return core::ok_status();
  }

  Status install(const std::string& image) {
    ASSERT(loaded);
    cluster.recall();
    TRY(db.copy_from(image));
    TRY(migrate(db));  // the image may come from an older release
    return load_all(db);
  }

  std::shared_ptr<Commit> begin_commit() {
    ASSERT(!commit_under_way);
    if (!commit && draft) {
      commit = std::make_shared<Commit>(db, seal(draft->take_dirty(), books));
      cluster.begin_write();
      draft.reset();
      draft_begin.reset();
    }
    commit_under_way = commit != nullptr;
    return commit;
  }

  Status end_commit() {
    ASSERT(commit_under_way);
    commit_under_way = false;
    ASSERT(commit->outcome().has_value());
    TRY(*commit->outcome());
    cluster.end_write();
    release_bodies(commit->with_older_versions(), books);
    commit.reset();
    return core::ok_status();
  }

  Status note(Status status) {
    if (!status.ok() && !passes(status.error())) failed = status.error();
    return status;
  }

  // Writes the commit that is pending or failed, and then the changes since.
  Status commit_all() {
    while (const auto begun = commit_under_way ? commit : begin_commit()) {
      begun->write();
      TRY(end_commit());
    }
    return core::ok_status();
  }
};

Result<StateMachine> StateMachine::open(const std::string& path, Recent recent) {
  return open(path, false, recent);
}
Result<StateMachine> StateMachine::open_outline(const std::string& path, Recent recent) {
  return open(path, true, recent);
}

Result<StateMachine> StateMachine::open(const std::string& path, bool outline, Recent recent) {
  TRY(auto db, Connection::open(path, {.application_id = kApplicationId,
                                       .cache_kib = kCacheKib,
                                       .checkpoint_pages = kCheckpointPages}));
  TRY(const auto version, db.user_version());
  TRY(migrate(db));
  auto state = std::make_unique<State>(std::move(db));
  state->migrated = version != 0 && !has_current_tables(version);
  if (recent) {
    TRY(state->alloc_file, AllocFile::open(path, *recent));
    state->alloc_file->serve(state->cluster);
  }
  if (outline && has_current_tables(version))
    TRY(state->load_outline());
  else
    TRY(load_rows(state->db, state->cluster, state->books));
  state->publish();
  TRY(set_busy_timeout(state->db, kBusyTimeout));
  return StateMachine(std::move(state));
}

StateMachine::StateMachine(std::unique_ptr<State> state) : state_(std::move(state)) {}
StateMachine::StateMachine(StateMachine&&) noexcept = default;
StateMachine& StateMachine::operator=(StateMachine&&) noexcept = default;
StateMachine::~StateMachine() = default;

bool StateMachine::loaded() const { return state_->loaded; }

Status StateMachine::load(Flag& stop) {
  ASSERT(!state_->loaded);
  if (state_->failed) return *state_->failed;
  return state_->note(state_->load_rest(stop));
}

Result<Batch> StateMachine::advance(std::span<const raft::Entry> entries) {
  ASSERT(state_->loaded);
  if (state_->failed) return *state_->failed;
  if (entries.empty()) return Batch{};
  auto batch = state_->advance(entries);
  // The books may be in the middle of an entry; only the view and the file are still consistent.
  if (!batch.ok()) state_->failed = batch.error();
  return batch;
}

Status StateMachine::commit() {
  if (state_->failed) return *state_->failed;
  return state_->note(state_->commit_all());
}

Result<std::shared_ptr<Commit>> StateMachine::begin_commit() {
  if (state_->failed) return *state_->failed;
  return state_->begin_commit();
}

Status StateMachine::end_commit() { return state_->note(state_->end_commit()); }

Result<Batch> StateMachine::apply(std::span<const raft::Entry> entries) {
  TRY(auto batch, advance(entries));
  TRY(commit());
  return batch;
}

Status StateMachine::install(const std::string& image) {
  if (state_->failed) return *state_->failed;
  auto installed = state_->install(image);
  return state_->note(std::move(installed));
}

void StateMachine::omit(Omitted omitted) { state_->omitted = std::move(omitted); }

bool StateMachine::migrated() const { return state_->migrated; }
raft::EntryId StateMachine::applied() const { return state_->books.position.applied; }
raft::SnapshotMeta StateMachine::meta() const { return state_->books.position.meta(); }
Result<core::Digest> StateMachine::digest() {
  TRY(commit());
  return digest_of(state_->db);
}
const std::string& StateMachine::cluster_id() const { return state_->books.position.cluster_id; }
const std::string& StateMachine::region() const { return state_->books.position.region; }
std::shared_ptr<const model::StateView> StateMachine::view() const { return state_->view; }
core::Index StateMachine::nearest_index(core::WallTime time) const {
  return state_->books.times.nearest_index(time);
}

}  // namespace store::state
