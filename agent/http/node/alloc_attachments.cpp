// SPDX-License-Identifier: MPL-2.0
// /v1/client/allocation/ID/attachments: the revisions of the files that the allocation's tasks have mounted.
#include "agent/client/attachments/attached.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"

namespace agent::http {
namespace {

using TaskDeliveries = std::map<std::string, core::model::Delivery>;

void answer_deliveries(const Call& call, OwnNode& own, const core::model::AllocPtr& alloc) {
  std::map<std::string, client::TaskDirs> tasks;
  for (const auto& [name, state] : own.node.task_states(alloc->id))
    tasks[name] = own.node.directory(alloc->id).dirs_of(name);
  const auto submitted = own.files.submit(
      [tasks = std::move(tasks)]() -> core::Result<TaskDeliveries> {
        TaskDeliveries out;
        for (const auto& [name, dirs] : tasks) out[name] = client::last_delivery(dirs);
        return out;
      },
      [call](const core::Result<TaskDeliveries>& all) {
        all.ok() ? call.ok(core::to_json(*all)) : call.fail(all.error());
      });
  if (!submitted.ok()) call.fail(submitted.error());
}

}  // namespace

void allocation_attachments(const Call& call) { with_alloc(call, answer_deliveries); }

}  // namespace agent::http
