// SPDX-License-Identifier: MPL-2.0
#include "store/state/apply/draft.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"
#include "core/model/alloc/deployed.h"
#include "core/server/stored_records.h"
#include "store/state/apply/marks.h"
#include "store/state/apply/summary.h"

namespace store::state {

void Draft::begin_entry(const raft::Entry& entry) {
  named_ = entry.request.set();
  auto& position = books_.position;
  position.applied = entry.id;
  index_ = position.index();
  time_ = entry.time;
  position.digest = entry.digest;
  position.time = entry.time;
  if (books_.times.witness(index_, time_)) dirty_.time_steps.push_back({index_, time_});
  forget_requests();
}

void Draft::end_entry() {
  count_deployments();
  for (const auto& [key, book] : std::exchange(touched_, {})) {
    if (const auto current = job(key))
      put_status(*current, derive_status(*current, *book));
    else if (book->empty())
      books_.jobs.erase(key);
  }
}

model::NodePtr Draft::node(const core::NodeId& id) const {
  return find(dirty_.nodes, id, [&] { return before_.node(id); });
}
model::JobPtr Draft::job(const model::JobKey& key) const {
  return find(dirty_.jobs, key, [&] { return before_.job(key); });
}
model::EvalPtr Draft::eval(const core::EvalId& id) const {
  return find(dirty_.evals, id, [&] { return before_.eval(id); });
}
model::AllocPtr Draft::alloc(const core::AllocId& id) const {
  return find(dirty_.allocs, id, [&] { return before_.alloc(id); });
}

model::RequestPtr Draft::request(const core::RequestId& id) const {
  const auto at = dirty_.requests.find(id);
  return at == dirty_.requests.end() ? before_.request(id) : at->second;
}

void Draft::emit(model::Fact fact) { changes_.push_back({index_, std::move(fact)}); }

void Draft::touch_table(Table table) {
  books_.table_indexes[static_cast<std::size_t>(table)] = index_;
  dirty_.tables.set(static_cast<std::size_t>(table));
}

JobBook& Draft::touch_job(const model::JobKey& key) {
  auto& book = touched_[key];
  if (book == nullptr) book = &books_.jobs[key];
  return *book;
}

Dirty::JobMark& Draft::note_job(const model::JobKey& key, Extent extent) {
  const auto current = job(key);
  return note(dirty_.jobs, key, current, current, extent);
}

// ---- requests --------------------------------------------------------------------------------------

void Draft::settle(model::SettledRequest request) {
  auto now = std::make_shared<const model::SettledRequest>(std::move(request));
  dirty_.requests[now->id] = now;
  books_.requests.push_back(now);
  emit(model::RequestSettled{std::move(now)});
}

void Draft::forget_requests() {
  auto& kept = books_.requests;
  while (!kept.empty() && kept.front()->index.value + core::limits::kRequestKeptEntries <= index_.value) {
    const auto gone = std::move(kept.front());
    kept.pop_front();
    dirty_.requests[gone->id] = nullptr;
    dirty_.requests_forgotten = gone->index;
    emit(model::RequestForgotten{gone->id});
  }
}

// ---- nodes -----------------------------------------------------------------------------------------

void Draft::put(model::Node next, Extent extent) {
  const auto before = node(next.id);
  next.create_index = before ? before->create_index : index_;
  next.modify_index = index_;
  auto now = std::make_shared<const model::Node>(std::move(next));
  note(dirty_.nodes, now->id, before, now, extent);
  touch_table(Table::nodes);
  emit(model::NodeChanged{std::move(now)});
}

void Draft::remove(const model::NodePtr& gone) {
  note(dirty_.nodes, gone->id, gone, nullptr, Extent::whole);
  touch_table(Table::nodes);
  emit(model::NodeRemoved{gone->id, gone});
  std::set<core::AllocId> allocs;  // sorted, because the order of briefs differs between servers
  before_.each_brief_on(gone->id, [&](const model::AllocBrief& alloc) { allocs.insert(alloc.id()); });
  for (const auto& id : allocs) drop_services(id);
}

// ---- evaluations -----------------------------------------------------------------------------------

void Draft::put(model::Evaluation&& next) {
  const auto before = eval(next.id);
  next.create_index = before ? before->create_index : index_;
  if (before) next.create_time = before->create_time;
  if (!next.create_time.set()) next.create_time = time_;
  next.modify_index = index_;
  next.modify_time = time_;
  const auto key = next.job_key();
  auto& book = touch_job(key);
  const bool moved = before && !belongs_to(*before, key);
  if (before) (moved ? books_.jobs[before->job_key()] : book).discount(*before);
  book.count(next);
  auto now = std::make_shared<const model::Evaluation>(std::move(next));
  note(dirty_.evals, now->id, before, now, moved ? Extent::whole : Extent::changing);
  touch_table(Table::evals);
  emit(model::EvalChanged{std::move(now)});
}

void Draft::remove(const model::EvalPtr& gone) {
  touch_job(gone->job_key()).discount(*gone);
  note(dirty_.evals, gone->id, gone, nullptr, Extent::whole);
  touch_table(Table::evals);
  emit(model::EvalRemoved{gone->id, gone->job_key()});
}

// ---- summaries ---------------------------------------------------------------------------------------

void Draft::summary_changed(const model::JobKey& key, JobBook& book) {
  book.summary.modify_index = index_;
  if (summarized_.try_emplace(key, &book).second) note_job(key, Extent::changing);
  touch_table(Table::job_summary);
}

std::vector<const model::JobSummary*> Draft::take_summaries() {
  std::vector<const model::JobSummary*> out;
  for (const auto& [key, book] : std::exchange(summarized_, {})) out.push_back(&book->summary);
  return out;
}

void Draft::set_queued(const model::JobKey& key, const std::map<std::string, std::int64_t>& by_group) {
  if (by_group.empty() || job(key) == nullptr) return;
  auto& book = books_.jobs[key];
  if (on_queued(book.summary, by_group)) summary_changed(key, book);
}

// ---- deployments -----------------------------------------------------------------------------------

model::DeploymentPtr Draft::deployment(const core::DeploymentId& id) const {
  return find(dirty_.deployments, id, [&] { return before_.deployment(id); });
}

void Draft::put(model::Deployment next) {
  const auto before = deployment(next.id);
  next.create_index = before ? before->create_index : index_;
  next.create_time = before ? before->create_time : time_;
  next.modify_index = index_;
  next.modify_time = time_;
  auto now = std::make_shared<const model::Deployment>(std::move(next));
  note(dirty_.deployments, now->id, before, now, Extent::changing);
  touch_table(Table::deployments);
  emit(model::DeploymentChanged{now});
  if (now->status != model::DeploymentStatus::successful || (before && before->status == now->status)) return;
  if (const auto of = job(now->job_key()); of && of->create_index == now->job_create_index)
    set_stable(now->job_key(), now->job_version, true);
}

void Draft::remove(const model::DeploymentPtr& gone) {
  note(dirty_.deployments, gone->id, gone, nullptr, Extent::whole);
  touch_table(Table::deployments);
  emit(model::DeploymentRemoved{gone});
}

// Updates the deployment's counts if the allocation joins the deployment or its health changed. `known`: its
// health before.
void Draft::count_deployed(model::Allocation& next, bool joins, std::optional<bool> known) {
  const auto& id = *next.deployment_id;
  if (id.empty()) return;
  if (!joins && known == next.health.healthy) return;  // the usual case
  if (!joins) next.health.modify_index = index_;
  auto counted = counted_.find(id);
  if (counted == counted_.end()) {
    const auto stored = deployment(id);
    if (!stored || (!joins && !stored->active())) return;  // verdicts count only while it is active
    counted = counted_.emplace(id, *stored).first;
  }
  const auto group = counted->second.groups.find(next.task_group);
  if (group == counted->second.groups.end()) return;
  if (joins)
    model::count(group->second, next, model::Joins{}, time_);
  else
    model::count(group->second, next, known, time_);
}

void Draft::count_deployments() {
  for (auto& [id, deployment] : std::exchange(counted_, {})) put(std::move(deployment));
}

// ---- services --------------------------------------------------------------------------------------

std::vector<model::RegistrationPtr> Draft::services_of(const core::AllocId& alloc) const {
  auto out = before_.services_of(alloc);
  std::erase_if(out, [&](const auto& service) { return dirty_.services.contains({alloc, service->id}); });
  for (auto at = dirty_.services.lower_bound({alloc, ""});
       at != dirty_.services.end() && at->first.first == alloc; ++at)
    if (at->second.now) out.push_back(at->second.now);
  return out;
}

void Draft::put(model::ServiceRegistration next, bool even_if_same) {
  const auto all = services_of(next.alloc_id);
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& service) { return service->id == next.id; });
  const auto before = found == all.end() ? nullptr : *found;
  if (before && !even_if_same && model::same_service(*before, next)) return;
  next.create_index = before ? before->create_index : index_;
  next.modify_index = index_;
  auto now = std::make_shared<const model::ServiceRegistration>(std::move(next));
  note(dirty_.services, std::pair(now->alloc_id, now->id), before, now, Extent::whole);
  touch_table(Table::services);
  emit(model::ServiceChanged{std::move(now)});
}

void Draft::remove(const model::RegistrationPtr& gone) {
  note(dirty_.services, std::pair(gone->alloc_id, gone->id), gone, nullptr, Extent::whole);
  touch_table(Table::services);
  emit(model::ServiceRemoved{gone});
}

void Draft::drop_services(const core::AllocId& alloc) {
  for (const auto& service : services_of(alloc)) remove(service);
}

// ---- records ---------------------------------------------------------------------------------------

model::RecordPtr Draft::record(const model::RecordKey& key) const {
  return find(dirty_.records, key, [&] { return before_.record(key); });
}

void Draft::put(model::Record next) {
  const auto key = model::key(next);
  const auto before = record(key);
  if (before && before->doc == next.doc) return;
  next.create_index = before ? before->create_index : index_;
  next.modify_index = index_;
  auto now = core::server::stored_record(std::move(next));
  note(dirty_.records, key, before, now, Extent::whole);
  touch_table(Table::records);
  emit(model::RecordChanged{std::move(now)});
}

void Draft::remove(const model::RecordPtr& gone) {
  note(dirty_.records, model::key(*gone), gone, nullptr, Extent::whole);
  touch_table(Table::records);
  emit(model::RecordRemoved{gone});
}

bool Draft::any_job(const std::function<bool(const model::Job&)>& is) const {
  bool found = false;
  before_.each_job([&](const model::JobPtr& job) {
    found = found || (!dirty_.jobs.contains(model::key(*job)) && is(*job));
  });
  return found || std::any_of(dirty_.jobs.begin(), dirty_.jobs.end(),
                              [&](const auto& job) { return job.second.now && is(*job.second.now); });
}

bool Draft::any_node(const std::function<bool(const model::Node&)>& is) const {
  bool found = false;
  before_.each_node(
      [&](const model::NodePtr& node) { found = found || (!dirty_.nodes.contains(node->id) && is(*node)); });
  return found || std::any_of(dirty_.nodes.begin(), dirty_.nodes.end(),
                              [&](const auto& node) { return node.second.now && is(*node.second.now); });
}

bool Draft::any_record(model::RecordKind kind, const std::function<bool(const model::Record&)>& is) const {
  bool found = false;
  // Both are sorted by name.
  auto dirty = dirty_.records.lower_bound({kind, {}});
  const auto dirty_left = [&] { return dirty != dirty_.records.end() && dirty->first.kind == kind; };
  before_.each_record(kind, [&](const model::RecordPtr& record) {
    while (dirty_left() && dirty->first.name < record->name) ++dirty;
    found = found || (!(dirty_left() && dirty->first.name == record->name) && is(*record));
  });
  return found || std::any_of(dirty_.records.begin(), dirty_.records.end(), [&](const auto& record) {
           return record.first.kind == kind && record.second.now && is(*record.second.now);
         });
}

void Draft::each_changed_record(model::RecordKind kind,
                                const std::function<void(const model::Record&)>& visit) const {
  for (auto at = dirty_.records.lower_bound({kind, {}}); at != dirty_.records.end() && at->first.kind == kind;
       ++at)
    if (at->second.now) visit(*at->second.now);
}

// ---- variables ------------------------------------------------------------------------------------

model::VariablePtr Draft::variable(const model::VariableKey& key) const {
  return find(dirty_.variables, key, [&] { return before_.variable(key); });
}

std::vector<model::RootKeyPtr> Draft::root_keys() const {
  auto out = before_.root_keys();
  std::erase_if(out, [&](const auto& key) { return dirty_.root_keys.contains(key->id); });
  for (const auto& [id, mark] : dirty_.root_keys)
    if (mark.now) out.push_back(mark.now);
  return out;
}

bool Draft::needs_key(const std::string& id) const {
  bool needed = false;
  before_.each_variable([&](const model::VariablePtr& variable) {
    needed = needed || (variable->sealed.key_id == id && !dirty_.variables.contains(variable->key));
  });
  return needed || std::any_of(dirty_.variables.begin(), dirty_.variables.end(), [&](const auto& entry) {
           return entry.second.now && entry.second.now->sealed.key_id == id;
         });
}

void Draft::put(const model::VariableKey& key, model::SealedItems items,
                std::optional<model::VariableLock> lock) {
  const auto before = variable(key);
  const auto now = std::make_shared<const model::Variable>(
      model::Variable{.key = key,
                      .sealed = std::move(items),
                      .lock = std::move(lock),
                      .create_index = before ? before->create_index : index_,
                      .modify_index = index_,
                      .create_time = before ? before->create_time : time_,
                      .modify_time = time_});
  note(dirty_.variables, key, before, now, Extent::whole);
  touch_table(Table::variables);
  emit(model::VariableChanged{now});
}

void Draft::remove(const model::VariablePtr& gone) {
  note(dirty_.variables, gone->key, gone, nullptr, Extent::whole);
  touch_table(Table::variables);
  emit(model::VariableChanged{.variable = gone, .removed = true});
}

void Draft::put(model::RootKey next) {
  const auto all = root_keys();
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& key) { return key->id == next.id; });
  const auto before = found == all.end() ? nullptr : *found;
  next.create_index = before ? before->create_index : index_;
  next.modify_index = index_;
  const auto now = std::make_shared<const model::RootKey>(std::move(next));
  note(dirty_.root_keys, now->id, before, now, Extent::whole);
  touch_table(Table::root_keys);
  emit(model::RootKeyChanged{now});
}

void Draft::remove(const model::RootKeyPtr& gone) {
  note(dirty_.root_keys, gone->id, gone, nullptr, Extent::whole);
  touch_table(Table::root_keys);
  emit(model::RootKeyChanged{.key = gone, .removed = true});
}

// ---- the rest --------------------------------------------------------------------------------------

void Draft::count_collection(const std::string& kind, const Collection& more) {
  auto& total = books_.collections[kind];
  total.last_index = index_;
  total.last_time = time_;
  ++total.runs;
  total.evals += more.evals;
  total.allocs += more.allocs;
  total.jobs += more.jobs;
  total.nodes += more.nodes;
  dirty_.collections.insert(kind);
}

void Draft::set_configuration(raft::Configuration configuration) {
  books_.position.configuration = std::move(configuration);
  books_.position.configuration_index = books_.position.applied.index;
  dirty_.configuration = true;
}

void Draft::set_cluster(std::string cluster_id, std::string region) {
  books_.position.cluster_id = std::move(cluster_id);
  books_.position.region = std::move(region);
}

void Draft::add_piece(Dirty::Piece piece) {
  books_.restore.name = piece.restore;
  books_.restore.size += piece.bytes.size();
  dirty_.pieces.push_back(std::move(piece));
}

void Draft::drop_pieces() {
  books_.restore = {};
  dirty_.pieces.clear();
  dirty_.drop_pieces = true;
}

}  // namespace store::state
