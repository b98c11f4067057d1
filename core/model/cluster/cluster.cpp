// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/cluster.h"

#include <algorithm>
#include <map>
#include <utility>

#include "core/model/cluster/alloc_table.h"
#include "core/model/cluster/cluster_sets.h"
#include "core/model/log/event.h"
#include "core/model/stored_record.h"

namespace core::model {
namespace {

using namespace ordered;

bool any_alloc(const AllocBrief&) { return true; }

const ClusterMember* member_in(const Record& record) { return contents_of<ClusterMember>(record); }
struct MemberByName {
  using Key = std::pair<Text, Text>;
  static Key key(const Record& record) { return {member_in(record)->name, record.name}; }
  static Text head(const Key& key) { return key.first; }
};
struct MemberByNode : MemberByName {
  static Key key(const Record& record) { return {member_in(record)->node.text, record.name}; }
};
using MembersByName = CowSet<Record, MemberByName>;
using MembersByNode = CowSet<Record, MemberByNode>;

class ClusterView final : public StateView {
 public:
  Index index_;
  Nodes::View nodes_;
  Jobs::View jobs_, everywhere_;
  Summaries::View summaries_;
  Evals::View evals_;
  EvalsByJob::View evals_by_job_;
  AllocTable::View allocs_;
  Deployments::View deployments_;
  DeploymentsByJob::View deployments_by_job_;
  Services::View services_;
  ServicesByName::View services_by_name_;
  Index services_index_;
  Records::View records_;
  MembersByName::View members_by_name_;
  MembersByNode::View members_by_node_;
  Index records_index_;
  Variables::View variables_;
  RootKeys::View root_keys_;
  Requests::View requests_;
  Uses::View uses_;
  std::vector<Index> table_indexes_;

  Index index() const override { return index_; }
  NodePtr node(const NodeId& id) const override { return nodes_.find(id.text); }
  JobPtr job(const JobKey& job) const override { return jobs_.find({job.ns, job.id.text}); }
  std::shared_ptr<const JobSummary> summary(const JobKey& job) const override {
    return summaries_.find({job.id.text, job.ns});
  }
  void each_child(const JobKey& parent, const std::function<void(const JobPtr&)>& visit) const override {
    const auto prefix = parent.id.text + "/";
    jobs_.scan({parent.ns, prefix}, [&](const JobPtr& job) {
      if (job->ns != parent.ns || !job->id.text.starts_with(prefix)) return false;
      if (job->parent_id == parent.id.text) visit(job);
      return true;
    });
  }
  EvalPtr eval(const EvalId& id) const override { return evals_.find(id.text); }
  AllocPtr alloc(const AllocId& id) const override { return allocs_.find(id); }
  std::shared_ptr<const void> alloc_identity(const AllocId& id) const override {
    return allocs_.identity(id);
  }
  RequestPtr request(const RequestId& id) const override { return requests_.find(id); }
  void each_node(const std::function<void(const NodePtr&)>& visit) const override { nodes_.each(visit); }
  void each_job(const std::function<void(const JobPtr&)>& visit) const override { jobs_.each(visit); }
  void each_job_everywhere(const std::function<void(const JobPtr&)>& visit) const override {
    everywhere_.each(visit);
  }
  void each_eval(const std::function<void(const EvalPtr&)>& visit) const override { evals_.each(visit); }
  void scan_jobs(const JobKey& from, const std::function<bool(const Job&)>& visit) const override {
    jobs_.scan({from.ns, from.id.text}, [&](const JobPtr& job) { return visit(*job); });
  }
  void scan_nodes(std::string_view from, const std::function<bool(const Node&)>& visit) const override {
    nodes_.scan(from, [&](const NodePtr& node) { return visit(*node); });
  }
  void scan_evals(std::string_view from, const std::function<bool(const Evaluation&)>& visit) const override {
    evals_.scan(from, [&](const EvalPtr& eval) { return visit(*eval); });
  }
  void scan_deployments(std::string_view from,
                        const std::function<bool(const Deployment&)>& visit) const override {
    deployments_.scan(from, [&](const DeploymentPtr& deployment) { return visit(*deployment); });
  }
  Index table_index(std::size_t table) const override {
    return table < table_indexes_.size() ? table_indexes_[table] : Index{};
  }
  void scan_allocs(std::string_view from,
                   const std::function<bool(const Allocation&)>& visit) const override {
    allocs_.scan(from, visit);
  }
  std::vector<AllocPtr> allocs_on(const NodeId& node) const override { return pick_on(node, any_alloc); }
  std::vector<AllocPtr> allocs_of(const JobKey& job) const override { return pick_of(job, any_alloc); }
  std::vector<AllocPtr> allocs_of(const EvalId& eval) const override { return pick_of(eval, any_alloc); }
  void each_brief_on(const NodeId& node, const VisitBrief& visit) const override {
    allocs_.each_on(node, visit);
  }
  void each_brief_of(const JobKey& job, const VisitBrief& visit) const override {
    allocs_.each_of(job, visit);
  }
  void each_brief_of(const EvalId& eval, const VisitBrief& visit) const override {
    allocs_.each_of(eval, visit);
  }
  std::vector<AllocPtr> stopping_on(const NodeId& node) const override { return allocs_.stopping_on(node); }
  std::vector<AllocPtr> stopping_named(const JobKey& job, std::string_view name) const override {
    return allocs_.stopping_named(job, name);
  }
  void each_stopping_node(const std::function<void(const NodeId&)>& visit) const override {
    allocs_.each_stopping_node(visit);
  }
  std::vector<EvalPtr> evals_of(const JobKey& job) const override {
    return of_job<Evaluation>(evals_by_job_, job);
  }
  DeploymentPtr deployment(const DeploymentId& id) const override { return deployments_.find(id.text); }
  std::vector<DeploymentPtr> deployments_of(const JobKey& job) const override {
    return of_job<Deployment>(deployments_by_job_, job);
  }
  void each_deployment(const std::function<void(const DeploymentPtr&)>& visit) const override {
    deployments_.each(visit);
  }
  std::vector<RegistrationPtr> services_of(const AllocId& alloc) const override {
    return while_true(services_, {alloc.text, {}},
                      [&](const ServiceRegistration& s) { return s.alloc_id == alloc; });
  }
  std::vector<RegistrationPtr> services_named(std::string_view ns, std::string_view name) const override {
    const bool everywhere = ns == "*";
    return while_true(
        services_by_name_, {name, everywhere ? std::string_view() : ns, std::string_view()},
        [&](const ServiceRegistration& s) { return s.service_name == name && (everywhere || s.ns == ns); });
  }
  Index services_index() const override { return services_index_; }
  RecordPtr record(const RecordKey& key) const override {
    return records_.find({to_word(key.kind), key.name});
  }
  void each_record(RecordKind kind, const std::function<void(const RecordPtr&)>& visit) const override {
    each_record_in({kind}, visit);
  }
  void each_record_in(RecordPlace place, const std::function<void(const RecordPtr&)>& visit) const override {
    records_.scan({to_word(place.kind), place.prefix}, [&](const auto& record) {
      if (record->kind != place.kind || !record->name.starts_with(place.prefix)) return false;
      visit(record);
      return true;
    });
  }
  void each_member_named(std::string_view prefix,
                         const std::function<void(const RecordPtr&)>& visit) const override {
    const auto begins_so = [&](const Record& record) { return member_in(record)->name.starts_with(prefix); };
    std::ranges::for_each(while_true(members_by_name_, {prefix, {}}, begins_so), visit);
  }
  void each_member_of(const NodeId& node, const std::function<void(const RecordPtr&)>& visit) const override {
    const auto is_bound = [&](const Record& record) { return member_in(record)->node == node; };
    std::ranges::for_each(while_true(members_by_node_, {node.text, {}}, is_bound), visit);
  }
  Index records_index() const override { return records_index_; }
  VariablePtr variable(const VariableKey& key) const override { return variables_.find({key.path, key.ns}); }
  void each_variable(const std::function<void(const VariablePtr&)>& visit) const override {
    variables_.each(visit);
  }
  std::vector<RootKeyPtr> root_keys() const override {
    std::vector<RootKeyPtr> out;
    root_keys_.each([&](const RootKeyPtr& key) { out.push_back(key); });
    return out;
  }
  std::size_t node_count() const override { return nodes_.size(); }
  Amount used_on(const NodeId& node) const override {
    const auto use = uses_.find(node.text);
    return use ? use->amount : Amount{};
  }
  void each_use(const std::function<void(const NodeId&, const Amount&)>& visit) const override {
    uses_.each([&](const auto& use) { visit(use->node, use->amount); });
  }
  std::shared_ptr<const void> nodes_identity() const override { return nodes_.identity(); }

 private:
  template <class Order, class View>
  static std::vector<typename View::Item> owned(const View& view, Text owner) {
    const auto hash = Order::hash(owner);
    std::vector<typename View::Item> out;
    view.scan_entries({hash, {}}, [&](std::uint64_t head, const auto& item) {
      if (head >> 32 == hash) out.push_back(item);
      return head >> 32 == hash;
    });
    std::erase_if(out, [&](const auto& item) { return Order::owner(*item) != owner; });
    return out;
  }
  template <class T, class View>
  static std::vector<typename View::Item> of_job(const View& view, const JobKey& job) {
    auto out = owned<ByJob<T>>(view, job.id.text);
    std::erase_if(out, [&](const auto& item) { return item->ns != job.ns; });
    return out;
  }

  // The items from `from` on, up to the first for which `same` is false.
  template <class View, class Same>
  static std::vector<typename View::Item> while_true(const View& view, const typename View::Key& from,
                                                     Same&& same) {
    std::vector<typename View::Item> out;
    view.scan(from, [&](const auto& item) {
      if (!same(*item)) return false;
      out.push_back(item);
      return true;
    });
    return out;
  }
};

}  // namespace

struct Cluster::Tables {
  Index index;
  Nodes nodes;
  Jobs jobs;
  Jobs everywhere;  // the system and sysbatch jobs among them that are not stopped
  Summaries summaries;
  Evals evals;
  EvalsByJob evals_by_job;
  AllocTable allocs;
  Deployments deployments;
  DeploymentsByJob deployments_by_job;
  Services services;
  ServicesByName services_by_name;
  Index services_index;
  Records records;
  MembersByName members_by_name;
  MembersByNode members_by_node;
  Index records_index;
  Variables variables;
  RootKeys root_keys;
  Requests requests;
  Uses uses;
  std::vector<Index> table_indexes;
  std::shared_ptr<const StateView> newest;  // the last snapshot; reset by the next change

  void operator()(const JobChanged& c) {
    jobs.put(c.job);
    if (c.job->any_group_everywhere() && !c.job->stop)
      everywhere.put(c.job);
    else
      everywhere.erase(JobByKey::key(*c.job));
  }
  void operator()(const JobRemoved& c) {
    jobs.erase({c.job.ns, c.job.id.text});
    everywhere.erase({c.job.ns, c.job.id.text});
    summaries.erase({c.job.id.text, c.job.ns});
  }
  void operator()(const NodeChanged& c) { nodes.put(c.node); }
  void operator()(const NodeRemoved& c) { nodes.erase(c.node.text); }
  void operator()(const EvalChanged& c) {
    evals.put(c.eval);
    evals_by_job.put(c.eval);
  }
  void operator()(const EvalRemoved& c) {
    const auto before = evals.now().find(c.eval.text);
    if (!before) return;
    evals_by_job.erase(ByJob<Evaluation>::key(*before));
    evals.erase(c.eval.text);
  }
  void operator()(const AllocChanged& c) { allocs.put(*c.alloc); }
  void operator()(const AllocRemoved& c) { allocs.erase(c.alloc); }
  void operator()(const DeploymentChanged& c) {
    deployments.put(c.deployment);
    deployments_by_job.put(c.deployment);
  }
  void operator()(const DeploymentRemoved& c) {
    deployments.erase(c.deployment->id.text);
    deployments_by_job.erase(ByJob<Deployment>::key(*c.deployment));
  }
  void operator()(const ServiceChanged& c) {
    const auto before = services.now().find(ServiceByAlloc::key(*c.service));
    if (before && ServiceByName::key(*before) != ServiceByName::key(*c.service))
      services_by_name.erase(ServiceByName::key(*before));
    services.put(c.service);
    services_by_name.put(c.service);
  }
  void operator()(const ServiceRemoved& c) {
    services.erase(ServiceByAlloc::key(*c.service));
    services_by_name.erase(ServiceByName::key(*c.service));
  }
  void operator()(const RecordChanged& c) {
    unlist_member(*c.record);
    records.put(c.record);
    if (member_in(*c.record) == nullptr) return;
    members_by_name.put(c.record);
    members_by_node.put(c.record);
  }
  void operator()(const RecordRemoved& c) {
    unlist_member(*c.record);
    records.erase(RecordByName::key(*c.record));
  }
  void operator()(const VariableChanged& c) {
    if (c.removed)
      variables.erase(VariableByPath::key(*c.variable));
    else
      variables.put(c.variable);
  }
  void operator()(const RootKeyChanged& c) {
    if (c.removed)
      root_keys.erase(c.key->id);
    else
      root_keys.put(c.key);
  }
  void operator()(const RequestSettled& c) { requests.put(c.request); }
  void operator()(const RequestForgotten& c) { requests.erase(c.request); }

  void unlist_member(const Record& record) {
    const auto before =
        record.kind == RecordKind::cluster ? records.now().find(RecordByName::key(record)) : nullptr;
    if (!before || member_in(*before) == nullptr) return;
    members_by_name.erase(MemberByName::key(*before));
    members_by_node.erase(MemberByNode::key(*before));
  }

  void store_uses() {
    for (auto& [node, amount] : allocs.take_added_uses()) {
      if (const auto before = uses.now().find(node.text)) amount += before->amount;
      if (amount == Amount{})
        uses.erase(node.text);
      else
        uses.put(std::make_shared<const Use>(Use{node, amount}));
    }
  }
};

Cluster::Cluster() : tables_(std::make_unique<Tables>()) {}
Cluster::~Cluster() = default;
Cluster::Cluster(Cluster&&) noexcept = default;
Cluster& Cluster::operator=(Cluster&&) noexcept = default;

void Cluster::apply(const std::vector<Change>& changes) {
  for (const auto& change : changes) {
    tables_->newest.reset();
    change.fact.visit(*tables_);
    const bool of_record = change.fact.is<RecordChanged>() || change.fact.is<RecordRemoved>();
    if (of_record) tables_->records_index = std::max(tables_->records_index, change.index);
    if (change.fact.is<ServiceChanged>() || change.fact.is<ServiceRemoved>()) advance_services(change.index);
    advance(change.index);
  }
  tables_->allocs.end_changes(changes.size());
  tables_->store_uses();
}

void Cluster::put(const JobSummary& summary) {
  tables_->newest.reset();
  tables_->summaries.put(std::make_shared<const JobSummary>(summary));
}

void Cluster::one_by_one(const std::vector<std::function<void()>>& works) {
  for (const auto& work : works) work();
}

void Cluster::fill(std::vector<AllocPtr> allocs, const Together& together) {
  for (auto& alloc : allocs) load(*std::exchange(alloc, nullptr));
  end_loading(together);
}

void Cluster::load(const Allocation& alloc) {
  advance(alloc.modify_index);
  tables_->allocs.load(alloc);
}

bool Cluster::load_ended(const Allocation& outline) {
  advance(outline.modify_index);
  return tables_->allocs.load_ended(outline);
}

void Cluster::end_loading(const Together& together) {
  tables_->newest.reset();
  tables_->allocs.fill(together);
  tables_->store_uses();
}

void Cluster::keep_on(std::shared_ptr<const AllocDisk> disk, std::size_t recent) {
  tables_->allocs.keep_on(std::move(disk), recent);
}
bool Cluster::has_disk() const { return tables_->allocs.has_disk(); }
void Cluster::begin_write() { tables_->allocs.begin_write(); }
void Cluster::end_write() {
  tables_->newest.reset();
  tables_->allocs.end_write();
}
void Cluster::recall() { tables_->allocs.recall(); }

void Cluster::advance(Index index) {
  if (index <= tables_->index) return;
  tables_->newest.reset();
  tables_->index = index;
}

void Cluster::advance_services(Index index) {
  if (index <= tables_->services_index) return;
  tables_->newest.reset();
  tables_->services_index = index;
}

void Cluster::set_table_indexes(std::span<const Index> by_table) {
  if (std::ranges::equal(by_table, tables_->table_indexes)) return;
  tables_->newest.reset();
  tables_->table_indexes.assign(by_table.begin(), by_table.end());
}

Index Cluster::index() const { return tables_->index; }

std::shared_ptr<const StateView> Cluster::snapshot() {
  auto& t = *tables_;
  if (t.newest) return t.newest;
  auto view = std::make_shared<ClusterView>();
  view->index_ = t.index;
  view->nodes_ = t.nodes.snapshot();
  view->jobs_ = t.jobs.snapshot();
  view->everywhere_ = t.everywhere.snapshot();
  view->summaries_ = t.summaries.snapshot();
  view->evals_ = t.evals.snapshot();
  view->evals_by_job_ = t.evals_by_job.snapshot();
  view->allocs_ = t.allocs.snapshot();
  view->deployments_ = t.deployments.snapshot();
  view->deployments_by_job_ = t.deployments_by_job.snapshot();
  view->services_ = t.services.snapshot();
  view->services_by_name_ = t.services_by_name.snapshot();
  view->services_index_ = t.services_index;
  view->records_ = t.records.snapshot();
  view->members_by_name_ = t.members_by_name.snapshot();
  view->members_by_node_ = t.members_by_node.snapshot();
  view->records_index_ = t.records_index;
  view->variables_ = t.variables.snapshot();
  view->root_keys_ = t.root_keys.snapshot();
  view->requests_ = t.requests.snapshot();
  view->uses_ = t.uses.snapshot();
  view->table_indexes_ = t.table_indexes;
  t.newest = view;
  return view;
}

}  // namespace core::model
