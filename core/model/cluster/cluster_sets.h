// SPDX-License-Identifier: MPL-2.0
// The sets of objects that a cluster consists of, each in the order in which it is searched.
#pragma once

#include <functional>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/base/containers/cow_set.h"
#include "core/model/cluster/cluster.h"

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
  static std::uint64_t head(const Key& key) { return std::hash<Text>{}(key.first); }  // only looked up
};

// A number that never falls when the id rises. That of a UUID is its first eight digits.
inline std::uint32_t id_head(Text id) {
  std::uint32_t head = 0;
  for (std::size_t i = 0; i < 8 && i < id.size(); ++i) {
    const auto c = static_cast<std::uint8_t>(id[i]);
    const auto shift = 28 - 4 * i;
    if (c < '0') return head;
    if (c > '9' && c < 'a') return head | 10U << shift;
    if (c > 'f') return head | ~0U >> 4 * i;
    head |= static_cast<std::uint32_t>(c <= '9' ? c - '0' : c - 'a' + 10) << shift;
  }
  return head;
}

// Objects by their owner, such as their job, and then by id. Owners are ordered by a hash, so that the head
// has room for the id too and comparisons need not read the objects. Owners with the same hash are mixed.
template <class T, auto kOwner>
struct ByOwner {
  using Key = std::pair<std::uint32_t, Text>;
  static std::uint32_t hash(Text owner) { return static_cast<std::uint32_t>(std::hash<Text>{}(owner)); }
  static Text owner(const T& item) { return (item.*kOwner).text; }
  static Key key(const T& item) { return {hash(owner(item)), item.id.text}; }
  static std::uint64_t head(const Key& key) { return std::uint64_t{key.first} << 32 | id_head(key.second); }
};
// Jobs of different namespaces may have the same id.
template <class T>
using ByJob = ByOwner<T, &T::job_id>;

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
