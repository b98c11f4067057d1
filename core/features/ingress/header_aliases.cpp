// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/header_aliases.h"

#include <format>
#include <optional>
#include <utility>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"

namespace core::ingress {
namespace {

// WSGI and PHP treat only kUsualMarks as equal. Some CGI servers do so with all punctuation that HTTP allows
// in a header name.
constexpr std::string_view kUsualMarks = "-_.", kAllMarks = "-_.!#$%&'*+^`|~";
constexpr const char *kAnyMark = "[^A-Za-z0-9]", *kAnyMarkButDash = "[^A-Za-z0-9-]";

bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
bool is_mark(char c) { return !is_lower(ascii::lower(c)) && (c < '0' || c > '9'); }

// The name in Go's canonical form, which Go can delete from a request without allocating a copy.
std::string canonical(std::string_view header) {
  auto out = ascii::lower(header);
  for (std::size_t i = 0; i < out.size(); ++i)
    if (is_lower(out[i]) && (i == 0 || out[i - 1] == '-')) out[i] = static_cast<char>(out[i] - 'a' + 'A');
  return out;
}

// Adds the header's other spellings, with each combination of `marks` as punctuation. If there are too many,
// it adds none and returns false.
bool add_spellings(std::string_view header, std::string_view marks, std::set<std::string>& out) {
  if (header.size() > limits::kHeaderAliasBytesMax) return false;
  std::vector<std::string> spellings{std::string(header)};
  for (std::size_t i = 0; i < header.size(); ++i) {
    if (!is_mark(header[i])) continue;
    if (out.size() + spellings.size() * marks.size() > limits::kHeaderAliasesMax) return false;
    for (auto one : std::exchange(spellings, {}))
      for (const char mark : marks) spellings.push_back(one.replace(i, 1, 1, mark));
  }
  for (const auto& one : spellings)
    if (!ascii::same_word(one, header)) out.insert(canonical(one));
  return true;
}

std::string pattern_of_name(std::string_view header) {
  std::string out;
  for (const char c : header) out += is_mark(c) ? kAnyMark : std::string(1, c);
  return "(?i:^" + out + "$)";
}

// Widens a character class so that it matches aliases too. `members` is the text between the brackets. Unset
// unless it has only plain characters, ranges, \w and \d.
std::optional<std::string> widened_class(std::string_view members) {
  if (members.empty() || members.starts_with('^')) return std::nullopt;
  bool has_dash = false;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto rest = members.substr(i);
    if (rest.size() > 2 && rest[1] == '-' && !is_mark(rest[0]) && !is_mark(rest[2]))
      i += 2;
    else if (rest.starts_with("\\w") || rest.starts_with("\\d"))
      ++i;
    else if (rest.starts_with("\\-") || rest == "-" || (i == 0 && rest[0] == '-'))
      has_dash = true, i += rest[0] == '\\' ? 1U : 0U;
    else if (is_mark(rest[0]) && rest[0] != '_' && rest[0] != '.')
      return std::nullopt;
  }
  return std::format("(?i:[{}]{}{})", members, has_dash ? "|" : "", has_dash ? kAnyMarkButDash : "");
}

// A pattern for the aliases of the names that `pattern` matches. Unset if `pattern` uses unsupported syntax.
// Traefik matches canonical names, in which a capital follows only "-": an alias of X-Auth-User is
// X_auth_user.
std::optional<std::string> widened_pattern(std::string_view pattern) {
  std::string out;
  while (!pattern.empty()) {
    const char c = pattern[0];
    std::size_t taken = 1;
    if (pattern.starts_with("(?:") || pattern.starts_with("(?i)") || pattern.starts_with("(?i:")) {
      out += pattern.substr(0, taken = pattern[2] == ':' ? 3 : 4);
    } else if (pattern.starts_with("\\w") || pattern.starts_with("\\d")) {
      out += pattern.substr(0, taken = 2);
    } else if (c == '-' || pattern.starts_with("\\-")) {
      out += kAnyMark;
      taken = c == '-' ? 1 : 2;
    } else if (c == '[') {
      const auto end = pattern.find(']');
      const auto widened = end == pattern.npos ? std::nullopt : widened_class(pattern.substr(1, end - 1));
      if (!widened) return std::nullopt;
      out += *widened;
      taken = end + 1;
    } else if (c != ascii::lower(c)) {
      out += {'[', c, ascii::lower(c), ']'};
    } else if (!pattern.starts_with("(?") &&
               (!is_mark(c) || std::string_view("^$.*+?|(){,}").find(c) != pattern.npos)) {
      out += c;
    } else {
      return std::nullopt;
    }
    pattern.remove_prefix(taken);
  }
  return "(?:" + out + ")";
}

// Traefik deletes each header of the request that matches the pattern, and then copies the matching headers
// of the login service's answer.
void add_login_pattern(const Options& middleware, Aliases& out) {
  std::vector<std::string> patterns;
  // Traefik only logs the `headerfield` of the login service's response, and would pass on a header of that
  // name that the visitor has sent.
  for (const char* key : {"forwardauth.authresponseheaders", "forwardauth.headerfield"})
    if (const auto listed = middleware.find(key); listed != middleware.end())
      for (const auto& header : listed->second.values)
        if (!header.empty()) patterns.push_back(pattern_of_name(header));
  if (const auto own = middleware.find(kLoginPattern);
      own != middleware.end() && !own->second.values.front().empty()) {
    const auto widened = widened_pattern(own->second.values.front());
    if (!widened)
      out.warnings.emplace_back(
          "removes each header with a character such as \"_\" in its name, because the ingress cannot tell "
          "the "
          "aliases of its authresponseheadersregex");
    patterns.push_back(widened.value_or(kAnyMarkButDash));
    patterns.push_back(own->second.values.front());  // last, since it may set flags
  }
  out.login_pattern = join(patterns, "|");
}

}  // namespace

const std::set<std::string>& aliases_of_proxy_headers() {
  static const auto kNames = [] {
    std::set<std::string> out;
    add_spellings("X-Real-Ip", kUsualMarks, out);
    for (const std::string last : {"For", "Host", "Method", "Port", "Prefix", "Proto", "Server", "Uri"})
      add_spellings("X-Forwarded-" + last, kUsualMarks, out);
    return out;
  }();
  return kNames;
}

Aliases aliases_of(const Options& middleware) {
  constexpr std::string_view kCustom = "headers.customrequestheaders.";
  Aliases out;
  const auto add = [&](const std::string& header) {
    if (!add_spellings(header, kUsualMarks, out.names))
      out.warnings.push_back("lets visitors forge the header " +
                             quoted(header.substr(0, limits::kHeaderAliasBytesMax)) +
                             " with \"_\" in place of \"-\", because its aliases are too many to remove");
  };
  for (const auto& [key, option] : middleware) {
    // Skip names with "_": such a name is an alias itself, usually of a header that must be kept.
    if (key.starts_with(kCustom) && key.find('_') == key.npos) add(key.substr(kCustom.size()));
    if (key != "basicauth.headerfield" && key != "digestauth.headerfield") continue;
    if (!add_spellings(option.values.front(), kAllMarks, out.names)) add(option.values.front());
  }
  add_login_pattern(middleware, out);
  return out;
}

}  // namespace core::ingress
