// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/catalog_syncer.h"

#include <algorithm>
#include <utility>

namespace core::client::services {
namespace {

constexpr Duration kWholeEvery = 5min;

model::ServiceRegistration registration(const Instance& instance) {
  model::ServiceRegistration out;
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

void CatalogSyncer::set_wanted(const AllocId& alloc, const std::vector<Instance>& instances,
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
  // The task of an earlier agent was not found again. The complete list may wait long for other tasks.
  for (const auto& id : kept_[alloc])
    if (!now.contains(id) && !kept.contains(id)) changed_.insert(id);
  kept_[alloc] = std::move(kept);
  if (kept_[alloc].empty()) kept_.erase(alloc);
}

std::optional<CatalogSyncer::Update> CatalogSyncer::next(Instant now) {
  if (now < not_before_) return std::nullopt;
  Update out;
  out.whole = now >= next_whole_ && kept_.empty();
  if (!out.whole && changed_.empty()) return std::nullopt;
  for (const auto& [id, service] : wanted_)
    if (out.whole || changed_.contains(id)) out.services.push_back(service);
  for (const auto& id : changed_)
    if (!out.whole && !wanted_.contains(id)) out.removed.push_back(id);
  changed_.clear();
  if (out.whole) next_whole_ = now + kWholeEvery;
  sent_ = out;
  return out;
}

void CatalogSyncer::on_answered(const Status& done, Instant now) {
  const auto sent = *std::exchange(sent_, std::nullopt);
  if (done.ok()) {
    retry_.reset();
    not_before_ = Instant::min();
    return;
  }
  for (const auto& service : sent.services) changed_.insert(service.id);
  changed_.insert(sent.removed.begin(), sent.removed.end());
  not_before_ = now + retry_.next();
  next_whole_ = now;
}

}  // namespace core::client::services
