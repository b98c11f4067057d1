// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/task_result.h"

#include "agent/client/templates/env_file.h"
#include "agent/client/templates/place.h"
#include "core/base/limits.h"
#include "core/client/task_events.h"
#include "core/model/alloc/chain.h"
#include "core/model/job/job.h"

namespace agent::client {
namespace {

constexpr const char* kResultFile = "result.env";

core::Result<std::map<std::string, std::string>> values_in(const paths::Place& local) {
  TRY(const auto text, read_from({.root = local.root, .path = local.path + "/" + kResultFile}));
  if (text.size() > core::limits::kTaskResultBytesMax)
    return core::invalid("the result file has more than " +
                         std::to_string(core::limits::kTaskResultBytesMax) + " bytes");
  return parse_env_file(text);
}

}  // namespace

bool may_have_result(const core::model::Allocation& alloc) {
  return alloc.job && !alloc.job->parent_id.empty() && alloc.job->ends();
}

std::optional<core::model::TaskEvent> read_result(const paths::Place& local, core::WallTime now) {
  const auto values = values_in(local);
  if (!values.ok() && values.error().code == core::Errc::not_found) return std::nullopt;
  if (!values.ok())
    return core::client::events::remark("Result Refused",
                                        "local/" + std::string(kResultFile) +
                                            " is not passed to the following jobs: " + values.error().detail,
                                        now);
  if (values->empty()) return std::nullopt;
  return core::model::result_event(*values, now);
}

}  // namespace agent::client
