// SPDX-License-Identifier: MPL-2.0
#include "cli/text/output.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "cli/text/plain_text.h"
#include "core/base/text/size.h"

namespace cli {
namespace {

// The number of code points: continuation bytes of UTF-8 are not counted.
std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(
      text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }));
}

std::size_t width(const std::vector<Row>& rows) {
  std::vector<std::size_t> widest;
  for (const auto& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (widest.size() <= i) widest.push_back(0);
      widest[i] = std::max(widest[i], width(row[i]));
    }
  std::size_t sum = 0;
  for (const auto column : widest) sum += column + (sum > 0 ? 2 : 0);
  return sum;
}

void leave_out(std::vector<Row>& rows, std::string_view heading) {
  const auto at = std::find(rows.front().begin(), rows.front().end(), heading) - rows.front().begin();
  if (at == static_cast<std::ptrdiff_t>(rows.front().size())) return;
  for (auto& row : rows) row.erase(row.begin() + at);
}

// Gives the cells the text that is printed, so that widths can be measured.
void make_plain(std::vector<Row>& rows, std::string_view empty) {
  for (auto& row : rows)
    for (auto& cell : row) cell = cell.empty() ? std::string(empty) : plain_word(cell);
}

std::size_t last_width(const std::vector<Row>& rows) {
  std::size_t last = 0;
  for (const auto& row : rows) last = std::max(last, width(row.back()));
  return last;
}

// Whether the last column has enough room to be wrapped, and text that can be.
bool can_fold(const std::vector<Row>& rows, std::size_t columns) {
  constexpr std::size_t kLeast = 24;
  const auto before = width(rows) - last_width(rows);
  return before + kLeast <= columns && std::any_of(rows.begin(), rows.end(), [&](const Row& row) {
           return before + width(row.back()) > columns && row.back().find(' ') != std::string::npos;
         });
}

// Wraps last cells that are too long into additional rows below. REQUIRES: can_fold().
std::vector<Row> folded(const std::vector<Row>& rows, std::size_t columns) {
  const auto room = columns - (width(rows) - last_width(rows));
  std::vector<Row> out;
  for (const auto& row : rows) {
    const auto text = wrapped(row.back(), room);
    for (std::size_t at = 0; at <= text.size();) {
      const auto end = std::min(text.find('\n', at), text.size());
      if (at == 0)
        out.push_back(row);
      else
        out.emplace_back(row.size());
      out.back().back() = text.substr(at, end - at);
      at = end + 1;
    }
  }
  return out;
}

// Removes the columns that do not fit, except for the first two, and returns them after a copy of the first.
std::vector<Row> split_off(std::vector<Row>& rows, std::size_t columns) {
  std::vector<Row> rest;
  for (const auto& row : rows) rest.push_back({row.front()});
  for (auto count = rows.front().size(); count > 2 && width(rows) > columns; --count)
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (rows[i].size() < count) continue;
      rest[i].insert(rest[i].begin() + 1, std::move(rows[i].back()));
      rows[i].pop_back();
    }
  return rest;
}

std::string joined(const std::vector<Row>& rows) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (widths.size() <= i) widths.push_back(0);
      widths[i] = std::max(widths[i], width(row[i]));
    }
  std::string out;
  for (const auto& row : rows) {
    if (!out.empty()) out += '\n';
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += row[i];
      if (i + 1 == row.size()) break;
      out.append(widths[i] - width(row[i]) + 2, ' ');
    }
  }
  return out;
}

std::string fitted_table(std::vector<Row> rows, std::size_t columns) {
  if (columns == 0 || width(rows) <= columns) return joined(rows);
  if (can_fold(rows, columns)) return joined(folded(rows, columns));
  if (rows.front().size() <= 2) return joined(rows);
  auto rest = split_off(rows, columns);
  return joined(rows) + "\n\n" + fitted_table(std::move(rest), columns);
}

// The column in which text after `lead` begins.
std::size_t column_after(std::string_view lead) {
  constexpr std::size_t kTab = 8;
  std::size_t at = 0;
  for (const char c : lead) at = c == '\t' ? (at / kTab + 1) * kTab : at + 1;
  return at;
}

// `text` after `lead`, which takes `indent` columns; further lines are indented as far.
std::string hanging(std::string_view lead, std::size_t indent, std::string_view text, std::size_t columns) {
  constexpr std::size_t kLeast = 16;
  std::string out(lead);
  if (indent + kLeast > columns || indent + width(text) <= columns) return out.append(text);
  for (const char c : wrapped(text, columns - indent)) {
    out += c;
    if (c == '\n') out.append(indent, ' ');
  }
  return out;
}

bool is_caret_line(std::string_view line) {
  return line.ends_with('^') && line.find_first_not_of(" \t^") == line.npos;
}

}  // namespace

std::string table(std::vector<Row> rows, std::string_view empty, const Fit& fit) {
  make_plain(rows, empty);
  for (const auto heading : fit.may_go)
    if (fit.columns > 0 && width(rows) > fit.columns) leave_out(rows, heading);
  return fitted_table(std::move(rows), fit.columns);
}

std::string key_values(const std::vector<std::pair<std::string, std::string>>& entries, std::size_t columns) {
  std::vector<Row> rows;
  for (const auto& [key, value] : entries) rows.push_back({key, value});
  make_plain(rows, "<none>");
  std::size_t keys = 0;
  for (const auto& row : rows) keys = std::max(keys, width(row[0]));
  std::string out;
  for (const auto& row : rows) {
    const auto lead = row[0] + std::string(keys - width(row[0]), ' ') + " = ";
    out += (out.empty() ? "" : "\n") + hanging(lead, width(lead), row[1], columns);
  }
  return out;
}

std::string shown_id(std::string_view id, bool whole) {
  return std::string(whole ? id : id.substr(0, kShortId));
}

std::string relative_time(core::WallTime then, core::WallTime now) {
  if (!then.set()) return "";
  const bool past = then <= now;
  auto seconds = std::chrono::round<std::chrono::seconds>(past ? now - then : then - now).count();
  constexpr std::array<std::pair<std::int64_t, std::string_view>, 6> kUnits{
      {{31'536'000, "y"}, {2'592'000, "mo"}, {86'400, "d"}, {3'600, "h"}, {60, "m"}, {1, "s"}}};
  std::string out;
  int shown = 0;
  for (const auto& [size, name] : kUnits) {
    const auto count = seconds / size;
    seconds %= size;
    if (shown == 1 && count == 0) break;
    if (count == 0) continue;
    out += std::to_string(count) + std::string(name);
    if (++shown == 2) break;
  }
  if (out.empty()) out = "0s";
  return out + (past ? " ago" : " from now");
}

std::string absolute_time(core::WallTime then) {
  if (!then.set()) return "";
  constexpr std::int64_t kSecond = 1'000'000'000;
  return core::format_rfc3339({then.ns / kSecond * kSecond});
}

std::string size_text(std::uint64_t bytes) { return core::format_size(bytes); }

std::string wrapped(std::string_view text, std::size_t columns) {
  std::string out;
  std::size_t at = 0;
  while (!text.empty()) {
    const auto space = text.find(' ');
    const auto word = text.substr(0, space);
    if (at > 0 && at + 1 + width(word) > columns) {
      out += '\n';
      at = 0;
    } else if (at > 0) {
      out += ' ';
      ++at;
    }
    out += word;
    at += width(word);
    text.remove_prefix(space == std::string_view::npos ? text.size() : space + 1);
  }
  return out;
}

std::string fitted(std::string_view text, std::size_t columns) {
  std::string out;
  for (;;) {
    const auto line = text.substr(0, text.find('\n'));
    const bool last = line.size() == text.size();
    text.remove_prefix(last ? line.size() : line.size() + 1);
    const auto lead = line.substr(0, line.find_first_not_of(" \t=>*"));
    const bool source = is_caret_line(text.substr(0, text.find('\n')));
    out += hanging(lead, column_after(lead), line.substr(lead.size()), source ? 0 : columns);
    if (last) return out;
    out += '\n';
  }
}

}  // namespace cli
