// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/reader.h"

#include "store/state/read/list.h"
#include "store/state/tables/rows.h"
#include "store/state/tables/schema.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

constexpr std::size_t kUuidBytes = 36;

bool is_hyphen_place(std::size_t i) { return i == 8 || i == 13 || i == 18 || i == 23; }

// Formats a byte as Go does in errors about invalid UUIDs, for example U+007A 'z'.
std::string go_byte(char c) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  const auto byte = static_cast<unsigned char>(c);
  return std::string("U+00") + kHex[byte >> 4] + kHex[byte & 15] + " '" + c + "'";
}

}  // namespace

Result<Connection> open_reader(const std::string& path) {
  return Connection::open(path, {.access = Access::read_only, .application_id = kApplicationId});
}

Result<raft::SnapshotMeta> read_meta(Connection& db) {
  TRY(const auto position, load_position(db));
  return position.meta();
}

Result<Index> read_index(Connection& db) {
  TRY(const auto position, load_position(db));
  return position.index();
}

Result<Index> table_index(Connection& db, Table table) {
  TRY(const auto found,
      db.get_integer("SELECT last_index FROM table_index WHERE name = ?1", core::to_word(table)));
  return Index{static_cast<std::uint64_t>(found.value_or(0))};
}

Result<Index> last_index(Connection& db, Table table) {
  TRY(const auto index, table_index(db, table));
  return at_least_one(index);
}

Range range_of(std::string_view prefix, const ListOptions& options) {
  // UTF-8 text never contains the byte 0xff, so every id with this prefix sorts below it.
  Range out{.from = std::string(prefix), .below = std::string(prefix) + '\xff'};
  const std::string_view token = options.next_token;
  if (options.reverse) out.order = " DESC";
  if (token.empty()) return out;
  if (!options.reverse)
    out.from = std::max(prefix, token);
  else
    out.below = std::min(out.below, std::string(token) + '\0');  // keeps the token's own id in the range
  return out;
}

Result<Chosen> Chosen::by(const ListOptions& options) {
  Chosen out;
  if (!options.filter.empty()) {
    TRY(out.filter_, core::filter::Filter::parse(options.filter));
  }
  return out;
}

Result<std::string> uuid_prefix(std::string_view what, std::string_view prefix) {
  std::string out;
  for (const char c : prefix) {
    if (c == '-') continue;
    const char lower = c >= 'A' && c <= 'F' ? static_cast<char>(c + 32) : c;
    const bool hex = (lower >= '0' && lower <= '9') || (lower >= 'a' && lower <= 'f');
    if (!hex)
      return Error{
          Errc::rejected,
          std::string(what) +
              " lookup failed: index error: Invalid UUID: encoding/hex: invalid byte: " + go_byte(c)};
    if (is_hyphen_place(out.size())) out += '-';
    out += lower;
  }
  if (out.size() > kUuidBytes)
    return Error{Errc::rejected, std::string(what) + " lookup failed: index error: Invalid UUID length"};
  return out;
}

Result<Answer> shaped(Answer answer, Shape shape) {
  if (shape == Shape::v0_1_2 && answer.found) {
    TRY(answer.json, model::to_v0_1_2(answer.json));
  }
  return answer;
}

Answer missing(Index index) { return {.json = {}, .index = at_least_one(index), .found = false}; }

}  // namespace store::state
