// SPDX-License-Identifier: MPL-2.0
#include "core/history/history_entry.h"

#include "core/model/log/event.h"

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

bool concerns_cluster(const HistoryEntry& history_entry) {
  const auto turn = history_entry.turn;
  switch (history_entry.kind) {
    case Kind::job:  // not the runs that a schedule launches, nor what garbage collection removes
      return !history_entry.by.empty() ||
             (turn == Turn::begun && history_entry.event == model::DeploymentStatusSet::kName);
    case Kind::alloc:
      return !history_entry.by.empty();
    case Kind::eval:
      return false;
    case Kind::deployment:
      return turn != Turn::begun;
    default:
      return true;
  }
}

bool Sight::sees(const HistoryEntry& history_entry) const {
  if (history_entry.kind == Kind::token || history_entry.kind == Kind::setting) return askers;
  if (history_entry.kind == Kind::alert && history_entry.ns.empty()) return alerts;
  if (history_entry.kind == Kind::volume) return !volumes_in || volumes_in(history_entry.ns);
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
  if (id.empty())
    return concerns_cluster(history_entry) &&
           (ns == "*" || history_entry.ns.empty() || history_entry.ns == ns);
  if (history_entry.job == id && (ns == "*" || history_entry.ns == ns)) return true;
  return is(history_entry) || begins_as(history_entry.node, id) || begins_as(history_entry.because, id);
}

}  // namespace core::history
