// SPDX-License-Identifier: MPL-2.0
#include "store/client_state/client_db.h"

#include <utility>

#include "core/base/assert.h"
#include "core/base/text/integer.h"
#include "store/client_state/tables.h"
#include "store/sqlite.h"

namespace store::client_state {
namespace {

constexpr std::int32_t kApplicationId = 0x4e4d434c;  // "NMCL"
constexpr std::string_view kNodeId = "node_id";
constexpr std::string_view kNodeSecret = "node_secret";
constexpr std::string_view kLastIndex = "last_index";

// Step n upgrades a file from version n to n + 1. Never change a released step; add another.
constexpr const char* kMigrations[] = {
    "CREATE TABLE kept (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE allocs (id TEXT PRIMARY KEY, doc TEXT NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE tasks (alloc_id TEXT NOT NULL, task TEXT NOT NULL, state TEXT NOT NULL DEFAULT '',"
    " handle TEXT NOT NULL DEFAULT '', PRIMARY KEY (alloc_id, task)) WITHOUT ROWID;",
    // Before this step each allocation's document contained its whole job. Documents that are not valid JSON
    // stay as they are.
    "CREATE TABLE jobs (key TEXT PRIMARY KEY, doc TEXT NOT NULL);"
    "ALTER TABLE allocs ADD COLUMN job TEXT NOT NULL DEFAULT '';"
    "UPDATE allocs SET job = json_array(doc ->> '$.Job.Namespace', doc ->> '$.Job.ID', doc ->> "
    "'$.Job.CreateIndex',"
    " doc ->> '$.Job.JobModifyIndex', doc ->> '$.Alloc.TaskGroup') WHERE json_valid(doc);"
    "INSERT OR IGNORE INTO jobs (key, doc)"
    " SELECT job, json_set(doc -> '$.Job', '$.TaskGroups', (SELECT json_group_array(json(value))"
    " FROM json_each(allocs.doc, '$.Job.TaskGroups') WHERE value ->> '$.Name' = allocs.doc ->> "
    "'$.Alloc.TaskGroup'))"
    " FROM allocs WHERE job != '' AND job NOT IN (SELECT key FROM jobs);"
    "UPDATE allocs SET doc = doc -> '$.Alloc' WHERE job != '';"
    "CREATE INDEX allocs_by_job ON allocs (job);",
};
constexpr std::int32_t kSchemaVersion = std::size(kMigrations);

// Returns true if an existing file was upgraded, and may now have unused space.
Result<bool> migrate(Connection& db) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::write));
  TRY(const auto version, db.user_version());
  if (version > kSchemaVersion)
    return Error{Errc::unsupported, db.path() + ": schema version " + std::to_string(version) +
                                        " is newer than this build, which knows " +
                                        std::to_string(kSchemaVersion)};
  for (auto at = version; at < kSchemaVersion; ++at) TRY(db.execute(kMigrations[at]));
  if (version < kSchemaVersion) TRY(db.set_user_version(kSchemaVersion));
  TRY(transaction.commit());
  return version > 0 && version < kSchemaVersion;
}

Result<Connection> open_checked(const std::string& path) {
  TRY(auto db, Connection::open(
                   path, {.application_id = kApplicationId, .sync_every_commit = true, .cache_kib = 512}));
  TRY(db.quick_check());
  TRY(const bool changed, migrate(db));
  if (changed) (void)db.execute("VACUUM");  // if it fails, the unused space remains in the file and is reused
  return db;
}

// Renames the damaged file to the first unused name and returns that name.
Result<std::string> move_aside(Env& env, const std::string& directory, const std::string& path) {
  std::string aside;
  bool taken = true;
  for (int n = 1; taken; ++n) {
    aside = path + ".damaged-" + std::to_string(n);
    TRY(taken, env.exists(aside));
  }
  for (const auto* suffix : {"", "-wal", "-shm"}) {
    TRY(const bool there, env.exists(path + suffix));
    if (there) TRY(env.rename(path + suffix, aside + suffix));
  }
  TRY(env.sync_directory(directory));
  return aside;
}

}  // namespace

struct ClientDb::State {
  std::unique_ptr<Lock> lock;
  Connection db;
  std::optional<std::string> set_aside;

  template <class... Values>
  Status change(std::string_view sql, const Values&... values) {
    TRY(db.run(sql, values...));
    return core::ok_status();
  }
  // Call before the allocation's job becomes `next`: removes its current job if no other allocation uses it.
  Status drop_job_of(std::string_view alloc, std::string_view next);
};

ClientDb::ClientDb(std::unique_ptr<State> state) : state_(std::move(state)) {}
ClientDb::ClientDb(ClientDb&&) noexcept = default;
ClientDb& ClientDb::operator=(ClientDb&&) noexcept = default;
ClientDb::~ClientDb() = default;

Result<ClientDb> ClientDb::open(Env& env, const std::string& directory) {
  const auto path = directory + "/state.db";
  TRY(env.make_directories(directory));
  TRY(auto lock, env.lock(directory + "/lock"));
  std::optional<std::string> set_aside;
  auto db = open_checked(path);
  if (!db.ok() && db.error().code == Errc::corrupt) {
    TRY(const auto aside, move_aside(env, directory, path));
    set_aside = "the client's state was damaged and is now " + aside + ": " + db.error().detail +
                "; tasks started before are not known any more";
    db = open_checked(path);
  }
  if (!db.ok()) return std::move(db).error();
  TRY(env.sync_directory(directory));
  return ClientDb(
      std::make_unique<State>(State{std::move(lock), std::move(db).value(), std::move(set_aside)}));
}

Result<ClientDb> ClientDb::open_to_read(Env& env, const std::string& directory) {
  const auto path = directory + "/state.db";
  TRY(const bool there, env.exists(path));
  if (!there) return Error{Errc::not_found, path + ": no client state found"};
  TRY(auto lock, env.lock(directory + "/lock"));
  TRY(auto db, Connection::open(path, {.access = Access::read_only, .application_id = kApplicationId}));
  TRY(const auto version, db.user_version());
  if (version != kSchemaVersion)
    return Error{Errc::unsupported, path + ": schema version " + std::to_string(version) + ", where " +
                                        std::to_string(kSchemaVersion) + " is expected"};
  return ClientDb(std::make_unique<State>(State{std::move(lock), std::move(db), {}}));
}

const std::optional<std::string>& ClientDb::set_aside() const { return state_->set_aside; }

Result<std::optional<std::string>> ClientDb::value(std::string_view key) {
  return state_->db.get_text("SELECT value FROM kept WHERE key = ?1", key);
}

Status ClientDb::put_value(std::string_view key, std::string_view text) {
  return upsert(state_->db, kKeptTable, {.key = key, .value = text}, {"value"});
}

Status ClientDb::remove_value(std::string_view key) {
  return state_->change("DELETE FROM kept WHERE key = ?1", key);
}

Result<std::optional<Identity>> ClientDb::identity() {
  TRY(auto id, value(kNodeId));
  TRY(auto secret, value(kNodeSecret));
  if (!id || !secret) return std::optional<Identity>();
  return std::optional<Identity>(Identity{std::move(*id), std::move(*secret)});
}

Status ClientDb::put_identity(const Identity& identity) {
  return together([&]() -> Status {
    TRY(put_value(kNodeId, identity.node_id));
    return put_value(kNodeSecret, identity.secret);
  });
}

Result<std::uint64_t> ClientDb::last_index() {
  TRY(const auto text, value(kLastIndex));
  if (!text) return 0;
  if (const auto index = core::parse_integer<std::uint64_t>(*text)) return *index;
  return Error{Errc::corrupt, state_->db.path() + ": last_index is not a number"};
}

Status ClientDb::put_last_index(std::uint64_t index) {
  TRY(const auto before, last_index());
  if (index < before)
    return Error{Errc::conflict, "index " + std::to_string(index) + " is older than " +
                                     std::to_string(before) + ", which the client has already applied"};
  return index == before ? core::ok_status() : put_value(kLastIndex, std::to_string(index));
}

Status ClientDb::forget_last_index() { return remove_value(kLastIndex); }

Result<std::vector<StoredAlloc>> ClientDb::allocs() {
  return read_all<StoredAlloc>(state_->db, kAllocTable, [](const AllocRow& row) {
    return StoredAlloc{std::string(row.id), std::string(row.job), std::string(row.doc)};
  });
}

Status ClientDb::put_job(std::string_view key, std::string_view doc) {
  return upsert(state_->db, kJobTable, {.key = key, .doc = doc}, {});
}

Result<std::vector<StoredJob>> ClientDb::jobs() {
  return read_all<StoredJob>(state_->db, kJobTable, [](const JobRow& row) {
    return StoredJob{std::string(row.key), std::string(row.doc)};
  });
}

Status ClientDb::State::drop_job_of(std::string_view alloc, std::string_view next) {
  return change(
      "DELETE FROM jobs WHERE key = (SELECT job FROM allocs WHERE id = ?1 AND job != ?2)"
      " AND NOT EXISTS (SELECT 1 FROM allocs WHERE job = jobs.key AND id != ?1)",
      alloc, next);
}

Status ClientDb::put_alloc(std::string_view id, std::string_view job, std::string_view doc) {
  return together([&]() -> Status {
    TRY(state_->drop_job_of(id, job));
    return upsert(state_->db, kAllocTable, {.id = id, .job = job, .doc = doc}, {"job", "doc"});
  });
}

Status ClientDb::remove_alloc(std::string_view id) {
  return together([&]() -> Status {
    TRY(state_->change("DELETE FROM tasks WHERE alloc_id = ?1", id));
    TRY(state_->drop_job_of(id, ""));
    return state_->change("DELETE FROM allocs WHERE id = ?1", id);
  });
}

Result<std::vector<StoredTask>> ClientDb::tasks() {
  return read_all<StoredTask>(state_->db, kTaskTable, [](const TaskRow& row) {
    return StoredTask{std::string(row.alloc_id), std::string(row.task), std::string(row.state),
                      std::string(row.handle)};
  });
}

Status ClientDb::put_task_state(std::string_view alloc_id, std::string_view task, std::string_view state) {
  return upsert(state_->db, kTaskTable, {.alloc_id = alloc_id, .task = task, .state = state}, {"state"});
}

Status ClientDb::put_task_handle(std::string_view alloc_id, std::string_view task, std::string_view handle) {
  return upsert(state_->db, kTaskTable, {.alloc_id = alloc_id, .task = task, .handle = handle}, {"handle"});
}

Status ClientDb::reuse_log() { return state_->db.execute("PRAGMA wal_checkpoint(PASSIVE)"); }

Status ClientDb::together(const std::function<Status()>& puts) {
  if (state_->db.in_transaction()) return puts();  // part of an outer together()
  TRY(auto transaction, Transaction::begin(state_->db, Transaction::Kind::write));
  TRY(puts());
  return transaction.commit();
}

}  // namespace store::client_state
