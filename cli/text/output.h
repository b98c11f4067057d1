// SPDX-License-Identifier: MPL-2.0
// Output of the commands: tables and key-value blocks in Nomad's layout, times, stdout and stderr.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace cli {

class Ui {
 public:
  virtual ~Ui() = default;
  virtual void out(std::string_view line) = 0;  // stdout, with a newline
  virtual void err(std::string_view line) = 0;  // stderr, with a newline
  // Prints the question to stdout and reads one line from stdin, without its newline; no value at end of
  // file.
  virtual std::optional<std::string> ask(std::string_view question) = 0;
  // Writes the bytes unchanged to stdout; false if the reader has closed it, as in `| head`.
  virtual bool raw(std::string_view bytes) = 0;
  // The same for stderr.
  virtual bool raw_err(std::string_view bytes) = 0;
};

using Row = std::vector<std::string>;
struct Fit {
  std::size_t columns = 0;  // width of the terminal; 0: unlimited
  std::vector<std::string_view>
      may_go;  // headings of columns that may be omitted, in this order, if the table is too wide
};
// Columns are padded to their widest cell and joined by two spaces; the last cell of a row is not padded.
// `empty` replaces empty cells. No newline at the end, and none inside cells. If the table does not fit, the
// last column is wrapped at words; if that does not help, the columns on the right continue in a second
// table, which repeats the first column. Words are never broken.
std::string table(std::vector<Row> rows, std::string_view empty = "<none>", const Fit& fit = {});
// "Key  = value" lines with the '=' aligned. Values are wrapped at words to fit `columns`; 0: unlimited.
std::string key_values(const std::vector<std::pair<std::string, std::string>>& entries,
                       std::size_t columns = 0);

inline constexpr std::size_t kShortId = 8;
// The first 8 characters, or with `whole` the full id.
std::string shown_id(std::string_view id, bool whole);
// "3m12s ago", the two largest units; "0s ago" under a second; "from now" for the future.
std::string relative_time(core::WallTime then, core::WallTime now);
// "2006-01-02T15:04:05Z"; empty for a time that is not set.
std::string absolute_time(core::WallTime then);
// Bytes in IEC units as Nomad prints them: "4.0 KiB", "300 MiB", "0 B".
std::string size_text(std::uint64_t bytes);
// Wraps the text at words into lines of at most `columns` characters.
std::string wrapped(std::string_view text, std::size_t columns);
// Wraps each line that is wider than `columns` (0: unlimited), and keeps the indentation, also that after
// "* " and "==> ". A line of source text with a caret line below it stays whole.
std::string fitted(std::string_view text, std::size_t columns);

}  // namespace cli
