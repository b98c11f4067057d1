// SPDX-License-Identifier: MPL-2.0
// Decodes jobs as old and new API clients send them: constraints with Hard=false, which v0.1.2 never
// enforced, are dropped; Migrate and Reschedule at job level are merged into the groups, and CheckRestart of
// a service into its checks; members of an update block that are null or absent get defaults; members that
// only servers set (status, indexes) are not read. core/model/job/resources/resources.cpp reads ports in the
// old form.
#include "core/model/job/job.h"
#include "core/model/job/service.h"
#include "core/model/job/usual_update.h"

namespace core::model {
namespace {

using core::decode;
using json::Kind;
using json::Value;

// The elements of the member from which `decoded` was read, one for each. If the object has two members of
// that name, they may be those of the other one.
template <class T>
Result<std::vector<Value>> elements_of(Value object, std::string_view name, const std::vector<T>& decoded) {
  std::vector<Value> out;
  const auto found = object.kind() == Kind::object ? object.find(name) : Value::Found{false, object, 0};
  if (found.present && found.value.kind() == Kind::array)
    for (std::size_t i = 0; i < found.value.size(); ++i) out.push_back(found.value.element(i));
  if (out.size() != decoded.size()) return invalid(std::string(name) + " is given twice");
  return out;
}

bool is_soft(Value constraint) {
  if (constraint.kind() != Kind::object) return false;
  const auto hard = constraint.find("Hard");
  return hard.present && hard.value.kind() == Kind::boolean && !hard.value.boolean();
}

Status drop_soft(Value owner, std::vector<Constraint>& constraints) {
  TRY(const auto sent, elements_of(owner, "Constraints", constraints));
  std::vector<Constraint> kept;
  for (std::size_t i = 0; i < sent.size(); ++i)
    if (!is_soft(sent[i])) kept.push_back(std::move(constraints[i]));
  constraints = std::move(kept);
  return Unit{};
}

// Checks without a policy of their own have that of their service.
Status share_restart(Value owner, std::vector<Service>& services) {
  TRY(const auto sent, elements_of(owner, "Services", services));
  for (std::size_t i = 0; i < sent.size(); ++i) {
    json::Raw restart;
    if (sent[i].kind() == Kind::object) {
      MemberReader reader(sent[i]);
      reader.read("CheckRestart", restart);
      TRY(std::move(reader).status());
    }
    for (auto& check : services[i].checks)
      if (!check.check_restart.given()) check.check_restart = restart;
  }
  return Unit{};
}

// REQUIRES: `out` was decoded from `job`.
Status adapt_parts(Value job, Job& out) {
  TRY(drop_soft(job, out.constraints));
  TRY(const auto groups, elements_of(job, "TaskGroups", out.groups));
  for (std::size_t g = 0; g < groups.size(); ++g) {
    auto& group = out.groups[g];
    TRY(drop_soft(groups[g], group.constraints));
    TRY(share_restart(groups[g], group.services));
    TRY(const auto tasks, elements_of(groups[g], "Tasks", group.tasks));
    for (std::size_t t = 0; t < tasks.size(); ++t) {
      TRY(drop_soft(tasks[t], group.tasks[t].constraints));
      TRY(share_restart(tasks[t], group.tasks[t].services));
    }
  }
  return Unit{};
}

template <class T>
void fill(std::optional<T>& member, const std::optional<T>& from) {
  if (!member) member = from;
}

// Reads the owner's update block over `out`, whose members stay where the block has none. Returns whether
// there is one: the first clients sent a block of zeros for none.
Result<bool> read_update(Value owner, UpdateStrategy& out) {
  const auto found = owner.find("Update");
  if (!found.present || found.value.kind() != Kind::object) return false;
  UpdateStrategy alone;
  TRY(decode(found.value, alone));
  const auto has = [&](std::string_view name) {
    const auto member = found.value.find(name);
    return member.present && !member.value.is_null();
  };
  if (alone == UpdateStrategy{} && has("Stagger") && has("MaxParallel")) return false;
  MemberReader reader(found.value);
  UpdateStrategy::fields(reader.into(out));
  TRY(std::move(reader).status());
  return true;
}

// Clients send null for what a job file leaves open, which must not become zero.
Status complete_updates(Value job, Job& out) {
  auto of_job = usual_update();
  TRY(const bool said, read_update(job, of_job));
  if (said) out.update = of_job;
  TRY(const auto groups, elements_of(job, "TaskGroups", out.groups));
  for (std::size_t g = 0; g < groups.size(); ++g) {
    if (!out.groups[g].update) continue;
    auto of_group = said ? of_job : usual_update();
    TRY(const bool given, read_update(groups[g], of_group));
    if (given) out.groups[g].update = of_group;
  }
  return Unit{};
}

Status inherit(Value job, Job& out) {
  std::optional<MigrateStrategy> migrate;
  std::optional<ReschedulePolicy> reschedule;
  MemberReader reader(job);
  reader.read("Migrate", migrate);
  reader.read("Reschedule", reschedule);
  TRY(std::move(reader).status());
  for (auto& group : out.groups) {
    fill(group.migrate, migrate);
    if (!reschedule) continue;
    if (!group.reschedule_policy) group.reschedule_policy.emplace();
    auto& policy = *group.reschedule_policy;
    fill(policy.attempts, reschedule->attempts);
    fill(policy.interval, reschedule->interval);
    fill(policy.delay, reschedule->delay);
    fill(policy.max_delay, reschedule->max_delay);
    fill(policy.delay_function, reschedule->delay_function);
    fill(policy.unlimited, reschedule->unlimited);
  }
  return Unit{};
}

}  // namespace

Result<Job> job_from_api(Value value) {
  if (value.kind() != Kind::object) return core::detail::mismatch("an object", value);
  Job job;
  job.node_pool.clear();  // if the job names none, its namespace does
  MemberReader reader(value);
  Job::spec_fields(reader.into(job));
  reader.read("Stop", job.stop);
  reader.read("Version", job.version);
  reader.read("JobModifyIndex", job.job_modify_index);
  TRY(std::move(reader).status());
  TRY(adapt_parts(value, job));
  TRY(inherit(value, job));
  TRY(complete_updates(value, job));
  return job;
}

}  // namespace core::model
