// SPDX-License-Identifier: MPL-2.0
#include "core/server/load/shares.h"

#include <algorithm>
#include <charconv>

#include "core/base/digests/digest.h"
#include "core/base/limits/load.h"

namespace core::server {
namespace {

constexpr Duration kSharesHalveEvery = 10s;
constexpr std::int64_t kUsualPriority = 50;

}  // namespace

CallerId caller_id(std::string_view token, std::string_view address) {
  const auto name = token.empty() ? address : token;
  return name.empty() ? 0 : checksum(name);
}

void Shares::add(CallerId caller, Instant now) {
  if (now >= halve_at_) {
    halve_at_ = now + kSharesHalveEvery;
    total_ = 0;
    for (auto& [one, count] : counts_) total_ += count /= 2;
    std::erase_if(counts_, [](const auto& one) { return one.second == 0; });
  }
  if (counts_.size() >= limits::kCallersWithShareMax && !counts_.contains(caller)) return;
  ++counts_[caller];
  ++total_;
}

bool Shares::is_small(CallerId caller) const {
  const auto own = counts_.find(caller);
  if (own == counts_.end()) return total_ > 0 && counts_.size() < limits::kCallersWithShareMax;
  return 2 * own->second * counts_.size() < total_;
}

void RecentRefusals::add(CallerId caller, std::int64_t priority, Instant now) {
  if (refusals_.size() >= limits::kCallersWithShareMax)
    std::erase_if(refusals_, [&](const auto& one) { return now >= one.second.until; });
  if (refusals_.size() < limits::kCallersWithShareMax || refusals_.contains(caller))
    refusals_[caller] = {now + limits::kRefusalHolds, priority};
}

bool RecentRefusals::covers(CallerId caller, std::int64_t priority, Instant now) const {
  const auto found = refusals_.find(caller);
  return found != refusals_.end() && now < found->second.until && priority <= found->second.priority;
}

std::int64_t stated_priority(std::string_view request) {
  constexpr std::string_view kMember = "\"Priority\"";
  std::int64_t priority = 0;
  if (const auto at = request.find(kMember); at != request.npos) {
    request.remove_prefix(
        std::min(request.find_first_not_of(": \t\r\n", at + kMember.size()), request.size()));
    std::from_chars(request.data(), request.data() + request.size(), priority);
  }
  return priority > 0 ? priority : kUsualPriority;
}

}  // namespace core::server
