// SPDX-License-Identifier: MPL-2.0
#include "core/history/history_entry.h"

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

bool Sight::sees(const HistoryEntry& history_entry) const {
  if (history_entry.kind == Kind::variable)
    return !variables || variables(history_entry.ns, history_entry.id);
  return history_entry.kind == Kind::node ? nodes : !jobs_in || jobs_in(history_entry.ns);
}

HistoryEntry Sight::shown(HistoryEntry history_entry) const {
  if (!askers && (accessor.empty() || history_entry.by.accessor != accessor)) history_entry.by = {};
  return history_entry;
}

bool Subject::is(const HistoryEntry& history_entry) const {
  if (history_entry.kind != Kind::job && history_entry.kind != Kind::variable)
    return begins_as(history_entry.id, id);
  return history_entry.id == id && (ns == "*" || history_entry.ns == ns);
}

bool Subject::has(const HistoryEntry& history_entry) const {
  if (history_entry.job == id && (ns == "*" || history_entry.ns == ns)) return true;
  return is(history_entry) || begins_as(history_entry.node, id) || begins_as(history_entry.because, id);
}

}  // namespace core::history
