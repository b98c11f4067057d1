// SPDX-License-Identifier: MPL-2.0
#include "core/oci/challenge.h"

#include <algorithm>

#include "core/base/fields.h"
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

std::string_view take_until(std::string_view& rest, std::string_view ends) {
  const auto taken = rest.substr(0, rest.find_first_of(ends));
  rest.remove_prefix(std::min(taken.size() + 1, rest.size()));
  return taken;
}

}  // namespace

Challenge parse_challenge(std::string_view header) {
  Challenge out{ascii::lower(take_until(header, " ")), {}};
  for (;;) {
    header.remove_prefix(std::min(header.find_first_not_of(" ,"), header.size()));
    const auto name = take_until(header, "=");
    if (name.empty() || name.find(' ') != name.npos) return out;  // the end, or the next challenge
    const bool in_quotes = header.starts_with('"');
    if (in_quotes) header.remove_prefix(1);
    out.parameters.emplace(ascii::lower(name), take_until(header, in_quotes ? "\"" : ","));
  }
}

Error registry_error(int status, std::string_view body, std::string_view retry_after) {
  auto text = "the registry answers with status " + std::to_string(status);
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
