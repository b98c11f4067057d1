// SPDX-License-Identifier: MPL-2.0
#include "core/client/unsaved.h"

#include <algorithm>
#include <utility>

namespace core::client {
namespace {

struct Overtaker {
  const Client& client;
  std::vector<Action>& waiting;
  Overtaking out = {};

  void operator()(StartTask& action) { waiting.emplace_back(std::move(action)); }
  void operator()(Prefetch& action) { waiting.emplace_back(std::move(action)); }

  // The tasks of an earlier agent are looked for only after this, and their directories exist.
  void operator()(PrepareAlloc& action) {
    const auto& runner = *client.alloc(action.alloc->id);
    bool attaches = false;
    runner.each_task([&](const std::string& name, const model::TaskState&) {
      attaches = attaches || runner.task(name)->phase() == Phase::attaching;
    });
    bool ran = false;
    runner.each_task(
        [&](const std::string&, const model::TaskState& state) { ran |= state.started_at.at.set(); });
    if (!attaches && !ran && runner.stopping() && !action.inherits)
      return out.answers.push_back(AllocPrepared{action.alloc->id, ok_status()});  // nothing will start
    (attaches ? out.actions : waiting).emplace_back(std::move(action));
  }

  void operator()(GiveUpStart& action) {
    const auto dropped = std::erase_if(waiting, [&](const Action& earlier) {
      const auto* start = std::get_if<StartTask>(&earlier);
      return start != nullptr && start->task == action.task && start->run == action.run;
    });
    if (dropped == 0) return out.actions.push_back(std::move(action));
    out.answers.push_back(TaskStartFailed{
        action.task, action.run, {Errc::no_space, "the start was cancelled while the disk was full"}});
  }

  void operator()(ReleaseAlloc& action) {
    std::erase_if(waiting, [&](const Action& earlier) {
      const auto* prefetch = std::get_if<Prefetch>(&earlier);
      return prefetch != nullptr && prefetch->alloc->id == action.alloc;
    });
    out.actions.push_back(std::move(action));
  }

  // The next agent would run an allocation again whose end is not recorded, unless the servers have stopped
  // it.
  void operator()(Report& report) {
    const bool safe = std::ranges::all_of(report.updates, [&](const model::AllocClientUpdate& update) {
      const auto* runner = client.alloc(update.id);
      return update.client_status == model::ClientStatus::pending ||
             update.client_status == model::ClientStatus::running ||
             (runner != nullptr && runner->alloc()->server_terminal());
    });
    (safe ? out.actions : waiting).emplace_back(std::move(report));
  }

  template <class Other>
  void operator()(Other& action) {
    out.actions.emplace_back(std::move(action));
  }
};

}  // namespace

Overtaking overtake_save(std::vector<Action>& waiting, const Client& client) {
  Overtaker overtaker{client, waiting};
  for (auto& action : std::exchange(waiting, {})) std::visit(overtaker, action);
  return std::move(overtaker.out);
}

}  // namespace core::client
