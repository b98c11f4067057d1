// SPDX-License-Identifier: MPL-2.0
// Runs one SQL statement of a user on a database file. The statement can only read, cannot reach secrets, and
// is limited in rows and bytes. It gets a connection of its own. Nothing here limits its time or memory: run
// it in a process that can be killed.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace store {

// A table with secrets. Statements get a copy without them under the same name.
struct SecretTable {
  std::string_view name;
  std::span<const std::string_view> hidden = {};  // columns that are NULL in the copy
  std::string_view then = {};                     // SQL that removes more, once the copy is made
};

struct SelectOptions {
  std::int32_t application_id = 0;  // that the file must have
  std::span<const SecretTable> secrets;
  std::size_t rows_max = 0, bytes_max = 0;  // of the answer; the second also limits each single value
  std::function<void()> on_open = {};       // from then on the statement does not see changes of the file
};

// {"Columns": [NAME], "Rows": [[VALUE]], "Truncated": BOOL}, with blobs in hexadecimal. Truncated: there are
// more rows than the limits allow. Errc::invalid: the statement is wrong or does more than read;
// too_large: out of memory; not_found, io: the file cannot be read; corrupt: it is damaged or of another
// kind.
core::Result<std::string> select_as_json(const std::string& path, std::string_view sql,
                                         const SelectOptions& options);

}  // namespace store
