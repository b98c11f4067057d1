// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/job_part.h"

namespace core::model {
namespace {

bool is_part(const Job& job, std::string_view group) {
  return job.groups.size() == 1 && job.groups.front().name == group && job.modify_index == Index{} &&
         job.status == JobStatus::pending && job.status_description.empty() && !job.stable &&
         !job.version_tag;
}

}  // namespace

const Job& JobParts::frame(const JobPtr& job) {
  const auto [found, added] = frames_.try_emplace(job);
  auto& frame = found->second;
  if (!added) return frame;
  frame = *job;
  frame.groups.clear();
  frame.status = JobStatus::pending;
  frame.status_description.clear();
  frame.stable = false;
  frame.version_tag.reset();
  frame.modify_index = {};
  return frame;
}

JobPtr JobParts::of(const JobPtr& job, const std::string& group) {
  if (!job || is_part(*job, group)) return job;
  auto& part = parts_[{job, group}];
  if (part) return part;
  auto made = std::make_shared<Job>(frame(job));
  if (const auto* own = job->group(group)) made->groups.push_back(*own);
  part = std::move(made);
  return part;
}

}  // namespace core::model
