// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/dispatch_payload.h"

#include "core/base/text/base64.h"

namespace agent::client {
namespace {

using core::Status;

Status put(int local, const std::string& file, core::ByteView bytes) {
  const auto [parent, name] = paths::split_last(file);
  TRY(const auto directory, paths::make_directory(local, parent, {.mode = 0777, .uid = {}, .gid = {}}));
  return paths::replace_file(directory.number(), name, bytes, {.mode = 0666, .uid = {}, .gid = {}});
}

}  // namespace

Status put_payload(const AllocDir& dir, const core::model::Allocation& alloc) {
  const auto* group = alloc.job->group(alloc.task_group);
  if (!alloc.job->payload || group == nullptr) return core::ok_status();
  const auto bytes = core::from_base64(*alloc.job->payload);
  if (!bytes)
    return core::Error{core::Errc::corrupt, "the payload of job " + alloc.job->id.text + " is not base64"};
  for (const auto& task : group->tasks) {
    if (!task.dispatch_payload) continue;
    TRY(const auto local, paths::find_directory({dir.path(), task.name + "/local"}));
    auto written = put(local.number(), task.dispatch_payload->file, *bytes);
    if (!written.ok())
      return core::within("dispatch_payload of task " + task.name, std::move(written).error());
  }
  return core::ok_status();
}

}  // namespace agent::client
