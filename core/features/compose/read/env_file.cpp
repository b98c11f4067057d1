// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/env_file.h"

#include <algorithm>
#include <format>

#include "core/base/text/ascii.h"
#include "core/base/text/utf8.h"

namespace core::compose {
namespace {

constexpr std::string_view kEnvBlanks = " \t\r\v\f", kEnvSpace = " \t\r\v\f\n";

bool fits_env_name(char c) {
  return (c >= '0' && c <= '9') || (ascii::lower(c) >= 'a' && ascii::lower(c) <= 'z') ||
         static_cast<unsigned char>(c) >= 0x80 || std::string_view("_.-[]").find(c) != std::string_view::npos;
}

// Resolves the escapes of a double-quoted value. `\$` becomes `$$`, which interpolation turns into a dollar
// sign.
std::string without_escapes(std::string_view text) {
  constexpr std::string_view kLetters = "abfnrtv\"\\", kMeanings = "\a\b\f\n\r\t\v\"\\";
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto next = text.substr(i + 1, 4);
    if (text[i] != '\\' || next.empty()) {
      out += text[i];
    } else if (const auto known = kLetters.find(next[0]); known != std::string_view::npos) {
      out += kMeanings[known];
      ++i;
    } else if (next[0] == '$') {
      out += "$$";
      ++i;
    } else if (next.size() == 4 && next[0] == '0' && next[1] <= '1' &&
               next.find_first_not_of("01234567") == std::string_view::npos) {
      out += static_cast<char>((next[1] - '0') * 64 + (next[2] - '0') * 8 + (next[3] - '0'));
      i += 4;
    } else {
      out += '\\';
    }
  }
  return out;
}

class EnvParser {
 public:
  EnvParser(const EnvFile& file, const Lookup& outer, Variables& out, Reading& reading)
      : file_(file),
        outer_(outer),
        out_(out),
        reading_(reading),
        rest_(utf8::without_mark(file.text)),
        place_{std::make_shared<const std::string>(file.name), 1} {}

  Status parse() {
    if (rest_.starts_with("\xFF\xFE") || rest_.starts_with("\xFE\xFF"))
      return fault_at(place_, "", "the file is UTF-16; save it as UTF-8");
    if (rest_.find('\n') == std::string_view::npos && ascii::trim(rest_).find('\r') != std::string_view::npos)
      return fault_at(place_, "",
                      "the lines end with a carriage return alone; save the file with line feeds");
    for (skip(kEnvSpace); !rest_.empty(); skip(kEnvSpace)) {
      if (rest_.starts_with('#'))
        take_line();
      else
        TRY(file_.raw ? raw_line() : statement());
    }
    return ok_status();
  }

 private:
  std::string_view take(std::size_t size) {
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    place_.line += static_cast<int>(std::count(taken.begin(), taken.end(), '\n'));
    return taken;
  }
  void skip(std::string_view characters) { take(rest_.find_first_not_of(characters)); }

  std::string_view take_line() {
    const auto line = take(rest_.find('\n'));
    if (ascii::trim(line, kEnvBlanks).find('\r') != std::string_view::npos)
      reading_.warn(place_, "",
                    "a carriage return alone does not end this line; save the file with line feeds");
    return line;
  }

  // The value is not shown, since it may be a secret.
  void check_encoding(const Place& place, std::string_view name, std::string_view value) {
    if (utf8::find_invalid(value) != std::string_view::npos)
      reading_.warn(place, utf8::repaired(name),
                    "the value is not UTF-8, so its accented letters may be lost; save the file as UTF-8");
  }

  Status store(std::string_view name, std::string value) {
    TRY(reading_.spend(1, 0, place_, name));
    out_.insert_or_assign(std::string(name), Variable{std::move(value), file_.source});
    return ok_status();
  }

  Status inherit(std::string_view name) {
    reading_.looked_up.emplace(name);
    const auto* variable = outer_(name);
    if (variable == nullptr) return ok_status();
    TRY(reading_.spend(0, variable->value.size(), place_, name));
    return store(name, variable->value);
  }

  Status raw_line() {
    auto line = take_line();
    if (line.ends_with('\r')) line.remove_suffix(1);
    const auto name = line.substr(0, line.find('='));
    if (name.empty() || name.find_first_of(kEnvBlanks) != std::string_view::npos)
      return fault_at(place_, name, "expected NAME=value, without blanks in the name");
    check_encoding(place_, name, line);
    return name.size() == line.size() ? inherit(name)
                                      : store(name, std::string(line.substr(name.size() + 1)));
  }

  Status statement() {
    if (rest_.starts_with("export ") || rest_.starts_with("export\t")) take(7);
    const auto name = ascii::trim(take(rest_.find_first_of("=:\n")), kEnvBlanks);
    // The line is not shown, since it may be a part of a secret.
    if (!std::all_of(name.begin(), name.end(), fits_env_name))
      return fault_at(place_, "", "expected NAME=value; a name has only letters, digits and _ . - [ ]");
    if (rest_.empty() || rest_.starts_with('\n')) return inherit(name);
    take(1);
    skip(kEnvBlanks);
    const auto begin = place_;
    const char quote = rest_.starts_with('"') || rest_.starts_with('\'') ? rest_[0] : '\0';
    TRY(auto value, quote == 0 ? unquoted_value() : quoted_value(name));
    check_encoding(begin, name, value);
    if (quote == '\'') return store(name, std::move(value));
    const auto own = lookup_in(out_);
    const Lookup both = [&](std::string_view wanted) {
      const auto* found = outer_(wanted);
      if (found == nullptr) found = own(wanted);
      return found == nullptr && file_.fallback != nullptr ? lookup_in(*file_.fallback)(wanted) : found;
    };
    TRY(auto expanded,
        interpolate_text(quote == 0 ? value : without_escapes(value), both, begin, name, reading_));
    return store(name, std::move(expanded.value));
  }

  Result<std::string> unquoted_value() {
    auto line = take_line();
    line = line.substr(0, line.find(" #"));
    return std::string(line.substr(0, line.find_last_not_of(kEnvBlanks) + 1));
  }

  // Only the escape of the quote itself is resolved here.
  Result<std::string> quoted_value(std::string_view name) {
    const char quote = rest_[0];
    std::string out;
    for (std::size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == quote) {
        take(i + 1);
        return out;
      }
      if (rest_[i] == '\\' && i + 1 < rest_.size() && rest_[++i] != quote) out += '\\';
      out += rest_[i];
    }
    return fault_at(place_, name, "the quoted value does not end");
  }

  const EnvFile& file_;
  const Lookup& outer_;
  Variables& out_;
  Reading& reading_;
  std::string_view rest_;
  Place place_;
};

}  // namespace

bool is_env_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, fits_env_name) &&
         utf8::find_invalid(name) == std::string_view::npos;
}

std::string env_line(std::string_view name, std::string_view value) {
  constexpr std::string_view kSpecial = "\n\r\t\"\\$", kLetters = "nrt\"\\$";
  const auto is_plain = [](char c) { return fits_env_name(c) || c == '/' || c == ':' || c == '@'; };
  auto out = std::string(name) + "=";
  if (std::ranges::all_of(value, is_plain)) return out.append(value);
  out += '"';
  for (const char c : value) {
    if (const auto known = kSpecial.find(c); known != std::string_view::npos)
      out += {'\\', kLetters[known]};
    else if (const auto code = static_cast<unsigned char>(c); code < 0x20 || code == 0x7f)
      out += std::format("\\0{:03o}", code);
    else
      out += c;
  }
  return out + '"';
}

Status parse_env_file(const EnvFile& file, const Lookup& outer, Variables& out, Reading& reading) {
  return EnvParser(file, outer, out, reading).parse();
}

}  // namespace core::compose
