// SPDX-License-Identifier: MPL-2.0
// Read-only access to the state, for schedulers, plan checks and leader duties. An implementation is a
// consistent view at one index. Everything is returned in id order.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "core/model/access/variable.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/job_summary.h"
#include "core/model/alloc/registration.h"
#include "core/model/job/job.h"
#include "core/model/node/node.h"
#include "core/model/record.h"
#include "core/model/request.h"

namespace core::model {

// What a view can tell of an allocation without making it. Valid during the visit only.
class AllocBrief {
 public:
  DesiredStatus desired_status = DesiredStatus::run;
  ClientStatus client_status = ClientStatus::pending;
  Index create_index, modify_index, alloc_modify_index;
  WallTime create_time;
  // If one of these is false, the whole allocation need not be looked at.
  bool may_reserve = true;    // it has networks, cores or devices
  bool may_wait = true;       // awaited_predecessor() finds one
  bool may_keep_data = true;  // hand_over_of() is not `none`

  bool server_terminal() const { return desired_status != DesiredStatus::run; }
  bool client_terminal() const { return has_ended(client_status); }
  bool terminal() const { return server_terminal() || client_terminal(); }
  virtual AllocId id() const = 0;
  virtual void write_name(std::string& out) const { out = read().name; }
  virtual AllocPtr make() const = 0;
  // Cheaper than make(), and valid as long as the brief.
  virtual const Allocation& read() const = 0;

 protected:
  ~AllocBrief() = default;
};
using VisitBrief = std::function<void(const AllocBrief&)>;
using PickAlloc = std::function<bool(const AllocBrief&)>;
void visit_brief(const AllocPtr& alloc, const VisitBrief& visit);
inline bool is_live(const AllocBrief& alloc) { return !alloc.terminal(); }
inline bool holds_room(const AllocBrief& alloc) { return !alloc.client_terminal(); }

// The view of the state makes a new Allocation for each call that returns one. Compare their ids, not their
// addresses, and keep the pointer for as long as you refer to a member.
class StateView {
 public:
  virtual ~StateView() = default;

  virtual Index index() const = 0;
  virtual NodePtr node(const NodeId& id) const = 0;  // null if there is none
  virtual JobPtr job(const JobKey& job) const = 0;   // the current version; null if there is none
  virtual EvalPtr eval(const EvalId& id) const = 0;
  virtual AllocPtr alloc(const AllocId& id) const = 0;
  virtual RequestPtr request(const RequestId& id) const = 0;  // null if it is not settled, or was long ago
  virtual void each_node(const std::function<void(const NodePtr&)>& visit) const = 0;
  virtual void each_job(const std::function<void(const JobPtr&)>& visit) const = 0;
  // The jobs with a group that runs on every node, unless they are stopped.
  virtual void each_job_everywhere(const std::function<void(const JobPtr&)>& visit) const {
    each_job([&](const JobPtr& job) {
      if (job->any_group_everywhere() && !job->stop) visit(job);
    });
  }
  // The jobs that a periodic or parameterized job has started.
  virtual void each_child(const JobKey& parent, const std::function<void(const JobPtr&)>& visit) const {
    each_job([&](const JobPtr& job) {
      if (job->ns == parent.ns && job->parent_id == parent.id.text) visit(job);
    });
  }
  virtual void each_eval(const std::function<void(const EvalPtr&)>& visit) const = 0;
  // Visits the allocations from this id on, while `visit` returns true. Only the view of the state itself
  // can.
  virtual void scan_allocs(std::string_view /*from*/, const std::function<bool(const Allocation&)>&) const {}
  // The same for the other kinds; jobs are in the order of their namespace and id.
  virtual void scan_jobs(const JobKey& /*from*/, const std::function<bool(const Job&)>&) const {}
  virtual void scan_nodes(std::string_view /*from*/, const std::function<bool(const Node&)>&) const {}
  virtual void scan_evals(std::string_view /*from*/, const std::function<bool(const Evaluation&)>&) const {}
  virtual void scan_deployments(std::string_view /*from*/,
                                const std::function<bool(const Deployment&)>&) const {}
  // The index at which a table of the state (store::state::Table) last changed; 0 if that is unknown.
  virtual Index table_index(std::size_t /*table*/) const { return {}; }
  virtual std::vector<AllocPtr> allocs_on(const NodeId& node) const = 0;
  virtual std::vector<AllocPtr> allocs_of(const JobKey& job) const = 0;
  virtual std::vector<AllocPtr> allocs_of(const EvalId& eval) const = 0;
  // The same allocations in any order, without the cost of making them.
  virtual void each_brief_on(const NodeId& node, const VisitBrief& visit) const;
  virtual void each_brief_of(const JobKey& job, const VisitBrief& visit) const;
  virtual void each_brief_of(const EvalId& eval, const VisitBrief& visit) const;
  // Those of them for which `pick` returns true, in id order.
  std::vector<AllocPtr> pick_on(const NodeId& node, const PickAlloc& pick) const;
  std::vector<AllocPtr> pick_of(const JobKey& job, const PickAlloc& pick) const;
  std::vector<AllocPtr> pick_of(const EvalId& eval, const PickAlloc& pick) const;
  // Null if there is no such allocation. Views that return the same pointer have it in the same state.
  virtual std::shared_ptr<const void> alloc_identity(const AllocId& id) const { return alloc(id); }
  // The allocations that were told to stop and whose end is not reported yet (core/model/cluster/stopping.h),
  // on a node and of a job with this name. The cluster has indexes for both.
  virtual std::vector<AllocPtr> stopping_on(const NodeId& node) const;
  virtual std::vector<AllocPtr> stopping_named(const JobKey& job, std::string_view name) const;
  // Visits each node on which an allocation is stopping, in any order; perhaps also others, and several
  // times.
  virtual void each_stopping_node(const std::function<void(const NodeId&)>& visit) const {
    each_node([&](const NodePtr& node) { visit(node->id); });
  }
  virtual std::vector<EvalPtr> evals_of(const JobKey& job) const = 0;
  virtual DeploymentPtr deployment(const DeploymentId& id) const = 0;
  virtual std::vector<DeploymentPtr> deployments_of(const JobKey& job) const = 0;
  virtual void each_deployment(const std::function<void(const DeploymentPtr&)>& visit) const = 0;
  virtual std::vector<RegistrationPtr> services_of(
      const AllocId& alloc) const = 0;  // only those in the cluster's own catalogue
  // The instances of a service, by namespace and id (`ns` "*": of all namespaces), and the index of the last
  // change to any instance of any service. Only the view of the state itself has them.
  virtual std::vector<RegistrationPtr> services_named(std::string_view /*ns*/,
                                                      std::string_view /*name*/) const {
    return {};
  }
  virtual Index services_index() const { return {}; }
  virtual RecordPtr record(const RecordKey& key) const = 0;
  virtual void each_record(RecordKind kind, const std::function<void(const RecordPtr&)>& visit) const = 0;
  // The view of the state visits them without a look at the other records.
  virtual void each_record_in(RecordPlace place, const std::function<void(const RecordPtr&)>& visit) const {
    each_record(place.kind, [&](const RecordPtr& record) {
      if (record->name.starts_with(place.prefix)) visit(record);
    });
  }
  // The records of the members whose name begins so, or that are bound to the node; perhaps also others.
  virtual void each_member_named(std::string_view /*prefix*/,
                                 const std::function<void(const RecordPtr&)>& visit) const {
    each_record(RecordKind::cluster, visit);
  }
  virtual void each_member_of(const NodeId&, const std::function<void(const RecordPtr&)>& visit) const {
    each_record(RecordKind::cluster, visit);
  }
  // The contents of a record, valid as long as the view. Null if there is none, or if it cannot be read.
  template <class T>
  const T* get(std::string_view name) const {
    const auto found = record(T::kPlace.key(name));
    return found ? std::any_cast<T>(&found->contents.value) : nullptr;
  }
  // Records that cannot be read are left out.
  template <class T, class Visit>
  void each(Visit visit) const {
    each_record_in(T::kPlace, [&](const RecordPtr& found) {
      if (const auto* contents = std::any_cast<T>(&found->contents.value)) visit(*contents);
    });
  }
  // The index of the last change to any record that this process saw.
  virtual Index records_index() const = 0;
  // Summaries of jobs, variables and their root keys. Only the view of the state itself has them, not the
  // Overlay that schedulers use.
  virtual std::shared_ptr<const JobSummary> summary(const JobKey&) const { return nullptr; }
  virtual VariablePtr variable(const VariableKey&) const { return nullptr; }
  virtual void each_variable(const std::function<void(const VariablePtr&)>&) const {}
  virtual std::vector<RootKeyPtr> root_keys() const { return {}; }
  virtual std::size_t node_count() const = 0;
  // Sum over non-terminal allocations on the node. Kept up to date with each change, so a call is cheap.
  virtual Amount used_on(const NodeId& node) const = 0;
  // Visits what is used on nodes, in any order. A node may come up several times, or never: its amounts add
  // up to used_on().
  virtual void each_use(const std::function<void(const NodeId&, const Amount&)>& visit) const {
    each_node([&](const NodePtr& node) { visit(node->id, used_on(node->id)); });
  }
  // Views that return the same pointer, if it is not null, have the same nodes.
  virtual std::shared_ptr<const void> nodes_identity() const { return nullptr; }
};

}  // namespace core::model
