// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/candidates.h"

#include <algorithm>

#include "core/model/job/properties.h"
#include "core/model/settings/node_pool.h"
#include "core/sched/rules/text.h"

namespace core::sched {
namespace {

// How much less than the sum of its tasks a group needs, because prestart, main and poststop tasks never run
// together. Sidecars of the prestart phase run beside all of them.
std::int64_t shared_between_phases(const model::TaskGroup& group, std::int64_t model::Resources::*resource) {
  std::int64_t prestart = 0, main = 0, poststop = 0;
  for (const auto& task : group.tasks) {
    const auto amount = task.resources ? (*task.resources).*resource : 0;
    if (!task.lifecycle || task.lifecycle->hook == model::LifecycleHook::poststart)
      main += amount;
    else if (task.lifecycle->hook == model::LifecycleHook::poststop)
      poststop += amount;
    else if (!task.lifecycle->sidecar)
      prestart += amount;
  }
  return prestart + main + poststop - std::max({prestart, main, poststop});
}

// A replica on the host outweighs any fit. Other services avoid the share of their kind that the host has.
// Those with volumes are a kind of their own, so that the data is spread too.
double project_anti_affinity(const model::Job& job, Peers::GroupIndex group, const Peers& peers,
                             HostIndex host) {
  const auto& own = job.groups[group];
  const auto count = std::max<std::int64_t>(1, own.count.value_or(1));
  if (const auto replicas = peers.on(host, group); replicas > 0)
    return -1 - static_cast<double>(replicas - 1) / static_cast<double>(count);
  if (count > 1 && (own.volumes.empty() || has_own_volumes(own))) return 0;
  std::int64_t here = 0, all = 0;
  for (Peers::GroupIndex index = 0; index < job.groups.size(); ++index) {
    const auto& other = job.groups[index];
    if (job.everywhere(other) || other.volumes.empty() != own.volumes.empty()) continue;
    here += peers.on(host, index) > 0 ? 1 : 0;
    ++all;
  }
  return here == 0 ? 0 : -static_cast<double>(here) / static_cast<double>(all);
}

}  // namespace

model::PlanGroup plan_group(const model::TaskGroup& group, bool memory_max) {
  model::PlanGroup out;
  out.name = group.name;
  for (const auto& task : group.tasks) {
    auto& asked = out.tasks[task.name] = task.resources.value_or(model::Resources{});
    if (!memory_max) asked.memory_max_mb = 0;
  }
  out.shared.disk_mb = group.ephemeral_disk.value_or(model::EphemeralDisk{}).size_mb;
  out.shared.networks = group.networks;
  // Negative, so that every sum over an allocation is right, on servers of earlier releases too.
  out.shared.cpu = -shared_between_phases(group, &model::Resources::cpu);
  out.shared.memory_mb = -shared_between_phases(group, &model::Resources::memory_mb);
  return out;
}

Room room(const model::Amount& used, const model::Amount& ask, const model::Amount& capacity) {
  if (used.cores + ask.cores > capacity.cores) return Room::cores;
  if (used.cpu + ask.cpu > capacity.cpu) return Room::cpu;
  if (used.memory_mb + ask.memory_mb > capacity.memory_mb) return Room::memory;
  if (used.disk_mb + ask.disk_mb > capacity.disk_mb) return Room::disk;
  return Room::fits;
}

void Exhausted::count(const Candidate& candidate, std::uint32_t node_class, std::int64_t delta) {
  nodes += delta;
  by_class[node_class] += delta;
  if (candidate.room != Room::fits)
    short_of[static_cast<std::size_t>(candidate.room)] += delta;
  else
    port_faults[candidate.port_fault] += delta;
}

Candidates::Candidates(Around around, const model::Job& job, model::PlanGroup asked, Peers::GroupIndex group,
                       Algorithm algorithm, std::uint64_t rotation, std::string_view instance)
    : fleet_(around.fleet),
      occupancy_(around.occupancy),
      peers_(around.peers),
      job_(job),
      group_(group),
      algorithm_(algorithm),
      spreads_groups_(algorithm == Algorithm::spread && properties_of(job).spreads_groups),
      asked_(std::move(asked)),
      amount_(model::amount(asked_)),
      holds_(asks_to_hold(asked_)),
      networks_(network_ask(asked_)),
      feasibility_(fleet_, job, job.groups[group], instance),
      affinities_(job, job.groups[group]),
      affinity_by_class_(affinities_.by_class() ? fleet_.roster()->classes().size() : 0),
      by_host_(fleet_.hosts().size(), -1) {
  exhausted_.by_class.resize(fleet_.roster()->node_classes().size());
  collect(rotation);
}

void Candidates::collect(std::uint64_t rotation) {
  const auto& hosts = fleet_.hosts();
  const auto& node_classes = fleet_.roster()->node_classes();
  std::vector<std::int64_t> available(fleet_.roster()->datacenters().size());
  std::vector<char> wanted, wanted_pool;
  for (const auto& datacenter : fleet_.roster()->datacenters())
    wanted.push_back(in_datacenters(job_, datacenter));
  for (const auto& pool : fleet_.roster()->pools()) wanted_pool.push_back(model::in_pool(job_, pool));
  list_.reserve(hosts.size());
  const auto first = hosts.empty() ? 0 : rotation % hosts.size();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto index =
        static_cast<HostIndex>(first + i < hosts.size() ? first + i : first + i - hosts.size());
    const auto& host = hosts[index];
    if (!host.takes_work || !wanted[host.datacenter] || !wanted_pool[host.pool]) continue;
    ++available[host.datacenter];
    if (const auto* reason = feasibility_.refusal(index)) {
      ++filtered_.nodes_filtered;
      ++filtered_.constraint_filtered[*reason];
      if (const auto& name = node_classes[host.node_class]; !name.empty()) ++filtered_.class_filtered[name];
      continue;
    }
    by_host_[index] = static_cast<std::int32_t>(list_.size());
    list_.emplace_back().host = index;
  }
  filtered_.nodes_evaluated = filtered_.nodes_filtered + static_cast<std::int64_t>(list_.size());
  for (const auto& datacenter : job_.datacenters)
    if (datacenter.find('*') == std::string::npos) filtered_.nodes_available[datacenter] = 0;
  for (std::size_t i = 0; i < available.size(); ++i)
    if (available[i] > 0) filtered_.nodes_available[fleet_.roster()->datacenters()[i]] = available[i];
}

// Not inlined: judge_all() would take in all the code of constraints.
[[gnu::noinline]] double Candidates::affinity(HostIndex host) const {
  const auto& at = fleet_.hosts()[host];
  if (affinity_by_class_.empty()) return affinities_.score(*at.node);
  auto& known = affinity_by_class_[at.computed_class];
  if (!known) known = affinities_.score(*at.node);
  return *known;
}

std::optional<std::size_t> Candidates::find(HostIndex host) const {
  if (by_host_[host] < 0) return std::nullopt;
  return static_cast<std::size_t>(by_host_[host]);
}

model::Amount Candidates::amount(HostIndex host) const {
  auto out = amount_;
  if (out.cores > 0) out.cpu += out.cores * model::core_mhz(*fleet_.hosts()[host].node);
  return out;
}

Room Candidates::room_on(HostIndex host) const {
  return room(occupancy_.used(host), amount(host), fleet_.hosts()[host].capacity);
}

double Candidates::fit(HostIndex host) const {
  const auto& capacity = fleet_.hosts()[host].capacity;
  auto used = occupancy_.used(host);
  used += amount(host);
  if (!last_fit_ || last_fit_->used != used || last_fit_->capacity != capacity)
    last_fit_ = {used, capacity, fit_score(used, capacity, algorithm_)};
  return last_fit_->score;
}

Scores Candidates::scores(HostIndex host) const {
  Scores out{.fit = fit(host), .affinity = affinities_.empty() ? 0 : affinity(host)};
  if (spreads_groups_ && peers_.on(host) > 0)
    out.anti_affinity = project_anti_affinity(job_, group_, peers_, host);
  else if (const auto collisions = peers_.on(host, group_); collisions > 0)
    out.anti_affinity = anti_affinity_score(collisions, job_.groups[group_].count.value_or(1));
  return out;
}

void Candidates::refresh() {
  const auto& changes = occupancy_.changes();
  if (!seen_) judge_all();
  for (auto at = seen_.value_or(changes.size()); at < changes.size(); ++at)
    if (const auto i = find(changes[at])) means_.set(*i, judge(list_[*i]));
  seen_ = changes.size();
}

// Flattened: the calls for each host would take longer than the work.
[[gnu::flatten]] void Candidates::judge_all() {
  std::vector<double> means(list_.size());
  for (std::size_t i = 0; i < list_.size(); ++i) {
    auto& candidate = list_[i];
    if (i == 0 || !list_[i - 1].will_do() || !score_alike(list_[i - 1].host, candidate.host)) {
      means[i] = judge(candidate);
      continue;
    }
    candidate.sum = list_[i - 1].sum;
    candidate.said = list_[i - 1].said;
    means[i] = means[i - 1];
  }
  means_ = ScoreBoard(std::move(means));
}

bool Candidates::score_alike(HostIndex a, HostIndex b) const {
  return amount_.cores == 0 && affinities_.empty() && occupancy_.used(a) == occupancy_.used(b) &&
         fleet_.hosts()[a].capacity == fleet_.hosts()[b].capacity &&
         peers_.on(a, group_) == peers_.on(b, group_) &&
         (!spreads_groups_ || peers_.on(a) + peers_.on(b) == 0);
}

double Candidates::judge(Candidate& candidate) {
  if (!candidate.will_do()) exhausted_.count(candidate, node_class(candidate), -1);
  candidate.port_fault = 0;
  candidate.room = room_on(candidate.host);
  if (candidate.room != Room::fits) return rule_out(candidate);
  const auto own = scores(candidate.host);
  Mean mean{own.fit / kFitScoreMax, 1};
  mean.add(own.anti_affinity);
  mean.add(own.affinity);
  candidate.sum = mean.sum;
  candidate.said = static_cast<std::uint8_t>(mean.said);
  return mean.value();
}

double Candidates::rule_out(Candidate& candidate) {
  exhausted_.count(candidate, node_class(candidate), 1);
  return candidate.sum = kOut;
}

void Candidates::port_fault(std::size_t i, const std::string& why) {
  auto known = std::find(port_faults_.begin() + 1, port_faults_.end(), why);
  if (known == port_faults_.end()) known = port_faults_.insert(known, why);
  auto& candidate = list_[i];
  ASSERT(candidate.will_do());
  candidate.port_fault = static_cast<std::uint32_t>(known - port_faults_.begin());
  means_.set(i, rule_out(candidate));
}

}  // namespace core::sched
