// SPDX-License-Identifier: MPL-2.0
#include "core/sched/remedy.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/sched/feasible/feasible.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {
namespace {

using model::Amount;

// Only this many constraints of a job are tried: each is one look at all nodes.
constexpr std::size_t kConstraintsTried = 16;

Amount lacking(const Amount& wanted, const Amount& capacity) {
  const auto beyond = [](std::int64_t a, std::int64_t b) { return std::max<std::int64_t>(0, a - b); };
  return {.cpu = beyond(wanted.cpu, capacity.cpu),
          .memory_mb = beyond(wanted.memory_mb, capacity.memory_mb),
          .disk_mb = beyond(wanted.disk_mb, capacity.disk_mb),
          .cores = beyond(wanted.cores, capacity.cores)};
}

// The largest part of what is wanted that is lacking.
double gap(const Amount& lacks, const Amount& wanted) {
  const auto share = [](std::int64_t a, std::int64_t b) {
    return b == 0 ? 0.0 : static_cast<double>(a) / static_cast<double>(b);
  };
  return std::max({share(lacks.cpu, wanted.cpu), share(lacks.memory_mb, wanted.memory_mb),
                   share(lacks.disk_mb, wanted.disk_mb), share(lacks.cores, wanted.cores)});
}

std::string text_of(const Amount& amount) {
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, const char* unit) {
    if (count > 0) parts.push_back(std::to_string(count) + unit);
  };
  add(amount.cores, " cores");
  if (amount.cores == 0) add(amount.cpu, " MHz");  // cores count as cpu, too
  add(amount.memory_mb, " MB of memory");
  add(amount.disk_mb, " MB of disk");
  std::string out;
  for (std::size_t i = 0; i < parts.size(); ++i)
    out += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
  return out;
}

std::string text_of(const model::Constraint& constraint) {
  if (!is_distinct(constraint)) return Predicate(constraint).reason();
  return constraint.operand + (constraint.ltarget.empty() ? "" : " " + constraint.ltarget);
}

// The allocations that the group's placements would replace.
std::vector<model::AllocPtr> older(const model::StateView& view, const model::Job& job, std::size_t group) {
  auto out = view.allocs_of(model::key(job));
  std::erase_if(out, [&](const model::AllocPtr& alloc) {
    return alloc->terminal() || alloc->task_group != job.groups[group].name || is_current(*alloc, job);
  });
  return out;
}

// Proposals about nodes that suit the group.
void add_nodes(const Fleet& fleet, const model::Job& job, std::size_t group, const Amount& needs,
               std::vector<std::string>& out) {
  std::map<NodeId, Amount> replaced;
  for (const auto& alloc : older(fleet.view(), job, group)) replaced[alloc->node_id] = model::amount(*alloc);
  Feasibility feasibility(fleet, job, job.groups[group]);
  const Host *nearest = nullptr, *barred = nullptr;
  Amount lacks;
  for (HostIndex host = 0; host < fleet.hosts().size(); ++host) {
    const auto& at = fleet.hosts()[host];
    if (at.node->away() || !in_reach(job, *at.node) || feasibility.refusal(host) != nullptr) continue;
    auto wanted = fleet.used(host);
    if (const auto there = replaced.find(at.node->id); there != replaced.end()) wanted -= there->second;
    const auto missing = lacking(wanted += needs, at.capacity);
    const bool fits = missing == Amount{};
    if (!at.takes_work && fits && barred == nullptr) barred = &at;
    if (!at.takes_work || fits) continue;
    if (nearest != nullptr && gap(missing, needs) >= gap(lacks, needs)) continue;
    nearest = &at;
    lacks = missing;
  }
  if (nearest != nullptr) out.push_back(text_of(lacks) + " more on node " + quoted(nearest->node->name));
  if (barred != nullptr)
    out.push_back("node " + quoted(barred->node->name) + ", if it were ready and eligible");
}

// Drivers that no node in reach has, with what a node says about them.
void add_drivers(const Fleet& fleet, const model::Job& job, std::size_t group,
                 std::vector<std::string>& out) {
  std::set<std::string> drivers;
  for (const auto& task : job.groups[group].tasks) drivers.insert(task.driver);
  for (const auto& driver : drivers) {
    bool lacking = false, present = false;
    std::string cause;
    for (const auto& host : fleet.hosts()) {
      const auto& node = *host.node;
      if (node.away() || !in_reach(job, node)) continue;
      (has_driver(node, driver) ? present : lacking) = true;
      const auto info = node.drivers->find(driver);
      if (cause.empty() && info != node.drivers->end() && !info->second.health_description.empty())
        cause = " (on node " + quoted(node.name) + ": " + info->second.health_description + ")";
    }
    if (lacking && !present) out.push_back("a node with the driver " + quoted(driver) + cause);
  }
}

bool fits(const Fleet& fleet, const model::Job& job, std::size_t group, const SelectOptions& options,
          Rng& rng) {
  const auto peers = fleet.view().allocs_of(model::key(job));
  const auto released = older(fleet.view(), job, group);  // the selector refers to them
  Selector selector(fleet, job, peers, options, rng);
  for (const auto& alloc : released) selector.release(*alloc);
  const auto found = selector.place({.group = group, .name = {}, .penalty = {}, .preferred = std::nullopt});
  return std::holds_alternative<Selector::Choice>(found);
}

// Constraints without which there would be room.
void add_constraints(const Fleet& fleet, const model::Job& job, std::size_t group,
                     const SelectOptions& options, Rng& rng, std::vector<std::string>& out) {
  auto changed = job;
  std::vector<std::vector<model::Constraint>*> lists{&changed.constraints,
                                                     &changed.groups[group].constraints};
  for (auto& task : changed.groups[group].tasks) lists.push_back(&task.constraints);
  std::size_t tried = 0;
  for (auto* list : lists)
    for (std::size_t i = 0; i < list->size() && tried < kConstraintsTried; ++i, ++tried) {
      const auto at = list->begin() + static_cast<std::ptrdiff_t>(i);
      const auto constraint = *at;
      list->erase(at);
      if (fits(fleet, changed, group, options, rng))
        out.push_back("to leave out the constraint " + quoted(text_of(constraint)));
      list->insert(list->begin() + static_cast<std::ptrdiff_t>(i), constraint);
    }
}

}  // namespace

std::vector<std::string> remedies(const Fleet& fleet, const model::Job& job, std::size_t group,
                                  SelectOptions options, Rng& rng) {
  std::vector<std::string> out;
  add_drivers(fleet, job, group, out);
  if (job.everywhere(job.groups[group])) return out;
  options.preemption = {};
  const auto peers = fleet.view().allocs_of(model::key(job));
  const auto needs = model::amount(Selector(fleet, job, peers, options, rng).asked(group));
  add_nodes(fleet, job, group, needs, out);
  add_constraints(fleet, job, group, options, rng, out);
  return out;
}

}  // namespace core::sched
