// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/header_aliases.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <tuple>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::ingress {
namespace {

constexpr const char *kLoginHeaders = "forwardauth.authresponseheaders",
                     *kLoginHeadersPattern = "forwardauth.authresponseheadersregex";

// "(?i:^remote[^a-z0-9]user$)" for Remote-User.
std::string pattern_of_aliases(std::string_view header) {
  std::string out;
  for (const char c : ascii::lower(header))
    out += (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ? std::string(1, c) : "[^a-z0-9]";
  return "(?i:^" + out + "$)";
}

}  // namespace

bool has_alias_strategy(std::string_view image) {
  const auto name = image.substr(0, image.find('@'));
  auto tag = name.substr(name.rfind(':') + 1);
  if (tag.starts_with('v')) tag.remove_prefix(1);
  const auto parts = ascii::split(tag.substr(0, tag.find('-')), '.');
  if (parts.size() < 2 || parts[0] != "3") return false;
  const auto number = [&](std::size_t i) {
    return i < parts.size() ? parse_integer<int>(parts[i]).value_or(0) : 0;
  };
  return std::tuple(number(1), number(2)) >= std::tuple(7, 12);
}

// Traefik deletes each header of the request that matches the pattern, and then copies the matching headers
// of the login service's answer.
void remove_login_aliases(Options& middleware) {
  std::vector<std::string> patterns;
  if (const auto listed = middleware.find(kLoginHeaders); listed != middleware.end())
    for (const auto& header : listed->second.values) patterns.push_back(pattern_of_aliases(header));
  // The aliases of the author's pattern cannot be derived, so all go. It comes last, since it may set flags.
  if (const auto own = middleware.find(kLoginHeadersPattern);
      own != middleware.end() && !own->second.values.front().empty())
    patterns.push_back("[^A-Za-z0-9-]|" + own->second.values.front());
  if (!patterns.empty())
    middleware[kLoginHeadersPattern] = {OptionType::text, {fmt::format("{}", fmt::join(patterns, "|"))}};
}

}  // namespace core::ingress
