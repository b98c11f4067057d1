// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/service.h"

#include <algorithm>
#include <array>

namespace core::model {
namespace {

// Whether the name is a token (RFC 9110, section 5.6.2).
bool is_header_name(std::string_view name) {
  constexpr std::string_view kMarks = "!#$%&'*+-.^_`|~";
  const auto fits = [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           kMarks.find(c) != kMarks.npos;
  };
  return !name.empty() && std::all_of(name.begin(), name.end(), fits);
}

}  // namespace

Result<std::optional<CheckRestart>> check_restart(const ServiceCheck& check) {
  if (!check.check_restart.given()) return std::optional<CheckRestart>{};
  auto read = check.check_restart.decoded();
  if (!read.ok()) return within("check_restart", std::move(read).error());
  if (read->limit == 0) return std::optional<CheckRestart>{};
  return std::optional(*read);
}

Result<CheckHeaders> check_headers(const ServiceCheck& check) {
  if (!check.header.given()) return CheckHeaders{};
  auto read = from_json<CheckHeaders>(check.header.text);
  if (!read.ok()) return within("header", std::move(read).error());
  for (const auto& [name, values] : *read)
    if (!is_header_name(name)) return invalid("header " + quoted(name) + " is not a valid HTTP header name");
  return read;
}

bool is_check_method(std::string_view method) {
  std::string name(method);
  for (auto& c : name) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  constexpr std::array<std::string_view, 8> kSent{"",    "GET",    "HEAD",    "POST",
                                                  "PUT", "DELETE", "OPTIONS", "PATCH"};
  return std::find(kSent.begin(), kSent.end(), name) != kSent.end();
}

}  // namespace core::model
