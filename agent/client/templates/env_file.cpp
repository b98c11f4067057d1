// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/env_file.h"

#include <algorithm>

#include "core/base/ascii.h"

namespace agent::client {
namespace {

constexpr std::string_view kBlank = " \t\r";

bool is_name(std::string_view text) {
  return !text.empty() && std::isdigit(static_cast<unsigned char>(text[0])) == 0 &&
         std::all_of(text.begin(), text.end(), [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
         });
}

char escaped(char c) { return c == 'n' ? '\n' : c == 't' ? '\t' : c == 'r' ? '\r' : c; }

// Quoted and unquoted parts may follow each other, as in a shell: a"b c"d.
core::Result<std::string> value_of(std::string_view text) {
  std::string out;
  std::size_t wanted = 0;  // length without trailing blanks of an unquoted part
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '#' && (at == 0 || kBlank.find(text[at - 1]) != kBlank.npos)) break;
    if (c != '\'' && c != '"') {
      if (c == '\0') return core::invalid("a value holds a zero byte");
      out += c == '\\' && at + 1 < text.size() ? text[++at] : c;
      if (kBlank.find(c) == kBlank.npos) wanted = out.size();
      continue;
    }
    for (++at; at < text.size() && text[at] != c; ++at)
      out += c == '"' && text[at] == '\\' && at + 1 < text.size() ? escaped(text[++at]) : text[at];
    if (at >= text.size()) return core::invalid("a quote is not closed");
    wanted = out.size();
  }
  out.resize(wanted);
  return out;
}

}  // namespace

core::Result<std::map<std::string, std::string>> parse_env_file(std::string_view text) {
  std::map<std::string, std::string> out;
  for (std::size_t number = 1; !text.empty(); ++number) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    line = core::ascii::trim(line);
    if (line.empty() || line.starts_with('#')) continue;
    const auto where = "line " + std::to_string(number);
    if (line.starts_with("export ") || line.starts_with("export\t")) line = core::ascii::trim(line.substr(6));
    const auto sign = line.find('=');
    if (sign == line.npos) return core::invalid(where + " is no KEY=value");
    const auto name = core::ascii::trim(line.substr(0, sign));
    if (!is_name(name)) return core::invalid(where + " has no valid name before \"=\"");
    auto value = value_of(core::ascii::trim(line.substr(sign + 1)));
    if (!value.ok()) return core::within(where, value.error());
    out.insert_or_assign(std::string(name), std::move(*value));
  }
  return out;
}

}  // namespace agent::client
