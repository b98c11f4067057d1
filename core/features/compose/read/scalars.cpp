// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/scalars.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/compose/read/project.h"

namespace core::compose {
namespace {

constexpr std::string_view kDecimalDigits = "0123456789";
constexpr double kInt64Bound = 9.2e18;

bool spelled_as(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), text) != words.end();
}

// Converts a YAML integer to decimal. It may have a sign, and the prefix 0x, 0o, 0b or 0.
std::optional<std::string> yaml_integer(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  int base = 10;
  if (text.size() > 1 && text[0] == '0') {
    const char letter = ascii::lower(text[1]);
    base = letter == 'x' ? 16 : letter == 'b' ? 2 : 8;
    text.remove_prefix(base != 8 || letter == 'o' ? 2 : 1);
  }
  std::uint64_t value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size()) return std::nullopt;
  return (negative ? "-" : "") + std::to_string(value);
}

// As Go prints it: the shortest digits, with an exponent below 1e-4 and from 1e6 on.
std::string yaml_real(double value) {
  std::array<char, 64> buffer{};
  const double size = std::fabs(value);
  const bool exponent = size != 0 && (size < 1e-4 || size >= 1e6);
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                                     exponent ? std::chars_format::scientific : std::chars_format::fixed);
  return {buffer.data(), written.ptr};
}

// Converts "2001-2-3", "2001-2-3 4:05:06.7" or "2001-2-3T4:05:06+01:00" to RFC 3339.
std::optional<std::string> yaml_date(std::string_view text) {
  std::string out;
  const auto field = [&](std::string_view separators, char separator, int least, int most) {
    if (text.empty() || separators.find(text[0]) == std::string_view::npos) return false;
    const auto digits = text.substr(1, text.find_first_not_of(kDecimalDigits, 1) - 1);
    const int value = digits.size() > 2 ? -1 : parse_integer<int>(digits).value_or(-1);
    text.remove_prefix(1 + digits.size());
    out.append(1, separator).append(digits.size() == 1 ? "0" : "").append(digits);
    return value >= least && value <= most;
  };
  if (text.find_first_not_of(kDecimalDigits) != 4) return std::nullopt;
  out = text.substr(0, 4);
  text.remove_prefix(4);
  if (!field("-", '-', 1, 12) || !field("-", '-', 1, 31)) return std::nullopt;
  if (text.empty()) return out + "T00:00:00Z";
  const bool zoned = text[0] != ' ';
  if (!field("Tt ", 'T', 0, 23) || !field(":", ':', 0, 59) || !field(":", ':', 0, 59)) return std::nullopt;
  if (text.starts_with('.')) {
    const auto fraction = text.substr(0, text.find_first_not_of(kDecimalDigits, 1));
    out += fraction.substr(0, fraction.find_last_not_of(".0") + 1);
    text.remove_prefix(fraction.size());
  }
  if (zoned ? spelled_as(text, {"Z", "+00:00"}) : text.empty()) return out + "Z";
  if (zoned && text.size() == 6 && field("+-", text[0], 0, 23) && field(":", ':', 0, 59) && text.empty())
    return out;
  return std::nullopt;
}

// Takes a number without sign and exponent from the front of `text`.
std::optional<double> take_decimal(std::string_view& text) {
  const auto digits = text.substr(0, text.find_first_not_of("0123456789."));
  text.remove_prefix(digits.size());
  return parse_real(digits);
}

std::optional<double> nanoseconds_of_unit(std::string_view unit) {
  constexpr std::array<std::pair<std::string_view, double>, 10> kUnits{{{"ns", 1},
                                                                        {"us", 1e3},
                                                                        {"\xC2\xB5s", 1e3},
                                                                        {"\xCE\xBCs", 1e3},
                                                                        {"ms", 1e6},
                                                                        {"s", 1e9},
                                                                        {"m", 60e9},
                                                                        {"h", 3600e9},
                                                                        {"d", 86400e9},
                                                                        {"w", 604800e9}}};
  for (const auto& [name, size] : kUnits)
    if (name == unit) return size;
  return std::nullopt;
}

// Splits a command line into words. Blanks inside backquotes and $(...) do not end a word, and these
// delimiters are kept.
class CommandSplitter {
 public:
  std::optional<CommandWords> split(std::string_view line) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      const char c = line[i];
      if (c == '\\' && quote_ != '\'') {
        if (++i == line.size()) return std::nullopt;
        add(line[i] == 't' ? '\t' : line[i] == 'n' ? '\n' : line[i]);
      } else if (!inside() && ascii::kBlanks.find(c) != std::string_view::npos) {
        end_word();
      } else if (!inside() && std::string_view(";&|<>").find(c) != std::string_view::npos) {
        if (c == '>' && !word_.empty() && kDecimalDigits.find(word_[0]) != std::string_view::npos)
          begun_ = false;
        out_.rest = line.substr(i);
        break;
      } else if (!take(c)) {
        return std::nullopt;
      }
    }
    if (inside()) return std::nullopt;
    end_word();
    return std::move(out_);
  }

 private:
  bool inside() const { return quote_ != 0 || backquoted_ || substituting_; }
  void add(char c) {
    word_ += c;
    begun_ = true;
  }
  void end_word() {
    if (begun_) out_.words.push_back(word_);
    word_.clear();
    begun_ = false;
  }
  bool take(char c) {
    if ((c == '"' || c == '\'') && !substituting_ && (quote_ == 0 || quote_ == c)) {
      quote_ = quote_ == 0 ? c : '\0';
      begun_ = true;
      return true;
    }
    if (quote_ == 0 && c == '`' && !substituting_) backquoted_ = !backquoted_;
    if (quote_ == 0 && !backquoted_ && (c == '(' || c == ')')) {
      if (c == '(' && (substituting_ || !word_.ends_with('$'))) return false;
      substituting_ = !substituting_;
    }
    add(c);
    return true;
  }

  CommandWords out_;
  std::string word_;
  char quote_ = 0;
  bool begun_ = false, backquoted_ = false, substituting_ = false;
};

}  // namespace

Node plain_scalar(const std::string& text) {
  using Kind = Node::Kind;
  if (spelled_as(text, {"", "~", "null", "Null", "NULL"})) return {};
  if (spelled_as(text, {"true", "True", "TRUE", "false", "False", "FALSE"}))
    return Node::of(Kind::boolean, ascii::lower(text), {});
  if (std::string_view("0123456789+-.").find(text[0]) != std::string_view::npos) {
    if (auto date = yaml_date(text)) {
      auto out = Node::of(Kind::string, std::move(*date), {});
      out.is_date = true;
      return out;
    }
    auto digits = text;
    if (text[0] != '.') std::erase(digits, '_');
    if (auto whole = yaml_integer(digits)) return Node::of(Kind::number, std::move(*whole), {});
    if (const auto real = parse_real(digits)) return Node::of(Kind::number, yaml_real(*real), {});
  }
  return Node::of(Kind::string, text, {});
}

std::string date_as_variable(std::string date) {
  const bool utc = date.ends_with('Z');
  const auto zone_at = date.size() - (utc ? 1 : 6);
  const auto offset = utc ? "+0000" : date.substr(zone_at, 3) + date.substr(zone_at + 4);
  date[date.find('T')] = ' ';
  return date.substr(0, zone_at) + " " + offset + " " + (utc ? "UTC" : offset);
}

std::optional<bool> parse_flag(std::string_view text) {
  const auto word = ascii::lower(text);
  if (spelled_as(word, {"true", "y", "yes", "on"})) return true;
  if (spelled_as(word, {"false", "n", "no", "off"})) return false;
  return std::nullopt;
}

std::optional<double> parse_real(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  double value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size() || !std::isfinite(value))
    return std::nullopt;
  return value;
}

std::optional<std::int64_t> parse_byte_size(std::string_view text) {
  std::int64_t whole = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), whole);
  if (parsed.ec == std::errc{} && parsed.ptr == text.data() + text.size()) return whole;
  auto size = take_decimal(text);
  if (!size) return std::nullopt;
  if (text.starts_with(' ')) text.remove_prefix(1);
  const auto unit = ascii::lower(text);
  if (!unit.empty() && unit != "b") {
    const auto power = std::string_view("kmgtp").find(unit[0]);
    if (power == std::string_view::npos || !spelled_as(unit.substr(1), {"", "b", "ib"})) return std::nullopt;
    *size = std::ldexp(*size, 10 * static_cast<int>(power + 1));
  }
  if (*size > kInt64Bound) return std::nullopt;
  return static_cast<std::int64_t>(*size);
}

std::optional<std::int64_t> parse_nanoseconds(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  if (text == "0") return 0;
  if (text.empty()) return std::nullopt;
  std::int64_t total = 0;
  while (!text.empty()) {
    const auto count = take_decimal(text);
    const auto unit = text.substr(0, text.find_first_of("0123456789."));
    text.remove_prefix(unit.size());
    const auto size = nanoseconds_of_unit(unit);
    if (!count || !size || *count * *size + static_cast<double>(total) > kInt64Bound) return std::nullopt;
    total += std::llround(*count * *size);
  }
  return negative ? -total : total;
}

std::optional<CommandWords> split_command(std::string_view line) { return CommandSplitter().split(line); }

std::string cleaned_path(std::string_view path) {
  const bool absolute = path.starts_with('/');
  std::vector<std::string_view> parts;
  for (const auto part : ascii::fields(path, "/")) {
    if (part == ".." && !parts.empty() && parts.back() != "..")
      parts.pop_back();
    else if (part != "." && (part != ".." || !absolute))
      parts.push_back(part);
  }
  std::string out;
  for (const auto part : parts) out.append(absolute || !out.empty() ? "/" : "").append(part);
  return !out.empty() ? out : absolute ? "/" : ".";
}

std::string joined_path(std::string_view directory, std::string_view path) {
  return cleaned_path(path.starts_with('/') ? std::string(path)
                                            : std::string(directory) + "/" + std::string(path));
}

std::string parent_path(std::string_view path) {
  return std::string(path.substr(0, std::max<std::size_t>(path.rfind('/'), 1)));
}

}  // namespace core::compose
