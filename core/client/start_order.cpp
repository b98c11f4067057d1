// SPDX-License-Identifier: MPL-2.0
#include "core/client/start_order.h"

#include <tuple>
#include <utility>

#include "core/model/cluster/stopping.h"

namespace core::client {
namespace {

constexpr const char* kAwaitsServers = "Waiting for the servers to confirm the allocation";

bool is_leaving(const AllocRunner& runner) { return runner.ending() || runner.alloc()->server_terminal(); }

bool was_placed_before(const model::Allocation& a, const model::Allocation& b) {
  return std::tie(a.create_index, a.id) < std::tie(b.create_index, b.id);
}

// The group of `earlier` has left the job. Under its new name it would write to the same paths of the node
// and volumes of the engine, which only the driver knows.
bool may_be_renamed(const model::Allocation& earlier, const model::Allocation& alloc) {
  return earlier.job_key() == alloc.job_key() && alloc.job && alloc.job->group(earlier.task_group) == nullptr;
}

}  // namespace

struct StartOrder::Pass {
  const Runners& runners;
  const Assignments& assignments;
  std::optional<std::vector<const AllocRunner*>> found = {};

  const AllocRunner* running(const AllocId& id) const {
    const auto it = runners.find(id);
    return it == runners.end() || it->second.done() ? nullptr : &it->second;
  }

  // The few allocations that others may have to wait for.
  const std::vector<const AllocRunner*>& suspects() {
    if (found) return *found;
    found.emplace();
    for (const auto& [id, runner] : runners)
      if (!runner.done() && (is_leaving(runner) || !assignments.confirmed(id) ||
                             model::has_single_writer_volume(*runner.alloc())))
        found->push_back(&runner);
    return *found;
  }

  // Whether the servers may have counted the room of `other` as free when they placed `alloc`.
  bool gave_room(const AllocRunner& other, const model::Allocation& alloc) const {
    const auto& theirs = *other.alloc();
    if (other.removing() || *theirs.desired_description == model::desired::kLost) return true;
    const auto by = runners.find(*theirs.preempted_by);
    return by != runners.end() && by->second.alloc()->eval_id == alloc.eval_id;
  }
};

void StartOrder::add(const AllocId& alloc) {
  waiting_.try_emplace(alloc);
  due_ = true;
}

void StartOrder::on_assigned(std::map<AllocId, model::Predecessor> waits) {
  predecessors_ = std::move(waits);
  due_ = true;
}

const std::string* StartOrder::held_by_restore(const AllocId& alloc) const {
  const auto named = predecessors_.find(alloc);
  return named != predecessors_.end() && named->second.alloc.empty() ? &named->second.text : nullptr;
}

std::vector<StartOrder::Verdict> StartOrder::take_verdicts(const Runners& runners,
                                                           const Assignments& assignments) {
  std::vector<Verdict> out;
  if (!std::exchange(due_, false)) return out;
  Pass pass{runners, assignments};
  for (auto& [id, before] : waiting_) {
    auto wait = wait_of(runners.at(id), before, pass);
    if (!wait) {
      out.push_back({id, std::nullopt});
      continue;
    }
    if (wait->text.empty()) wait->text = before.text;
    if (wait->text != before.text) out.push_back({id, wait->text});
    before = std::move(*wait);
  }
  for (const auto& verdict : out)
    if (!verdict.waits) waiting_.erase(verdict.alloc);
  return out;
}

// A wait without a text is short: the servers have an update of an allocation, which is being fetched.
std::optional<StartOrder::Wait> StartOrder::wait_of(const AllocRunner& runner, const Wait& before,
                                                    Pass& pass) const {
  const auto& alloc = *runner.alloc();
  const auto on = [&](const AllocId& id) -> std::optional<Wait> {
    const auto* other = pass.running(id);
    return other == nullptr
               ? std::nullopt
               : std::optional(Wait{
                     id, model::waiting_text(*other->alloc(), model::contested(alloc, *other->alloc()))});
  };
  if (is_leaving(runner)) return runner.hands_data_on() ? on(*alloc.previous_allocation) : std::nullopt;
  if (!pass.assignments.contacted()) return Wait{{}, kAwaitsServers};
  if (!pass.assignments.confirmed(alloc.id)) return Wait{};
  // This node knows that a local allocation has ended before the servers do.
  if (const auto named = predecessors_.find(alloc.id);
      named != predecessors_.end() && !pass.runners.contains(named->second.alloc))
    return Wait{{}, named->second.text};
  if (auto wait = on(*alloc.previous_allocation);
      wait && (runner.inherits() || is_leaving(*pass.running(wait->blocker))))
    return wait;
  for (const auto& id : alloc.preempted_allocations)
    if (auto wait = on(id)) return wait;
  if (const auto* other = pass.running(before.blocker))
    if (auto wait = wait_for(*other, runner, pass)) return wait;
  for (const auto* other : pass.suspects())
    if (auto wait = wait_for(*other, runner, pass)) return wait;
  return std::nullopt;
}

std::optional<StartOrder::Wait> StartOrder::wait_for(const AllocRunner& other, const AllocRunner& runner,
                                                     const Pass& pass) const {
  const auto &alloc = *runner.alloc(), &theirs = *other.alloc();
  // If two allocations both wait, only the later one waits for the other. So there is no cycle.
  if (holds(theirs.id) && !was_placed_before(theirs, alloc)) return std::nullopt;
  const bool leaving = is_leaving(other);
  if (!leaving && !pass.assignments.confirmed(theirs.id)) return Wait{theirs.id, ""};
  if (leaving)
    if (const auto written = model::volume_written_by(theirs, alloc);
        !written.empty() || may_be_renamed(theirs, alloc))
      return Wait{theirs.id, model::waiting_text(theirs, written)};
  const auto held = leaving ? model::contested(alloc, theirs) : model::contested_volume(alloc, theirs);
  const bool same_name = alloc.ns == theirs.ns && alloc.name == theirs.name;
  if (held.empty() && !(leaving && (same_name || pass.gave_room(other, alloc)))) return std::nullopt;
  return Wait{theirs.id, model::waiting_text(theirs, held)};
}

}  // namespace core::client
