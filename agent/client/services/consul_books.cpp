// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/consul_books.h"

#include <algorithm>
#include <utility>

#include "agent/client/services/mesh.h"

namespace agent::client::services {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kLookEvery = 30s, kAfterFailure = 1s;
constexpr const char* kPrefix = "_nomad-task-";

// Consul registers a proxy together with its service, and removes it with it.
std::string without_proxy(const std::string& id) {
  return id.ends_with(kProxySuffix) ? id.substr(0, id.size() - kProxySuffix.size()) : id;
}

}  // namespace

void ConsulBooks::want(const core::AllocId& alloc, std::vector<Instance> instances,
                       std::set<std::string> kept) {
  std::set<std::string> now;
  for (auto& instance : instances) {
    const auto id = instance.id;
    now.insert(id);
    to_drop_.erase(id);
    auto body = encode_instance(instance, node_);
    auto& entry = wanted_[id];
    if (entry.body != body) to_put_.insert(id);
    entry.body = std::move(body);
    entry.instance = std::move(instance);
  }
  std::erase_if(wanted_, [&](const auto& item) {
    const auto& [id, entry] = item;
    if (entry.instance.alloc != alloc || now.contains(id) || kept.contains(id)) return false;
    to_put_.erase(id);
    if (found_) to_drop_.insert(id);  // otherwise the first read finds it
    return true;
  });
  if (kept.empty())
    kept_.erase(alloc);
  else
    kept_[alloc] = std::move(kept);
}

std::optional<ConsulBooks::Request> ConsulBooks::next(core::Instant now) {
  if (now >= next_) return Look{};
  if (looking_due_) return std::nullopt;
  if (!to_drop_.empty()) return Drop{*to_drop_.begin()};
  if (to_put_.empty()) return std::nullopt;
  const auto& id = *to_put_.begin();
  return Put{id, wanted_.at(id).body};
}

bool ConsulBooks::ours(const std::string& id, const InConsul& there) const {
  const auto owner = there.meta.find(kNodeKey);
  return id.starts_with(kPrefix) && owner != there.meta.end() && owner->second == node_.text;
}

bool ConsulBooks::has_checks(const Instance& instance, const ChecksInConsul& checks) const {
  const auto there = static_cast<std::size_t>(std::count_if(
      checks.begin(), checks.end(), [&](const auto& item) { return item.second.service == instance.id; }));
  return there == instance.checks.size() &&
         std::all_of(instance.checks.begin(), instance.checks.end(),
                     [&](const Check& check) { return checks.contains(check.id); });
}

void ConsulBooks::saw(const ChecksInConsul& checks, core::Instant now) {
  const bool lost = std::any_of(wanted_.begin(), wanted_.end(), [&](const auto& item) {
    const bool registered = !to_put_.contains(item.first) && item.second.told.empty();
    return registered && !has_checks(item.second.instance, checks);
  });
  if (lost) next_ = std::min(next_, now);
}

void ConsulBooks::looked(const core::Result<AllInConsul>& there, const core::Result<ChecksInConsul>& checks,
                         core::Instant now) {
  if (!there.ok() || !checks.ok()) {
    const auto& error = there.ok() ? checks.error() : there.error();
    for (auto& [id, entry] : wanted_)
      if (to_put_.contains(id)) complain(entry, error);
    return failed(now);
  }
  for (const auto& [id, entry] : wanted_) {
    const auto found = there->find(id);
    const bool fine = found != there->end() && same(entry.instance, node_, found->second) &&
                      has_checks(entry.instance, *checks);
    if (!fine)
      to_put_.insert(id);
    else if (!found_)
      to_put_.erase(id);  // an earlier agent has registered it
  }
  for (const auto& [id, service] : *there) {
    const auto whose = without_proxy(id);
    const bool kept = std::any_of(kept_.begin(), kept_.end(),
                                  [&whose](const auto& item) { return item.second.contains(whose); });
    if (ours(id, service) && !wanted_.contains(whose) && !kept) to_drop_.insert(id);
  }
  std::erase_if(to_drop_, [&](const std::string& id) { return !there->contains(id); });
  succeeded(now);
}

void ConsulBooks::put(const Put& what, const core::Status& done, core::Instant now) {
  const auto entry = wanted_.find(what.id);
  if (entry == wanted_.end() || entry->second.body != what.body) return;  // the service has changed meanwhile
  if (done.ok()) {
    to_put_.erase(what.id);
    entry->second.told.clear();
    return;
  }
  complain(entry->second, done.error());
  // If Consul refuses a service, it is tried again after the next read; the others continue.
  if (done.error().code == core::Errc::invalid || done.error().code == core::Errc::denied)
    to_put_.erase(what.id);
  else
    failed(now);
}

void ConsulBooks::dropped(const Drop& what, const core::Status& done, core::Instant now) {
  if (done.ok() || done.error().code == core::Errc::not_found)
    to_drop_.erase(what.id);
  else
    failed(now);
}

void ConsulBooks::complain(Entry& entry, const core::Error& error) {
  if (std::exchange(entry.told, error.detail) == error.detail) return;
  complaints_.push_back({entry.instance.alloc,
                         {entry.instance.task, "Service " + core::quoted(entry.instance.name) +
                                                   " is not registered in Consul: " + error.detail}});
}

void ConsulBooks::succeeded(core::Instant now) {
  found_ = true;
  failures_ = 0;
  looking_due_ = false;
  next_ = now + kLookEvery;
}

void ConsulBooks::failed(core::Instant now) {
  ++failures_;
  looking_due_ = true;
  next_ = now + std::min<core::Duration>(kAfterFailure * failures_, kLookEvery);
}

}  // namespace agent::client::services
