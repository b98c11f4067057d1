// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/native_books.h"

#include <algorithm>
#include <utility>

namespace agent::client::services {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kWholeEvery = 5min, kRetryAfter = 1s, kRetryAfterMax = 30s;

core::model::ServiceRegistration registration(const Instance& instance) {
  core::model::ServiceRegistration out;
  out.id = instance.id;
  out.service_name = instance.name;
  out.alloc_id = instance.alloc;
  out.tags = instance.tags;
  out.meta = instance.meta;
  out.address = instance.address;
  out.port = instance.port;
  return out;
}

}  // namespace

void NativeBooks::want(const core::AllocId& alloc, const std::vector<Instance>& instances,
                       std::set<std::string> kept) {
  std::set<std::string> now;
  for (const auto& instance : instances) {
    now.insert(instance.id);
    auto next = registration(instance);
    auto& known = wanted_[instance.id];
    if (known == next) continue;
    known = std::move(next);
    changed_.insert(instance.id);
  }
  std::erase_if(wanted_, [&](const auto& item) {
    if (item.second.alloc_id != alloc || now.contains(item.first) || kept.contains(item.first)) return false;
    changed_.insert(item.first);
    return true;
  });
  if (kept.empty())
    kept_.erase(alloc);
  else
    kept_[alloc] = std::move(kept);
}

std::optional<NativeBooks::Update> NativeBooks::next(core::Instant now) {
  if (now < not_before_) return std::nullopt;
  Update out;
  out.whole = now >= next_whole_ && kept_.empty();
  if (!out.whole && changed_.empty()) return std::nullopt;
  for (const auto& [id, service] : wanted_)
    if (out.whole || changed_.contains(id)) out.services.push_back(service);
  for (const auto& id : changed_)
    if (!out.whole && !wanted_.contains(id)) out.removed.push_back(id);
  changed_.clear();
  sent_ = out;
  return out;
}

void NativeBooks::answered(const core::Status& done, core::Instant now) {
  const auto sent = *std::exchange(sent_, std::nullopt);
  if (done.ok()) {
    failures_ = 0;
    not_before_ = core::Instant::min();
    if (sent.whole) next_whole_ = now + kWholeEvery;
    return;
  }
  for (const auto& service : sent.services) changed_.insert(service.id);
  changed_.insert(sent.removed.begin(), sent.removed.end());
  not_before_ = now + std::min<core::Duration>(kRetryAfter * ++failures_, kRetryAfterMax);
  next_whole_ = now;
}

}  // namespace agent::client::services
