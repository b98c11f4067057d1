// SPDX-License-Identifier: MPL-2.0
#include "core/server/reads.h"

#include <algorithm>

#include "core/model/alloc/job_health.h"
#include "core/model/stored_record.h"
#include "core/server/feature_table.h"

namespace core::server {

std::string watch_id(const model::JobKey& job) { return job.ns + "\n" + job.id.text; }

namespace {

// Finds the keys that a change touches. A large batch touches many thousands, so only those of topics that
// are watched are made.
struct Touch {
  const Topics& topics;
  std::vector<WatchKey>& out;

  void operator()(const model::JobChanged& c) const { job(key(*c.job)); }
  void operator()(const model::JobRemoved& c) const { job(c.job); }
  void operator()(const model::NodeChanged& c) const { node(c.node->id); }
  void operator()(const model::NodeRemoved& c) const { node(c.node); }
  void operator()(const model::EvalChanged& c) const { eval(c.eval->id, c.eval->job_key()); }
  void operator()(const model::EvalRemoved& c) const { eval(c.eval, c.job); }
  void operator()(const model::AllocChanged& c) const {
    alloc(c.alloc->id, c.alloc->node_id, c.alloc->job_key());
    if (c.server_side) add(Topic::assignment, c.alloc->node_id.text);
    add(Topic::eval_allocs, c.alloc->eval_id.text);
    if (!c.alloc->deployment_id->empty()) add(Topic::deployment_allocs, c.alloc->deployment_id->text);
  }
  void operator()(const model::AllocRemoved& c) const {
    alloc(c.alloc, c.node, c.job);
    add(Topic::assignment, c.node.text);
  }
  void operator()(const model::DeploymentChanged& c) const { deployment(*c.deployment); }
  void operator()(const model::DeploymentRemoved& c) const { deployment(*c.deployment); }
  void operator()(const model::ServiceChanged& c) const { service(*c.service); }
  void operator()(const model::ServiceRemoved& c) const { service(*c.service); }
  void operator()(const model::RecordChanged& c) const { record(*c.record); }
  void operator()(const model::RecordRemoved& c) const { record(*c.record); }
  void operator()(const model::VariableChanged& c) const {
    const auto& [ns, path] = c.variable->key;
    add(Topic::variables);
    add(Topic::variable, model::JobKey{ns, JobId{path}});
  }
  void operator()(const model::RootKeyChanged&) const { add(Topic::root_keys); }
  void operator()(const model::RequestSettled&) const {}
  void operator()(const model::RequestForgotten&) const {}

 private:
  bool wanted(Topic topic) const { return is_watched(topics, topic); }
  void add(Topic topic, std::string_view id = {}) const {
    if (wanted(topic)) out.push_back({topic, std::string(id)});
  }
  void add(Topic topic, const model::JobKey& job) const {
    if (wanted(topic)) out.push_back({topic, watch_id(job)});
  }

  void deployment(const model::Deployment& d) const {
    add(Topic::deployments);
    add(Topic::deployment, d.id.text);
    add(Topic::job_deployments, d.job_key());
  }
  // How a job was scaled is told with its counts.
  void record(const model::Record& r) const {
    add(Topic::records);
    if (r.kind == model::RecordKind::problem) add(Topic::health);
    if (const auto* health = model::contents_of<model::JobHealth>(r)) {
      add(Topic::health);
      add(Topic::job_allocs, model::JobKey{health->ns, health->job_id});
    }
    if (r.kind == model::RecordKind::scaling_events) {
      auto id = r.name;  // model::scaling_record: "NAMESPACE/JOB"
      if (const auto slash = id.find('/'); slash != id.npos) id[slash] = '\n';
      add(Topic::job_allocs, id);
    }
  }
  void service(const model::ServiceRegistration& s) const {
    add(Topic::services);
    add(Topic::service, model::JobKey{s.ns, JobId{s.service_name}});
    add(Topic::service, model::JobKey{"*", JobId{s.service_name}});
  }
  // GetJobScale returns the wanted counts beside the allocations.
  void job(const model::JobKey& k) const {
    add(Topic::jobs);
    add(Topic::statuses);
    add(Topic::job, k);
    add(Topic::job_allocs, k);
  }
  void node(const NodeId& id) const {
    add(Topic::nodes);
    add(Topic::node, id.text);
  }
  void eval(const EvalId& id, const model::JobKey& job) const {
    add(Topic::evals);
    add(Topic::eval, id.text);
    add(Topic::job_evals, job);
  }
  void alloc(const AllocId& id, const NodeId& node, const model::JobKey& job) const {
    add(Topic::allocs);
    add(Topic::statuses);
    add(Topic::alloc, id.text);
    add(Topic::node_allocs, node.text);
    add(Topic::job_allocs, job);
  }
};

void add_watch_keys(const model::Change& change, const Topics& topics, std::vector<WatchKey>& keys) {
  change.fact.visit(Touch{topics, keys});
  if (is_watched(topics, Topic::anything)) keys.push_back({Topic::anything, ""});
  call_hooks(&Feature::server, &FeatureTable::add_watch_keys, change, topics, keys);
}

}  // namespace

std::vector<WatchKey> touched(const model::Change& change, const Topics& topics) {
  std::vector<WatchKey> keys;
  add_watch_keys(change, topics, keys);
  return keys;
}

void Reads::wait_applied(Ticket ticket, Index index) { barriers_.emplace(index, ticket); }

std::vector<Ticket> Reads::take_applied(Index applied) {
  std::set<Ticket> ready;
  while (!barriers_.empty() && barriers_.begin()->first <= applied) {
    ready.insert(barriers_.begin()->second);
    barriers_.erase(barriers_.begin());
  }
  return {ready.begin(), ready.end()};
}

void Reads::watch(Ticket ticket, WatchKey key, Instant deadline) {
  forget(ticket);
  watches_[key].insert(ticket);
  keys_.emplace(ticket, std::move(key));
  deadlines_.set(ticket, deadline);
}

void Reads::drop(Ticket ticket) { forget(ticket); }

void Reads::forget(Ticket ticket) {
  const auto it = keys_.find(ticket);
  if (it == keys_.end()) return;
  const auto watch = watches_.find(it->second);
  watch->second.erase(ticket);
  if (watch->second.empty()) watches_.erase(watch);
  keys_.erase(it);
  deadlines_.erase(ticket);
}

Topics Reads::watched_topics() const {
  Topics topics;
  for (auto it = watches_.begin(); it != watches_.end();) {
    const auto number = static_cast<std::uint8_t>(it->first.topic);
    topics.set(number);
    it = watches_.lower_bound({static_cast<Topic>(number + 1), {}});
  }
  return topics;
}

std::vector<Ticket> Reads::take_woken(const std::vector<model::Change>& changes) {
  std::set<Ticket> woken;
  if (watches_.empty()) return {};
  const auto topics = watched_topics();
  std::vector<WatchKey> keys, last;  // a plan or a report touches the same keys many times in a row
  for (const auto& change : changes) {
    keys.clear();
    add_watch_keys(change, topics, keys);
    for (const auto& key : keys) {
      if (std::find(last.begin(), last.end(), key) != last.end()) continue;
      if (const auto it = watches_.find(key); it != watches_.end())
        woken.insert(it->second.begin(), it->second.end());
    }
    last.swap(keys);
  }
  for (const auto ticket : woken) forget(ticket);
  return {woken.begin(), woken.end()};
}

std::vector<Ticket> Reads::take_watching(const WatchKey& key) {
  const auto found = watches_.find(key);
  if (found == watches_.end()) return {};
  std::vector<Ticket> woken(found->second.begin(), found->second.end());
  for (const auto ticket : woken) forget(ticket);
  return woken;
}

std::vector<Ticket> Reads::take_expired(Instant now) {
  auto due = deadlines_.take_due(now);
  for (const auto ticket : due) forget(ticket);
  return due;
}

std::vector<Ticket> Reads::take_all() {
  std::vector<Ticket> all;
  for (const auto& [ticket, key] : keys_) all.push_back(ticket);
  for (const auto ticket : all) forget(ticket);
  return all;
}

}  // namespace core::server
