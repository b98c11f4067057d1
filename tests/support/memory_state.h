// SPDX-License-Identifier: MPL-2.0
// A StateView made of a few maps, which answers every query by scanning them: simple enough to be obviously
// correct, so that faster views can be compared with it. put() stores its argument unchanged, and raises
// index() to the object's index.
#pragma once

#include <algorithm>
#include <map>

#include "core/model/log/change.h"
#include "core/model/view.h"

namespace test {

class MemoryState : public core::model::StateView {
 public:
  MemoryState& put(core::model::NodePtr node);
  MemoryState& put(core::model::JobPtr job);
  MemoryState& put(core::model::EvalPtr eval);
  MemoryState& put(core::model::AllocPtr alloc);
  MemoryState& put(core::model::DeploymentPtr deployment);
  MemoryState& apply(const std::vector<core::model::Change>& changes);
  MemoryState& at(core::Index index);

  core::Index index() const override { return index_; }
  core::model::NodePtr node(const core::NodeId& id) const override;
  core::model::JobPtr job(const core::model::JobKey& job) const override;
  core::model::EvalPtr eval(const core::EvalId& id) const override;
  core::model::AllocPtr alloc(const core::AllocId& id) const override;
  core::model::RequestPtr request(const core::RequestId& id) const override;
  void each_node(const std::function<void(const core::model::NodePtr&)>& visit) const override;
  void each_job(const std::function<void(const core::model::JobPtr&)>& visit) const override;
  void each_eval(const std::function<void(const core::model::EvalPtr&)>& visit) const override;
  std::vector<core::model::AllocPtr> allocs_on(const core::NodeId& node) const override;
  std::vector<core::model::AllocPtr> allocs_of(const core::model::JobKey& job) const override;
  std::vector<core::model::AllocPtr> allocs_of(const core::EvalId& eval) const override;
  std::vector<core::model::EvalPtr> evals_of(const core::model::JobKey& job) const override;
  core::model::DeploymentPtr deployment(const core::DeploymentId& id) const override;
  std::vector<core::model::DeploymentPtr> deployments_of(const core::model::JobKey& job) const override;
  void each_deployment(const std::function<void(const core::model::DeploymentPtr&)>& visit) const override;
  std::vector<core::model::RegistrationPtr> services_of(const core::AllocId& alloc) const override;
  core::model::RecordPtr record(const core::model::RecordKey& key) const override;
  void each_record(core::model::RecordKind kind,
                   const std::function<void(const core::model::RecordPtr&)>& visit) const override;
  core::Index records_index() const override { return index_; }
  core::model::VariablePtr variable(const core::model::VariableKey& key) const override;
  void each_variable(const std::function<void(const core::model::VariablePtr&)>& visit) const override;
  std::vector<core::model::RootKeyPtr> root_keys() const override;
  std::size_t node_count() const override { return nodes_.size(); }
  core::model::Amount used_on(const core::NodeId& node) const override;

 private:
  core::Index index_;
  std::map<core::NodeId, core::model::NodePtr> nodes_;
  std::map<core::model::JobKey, core::model::JobPtr> jobs_;
  std::map<core::EvalId, core::model::EvalPtr> evals_;
  std::map<core::AllocId, core::model::AllocPtr> allocs_;
  std::map<core::DeploymentId, core::model::DeploymentPtr> deployments_;
  std::map<std::string, core::model::RegistrationPtr> services_;
  std::map<core::model::RecordKey, core::model::RecordPtr> records_;
  std::map<core::model::VariableKey, core::model::VariablePtr> variables_;
  std::map<std::string, core::model::RootKeyPtr> root_keys_;
  std::map<core::RequestId, core::model::RequestPtr> requests_;
};

}  // namespace test
