// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/troubles.h"

namespace core::client::hooks {
namespace {

constexpr watch::Lasting::Holds kTroubleHolds{10s, 5s};
constexpr model::ConditionKind kTroubleKinds[] = {
    model::ConditionKind::template_missing, model::ConditionKind::template_source,
    model::ConditionKind::template_failed, model::ConditionKind::vault_token};

}  // namespace

void Troubles::started(const TaskId& task, const model::Conditions& reported, Instant now) {
  auto& troubles = running_[task];
  for (const auto kind : kTroubleKinds) {
    if (model::find_condition(reported, kind) == nullptr) continue;
    troubles.insert_or_assign(kind, Trouble{.lasting = watch::Lasting(kTroubleHolds, true), .told = true});
    note(task, kind, std::nullopt, now);
  }
}

void Troubles::exited(const TaskId& task) {
  if (const auto gone = running_.extract(task))
    for (const auto& [kind, trouble] : gone.mapped()) due_.erase({task, kind});
}

void Troubles::note(const TaskId& task, model::ConditionKind kind, std::optional<model::Condition> trouble,
                    Instant now) {
  const auto found = running_.find(task);
  if (found == running_.end() || (!trouble && !found->second.contains(kind))) return;
  auto& known = found->second.try_emplace(kind, Trouble{watch::Lasting(kTroubleHolds)}).first->second;
  known.lasting.observe(trouble.has_value(), now);
  known.noted = std::move(trouble);
  const auto due = known.lasting.active() != known.told ? now : known.lasting.turns_at();
  due ? due_.set({task, kind}, *due) : due_.erase({task, kind});
}

void Troubles::take_due(Instant now, std::vector<client::Input>& out) {
  for (const auto& [task, kind] : due_.take_due(now)) {
    auto& known = running_.at(task).at(kind);
    known.lasting.observe(known.noted.has_value(), now);
    if (const auto turns = known.lasting.turns_at())
      due_.set({task, kind}, *turns);
    else if (std::exchange(known.told, known.lasting.active()) != known.lasting.active())
      out.push_back(ConditionChanged{task, kind, known.noted});
  }
}

}  // namespace core::client::hooks
