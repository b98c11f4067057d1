// SPDX-License-Identifier: MPL-2.0
// Filters, reverses and pages a list that is answered from the state in memory.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/filter/filter.h"
#include "core/server/queries/query.h"

namespace core::server {

template <class T>
struct ListPage {
  std::vector<T> items;
  std::string next_token;  // empty on the last page
};

// The items that the query asks for, in the order of their `id`. Errc::invalid: the filter does not fit them.
template <class T>
Result<ListPage<T>> list_page(std::vector<T> all, const Query& query) {
  std::optional<filter::Filter> filter;
  if (!query.filter.empty()) {
    TRY(filter, filter::Filter::parse(query.filter));
  }
  const auto before = [&](const std::string& a, const std::string& b) {
    return query.reverse ? b < a : a < b;
  };
  std::sort(all.begin(), all.end(), [&](const T& a, const T& b) { return before(a.id, b.id); });
  ListPage<T> page;
  for (auto& item : all) {
    if (!item.id.starts_with(query.prefix)) continue;
    if (!query.next_token.empty() && before(item.id, query.next_token)) continue;
    TRY(const bool wanted, filter ? filter->matches(item) : Result<bool>(true));
    if (!wanted) continue;
    if (query.per_page > 0 && page.items.size() == query.per_page) {
      page.next_token = item.id;
      break;
    }
    page.items.push_back(std::move(item));
  }
  return page;
}

}  // namespace core::server
