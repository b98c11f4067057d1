// SPDX-License-Identifier: MPL-2.0
// The position of the state in the log, and small tables without a file of their own.
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

Status write_table_indexes(RowWriter& rows, const Writes& writes) {
  for (std::size_t i = 0; i < kTableCount; ++i) {
    if (!writes.dirty.tables.test(i)) continue;
    const auto name = words(Table{})[i];
    TRY(rows.remove(kTableIndexTable, "name = ?1", {name}));
    TRY(rows.insert(kTableIndexTable, {name, writes.table_indexes[i].value}));
  }
  return core::ok_status();
}

Status write_times(RowWriter& rows, const Writes& writes) {
  if (writes.dirty.time_steps.empty()) return core::ok_status();
  for (const auto& step : writes.dirty.time_steps)
    TRY(rows.insert(kTimeStepTable, {step.index.value, step.time.ns}));
  return rows.remove(kTimeStepTable, "last_index < ?1", {writes.first_time_step.value});
}

Status write_collections(RowWriter& rows, const Writes& writes) {
  for (const auto& [kind, c] : writes.collections) {
    TRY(rows.remove(kCollectionTable, "kind = ?1", {kind}));
    TRY(rows.insert(kCollectionTable,
                    {kind, c.last_index.value, c.last_time.ns, c.runs, c.evals, c.allocs, c.jobs, c.nodes}));
  }
  return core::ok_status();
}

Status write_pieces(RowWriter& rows, const Dirty& dirty) {
  if (dirty.drop_pieces) TRY(rows.remove(kPieceTable));
  for (const auto& piece : dirty.pieces)
    TRY(rows.insert(kPieceTable, {piece.restore, piece.offset, {piece.bytes}}));
  return core::ok_status();
}

Status load_peers(Connection& db, raft::Configuration& configuration) {
  return load_table(db, kPeerTable, [&](const PeerRow& row) {
    configuration.put({.id = {std::string(row.id)}, .address = std::string(row.address), .voter = row.voter});
    return core::ok_status();
  });
}

Status load_restore(Connection& db, ComingRestore& restore) {
  return load_table(db, kPieceTable, [&](const PieceRow& row) {
    restore.name = row.restore;
    restore.size += row.bytes.bytes.size();
    return core::ok_status();
  });
}

Status load_table_indexes(Connection& db, Books& books) {
  return load_table(db, kTableIndexTable, [&](const TableIndexRow& row) -> Status {
    Table table{};
    TRY(read_word(row.name, table));
    books.table_indexes[static_cast<std::size_t>(table)] = Index{row.last_index};
    return core::ok_status();
  });
}

Status load_times(Connection& db, TimeTable& times) {
  return load_table(db, kTimeStepTable, [&](const TimeStepRow& row) {
    times.restore({Index{row.last_index}, WallTime{row.time}});
    return core::ok_status();
  });
}

Status load_collections(Connection& db, Books& books) {
  return load_table(db, kCollectionTable, [&](const CollectionRow& row) {
    books.collections[std::string(row.kind)] = {.last_index = Index{row.last_index},
                                                .last_time = {row.last_time},
                                                .runs = row.runs,
                                                .evals = row.evals,
                                                .allocs = row.allocs,
                                                .jobs = row.jobs,
                                                .nodes = row.nodes};
    return core::ok_status();
  });
}

}  // namespace

Status write_position(RowWriter& rows, const Position& p) {
  TRY(rows.remove(kMetaTable));
  TRY(rows.insert(kMetaTable, {.applied_index = p.applied.index.value,
                               .applied_term = p.applied.term.value,
                               .applied_digest = {p.digest.view()},
                               .applied_time = p.time.ns,
                               .configuration_index = p.configuration_index.value,
                               .cluster_id = p.cluster_id,
                               .region = p.region,
                               .index_offset = p.index_offset}));
  return core::ok_status();
}

Status write_peers(RowWriter& rows, const raft::Configuration& configuration) {
  TRY(rows.remove(kPeerTable));
  for (const auto& peer : configuration.peers)
    TRY(rows.insert(kPeerTable, {peer.id.text, peer.address, peer.voter}));
  return core::ok_status();
}

Status write_meta(Connection& db, const Writes& writes) {
  RowWriter rows(db);
  TRY(write_position(rows, writes.position));
  if (writes.dirty.configuration) TRY(write_peers(rows, writes.position.configuration));
  TRY(write_table_indexes(rows, writes));
  TRY(write_times(rows, writes));
  TRY(write_pieces(rows, writes.dirty));
  TRY(write_collections(rows, writes));
  return rows.finish();
}

Result<Position> load_position(Connection& db) {
  Position position;
  RowSum sum;
  {
    TRY(auto rows, db.query(select_sql(kMetaTable)));
    TRY(const bool found, rows.step());
    if (!found)
      return Error{Errc::corrupt,
                   db.path() + ": the database is damaged: the last applied log entry is not recorded"};
    TRY(const auto row, read_row(kMetaTable, rows));
    if (row.applied_digest.bytes.size() != sizeof(core::Digest::bytes))
      return Error{Errc::corrupt,
                   db.path() + ": the database is damaged: the last applied log entry is not recorded"};
    position.applied = {.term = {row.applied_term}, .index = {row.applied_index}};
    position.digest = core::Digest::from(row.applied_digest.bytes);
    position.time = {row.applied_time};
    position.configuration_index = {row.configuration_index};
    position.cluster_id = row.cluster_id;
    position.region = row.region;
    position.index_offset = row.index_offset;
    sum.add(row.digest);
  }
  TRY(check_sum(db, kMetaTable, sum));
  TRY(load_peers(db, position.configuration));
  return position;
}

Status load_meta(Connection& db, Books& books) {
  TRY(books.position, load_position(db));
  TRY(load_table_indexes(db, books));
  TRY(load_times(db, books.times));
  TRY(load_restore(db, books.restore));
  return load_collections(db, books);
}

}  // namespace store::state
