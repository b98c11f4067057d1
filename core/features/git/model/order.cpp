// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/model/order.h"

#include "core/base/text/base64.h"

namespace core::git {
namespace {

constexpr std::pair<int, Outcome> kExitCodes[] = {{0, Outcome::deployed},      {10, Outcome::refused},
                                                  {11, Outcome::build_failed}, {12, Outcome::deploy_failed},
                                                  {13, Outcome::timed_out},    {1, Outcome::interrupted}};

}  // namespace

std::string encode_order(const Order& order) { return to_base64(to_compact_json(order)); }

Result<Order> decode_order(std::string_view text) {
  const auto json = from_base64(text);
  if (!json) return invalid("the order is not in base64");
  TRY(auto order, from_json<Order>(*json));
  if (!is_uuid(order.cache)) return invalid("the order names no cache");
  return order;
}

PreviewRules rules_of(const Source& source, const Target& preview) {
  const auto& settings = source.settings.previews;
  return {.label = preview.label,
          .domain = settings.domain,
          .login = settings.is_public ? "" : source.preview_login,
          .memory_mb = settings.memory_mb,
          .production_ns = source.settings.ns,
          .copies_data = settings.copies_data};
}

int exit_code_of(Outcome outcome) {
  for (const auto& [code, meant] : kExitCodes)
    if (meant == outcome) return code;
  return 1;
}

Outcome outcome_of(std::int64_t exit_code) {
  for (const auto& [code, meant] : kExitCodes)
    if (code == exit_code) return meant;
  return Outcome::interrupted;
}

}  // namespace core::git
