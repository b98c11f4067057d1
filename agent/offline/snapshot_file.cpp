// SPDX-License-Identifier: MPL-2.0
#include "agent/offline/write_state.h"
#include "agent/run.h"
#include "agent/server/keys/keyring_file.h"
#include "agent/server/keys/wrapping_keys.h"
#include "agent/server/queries/sql_queries.h"
#include "agent/server/storage/backup_place.h"
#include "store/env_posix.h"
#include "store/snapshot/snapshots.h"
#include "store/state/read/reader.h"
#include "store/state/tables/rows.h"
#include "store/state/tables/schema.h"

namespace agent {
namespace {

namespace state = store::state;

constexpr std::uint32_t kFormatVersion = 1;

core::Result<store::Connection> checked(store::File& file, const store::snapshot::Trailer& trailer) {
  TRY(const auto digest, store::snapshot::digest_of(file, trailer.database_bytes));
  if (digest != trailer.digest)
    return core::Error{core::Errc::corrupt,
                       file.path() + ": the snapshot is corrupt: its content does not match its digest"};
  TRY(auto db, state::open_reader(file.path()));
  TRY(const auto version, db.user_version());
  if (version >= state::kSchemaVersion) return db;
  // It was made by an older release: migrate a copy in memory.
  TRY(const auto bytes, file.read_exactly(0, trailer.database_bytes));
  TRY(auto copy, store::Connection::from_bytes(bytes, {.application_id = state::kApplicationId}));
  TRY(state::migrate(copy));
  return copy;
}

}  // namespace

core::Result<SnapshotFile> inspect_snapshot(const std::string& path) {
  store::PosixEnv env;
  TRY(const auto file, env.open(path, store::Open::read));
  TRY(const auto trailer, store::snapshot::read_trailer(*file));
  TRY(auto db, checked(*file, trailer));
  SnapshotFile out{.id = store::snapshot::name_of(trailer.meta.last),
                   .bytes = 0,
                   .index = {},
                   .term = trailer.meta.last.term,
                   .version = kFormatVersion};
  TRY(out.bytes, file->size());
  TRY(out.index, state::read_index(db));
  return out;
}

core::Status print_state(const std::string& path, std::string_view filter, const Out& out) {
  store::PosixEnv env;
  TRY(const auto file, env.open(path, store::Open::read));
  TRY(const auto trailer, store::snapshot::read_trailer(*file));
  TRY(auto db, checked(*file, trailer));
  return write_state(db, out, filter);
}

core::Result<SnapshotState> load_snapshot(const std::string& path) {
  store::PosixEnv env;
  TRY(const auto file, env.open(path, store::Open::read));
  TRY(const auto trailer, store::snapshot::read_trailer(*file));
  TRY(auto db, checked(*file, trailer));
  core::model::Cluster cluster;
  state::Books books;
  TRY(state::load_rows(db, cluster, books));
  return SnapshotState{.view = cluster.snapshot(), .region = books.position.region};
}

std::uint64_t unreadable_variables(const core::model::StateView& view, const std::vector<std::string>& keys) {
  auto keyring = server::decode_keyring(core::to_json(keys));
  return server::unreadable_variables(view, keyring.ok() ? std::optional(std::move(*keyring)) : std::nullopt);
}

core::Result<std::vector<std::string>> list_backup_files(const core::server::BackupPlan& place,
                                                         const std::string& prefix) {
  store::PosixEnv env;
  return server::backup_place(env, place)->list(prefix);
}

core::Status read_backup_file(const core::server::BackupPlan& place, const std::string& name,
                              const std::function<core::Status(core::ByteView)>& sink) {
  store::PosixEnv env;
  return server::backup_place(env, place)->get(name, sink);
}

core::Result<std::string> query_state(const std::string& path, std::string_view sql, core::Duration allowed) {
  const auto inside = path + "/server/state.db";
  const auto there = store::PosixEnv().exists(inside);
  return server::answer_sql_within(there.ok() && *there ? inside : path, std::string(sql), allowed);
}

}  // namespace agent
