// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "core/model/alloc/job_summary.h"
#include "core/model/job/identity.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

bool lacks_identity(const model::Task& task) {
  return task.vault.given() &&
         std::none_of(task.identities.begin(), task.identities.end(),
                      [](const auto& one) { return one.name == model::kVaultIdentity; });
}

bool has_such_task(const model::Job& job) {
  return !job.stop && std::any_of(job.groups.begin(), job.groups.end(), [](const model::TaskGroup& group) {
    return std::any_of(group.tasks.begin(), group.tasks.end(), lacks_identity);
  });
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const ListJobsWithoutVaultIdentity&,
                                const Query&) {
  json::Writer w;
  w.begin_array();
  view.each_job([&](const model::JobPtr& job) {
    if (has_such_task(*job)) w.raw(model::job_stub_to_api(*job, {}));
  });
  w.end_array();
  QueryAnswer answer;
  answer.json = std::make_shared<const std::string>(w.take());
  answer.index = view.index();
  return answer;
}

}  // namespace core::server
