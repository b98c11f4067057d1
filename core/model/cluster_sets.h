// SPDX-License-Identifier: MPL-2.0
// The sets of objects that a cluster consists of, each in the order in which it is searched.
#pragma once

#include <string_view>
#include <tuple>
#include <utility>

#include "core/model/cluster.h"
#include "core/model/cow_set.h"

namespace core::model::ordered {

using Text = std::string_view;

// The sum of resources that non-terminal allocations use on one node.
struct Use {
  NodeId node;
  Amount amount;
};

// ---- orders: the most selective component comes first --------------------------------------------

template <class T>
struct ById {
  using Key = Text;
  static Key key(const T& item) { return item.id.text; }
  static Text head(const Key& key) { return key; }
};
struct JobByKey {
  using Key = std::pair<Text, Text>;
  static Key key(const Job& job) { return {job.ns, job.id.text}; }
  // The namespace would tell few jobs apart. Most are in the default one, where the id does.
  static std::uint64_t head(const Key& key) {
    const auto order = key.first.compare("default");
    return order == 0 ? text_head(key.second) : order < 0 ? 0 : ~std::uint64_t{0};
  }
};
struct SummaryByJob {
  using Key = std::pair<Text, Text>;
  static Key key(const JobSummary& summary) { return {summary.job_id.text, summary.ns}; }
  static Text head(const Key& key) { return key.first; }
};
template <class T>
struct ByJob {
  using Key = std::tuple<Text, Text, Text>;
  static Key key(const T& item) { return {item.job_id.text, item.ns, item.id.text}; }
  static Text head(const Key& key) { return std::get<0>(key); }
};
struct ByNode {
  using Key = std::pair<Text, Text>;
  static Key key(const Allocation& alloc) { return {alloc.node_id.text, alloc.id.text}; }
  static Text head(const Key& key) { return key.first; }
};
struct ByEval {
  using Key = std::pair<Text, Text>;
  static Key key(const Allocation& alloc) { return {alloc.eval_id.text, alloc.id.text}; }
  static Text head(const Key& key) { return key.first; }
};
struct DeploymentById {
  using Key = Text;
  static Key key(const Deployment& deployment) { return deployment.id.text; }
  static Text head(const Key& key) { return key; }
};
struct ServiceByAlloc {
  using Key = std::pair<Text, Text>;
  static Key key(const ServiceRegistration& service) { return {service.alloc_id.text, service.id}; }
  static Text head(const Key& key) { return key.first; }
};
struct ServiceByName {
  using Key = std::tuple<Text, Text, Text>;
  static Key key(const ServiceRegistration& service) {
    return {service.service_name, service.ns, service.id};
  }
  static Text head(const Key& key) { return std::get<0>(key); }
};
struct RecordByName {
  using Key = std::pair<Text, Text>;
  static Key key(const Record& record) { return {to_word(record.kind), record.name}; }
  static Text head(const Key& key) { return key.first; }
};
struct VariableByPath {
  using Key = std::pair<Text, Text>;
  static Key key(const Variable& variable) { return {variable.key.path, variable.key.ns}; }
  static Text head(const Key& key) { return key.first; }
};
struct RequestByName {
  using Key = RequestId;
  static Key key(const SettledRequest& request) { return request.id; }
  static std::uint64_t head(const Key& key) { return key.high; }
};
struct RootKeyById {
  using Key = Text;
  static Key key(const RootKey& root) { return root.id; }
  static Text head(const Key& key) { return key; }
};
struct UseByNode {
  using Key = Text;
  static Key key(const Use& use) { return use.node.text; }
  static Text head(const Key& key) { return key; }
};

using Nodes = CowSet<Node, ById<Node>>;
using Jobs = CowSet<Job, JobByKey>;
using Summaries = CowSet<JobSummary, SummaryByJob>;
using Evals = CowSet<Evaluation, ById<Evaluation>>;
using EvalsByJob = CowSet<Evaluation, ByJob<Evaluation>>;
using Allocs = CowSet<Allocation, ById<Allocation>>;
using AllocsByJob = CowSet<Allocation, ByJob<Allocation>>;
using AllocsByNode = CowSet<Allocation, ByNode>;
using AllocsByEval = CowSet<Allocation, ByEval>;
using Deployments = CowSet<Deployment, DeploymentById>;
using DeploymentsByJob = CowSet<Deployment, ByJob<Deployment>>;
using Services = CowSet<ServiceRegistration, ServiceByAlloc>;
using ServicesByName = CowSet<ServiceRegistration, ServiceByName>;
using Records = CowSet<Record, RecordByName>;
using Variables = CowSet<Variable, VariableByPath>;
using RootKeys = CowSet<RootKey, RootKeyById>;
using Requests = CowSet<SettledRequest, RequestByName>;
using Uses = CowSet<Use, UseByNode>;

}  // namespace core::model::ordered
