// SPDX-License-Identifier: MPL-2.0
// The scaling policies in jobs, for programs that scale them (nomad-autoscaler).
#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/server/queries/list_page.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

using ScalingTarget =
    std::map<std::string, std::string>;  // by "Namespace", "Job", "Group" and, of a task's, "Task"

// A policy as the job has it, with the members that the API adds.
struct ScalingPolicy {
  std::string id, ns, type;
  bool enabled = true;
  ScalingTarget target;
  std::optional<std::int64_t> min, max;
  json::Raw policy;
  Index create_index, modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ScalingPolicy::id);
    visit("Namespace", &ScalingPolicy::ns);
    visit("Type", &ScalingPolicy::type);
    visit("Enabled", &ScalingPolicy::enabled);
    visit("Target", &ScalingPolicy::target);
    visit("Min", &ScalingPolicy::min);
    visit("Max", &ScalingPolicy::max);
    visit("Policy", &ScalingPolicy::policy);
    visit("CreateIndex", &ScalingPolicy::create_index);
    visit("ModifyIndex", &ScalingPolicy::modify_index);
  }
};

// Depends on the target alone, so that it stays the same over all versions of the job.
std::string policy_id(const ScalingTarget& target) {
  auto id = hex(sha256(to_json(target))).substr(0, 32);
  for (const std::size_t dash : {8U, 13U, 18U, 23U}) id.insert(dash, "-");
  return id;
}

class ScalingPolicies {
 public:
  ScalingPolicies(const model::StateView& view, const ListScalingPolicies& request, const Query& query)
      : view_(view), request_(request), query_(query) {}

  Result<QueryAnswer> answer() {
    view_.each_job([&](const model::JobPtr& job) {
      const bool asked = (query_.ns == "*" || job->ns == query_.ns) &&
                         (request_.job.empty() || job->id.text == request_.job);
      if (asked && !job->stop) add(*job);
    });
    TRY(auto page, list_page(std::move(found_), query_));
    if (request_.id.empty()) writer_.begin_array();
    for (const auto& policy : page.items) write(policy);
    if (request_.id.empty()) writer_.end_array();
    if (request_.id.empty() || !page.items.empty())
      out_.json = std::make_shared<const std::string>(writer_.take());
    out_.next_token = std::move(page.next_token);
    return std::move(out_);
  }

 private:
  void add(const model::Job& job) {
    for (const auto& group : job.groups) {
      add(job, group.name, "", group.scaling);
      for (const auto& task : group.tasks) {
        if (!task.scaling_policies.filled()) continue;
        const auto all = json::parse(task.scaling_policies.text);
        for (std::size_t i = 0; all.ok() && i < all->root().size(); ++i)
          add(job, group.name, task.name, {all->root().element(i).text()});
      }
    }
  }

  void add(const model::Job& job, const std::string& group, const std::string& task,
           const json::Raw& scaling) {
    if (!scaling.filled()) return;
    auto read = from_json<ScalingPolicy>(scaling.text);
    if (!read.ok()) return;
    auto& policy = *read;
    policy.target = {{"Namespace", job.ns}, {"Job", job.id.text}, {"Group", group}};
    if (!task.empty()) policy.target.emplace("Task", task);
    policy.id = policy_id(policy.target);
    if (policy.type.empty()) policy.type = "horizontal";
    if (!request_.id.empty() && policy.id != request_.id) return;
    if (!policy.type.starts_with(request_.type_prefix)) return;
    policy.ns = job.ns;
    policy.create_index = job.create_index;
    policy.modify_index = job.job_modify_index;
    out_.index = std::max(out_.index, job.job_modify_index);
    found_.push_back(std::move(policy));
  }

  void write(const ScalingPolicy& policy) {
    const auto member = [&](const char* name, const auto& value) {
      writer_.key(name);
      core::encode(writer_, value);
    };
    writer_.begin_object();
    member("ID", policy.id);
    member("Enabled", policy.enabled);
    member("Type", policy.type);
    member("Target", policy.target);
    if (!request_.id.empty()) {
      member("Policy", policy.policy);
      member("Min", policy.min);
      member("Max", policy.max);
    }
    member("CreateIndex", policy.create_index);
    member("ModifyIndex", policy.modify_index);
    writer_.end_object();
  }

  const model::StateView& view_;
  const ListScalingPolicies& request_;
  const Query& query_;
  json::Writer writer_;
  QueryAnswer out_;
  std::vector<ScalingPolicy> found_;
};

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const ListScalingPolicies& request,
                                const Query& query) {
  return ScalingPolicies(view, request, query).answer();
}

}  // namespace core::server
