// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/user_sql.h"

#include "core/base/limits.h"
#include "store/sqlite_select.h"
#include "store/state/tables/schema.h"

namespace store::state {
namespace {

constexpr std::string_view kOfNode[] = {"secret_id"}, kOfVariable[] = {"items", "lock"},
                           kOfRootKey[] = {"sealed"}, kOfPiece[] = {"bytes"};
constexpr SecretTable kSecretTables[] = {
    {.name = "node", .hidden = kOfNode},
    // The view shows the size of the items.
    {.name = "variable",
     .hidden = kOfVariable,
     .then = "CREATE TEMP TABLE variables AS SELECT * FROM main.variables"},
    {.name = "root_key", .hidden = kOfRootKey},
    {.name = "restore_piece", .hidden = kOfPiece},
    {.name = "record", .then = R"sql(
DELETE FROM temp.record WHERE kind = 'acl_secret';
UPDATE temp.record SET doc = json_remove(doc, '$.MountOptions.MountFlags') WHERE kind = 'csi_volume';
)sql"}};

}  // namespace

core::Result<std::string> answer_sql(const std::string& path, std::string_view sql,
                                     std::function<void()> on_open) {
  return select_as_json(path, sql,
                        {.application_id = kApplicationId,
                         .secrets = kSecretTables,
                         .rows_max = core::limits::kSqlRowsMax,
                         .bytes_max = core::limits::kSqlBytesMax,
                         .on_open = std::move(on_open)});
}

}  // namespace store::state
