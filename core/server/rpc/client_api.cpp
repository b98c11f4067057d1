// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/client_api.h"

#include <utility>

#include "core/model/job/derived/job_part.h"

namespace core::server {

Result<std::vector<model::AllocPtr>> unpack(FetchedAllocs fetched) {
  if (fetched.job_of.size() != fetched.allocs.size())
    return Error{Errc::corrupt, "invalid response: the numbers of jobs and allocations differ"};
  std::vector<model::AllocPtr> out;
  model::JobParts parts;
  for (std::size_t i = 0; i < fetched.allocs.size(); ++i) {
    if (fetched.job_of[i] >= fetched.jobs.size())
      return Error{Errc::corrupt, "invalid response: an allocation refers to an unknown job"};
    auto alloc = std::move(fetched.allocs[i]);
    alloc.job = parts.of(fetched.jobs[fetched.job_of[i]], alloc.task_group);
    out.push_back(std::make_shared<const model::Allocation>(std::move(alloc)));
  }
  return out;
}

}  // namespace core::server
