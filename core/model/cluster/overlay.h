// SPDX-License-Identifier: MPL-2.0
// A view of the state with plans on top: what the state will be once they are applied. Schedulers use one, so
// that the evaluations of a batch see each other's plans, and plans that are not committed yet.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "core/model/alloc/plan.h"
#include "core/model/view.h"

namespace core::model {

class Overlay final : public StateView {
 public:
  // REQUIRES: `base` outlives this.
  explicit Overlay(const StateView& base) : base_(base) {}

  // Adds the plan's stops and placements to the view. A placement is left out, and its resources are not
  // counted, if its job version is neither the current one nor that of the allocation which it replaces: the
  // view has no other versions.
  void add(const Plan& plan);
  // The same, but faster for a plan that only creates allocations: they are not made before they are asked
  // for. REQUIRES: the plan outlives this, and does not change.
  void refer_to(const Plan& plan);

  Index index() const override { return base_.index(); }
  NodePtr node(const NodeId& id) const override { return base_.node(id); }
  JobPtr job(const JobKey& job) const override { return base_.job(job); }
  EvalPtr eval(const EvalId& id) const override { return base_.eval(id); }
  AllocPtr alloc(const AllocId& id) const override;
  RequestPtr request(const RequestId& id) const override { return base_.request(id); }
  void each_node(const std::function<void(const NodePtr&)>& visit) const override { base_.each_node(visit); }
  void each_job(const std::function<void(const JobPtr&)>& visit) const override { base_.each_job(visit); }
  void each_job_everywhere(const std::function<void(const JobPtr&)>& visit) const override {
    base_.each_job_everywhere(visit);
  }
  void each_eval(const std::function<void(const EvalPtr&)>& visit) const override { base_.each_eval(visit); }
  std::vector<AllocPtr> allocs_on(const NodeId& node) const override;
  std::vector<AllocPtr> allocs_of(const JobKey& job) const override;
  std::vector<AllocPtr> allocs_of(const EvalId& eval) const override;
  void each_brief_on(const NodeId& node, const VisitBrief& visit) const override;
  std::vector<AllocPtr> stopping_on(const NodeId& node) const override;
  void each_stopping_node(const std::function<void(const NodeId&)>& visit) const override;
  std::vector<EvalPtr> evals_of(const JobKey& job) const override { return base_.evals_of(job); }
  // Deployments come from the base: an evaluation of a job is processed only after the plans of the job's
  // earlier evaluations were applied.
  DeploymentPtr deployment(const DeploymentId& id) const override { return base_.deployment(id); }
  std::vector<DeploymentPtr> deployments_of(const JobKey& job) const override {
    return base_.deployments_of(job);
  }
  void each_deployment(const std::function<void(const DeploymentPtr&)>& visit) const override {
    base_.each_deployment(visit);
  }
  std::vector<RegistrationPtr> services_of(const AllocId& alloc) const override {
    return base_.services_of(alloc);
  }
  RecordPtr record(const RecordKey& key) const override { return base_.record(key); }
  void each_record(RecordKind kind, const std::function<void(const RecordPtr&)>& visit) const override {
    base_.each_record(kind, visit);
  }
  Index records_index() const override { return base_.records_index(); }
  std::size_t node_count() const override { return base_.node_count(); }
  Amount used_on(const NodeId& node) const override;
  void each_use(const std::function<void(const NodeId&, const Amount&)>& visit) const override;
  std::shared_ptr<const void> nodes_identity() const override { return base_.nodes_identity(); }

 private:
  bool only_creates(const Plan& plan) const;
  bool refers_to(const JobKey& job) const;
  void unfold() const;
  void lay(const Plan& plan) const;
  void put(AllocPtr alloc) const;

  const StateView& base_;
  // Mutable, because reading may unfold plans. So only one thread may use an overlay.
  mutable std::vector<const Plan*> folded_;     // so far only counted in added_
  mutable std::map<AllocId, AllocPtr> allocs_;  // new and changed allocations
  mutable std::map<NodeId, std::set<AllocId>> by_node_;
  mutable std::map<JobKey, std::set<AllocId>> by_job_;
  mutable std::map<EvalId, std::set<AllocId>> by_eval_;
  mutable std::map<NodeId, Amount> added_;  // changes to the base view's used_on()
};

}  // namespace core::model
