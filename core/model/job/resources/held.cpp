// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/resources/held.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace core::model {
namespace {

Error no_core_list(std::string_view text) {
  return Error{Errc::invalid,
               "\"" + std::string(text) + "\" is not a list of processor cores like \"0-3,7\""};
}

Result<CoreSet::Core> core_of(std::string_view text, std::string_view whole) {
  const auto number = parse_integer<std::int64_t>(text);
  if (!number || *number < 0 || *number >= limits::kNodeCoresMax) return no_core_list(whole);
  return static_cast<CoreSet::Core>(*number);
}

}  // namespace

CoreSet::CoreSet(std::vector<Core> cores) : cores_(std::move(cores)) {
  std::sort(cores_.begin(), cores_.end());
  cores_.erase(std::unique(cores_.begin(), cores_.end()), cores_.end());
}

Result<CoreSet> CoreSet::parse(std::string_view text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.remove_suffix(1);
  std::vector<Core> cores;
  for (auto rest = text; !rest.empty();) {
    auto span = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), span.size() + 1));
    while (!span.empty() && span.front() == ' ') span.remove_prefix(1);
    while (!span.empty() && span.back() == ' ') span.remove_suffix(1);
    const auto dash = span.find('-');
    TRY(const auto first, core_of(span.substr(0, dash), text));
    auto last = first;
    if (dash != std::string_view::npos) {
      TRY(last, core_of(span.substr(dash + 1), text));
    }
    if (last < first) return no_core_list(text);
    if (cores.size() + static_cast<std::size_t>(last - first) >= limits::kNodeCoresMax)
      return no_core_list(text);
    for (int core = first; core <= last; ++core) cores.push_back(static_cast<Core>(core));
  }
  return CoreSet(std::move(cores));
}

bool CoreSet::contains(Core core) const { return std::binary_search(cores_.begin(), cores_.end(), core); }

bool CoreSet::meets(const CoreSet& other) const {
  return std::any_of(cores_.begin(), cores_.end(), [&](Core core) { return other.contains(core); });
}

CoreSet CoreSet::with(const CoreSet& other) const {
  CoreSet out;
  std::set_union(cores_.begin(), cores_.end(), other.cores_.begin(), other.cores_.end(),
                 std::back_inserter(out.cores_));
  return out;
}

CoreSet CoreSet::without(const CoreSet& other) const {
  CoreSet out;
  std::set_difference(cores_.begin(), cores_.end(), other.cores_.begin(), other.cores_.end(),
                      std::back_inserter(out.cores_));
  return out;
}

std::string CoreSet::text() const {
  std::string out;
  for (std::size_t i = 0; i < cores_.size();) {
    const auto first = cores_[i];
    auto last = first;
    for (++i; i < cores_.size() && cores_[i] == last + 1; ++i) last = cores_[i];
    if (!out.empty()) out += ',';
    out += std::to_string(first);
    if (last > first) out += '-' + std::to_string(last);
  }
  return out;
}

Status decode(json::Value v, CoreSet& out) {
  std::string text;
  TRY(core::decode(v, text));
  TRY(out, CoreSet::parse(text));
  return Unit{};
}

}  // namespace core::model
