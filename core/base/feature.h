// SPDX-License-Identifier: MPL-2.0
// How the kernel reaches the features without naming them (docs/internals/architecture.md).
//
// Each part of the kernel declares a FeatureTable in its feature_table.h: the rows and hooks that a feature
// may add to that part. A feature fills those that it needs, in core/features/NAME/table.cpp.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core {

namespace model {
struct FeatureTable;
}
namespace sched {
struct FeatureTable;
}
namespace health {
struct FeatureTable;
}
namespace leader {
struct FeatureTable;
}
namespace procedures {
struct FeatureTable;
}
namespace history {
struct FeatureTable;
}
namespace server {
struct FeatureTable;
}
namespace client {
struct FeatureTable;
}

// A null table: the feature adds nothing to that part.
struct Feature {
  std::string_view name;
  const model::FeatureTable* model = nullptr;
  const sched::FeatureTable* sched = nullptr;
  const health::FeatureTable* health = nullptr;
  const leader::FeatureTable* leader = nullptr;
  const server::FeatureTable* server = nullptr;
  const procedures::FeatureTable* procedures = nullptr;
  const history::FeatureTable* history = nullptr;
  const client::FeatureTable* client = nullptr;
};

// Defined in core/features/list.cpp. Hooks run in this order.
std::span<const Feature* const> features();

// Calls `fn` with the table of each feature that has one for that part.
template <class Table, class Fn>
void each_table(const Table* Feature::*part, Fn&& fn) {
  for (const auto* feature : features())
    if (const auto* table = feature->*part) fn(*table);
}

// True if a hook returns true in any feature. The features after that one are not asked.
template <class Table, class Hook, class... Args>
bool any_hook(const Table* Feature::*part, Hook Table::*hook, const Args&... args) {
  for (const auto* feature : features())
    if (const auto* table = feature->*part;
        table != nullptr && table->*hook != nullptr && (table->*hook)(args...))
      return true;
  return false;
}

// The first text that a hook returns and that is not empty.
template <class Table, class Hook, class... Args>
std::string first_text(const Table* Feature::*part, Hook Table::*hook, const Args&... args) {
  for (const auto* feature : features())
    if (const auto* table = feature->*part; table != nullptr && table->*hook != nullptr)
      if (auto text = (table->*hook)(args...); !text.empty()) return text;
  return {};
}

// Calls a hook that returns nothing, in each feature that has it.
template <class Table, class Hook, class... Args>
void call_hooks(const Table* Feature::*part, Hook Table::*hook, Args&&... args) {
  for (const auto* feature : features())
    if (const auto* table = feature->*part; table != nullptr && table->*hook != nullptr)
      (table->*hook)(args...);
}

// The same for a hook that returns a Status. The first error ends the calls.
template <class Table, class Hook, class... Args>
Status check_hooks(const Table* Feature::*part, Hook Table::*hook, Args&&... args) {
  for (const auto* feature : features())
    if (const auto* table = feature->*part; table != nullptr && table->*hook != nullptr)
      TRY((table->*hook)(args...));
  return ok_status();
}

// The first row of the features' tables for which `wanted` holds; null if there is none.
template <class Table, class Row, class Wanted>
const Row* find_row(const Table* Feature::*part, std::span<const Row> Table::*rows, Wanted wanted) {
  for (const auto* feature : features())
    if (const auto* table = feature->*part)
      for (const auto& row : table->*rows)
        if (wanted(row)) return &row;
  return nullptr;
}

template <class Table, class Row, class Fn>
void each_row(const Table* Feature::*part, std::span<const Row> Table::*rows, Fn&& fn) {
  each_table(part, [&](const Table& table) {
    for (const auto& row : table.*rows) fn(row);
  });
}

}  // namespace core
