// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/server/name_addresses.h"

#include "core/base/assert.h"
#include "core/features/network/model/cluster_network.h"

namespace core::server {
namespace {

constexpr Duration kUnusedAddressStays = 1h;
constexpr std::size_t kAddressesPerEvent = 512;

}  // namespace

// Addresses that this leader has proposed stay reserved, because the proposal may still be applied.
void NameAddresses::rebuild(const NameDirectory& directory, const model::StateView& view, Instant now) {
  const auto range = model::ClusterNetwork::of(view).active_range();
  range_ = range ? std::optional(model::service_range(*range)) : std::nullopt;
  for (const auto& key : directory.all_keys()) look_at(key, directory, now);
}

void NameAddresses::follow(const NameDirectory& directory, const model::StateView& view, Instant now) {
  if (!directory.touched()) return rebuild(directory, view, now);
  for (const auto& key : *directory.touched()) look_at(key, directory, now);
}

void NameAddresses::look_at(const std::string& key, const NameDirectory& directory, Instant now) {
  const auto stored = directory.address_of(key);
  const bool valid = stored && range_ && range_->contains(*stored);
  if (const auto held = held_.find(key);
      held != held_.end() && (valid ? held->second.address != *stored : held->second.stored))
    release(key, now);
  if (valid) {
    held_[key] = {*stored, true};
    taken_.insert(*stored);
  }
  const bool scarce = range_ && taken_.size() > range_->size() / 2;
  if (!range_ || (valid && directory.is_used(key)))
    agenda.erase(key);
  else
    agenda.set(key, valid && !scarce ? now + kUnusedAddressStays : now);
}

void NameAddresses::release(const std::string& key, Instant now) {
  ASSERT(held_.contains(key));
  taken_.erase(held_.extract(key).mapped().address);
  for (const auto& waiting : std::exchange(starved_, {})) agenda.set(waiting, now);
}

// The first and the last address of the range are left out.
std::optional<model::Ipv4> NameAddresses::choose(const std::string& key) const {
  ASSERT(range_);
  const auto usable = range_->size() - 2;
  if (taken_.size() >= usable) return std::nullopt;
  for (auto offset = checksum(ByteView(key)) % usable;; offset = (offset + 1) % usable)
    if (const auto address = static_cast<model::Ipv4>(range_->first + 1 + offset); !taken_.contains(address))
      return address;
}

model::RecordsChanged NameAddresses::advance(const NameDirectory& directory, Instant now) {
  model::RecordsChanged out;
  for (const auto& key : agenda.take_due(now)) {
    if (!range_) continue;
    if (out.records.size() + out.removed.size() >= kAddressesPerEvent) {
      agenda.set(key, now + 1ms);
      continue;
    }
    starved_.erase(key);
    auto held = held_.find(key);
    if (held != held_.end() && !range_->contains(held->second.address)) {
      release(key, now);
      held = held_.end();
    }
    if (held != held_.end() && !held->second.stored) {
      out.records.push_back(model::address_record(key, held->second.address));
    } else if (!directory.is_used(key)) {
      if (!directory.address_of(key)) continue;
      out.removed.push_back({model::RecordKind::name_address, key});
    } else if (held != held_.end()) {
      continue;
    } else if (const auto address = choose(key)) {
      held_[key] = {*address, false};
      taken_.insert(*address);
      out.records.push_back(model::address_record(key, *address));
    } else {
      starved_.insert(key);
      continue;
    }
    agenda.await_outcome(key);
  }
  return out;
}

}  // namespace core::server
