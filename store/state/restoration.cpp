// SPDX-License-Identifier: MPL-2.0
#include "store/state/restoration.h"

#include <algorithm>
#include <iterator>

#include "core/model/cluster.h"
#include "store/snapshot/format.h"
#include "store/state/rows.h"
#include "store/state/schema.h"

namespace store::state {
namespace {

using core::Bytes;
using core::ByteView;
using core::Errc;
using core::Error;

constexpr std::int64_t kPageBytes = 4096;

// The schema as text, to check that it is exactly ours: a trigger in a restored database, for example, would
// run on every server. White space is removed, because columns added by a migration are not on a line of
// their own.
Result<std::string> schema_of(Connection& db) {
  TRY(auto rows, db.query("SELECT type, name, sql FROM sqlite_schema ORDER BY type, name"));
  std::string out;
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return out;
    for (int column = 0; column < 3; ++column) {
      const auto text = rows.text(column);
      std::copy_if(text.begin(), text.end(), std::back_inserter(out),
                   [](char c) { return c != ' ' && c != '\n'; });
      out += '\n';
    }
  }
}

Status check_schema(Connection& image) {
  TRY(auto fresh, Connection::open(":memory:", {.application_id = kApplicationId}));
  TRY(migrate(fresh));
  TRY(const auto expected, schema_of(fresh));
  TRY(const auto found, schema_of(image));
  if (found == expected) return core::ok_status();
  return Error{Errc::corrupt, "its tables are not those of a state database"};
}

Status check_image(Connection& image, std::string_view region) {
  TRY(image.quick_check());
  TRY(const auto page, image.get_integer("PRAGMA page_size"));
  if (page != kPageBytes)
    return Error{Errc::corrupt, "its pages are not of " + std::to_string(kPageBytes) + " bytes"};
  TRY(migrate(image));
  TRY(check_schema(image));
  model::Cluster cluster;
  Books books;
  TRY(load_rows(image, cluster, books));
  const auto& own = books.position.region;
  if (own.empty()) return Error{Errc::corrupt, "it is of no cluster"};
  if (!region.empty() && own != region)
    return Error{Errc::rejected,
                 "it is of region \"" + own + "\", and this is region \"" + std::string(region) + "\""};
  return core::ok_status();
}

core::Digest digest_of(ByteView database) {
  core::Digest digest;
  for (; !database.empty(); database.remove_prefix(std::min(snapshot::kPieceBytes, database.size())))
    digest = core::chain(digest, {database.substr(0, snapshot::kPieceBytes)});
  return digest;
}

Status move_position(Connection& image, const Position& at, std::uint64_t offset) {
  auto position = at;
  position.index_offset = offset;
  RowWriter rows(image);
  TRY(write_position(rows, position));
  TRY(write_peers(rows, position.configuration));
  TRY(rows.remove(kPieceTable));
  return rows.finish();
}

// Sets all indexes that say when an object last changed. job_modify_index stays, since it identifies a job
// version.
Status move_indexes(Connection& image, std::uint64_t index) {
  TRY(image.run("UPDATE node SET modify_index = ?1, stub = json_replace(stub, '$.ModifyIndex', ?1)", index));
  TRY(
      image.run("UPDATE job SET modify_index = ?1, summary_index = ?1,"
                " summary = json_replace(summary, '$.ModifyIndex', ?1)",
                index));
  TRY(image.run("UPDATE eval SET modify_index = ?1, doc = json_replace(doc, '$.ModifyIndex', ?1)", index));
  TRY(image.run("UPDATE alloc SET modify_index = ?1, alloc_modify_index = ?1", index));
  TRY(image.run("UPDATE record SET modify_index = ?1 WHERE modify_index > 0", index));
  for (const auto& name : words(Table{}))
    TRY(image.run("INSERT OR REPLACE INTO table_index (name, last_index) VALUES (?1, ?2)", name, index));
  return core::ok_status();
}

}  // namespace

Result<Bytes> joined_pieces(Connection& db, std::string_view restore) {
  TRY(auto rows, db.query(select_sql(kPieceTable) + " WHERE restore = ?1 ORDER BY offset", restore));
  Bytes out;
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return out;
    TRY(const auto row, read_row(kPieceTable, rows));
    out += row.bytes.bytes;
  }
}

Result<Connection> open_image(ByteView database, std::string_view digest, std::string_view region) {
  if (core::to_hex(digest_of(database)) != digest)
    return Error{Errc::corrupt, "it does not match its digest"};
  TRY(auto image, Connection::from_bytes(database, {.application_id = kApplicationId}));
  auto sound = check_image(image, region);
  // An SQL error or an unknown word also means that this is not a valid state database.
  if (!sound.ok() && sound.error().code != Errc::rejected && sound.error().code != Errc::unsupported)
    return Error{Errc::corrupt, sound.error().detail};
  if (!sound.ok()) return sound.error();
  return image;
}

Status move_to(Connection& image, const Position& to) {
  TRY(const auto own, load_position(image));
  auto at = to;
  if (at.cluster_id.empty()) at.cluster_id = own.cluster_id;
  const auto index = std::max(at.index(), own.index().next());
  TRY(auto transaction, Transaction::begin(image, Transaction::Kind::write));
  TRY(move_position(image, at, index.value - at.applied.index.value));
  TRY(move_indexes(image, index.value));
  TRY(prove_rows(image));
  return transaction.commit();
}

}  // namespace store::state
