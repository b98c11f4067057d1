// SPDX-License-Identifier: MPL-2.0
#include "core/history/happening.h"

namespace core::history {
namespace {

constexpr std::size_t kKeyDigits = 8;

bool begins_as(std::string_view id, std::string_view typed) {
  return id.starts_with(typed) && key_of(id) == key_of(typed);
}

}  // namespace

std::string_view key_of(std::string_view id) {
  const bool uuid = id.size() > kKeyDigits && id[kKeyDigits] == '-' &&
                    id.find_first_not_of("0123456789abcdef") == kKeyDigits;
  return uuid ? id.substr(0, kKeyDigits) : id;
}

bool Sight::sees(const Happening& happening) const {
  return happening.kind == Kind::node ? nodes : !jobs_in || jobs_in(happening.ns);
}

Happening Sight::shown(Happening happening) const {
  if (!askers && (accessor.empty() || happening.by.accessor != accessor)) happening.by = {};
  return happening;
}

bool Subject::is(const Happening& happening) const {
  if (happening.kind != Kind::job) return begins_as(happening.id, id);
  return happening.id == id && (ns == "*" || happening.ns == ns);
}

bool Subject::has(const Happening& happening) const {
  if (happening.job == id && (ns == "*" || happening.ns == ns)) return true;
  return is(happening) || begins_as(happening.node, id) || begins_as(happening.because, id);
}

}  // namespace core::history
