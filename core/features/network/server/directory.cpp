// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/server/directory.h"

#include <algorithm>

#include "core/base/assert.h"
#include "core/base/limits/cluster_names.h"
#include "core/base/text/utf8.h"
#include "core/features/network/model/peer.h"
#include "core/model/names/job_rules.h"
#include "core/model/settings/epochs.h"

namespace core::server {
namespace {

constexpr std::size_t kRefusalTextBytes = 1024;

std::size_t services_in(const model::TaskGroup& group) {
  auto out = group.services.size();
  for (const auto& task : group.tasks) out += task.services.size();
  return out;
}

}  // namespace

void NameDirectory::rebuild(const model::StateView& view) {
  *this = NameDirectory(sizes_);
  epoch_ = model::Epochs::of(view).current();
  floor_ = index_ = view.index();
  active_ = view.record(model::kNetworkRecord) != nullptr;
  if (!active_) return;
  view.each_record(model::RecordKind::name_address, [&](const model::RecordPtr& record) {
    set_address(record->name, model::address_in(*record));
  });
  view.each_job([&](const model::JobPtr& job) { set_job(key(*job), job.get()); });
  view.each_node([&](const model::NodePtr& node) {
    view.each_brief_on(node->id, [&](const model::AllocBrief& one) {
      if (one.client_terminal()) return;
      const auto& alloc = one.read();
      set_member(alloc.id, model::member_of(alloc));
    });
  });
}

// Changes of one batch are not merged: a node may have seen, at another server, a state that a later change
// undoes.
bool NameDirectory::follow(const std::vector<model::Change>& changes, const model::StateView& view) {
  if (!active_ && view.record(model::kNetworkRecord) != nullptr) {
    rebuild(view);
    return true;
  }
  const auto before = last_change_;
  index_ = view.index();
  touched_.emplace();
  if (!active_) return false;
  for (const auto& change : changes) on(change.fact);
  while (removals_.size() > sizes_.removals) {
    const auto oldest = std::move(removals_.extract(removals_.begin()).value());
    floor_ = std::max(floor_, oldest.first);
    changes_.erase(oldest);
    entries_.erase(oldest.second);
  }
  return last_change_ != before;
}

void NameDirectory::on(const model::Fact& fact) {
  if (const auto* c = fact.get_if<model::AllocChanged>()) {
    if (!c->alloc->shared->networks.empty()) set_member(c->alloc->id, model::member_of(*c->alloc));
  } else if (const auto* gone = fact.get_if<model::AllocRemoved>()) {
    set_member(gone->alloc, std::nullopt);
  } else if (const auto* job = fact.get_if<model::JobChanged>()) {
    set_job(key(*job->job), job->job.get());
  } else if (const auto* purged = fact.get_if<model::JobRemoved>()) {
    set_job(purged->job, nullptr);
  } else if (const auto* put = fact.get_if<model::RecordChanged>()) {
    if (key(*put->record) == model::kNetworkRecord) touched_.reset();
    if (put->record->kind == model::RecordKind::name_address)
      set_address(put->record->name, model::address_in(*put->record));
  } else if (const auto* removed = fact.get_if<model::RecordRemoved>()) {
    if (removed->record->kind == model::RecordKind::name_address)
      set_address(removed->record->name, std::nullopt);
  }
}

// A stopped job keeps its addresses. The runs of a periodic or parameterized job are too many for that.
void NameDirectory::set_job(const model::JobKey& key, const model::Job* job) {
  const bool counts = job != nullptr && (job->parent_id.empty() || job->status != model::JobStatus::dead);
  auto keys = counts ? model::name_keys(*job) : std::vector<std::string>();
  for (const auto& one : keys) count(one, 1);
  if (const auto old = job_keys_.extract(key))
    for (const auto& one : old.mapped()) count(one, -1);
  if (!keys.empty()) job_keys_.emplace(key, std::move(keys));
}

void NameDirectory::set_member(const AllocId& alloc, std::optional<model::NetworkMember> member) {
  const auto name = "m" + alloc.text;
  const auto found = entries_.find(name);
  if (found == entries_.end() ? !member : found->second.member == member) return;
  if (member)
    for (const auto& one : member->names) count(one.key, 1);
  if (found != entries_.end() && found->second.member)
    for (const auto& one : found->second.member->names) count(one.key, -1);
  put(name, {index_, std::move(member)});
}

void NameDirectory::set_address(const std::string& key, std::optional<model::Ipv4> address) {
  if (address)
    addresses_[key] = *address;
  else
    addresses_.erase(key);
  publish(key);
}

void NameDirectory::count(const std::string& key, int change) {
  const auto uses = uses_[key] += change;
  ASSERT(uses >= 0);
  if (uses == 0) uses_.erase(key);
  if (uses == 0 || uses == change) publish(key);
}

void NameDirectory::publish(const std::string& key) {
  if (touched_) touched_->insert(key);
  const auto address = is_used(key) ? address_of(key) : std::nullopt;
  const auto found = entries_.find("k" + key);
  if (found == entries_.end() ? address.has_value() : found->second.address != address)
    put("k" + key, {index_, std::nullopt, address});
}

void NameDirectory::put(const std::string& name, Entry entry) {
  ASSERT(entry.changed == index_);
  auto& stored = entries_[name];
  changes_.erase({stored.changed, name});
  removals_.erase({stored.changed, name});
  stored = std::move(entry);
  changes_.emplace(index_, name);
  if (stored.removed()) removals_.emplace(index_, name);
  ASSERT(changes_.size() == entries_.size());  // since() finds each entry by its last change
  last_change_ = index_;
}

std::optional<model::Ipv4> NameDirectory::address_of(const std::string& key) const {
  const auto found = addresses_.find(key);
  return found == addresses_.end() ? std::nullopt : std::optional(found->second);
}

std::set<std::string> NameDirectory::all_keys() const {
  std::set<std::string> out;
  for (const auto& [key, uses] : uses_) out.insert(key);
  for (const auto& [key, address] : addresses_) out.insert(key);
  return out;
}

// Returns how much the entry counts toward the size of a page.
std::size_t NameDirectory::add(const std::string& name, const Entry& entry, model::NamesUpdate& out) {
  if (entry.member)
    out.members.push_back(*entry.member);
  else if (entry.address)
    out.addresses.emplace(name.substr(1), *entry.address);
  else if (name.starts_with('m'))
    out.ended.push_back({name.substr(1)});
  else
    out.released.push_back(name.substr(1));
  return 1 + (entry.member ? entry.member->names.size() : 0);
}

model::NamesUpdate NameDirectory::page(const model::NamesPlace& place) const {
  model::NamesUpdate out{{place.epoch, place.index}, place.after.empty()};
  std::size_t size = 0;
  for (auto at = entries_.upper_bound(place.after); at != entries_.end(); ++at) {
    if (!at->second.removed()) size += add(at->first, at->second, out);
    if (size < sizes_.page) continue;
    out.place.after = at->first;
    break;
  }
  return out;
}

std::optional<model::NamesUpdate> NameDirectory::since(const model::NamesPlace& place) const {
  if (!active_ || std::pair(epoch_, index_) < std::pair(place.epoch, place.index)) return std::nullopt;
  if (place.epoch != epoch_ || place.index == Index{} || place.index < floor_) return page({epoch_, index_});
  if (!place.after.empty()) return page(place);
  model::NamesUpdate out{{epoch_, index_}};
  std::size_t size = 0;
  for (auto at = changes_.lower_bound({Index{place.index.value + 1}, ""}); at != changes_.end(); ++at) {
    if (size >= sizes_.page) return page({epoch_, index_});
    size += add(at->second, entries_.at(at->second), out);
  }
  return size == 0 ? std::nullopt : std::optional(std::move(out));
}

void check_presence(model::TaskStates& reported, const model::Allocation& alloc,
                    const model::StateView& view) {
  for (auto& [name, task] : reported) {
    if (!task.network) continue;
    const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
    if (model::cluster_network_of(alloc) == nullptr || group->tasks.empty() ||
        name != group->tasks.front().name) {
      task.network.reset();
      continue;
    }
    auto& presence = *task.network;
    const auto peer = model::find_peer(view, alloc.node_id);
    const auto subnet = peer ? model::Ipv4Range::parse(peer->subnet) : std::nullopt;
    const auto address = model::ipv4_from_text(presence.address);
    if (!subnet || !address || !subnet->contains(*address) || *address <= model::node_address(*subnet))
      presence.address.clear();
    std::erase_if(presence.services, [](const std::string& one) { return !model::is_cluster_name(one); });
    presence.services.resize(std::min(presence.services.size(), services_in(*group)));
    presence.refusals.resize(std::min(presence.refusals.size(), limits::kRefusalsKeptMax));
    for (auto& refusal : presence.refusals) {
      refusal.text = utf8::repaired(refusal.text.substr(0, kRefusalTextBytes));
      if (!model::ipv4_from_text(refusal.from)) refusal.from.clear();
    }
  }
}

}  // namespace core::server
