// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/server/lock.h"

#include <algorithm>
#include <format>

#include "core/base/text/join.h"
#include "core/features/compose/job/renewal.h"
#include "core/features/compose/job_kind.h"
#include "core/features/compose/model/migrations.h"
#include "core/features/compose/procedures.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/depends_on.h"
#include "core/sched/reconcile/awaited.h"
#include "core/sched/reconcile/changes.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::server {
namespace {

bool is_being_scheduled(const model::StateView& view, const model::JobKey& job) {
  return std::ranges::any_of(view.evals_of(job), [&](const model::EvalPtr& eval) {
    return eval->status == model::EvalStatus::pending ||
           (eval->status == model::EvalStatus::blocked && sched::may_go_on(view, *eval));
  });
}

// Also those that the scheduler may be placing at this moment. A migration that waits for an unhealthy
// dependency or for room holds nothing, since the next update may be what it needs.
std::set<std::string> busy_migrations(const model::StateView& view, const model::Job& job) {
  const auto allocs = view.allocs_of(key(job));
  auto out = model::running_migrations(job, allocs);
  auto unplaced = model::migrations_of(job);
  for (const auto& alloc : allocs)
    if (sched::is_current(*alloc, job)) unplaced.erase(alloc->task_group);
  if (out.empty() && !unplaced.empty() && is_being_scheduled(view, key(job))) return unplaced;
  return out;
}

std::set<std::string> with_dependencies(const model::Job& job, std::set<std::string> groups) {
  for (std::size_t known = 0; std::exchange(known, groups.size()) != groups.size();)
    for (const auto& group : job.groups)
      for (const auto& text : group.depends_on)
        if (const auto awaited = model::read_dependency(text); awaited && groups.contains(group.name))
          groups.insert(awaited->group);
  return groups;
}

// `up -V` also marks a group as stopped, but nobody has asked it to end a migration.
bool is_stopped_by_user(const model::TaskGroup* group) {
  return group != nullptr && model::stopped_count(*group) > 0 &&
         !group->meta.contains(compose::kRenewingMeta);
}

}  // namespace

std::optional<model::ProjectLock> project_lock(const model::StateView& view, const model::JobKey& project) {
  const auto* stored = view.get<model::ProjectOperations>(model::operations_name(project));
  const auto* operation = stored != nullptr ? stored->active() : nullptr;
  if (operation == nullptr) return std::nullopt;
  const auto procedure = procedures::of_operation(*stored, *operation);
  const auto began = std::chrono::floor<std::chrono::seconds>(operation->began.at - WallTime{});
  const auto holder = std::format("the {}, begun at {}", procedure.title, format_rfc3339(WallTime{} + began));
  const auto cancel = procedures::command_for("cancel", procedure);
  if (operation->excludes_others())
    return model::ProjectLock{
        .operation = operation->id,
        .exclusive = true,
        .reason = holder + ", which stops containers and deletes volumes",
        .remedy = "If it hangs, `" + cancel + "` ends it, and keeps the volumes that are not deleted yet."};
  const auto job = view.job(project);
  const auto busy = job ? busy_migrations(view, *job) : std::set<std::string>();
  if (busy.empty()) return std::nullopt;
  const auto guarded = with_dependencies(*job, busy);
  return model::ProjectLock{
      .operation = operation->id,
      .reason = std::format("{}, which runs the one-time service {}", holder, join(busy, ", ")),
      .remedy = std::format(
          "If it hangs, read `nomad compose {}-p {} logs {}`. `{}` releases the lock; the next update then "
          "kills the service, so check first that it can be interrupted.",
          project.ns == "default" ? "" : "-namespace " + project.ns + " ", project.id.text, *busy.begin(),
          cancel),
      .services = {guarded.begin(), guarded.end()}};
}

bool disturbs_migration(const model::ProjectLock& lock, const model::Job& current, const model::Job& next) {
  auto migrations = model::migrations_of(current);
  std::erase_if(migrations, [&](const std::string& name) {
    return std::ranges::count(lock.services, name) == 0 || is_stopped_by_user(next.group(name));
  });
  return std::ranges::any_of(with_dependencies(current, std::move(migrations)), [&](const std::string& name) {
    const auto *before = current.group(name), *after = next.group(name);
    if (before == nullptr || before->count == 0) return false;
    return after == nullptr || after->count.value_or(1) < before->count.value_or(1) ||
           sched::needs_replacement(current, next, name);
  });
}

std::string locked_text(const model::ProjectLock& lock) {
  return "The project is locked by " + lock.reason + ". Try again when that has ended. " + lock.remedy;
}

Status check_project_unlocked(const model::JobRegistered& event, const model::StateView& view) {
  const auto& next = event.job;
  const auto current = view.job(key(next));
  const bool is_project = is_compose_project(next) || (current && is_compose_project(*current));
  if (!is_project && !is_from_compose(next)) return ok_status();
  const auto lock = project_lock(
      view, is_project ? key(next) : model::JobKey{next.ns, {next.meta.at(model::kProjectMeta)}});
  if (lock && (lock->exclusive || (is_project && disturbs_migration(*lock, *current, next))))
    return Error{Errc::conflict, locked_text(*lock)};
  return ok_status();
}

}  // namespace core::server
