// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/ended_allocs.h"

#include <set>
#include <utility>

#include "core/model/alloc/hand_over.h"
#include "core/model/cluster/alloc_record.h"

namespace core::model {
namespace {

std::uint32_t hash_of_eval(const EvalId& eval) {
  return static_cast<std::uint32_t>(std::hash<std::string>{}(eval.text));
}

IdKey key_of_entry(const EndedEntry& entry) { return {entry.id, std::nullopt}; }

AllocId id_of_entry(const EndedEntry& entry) {
  AllocId out;
  write_text(entry.id, out.text);
  return out;
}

template <class Owners, class Visit>
void each_owner_named(const Owners& owners, std::string_view name, Visit&& visit) {
  owners.scan({name, 0}, [&](const auto& owner) {
    if (owner->name != name) return false;
    visit(owner);
    return true;
  });
}

}  // namespace

// ---- reading ---------------------------------------------------------------------------------

class EndedAllocs::View::Brief final : public AllocBrief {
 public:
  Brief(const View& view, const EndedEntry& entry, const EndedOwner* version = nullptr)
      : view_(view), entry_(entry), version_(version) {
    desired_status = entry.desired_status;
    client_status = entry.client_status;
    create_index = entry.create_index;
    modify_index = entry.modify_index;
    alloc_modify_index = entry.alloc_modify_index;
    create_time = entry.create_time;
    may_keep_data = entry.may_keep_data;
  }
  AllocId id() const override { return id_of_entry(entry_); }
  void write_name(std::string& out) const override {
    if (version_ == nullptr || entry_.group == EndedEntry::kNameOnDisk) return AllocBrief::write_name(out);
    write_derived_name(version_->name, version_->job->groups[entry_.group].name, entry_.name_index, out);
  }
  AllocPtr make() const override {
    if (!read_) read_ = view_.read(entry_);
    return read_;
  }
  const Allocation& read() const override { return *make(); }

 private:
  const View& view_;
  const EndedEntry& entry_;
  const EndedOwner* version_;  // null: not at hand
  mutable AllocPtr read_;
};

EndedLink EndedAllocs::link_of(const EndedEntry& entry, Link kind) {
  const auto owner = kind == kByVersion ? entry.version : kind == kByEval ? entry.eval : 0;
  return {owner, key_of_entry(entry).head(), entry.node};
}

void EndedAllocs::View::each_linked(Link kind, const EndedLink& link, const VisitEntry& visit) const {
  entries_.scan({link.node, {std::uint64_t{link.id_head} << 32, 0}}, [&](const EndedEntry& entry) {
    const auto own = link_of(entry, kind);
    if (own.key() == link.key()) visit(entry);
    return own.node == link.node && own.id_head == link.id_head;
  });
}

void EndedAllocs::View::each_owned(Link kind, std::uint32_t owner, const VisitEntry& visit) const {
  links_[kind].scan({owner, 0, 0}, [&](const EndedLink& link) {
    if (link.owner == owner) each_linked(kind, link, visit);
    return link.owner == owner;
  });
}

std::shared_ptr<const EndedEntry> EndedAllocs::View::find(const IdKey& id) const {
  std::shared_ptr<const EndedEntry> out;
  if (id.odd) return out;
  links_[kById].scan({0, id.head(), 0}, [&](const EndedLink& link) {
    if (link.id_head != id.head()) return false;
    out = entries_.find({link.node, id.binary});
    return !out;
  });
  return out;
}

std::optional<EndedEntry> EndedAllocs::View::first_from(const IdKey& id, bool behind) const {
  std::optional<EndedEntry> out;
  links_[kById].scan({0, id.head(), 0}, [&](const EndedLink& link) {
    if (out && link.id_head != key_of_entry(*out).head()) return false;
    each_linked(kById, link, [&](const EndedEntry& entry) {
      const auto order = key_of_entry(entry) <=> id;
      if ((behind ? order > 0 : order >= 0) && (!out || entry.id < out->id)) out = entry;
    });
    return true;
  });
  return out;
}

AllocPtr EndedAllocs::View::handed(const BinaryId& id) const {
  const std::lock_guard lock(disk_->mutex_of(0));
  const auto found = handed_.find(id);
  return found == handed_.end() ? nullptr : found->second;
}

// The first stays: the allocation may have come back to the disk in another state since.
void EndedAllocs::View::hand(const BinaryId& id, const AllocPtr& alloc) const {
  const std::lock_guard lock(disk_->mutex_of(0));
  handed_.try_emplace(id, alloc);
}

// The disk may be ahead of the view, so after the read it looks again whether the allocation was handed over.
AllocPtr EndedAllocs::View::read(const EndedEntry& entry) const {
  if (auto alloc = handed(entry.id)) return alloc;
  const auto id = id_of_entry(entry);
  auto row = disk_->read(id);
  if (auto alloc = handed(entry.id)) return alloc;
  if (row.ok())
    each_owner_named(versions_, row->job_id.text, [&](const auto& version) {
      if (version->serial == entry.version) row->job = version->job;
    });
  if (row.ok() && row->job && row->modify_index == entry.modify_index)
    return std::make_shared<Allocation>(std::move(*row));
  disk_->give_up(id, row.ok() ? Error{Errc::corrupt, "its row is of another index or job"} : row.error());
  UNREACHABLE();
}

void EndedAllocs::View::each_on(const NodeId& node, const VisitBrief& visit) const {
  each_owner_named(nodes_, node.text, [&](const auto& owner) {
    entries_.scan({owner->serial, {}}, [&](const EndedEntry& entry) {
      if (entry.node == owner->serial) visit(Brief(*this, entry));
      return entry.node == owner->serial;
    });
  });
}

void EndedAllocs::View::each_of(const JobKey& job, const VisitBrief& visit) const {
  each_owner_named(versions_, job.id.text, [&](const auto& version) {
    if (version->ns == job.ns)
      each_owned(kByVersion, version->serial,
                 [&](const EndedEntry& entry) { visit(Brief(*this, entry, version.get())); });
  });
}

void EndedAllocs::View::each_of(const EvalId& eval, const VisitBrief& visit) const {
  each_owned(kByEval, hash_of_eval(eval), [&](const EndedEntry& entry) {
    if (const Brief brief(*this, entry); brief.read().eval_id == eval) visit(brief);
  });
}

// ---- writing ---------------------------------------------------------------------------------

bool EndedAllocs::accepts(const Allocation& alloc) const {
  if (!alloc.client_terminal() || !alloc.job || disk_migrates(alloc) || !to_binary(alloc.id.text))
    return false;
  std::size_t of_job = 0;
  each_owner_named(versions_.now(), alloc.job_id.text, [&](const auto& version) {
    if (version->ns == alloc.ns) of_job += version->members;
  });
  return of_job < kOfJobMax;
}

EndedAllocs::View EndedAllocs::now() const {
  View out;
  out.disk_ = disk_;
  out.entries_ = entries_.now();
  for (std::size_t kind = 0; kind < kLinks; ++kind) out.links_[kind] = links_[kind].now();
  out.nodes_ = nodes_.now();
  out.versions_ = versions_.now();
  return out;
}

std::shared_ptr<const EndedAllocs::View> EndedAllocs::snapshot() {
  if (newest_) return newest_;
  const auto view = std::make_shared<View>();
  view->disk_ = disk_;
  view->entries_ = entries_.snapshot();
  for (std::size_t kind = 0; kind < kLinks; ++kind) view->links_[kind] = links_[kind].snapshot();
  view->nodes_ = nodes_.snapshot();
  view->versions_ = versions_.snapshot();
  std::erase_if(views_, [](const auto& one) { return one.expired(); });
  views_.push_back(view);
  return newest_ = view;
}

std::uint32_t EndedAllocs::join(Owners& owners, const std::string& name, const std::string& ns,
                                const JobPtr& job) {
  std::shared_ptr<const EndedOwner> found;
  each_owner_named(owners.now(), name, [&](const auto& owner) {
    if (owner->job == job && owner->ns == ns) found = owner;
  });
  if (!found) {
    ASSERT(serial_ < ~0U);
    found = std::make_shared<const EndedOwner>(EndedOwner{name, ns, job, ++serial_});
    owners.put(found);
  }
  ++found->members;
  return found->serial;
}

void EndedAllocs::leave(Owners& owners, const std::string& name, std::uint32_t serial) {
  if (--owners.now().find({name, serial})->members == 0) owners.erase({name, serial});
}

EndedEntry EndedAllocs::entry_of(const Allocation& alloc) {
  newest_.reset();
  const auto& groups = alloc.job->groups;
  const auto group = std::ranges::find(groups, alloc.task_group, &TaskGroup::name) - groups.begin();
  const auto index = derived_index(alloc).value_or(UINT32_MAX);
  const bool fits = group < std::ssize(groups) && group < EndedEntry::kNameOnDisk && index <= UINT16_MAX;
  EndedEntry out{.id = to_binary(alloc.id.text).value(),
                 .node = join(nodes_, alloc.node_id.text, {}, nullptr),
                 .version = join(versions_, alloc.job_id.text, alloc.ns, alloc.job),
                 .eval = hash_of_eval(alloc.eval_id),
                 .replaced = !alloc.next_allocation->empty(),
                 .may_keep_data = false,
                 .group = fits ? static_cast<std::uint8_t>(group) : EndedEntry::kNameOnDisk,
                 .name_index = static_cast<std::uint16_t>(index),
                 .create_index = alloc.create_index,
                 .modify_index = alloc.modify_index,
                 .alloc_modify_index = alloc.alloc_modify_index,
                 .create_time = alloc.create_time};
  out.desired_status = alloc.desired_status;
  out.client_status = alloc.client_status;
  return out;
}

void EndedAllocs::add(const Allocation& alloc, bool job_migrates) {
  auto entry = entry_of(alloc);
  entry.may_keep_data = entry.replaced && job_migrates;
  entries_.insert(entry);
  for (const auto kind : {kById, kByVersion, kByEval}) links_[kind].insert(link_of(entry, kind));
}

void EndedAllocs::load(const Allocation& alloc) { loaded_.push_back(entry_of(alloc)); }

void EndedAllocs::fill(const std::function<bool(const JobKey&)>& migrates,
                       const Cluster::Together& together) {
  auto all = std::exchange(loaded_, {});
  std::set<std::uint32_t> migrating;
  versions_.now().each([&](const auto& version) {
    if (migrates({version->ns, {version->name}})) migrating.insert(version->serial);
  });
  std::array<std::vector<EndedLink>, kLinks> links;
  for (auto& of_kind : links) of_kind.reserve(all.size());
  for (auto& entry : all) {
    entry.may_keep_data = entry.replaced && migrating.contains(entry.version);
    for (const auto kind : {kById, kByVersion, kByEval}) links[kind].push_back(link_of(entry, kind));
  }
  std::vector<std::function<void()>> works{[&] { entries_.fill(std::move(all)); }};
  for (std::size_t kind = 0; kind < kLinks; ++kind)
    works.emplace_back([&, kind] { links_[kind].fill(std::move(links[kind])); });
  together(works);
  newest_.reset();
}

void EndedAllocs::hand_to_views(const EndedEntry& entry, const AllocPtr& alloc) {
  for (const auto& one : views_)
    if (const auto view = one.lock(); view && view->find(key_of_entry(entry))) view->hand(entry.id, alloc);
}

AllocPtr EndedAllocs::take(const AllocId& id) {
  const auto entry = empty() ? nullptr : now().find(IdKey::of(id.text));
  if (!entry) return nullptr;
  newest_.reset();
  auto alloc = now().read(*entry);
  hand_to_views(*entry, alloc);
  entries_.erase(entry->key());
  for (const auto kind : {kById, kByVersion, kByEval}) {
    const auto link = link_of(*entry, kind);
    bool shared = false;
    now().each_linked(kind, link, [&](const EndedEntry&) { shared = true; });
    if (!shared) links_[kind].erase(link.key());
  }
  leave(nodes_, alloc->node_id.text, entry->node);
  leave(versions_, alloc->job_id.text, entry->version);
  return alloc;
}

std::vector<AllocId> EndedAllocs::ids_of(const JobKey& job) const {
  std::vector<AllocId> out;
  if (!empty()) now().each_of(job, [&](const AllocBrief& alloc) { out.push_back(alloc.id()); });
  return out;
}

void EndedAllocs::recall() {
  const auto view = snapshot();
  view->entries_.scan({}, [&](const EndedEntry& entry) {
    hand_to_views(entry, view->read(entry));
    return true;
  });
}

}  // namespace core::model
