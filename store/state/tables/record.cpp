// SPDX-License-Identifier: MPL-2.0
// record: objects that operators set by name.
#include <format>

#include "core/model/settings/cluster_level.h"
#include "core/server/stored_records.h"
#include "store/feature.h"
#include "store/state/tables/procedures_view.h"
#include "store/state/tables/rows.h"
#include "store/state/tables/schema.h"

namespace store::state {

Status write_record(RowWriter& rows, const model::RecordKey& key, const Dirty::RecordMark& mark) {
  if (!mark.fresh)
    TRY(rows.remove(kRecordTable, "kind = ?1 AND name = ?2", {core::to_word(key.kind), key.name}));
  if (!mark.now) return core::ok_status();
  const auto& record = *mark.now;
  if (key == model::kLevelRecord && model::stored_level(mark.now) >= core::kLevel5) {
    TRY(add_procedures_view(rows.db()));
    const auto level = std::min(model::stored_level(mark.now), core::kNewestLevel);
    for (const auto* feature : features())
      for (const auto& view : level == core::kLevel5 ? std::span<const View>() : feature->views)
        TRY(rows.db().execute(
            std::format("DROP VIEW IF EXISTS {0}; CREATE VIEW {0} AS {1}", view.name, view.select())));
    TRY(rows.db().set_user_version(schema_version_at(level)));
  }
  TRY(rows.insert(kRecordTable, {.kind = core::to_word(record.kind),
                                 .name = record.name,
                                 .doc = record.doc.text,
                                 .create_index = record.create_index.value,
                                 .modify_index = record.modify_index.value}));
  return core::ok_status();
}

Result<model::Record> read_record(const RecordRow& row) {
  model::Record out{.kind = {},
                    .name = std::string(row.name),
                    .doc = {std::string(row.doc)},
                    .create_index = {row.create_index},
                    .modify_index = {row.modify_index}};
  TRY(read_word(row.kind, out.kind));
  return out;
}

Status load_records(Connection& db, model::Cluster& cluster) {
  Loaded loaded(cluster);
  // The last change may have been a removal, which has left no row. Whoever remembers records must notice it.
  TRY(const auto changed,
      db.get_integer("SELECT last_index FROM table_index WHERE name = ?1", core::to_word(Table::records)));
  loaded.add({static_cast<std::uint64_t>(changed.value_or(0))},
             model::RecordRemoved{std::make_shared<const model::Record>()});
  return load_table(db, kRecordTable, [&](const RecordRow& row) -> Status {
    TRY(auto record, read_record(row));
    const auto index = record.modify_index;
    loaded.add(index, model::RecordChanged{core::server::stored_record(std::move(record))});
    return core::ok_status();
  });
}

}  // namespace store::state
