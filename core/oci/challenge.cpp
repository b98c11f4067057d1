// SPDX-License-Identifier: MPL-2.0
#include "core/oci/challenge.h"

#include <algorithm>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::oci {
namespace {

struct ErrorEntry {
  std::string code, message;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("code", &ErrorEntry::code);
    visit("message", &ErrorEntry::message);
  }
};
struct ErrorBody {
  std::vector<ErrorEntry> errors;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("errors", &ErrorBody::errors);
  }
};

void skip_over(std::string_view& rest, std::string_view characters) {
  rest.remove_prefix(std::min(rest.find_first_not_of(characters), rest.size()));
}

// Takes the characters up to one of `ends`, after those of `skipped`.
std::string_view take_word(std::string_view& rest, std::string_view skipped, std::string_view ends) {
  skip_over(rest, skipped);
  const auto taken = rest.substr(0, rest.find_first_of(ends));
  rest.remove_prefix(taken.size());
  return taken;
}

std::string take_value(std::string_view& rest) {
  skip_over(rest, "= \t");
  if (!rest.starts_with('"')) return std::string(take_word(rest, "", ", \t"));
  std::string out;
  for (rest.remove_prefix(1); !rest.empty() && rest[0] != '"'; rest.remove_prefix(1)) {
    if (rest[0] == '\\' && rest.size() > 1) rest.remove_prefix(1);
    out += rest[0];
  }
  if (!rest.empty()) rest.remove_prefix(1);
  return out;
}

}  // namespace

Challenge parse_challenge(std::string_view header) {
  std::vector<Challenge> all;
  while (!header.empty()) {
    auto word = ascii::lower(take_word(header, ", \t", "=, \t"));
    skip_over(header, " \t");
    if (!header.starts_with('='))
      all.push_back({std::move(word), {}});
    else if (auto value = take_value(header); !all.empty())
      all.back().parameters.emplace(std::move(word), std::move(value));
  }
  for (const auto& one : all)
    if (one.scheme == "bearer" && one.parameters.contains("realm")) return one;
  const auto basic = std::ranges::find(all, "basic", &Challenge::scheme);
  return basic != all.end() ? *basic : Challenge{};
}

std::vector<std::string> token_scopes(const Challenge& challenge, const std::string& repository) {
  std::vector<std::string> out;
  if (const auto asked = challenge.parameters.find("scope"); asked != challenge.parameters.end())
    for (const auto scope : ascii::fields(asked->second, " ")) out.emplace_back(scope);
  if (auto own = "repository:" + repository + ":pull"; std::ranges::count(out, own) == 0)
    out.push_back(std::move(own));
  return out;
}

std::optional<Duration> wait_before_retry(int status, std::string_view retry_after, int retries) {
  if (status != 408 && status != 429 && status != 500 && (status < 502 || status > 504)) return std::nullopt;
  if (const auto seconds = parse_integer<std::uint32_t>(retry_after)) {
    if (*seconds > std::uint32_t{limits::kRegistryRetryAfterMax} || retries >= limits::kRegistryWaitsMax)
      return std::nullopt;
    return std::chrono::seconds(*seconds);
  }
  if (retries >= limits::kRegistryRetriesMax) return std::nullopt;
  return std::chrono::milliseconds(100 << retries);
}

Error registry_error(int status, std::string_view body, std::string_view retry_after) {
  auto text = std::string(status == 407 ? "the proxy" : "the registry") + " answers with status " +
              std::to_string(status);
  if (const auto reported = from_json<ErrorBody>(body);
      reported.ok() && !reported->errors.empty() && !reported->errors[0].code.empty())
    text += ": " + quoted(reported->errors[0].message.substr(0, 200));
  if (const auto seconds = parse_integer<std::uint32_t>(retry_after))
    text += "; it asks to wait for " + std::to_string(*seconds) + " seconds";
  const auto code = status == 401 || status == 403 ? Errc::denied
                    : status == 404                ? Errc::not_found
                    : status == 429                ? Errc::busy
                                                   : Errc::unavailable;
  return {code, text};
}

}  // namespace core::oci
