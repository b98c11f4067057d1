// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/consul_syncer.h"

#include <algorithm>
#include <utility>

#include "core/client/services/mesh.h"

namespace core::client::services {
namespace {

constexpr Duration kReadInterval = 30s;

// Consul registers a proxy together with its service, and removes it with it.
std::string without_proxy(const std::string& id) {
  return id.ends_with(kProxySuffix) ? id.substr(0, id.size() - kProxySuffix.size()) : id;
}

bool has_its_checks(const Instance& instance, const ChecksInConsul& checks) {
  const auto count = static_cast<std::size_t>(std::count_if(
      checks.begin(), checks.end(), [&](const auto& check) { return check.second.service == instance.id; }));
  return count == instance.checks.size() &&
         std::all_of(instance.checks.begin(), instance.checks.end(),
                     [&](const Check& check) { return checks.contains(check.id); });
}

}  // namespace

void ConsulSyncer::set_wanted(const AllocId& alloc, std::vector<Instance> instances,
                              std::set<std::string> kept) {
  auto current = kept;
  for (auto& instance : instances) {
    const auto id = instance.id;
    current.insert(id);
    to_deregister_.erase(id);
    auto body = encode_instance(instance, node_);
    auto& entry = wanted_[id];
    if (entry.body != body) to_register_[id] = {};
    entry.body = std::move(body);
    entry.instance = std::move(instance);
  }
  std::erase_if(wanted_, [&](const auto& item) {
    const auto& [id, entry] = item;
    if (entry.instance.alloc != alloc || current.contains(id)) return false;
    to_register_.erase(id);
    if (found_) to_deregister_.try_emplace(id);  // otherwise the first Read finds it
    return true;
  });
  // The task of an earlier agent was not found again.
  for (const auto& id : std::exchange(kept_[alloc], std::move(kept)))
    if (found_ && !current.contains(id)) to_deregister_.try_emplace(id);
  if (kept_[alloc].empty()) kept_.erase(alloc);
}

std::optional<ConsulSyncer::Request> ConsulSyncer::next(Instant now) const {
  if (now >= read_at_) return Read{};
  if (!found_ || read_retry_.failures() > 0) return std::nullopt;
  for (const auto& [id, attempt] : to_deregister_)
    if (attempt.not_before <= now) return Deregister{id};
  for (const auto& [id, attempt] : to_register_)
    if (attempt.not_before <= now) {
      const auto& [instance, body, last_error] = wanted_.at(id);
      return Register{id, body, instance.alloc, instance.task, instance.name};
    }
  return std::nullopt;
}

Instant ConsulSyncer::next_deadline() const {
  auto next = read_at_;
  if (!found_ || read_retry_.failures() > 0) return next;
  for (const auto* attempts : {&to_deregister_, &to_register_})
    for (const auto& [id, attempt] : *attempts) next = std::min(next, attempt.not_before);
  return next;
}

bool ConsulSyncer::owns(const std::string& id, const InConsul& service) const {
  const auto owner = service.meta.find(kNodeKey);
  return id.starts_with("_nomad-task-") && owner != service.meta.end() && owner->second == node_.text;
}

bool ConsulSyncer::refuses(const AllocId& alloc) const {
  return std::any_of(to_register_.begin(), to_register_.end(), [&](const auto& item) {
    return item.second.retry.failures() > 0 && wanted_.at(item.first).instance.alloc == alloc;
  });
}

void ConsulSyncer::on_checks(const ChecksInConsul& checks, Instant now) {
  const bool lost = std::any_of(wanted_.begin(), wanted_.end(), [&](const auto& item) {
    return !to_register_.contains(item.first) && !has_its_checks(item.second.instance, checks);
  });
  if (lost) read_at_ = std::min(read_at_, now);
}

void ConsulSyncer::on_read(const Result<AllInConsul>& services, const Result<ChecksInConsul>& checks,
                           Instant now) {
  if (!services.ok() || !checks.ok()) {
    for (const auto& [id, attempt] : to_register_)
      report(wanted_.at(id), services.ok() ? checks.error() : services.error());
    read_at_ = now + read_retry_.next();
    return;
  }
  for (const auto& [id, entry] : wanted_) {
    const auto found = services->find(id);
    if (found == services->end() || !same(entry.instance, node_, found->second) ||
        !has_its_checks(entry.instance, *checks))
      to_register_.try_emplace(id);
    else if (!found_)
      to_register_.erase(id);  // an earlier agent has registered it
  }
  for (const auto& [id, service] : *services) {
    const auto main = without_proxy(id);
    const bool kept = std::any_of(kept_.begin(), kept_.end(),
                                  [&main](const auto& item) { return item.second.contains(main); });
    if (owns(id, service) && !wanted_.contains(main) && !kept) to_deregister_.try_emplace(id);
  }
  std::erase_if(to_deregister_, [&](const auto& item) { return !services->contains(item.first); });
  found_ = true;
  read_retry_.reset();
  read_at_ = now + kReadInterval;
}

// Consul answers some faulty services with status 500, so no error says that Consul itself is away.
void ConsulSyncer::on_registered(const Register& request, const Status& status, Instant now) {
  const auto entry = wanted_.find(request.id);
  if (entry == wanted_.end() || entry->second.body != request.body)
    return;  // the service has changed meanwhile
  if (status.ok()) {
    to_register_.erase(request.id);
    entry->second.last_error.clear();
    return;
  }
  report(entry->second, status.error());
  auto& attempt = to_register_[request.id];
  attempt.not_before = now + attempt.retry.next();
  // Consul may have been restarted, and have lost the other services too.
  if (attempt.retry.failures() == 1) read_at_ = std::min(read_at_, attempt.not_before);
}

void ConsulSyncer::on_deregistered(const Deregister& request, const Status& status, Instant now) {
  const auto attempt = to_deregister_.find(request.id);
  if (attempt == to_deregister_.end()) return;
  if (status.ok() || status.error().code == Errc::not_found) {
    to_deregister_.erase(attempt);
    return;
  }
  attempt->second.not_before = now + attempt->second.retry.next();
}

void ConsulSyncer::report(Entry& entry, const Error& error) {
  if (std::exchange(entry.last_error, error.detail) == error.detail) return;
  errors_.push_back({entry.instance.alloc,
                     {entry.instance.task, "Service " + quoted(entry.instance.name) +
                                               " is not registered in Consul: " + error.detail}});
}

}  // namespace core::client::services
