// SPDX-License-Identifier: MPL-2.0
// Merges configurations member by member, with one rule per type. So no member can be forgotten.
#include "agent/config/config.h"

#include <algorithm>

#include "core/base/limits.h"

namespace agent::config {
namespace {

void merge_value(std::string& base, const std::string& over) {
  if (!over.empty()) base = over;
}
void merge_value(Secret& base, const Secret& over) {
  if (!over.empty()) base = over;
}
void merge_value(Size& base, const Size& over) {
  if (!over.empty()) base = over;
}
void merge_value(Secrets& base, const Secrets& over) {
  if (!over.empty()) base = over;
}
void merge_value(core::json::Raw& base, const core::json::Raw& over) {
  if (!over.text.empty()) base = over;
}
void merge_value(bool& base, bool over) { base = base || over; }
void merge_value(std::int64_t& base, std::int64_t over) {
  if (over != 0) base = over;
}
void merge_value(double& base, double over) {
  if (over != 0) base = over;
}

void merge_value(core::Duration& base, core::Duration over) {
  if (over.count() != 0) base = std::clamp(over, -core::limits::kDurationMax, core::limits::kDurationMax);
}
template <class T>
void merge_value(std::optional<T>& base, const std::optional<T>& over) {
  if (!over) return;
  base = over;
  if constexpr (std::is_same_v<T, core::Duration>)
    base = std::clamp(*over, -core::limits::kDurationMax, core::limits::kDurationMax);
}
void merge_value(TextMap& base, const TextMap& over) {
  for (const auto& [key, value] : over) base.insert_or_assign(key, value);
}
template <core::HasFields T>
void merge_value(T& base, const T& over);

template <class T>
void merge_value(std::vector<T>& base, const std::vector<T>& over) {
  for (const auto& item : over) {
    if constexpr (requires { T::kMergedByName; }) {
      const auto same =
          std::find_if(base.begin(), base.end(), [&](const T& other) { return other.name == item.name; });
      if (same != base.end()) {
        merge_value(*same, item);
        continue;
      }
    }
    base.push_back(item);
  }
}

template <core::HasFields T>
void merge_value(T& base, const T& over) {
  T::fields([&](const char*, auto member, auto...) { merge_value(base.*member, over.*member); });
}

}  // namespace

void merge(Config& base, const Config& over) {
  merge_value(base, over);
  // It is no setting, so the list of fields, which the API shows, does not have it.
  merge_value(base.client.max_kill_timeout_given, over.client.max_kill_timeout_given);
}

}  // namespace agent::config
