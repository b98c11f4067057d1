// SPDX-License-Identifier: MPL-2.0
#include "store/state/restoration.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/epochs.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/model/volume/own_volumes.h"
#include "core/server/cluster/member_names.h"
#include "core/server/cluster/takeover.h"
#include "core/server/feature_table.h"
#include "store/feature.h"
#include "store/snapshot/format.h"
#include "store/state/tables/rows.h"
#include "store/state/tables/schema.h"

namespace store::state {
namespace {

using core::Bytes;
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

Result<std::shared_ptr<const model::StateView>> check_restorable(Connection& image, std::string_view region) {
  TRY(image.quick_check());
  TRY(const auto page, image.get_integer("PRAGMA page_size"));
  if (page != kPageBytes)
    return Error{Errc::corrupt, "its pages are not of " + std::to_string(kPageBytes) + " bytes"};
  TRY(migrate(image));
  // These views come back with the feature level.
  TRY(image.execute("DROP VIEW IF EXISTS procedures"));
  for (const auto* feature : features())
    for (const auto& view : feature->views)
      TRY(image.execute("DROP VIEW IF EXISTS " + std::string(view.name)));
  TRY(check_schema(image));
  model::Cluster cluster;
  Books books;
  TRY(load_rows(image, cluster, books));
  const auto& own = books.position.region;
  if (own.empty()) return Error{Errc::corrupt, "it is of no cluster"};
  if (!region.empty() && own != region)
    return Error{Errc::rejected,
                 "it is of region \"" + own + "\", and this is region \"" + std::string(region) + "\""};
  return std::shared_ptr<const model::StateView>(cluster.snapshot());
}

// Passes the bytes on in the pieces of which a snapshot's digest is made, and fails at their end unless they
// have that digest.
class VerifiedBytes {
 public:
  VerifiedBytes(const ScratchDatabase::NextBytes& source, std::string_view expected)
      : source_(source), expected_(expected) {}

  Result<Bytes> operator()() {
    while (!ended_ && held_.size() < snapshot::kPieceBytes) {
      TRY(const auto more, source_());
      ended_ = more.empty();
      held_ += more;
    }
    auto piece = held_.substr(0, snapshot::kPieceBytes);
    held_.erase(0, piece.size());
    if (!piece.empty())
      digest_ = core::chain(digest_, {piece});
    else if (core::to_hex(digest_) != expected_)
      return Error{Errc::corrupt, "it does not match its digest"};
    return piece;
  }

 private:
  const ScratchDatabase::NextBytes& source_;
  std::string_view expected_;
  Bytes held_;
  core::Digest digest_;
  bool ended_ = false;
};

// The refusal becomes part of the state, so it must not name a path of this server.
Error without_path(Error error, const std::string& path) {
  if (const auto at = error.detail.find(path); at != std::string::npos)
    error.detail.replace(at, path.size(), kInMemory);
  return error;
}

Result<Image> copy_and_check(const ScratchDatabase::NextBytes& database, const ImageOptions& options) {
  TRY(auto scratch,
      ScratchDatabase::make(options.scratch_path, VerifiedBytes(database, options.digest), kApplicationId));
  TRY(const auto view, check_restorable(scratch.db(), options.region));
  return Image{std::move(scratch), model::cluster_level(*view), view};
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

// The rest of what has a modify_index, the epoch itself, and the feature level, which belongs to the servers
// and not to the snapshot.
Status begin_epoch(Connection& image, model::Epoch epoch, const model::StateView& replaced, WallTime time) {
  const auto index = epoch.index;
  auto epochs = model::Epochs::of(replaced);
  epochs.begin(std::move(epoch));
  auto level = model::level_record(model::cluster_level(replaced));
  level.create_index = level.modify_index = index;
  RowWriter rows(image);
  for (const auto& record : {epochs.record(), level})
    TRY(write_record(rows, model::key(record),
                     {.now = std::make_shared<const model::Record>(record), .fresh = false, .whole = true}));
  TRY(rows.finish());
  TRY(image.run("UPDATE deployment SET modify_index = ?1, doc = json_replace(doc, '$.ModifyIndex', ?1)",
                index.value));
  for (const std::string table : {"service", "variable", "root_key"})
    TRY(image.run("UPDATE " + table + " SET modify_index = ?1", index.value));
  // The launches since the snapshot may have run, and a launch is never repeated.
  TRY(image.run("UPDATE job SET launched = max(launched, ?1) WHERE launched <> 0", time.ns));
  return core::ok_status();
}

// What a restore must not undo, such as a revocation. Returns the records
// that the image gets from the replaced state; a null one is deleted.
std::map<model::RecordKey, model::RecordPtr> lasting_records(const model::StateView& replaced,
                                                             const model::StateView& restored) {
  std::map<model::RecordKey, model::RecordPtr> out;
  core::call_hooks(&core::Feature::server, &core::server::FeatureTable::outlast_restore, replaced, restored,
                   out);
  replaced.each_record_in(model::ClusterMember::kPlace, [&](const model::RecordPtr& record) {
    const auto* member = model::contents_of<model::ClusterMember>(*record);
    if (member != nullptr && member->removed) out[key(*record)] = record;
  });
  // All data of a volume that is being undeleted may be in the trash, so no node would report it.
  model::each_made_volume(replaced, [&](const model::MadeVolume& volume, const model::RecordPtr& record) {
    if (volume.origin && !volume.origin->trash.empty() &&
        restored.record({model::RecordKind::name_space, volume.ns}) &&
        model::volumes_named(restored, volume.ns, volume.name).empty())
      out[key(*record)] = record;
  });
  return out;
}

Status keep_records(Connection& image, const std::map<model::RecordKey, model::RecordPtr>& records,
                    core::Index epoch) {
  RowWriter rows(image);
  for (const auto& [key, record] : records) {
    auto now = record ? std::make_shared<model::Record>(*record) : nullptr;
    if (now) now->modify_index = epoch;
    if (now && key == model::kTrialRecord) now->create_index = epoch;
    TRY(write_record(rows, key, {.now = now, .fresh = false, .whole = true}));
  }
  return rows.finish();
}

Status write_off_nodes(Connection& image, const std::vector<model::NodePtr>& nodes) {
  RowWriter rows(image);
  for (const auto& node : nodes)
    TRY(write_node(rows, node->id, {.now = node, .fresh = false, .whole = true}));
  TRY(rows.finish());
  for (const auto& node : nodes) TRY(image.run("DELETE FROM service WHERE node_id = ?1", node->id.text));
  return core::ok_status();
}

Status begin_roll_call(Connection& image, const model::RestoreRoll& roll, core::Index epoch) {
  auto record = roll.record();
  record.create_index = record.modify_index = epoch;
  const auto now = roll.over() ? nullptr : std::make_shared<const model::Record>(std::move(record));
  RowWriter rows(image);
  TRY(write_record(rows, model::kRestoreRollRecord, {.now = now, .fresh = false, .whole = true}));
  return rows.finish();
}

}  // namespace

ScratchDatabase::NextBytes stored_pieces(Connection& db, std::string restore) {
  return [&db, restore = std::move(restore), offset = std::uint64_t{0}]() mutable -> Result<Bytes> {
    TRY(auto rows,
        db.query(select_sql(kPieceTable) + " WHERE restore = ?1 AND offset = ?2", restore, offset));
    TRY(const bool found, rows.step());
    if (!found) return Bytes();
    TRY(const auto row, read_row(kPieceTable, rows));
    offset += row.bytes.bytes.size();
    return Bytes(row.bytes.bytes);
  };
}

bool is_fault_of_image(const Error& error) {
  return error.code == Errc::corrupt || error.code == Errc::rejected || error.code == Errc::unsupported;
}

Result<Image> open_image(const ScratchDatabase::NextBytes& database, const ImageOptions& options) {
  auto image = copy_and_check(database, options);
  if (image.ok()) return image;
  auto error = std::move(image).error();
  // An SQL error or an unknown word also means that this is not a valid state database.
  if (error.code == Errc::invalid || error.code == Errc::conflict || error.code == Errc::too_large)
    error.code = Errc::corrupt;
  return is_fault_of_image(error) ? without_path(std::move(error), options.scratch_path) : error;
}

Status move_to(Image& restored, const Position& to, const model::StateView& replaced,
               const model::SnapshotRestored& event) {
  auto& image = restored.scratch.db();
  auto roll = model::RestoreRoll::between(replaced, *restored.view);
  for (const auto& member : core::server::members_of(replaced))
    if (member.removed && !replaced.node(member.node) && !is_awaited_after_restore(replaced, member.node))
      roll.awaited.erase(member.node);  // an operator has removed it already
  auto lasting = lasting_records(replaced, *restored.view);
  auto takeover = core::server::plan_takeover(replaced, *restored.view, event);
  lasting.merge(takeover.records);
  if (takeover.trial) {  // no node of the other cluster will report
    for (const auto& node : takeover.written_off) roll.awaited.erase(node->id);
    roll.incomplete = false;
  }
  restored.view.reset();
  TRY(const auto own, load_position(image));
  auto at = to;
  if (at.cluster_id.empty()) at.cluster_id = own.cluster_id;
  const bool has_epochs = model::cluster_level(replaced) >= core::kLevel3;
  auto index = std::max(at.index(), own.index().next());
  if (has_epochs) index = model::first_index_of_epoch(index, at.time);
  TRY(auto transaction, Transaction::begin(image, Transaction::Kind::write));
  TRY(move_position(image, at, index.value - at.applied.index.value));
  TRY(write_off_nodes(image, takeover.written_off));
  TRY(move_indexes(image, index.value));
  if (has_epochs) TRY(begin_epoch(image, {at.applied.index, index, event.restore}, replaced, at.time));
  if (event.roll_call) {
    TRY(begin_roll_call(image, roll, index));
    TRY(keep_records(image, lasting, index));
  }
  TRY(prove_rows(image));
  return transaction.commit();
}

}  // namespace store::state
