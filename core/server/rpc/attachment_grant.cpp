// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/attachment_grant.h"

#include "core/model/job/derived/revisions.h"
#include "core/server/rpc/rpc_rights.h"

namespace core::server {

Result<model::AttachmentContents> attachments_for(const FetchAttachments& asked, const model::StateView& view,
                                                  const model::AttachmentKeys& keys) {
  TRY(check_node(view, asked.node, asked.secret_id));
  const auto alloc = view.alloc(asked.alloc);
  const bool lives = alloc && alloc->job && alloc->node_id == asked.node && !alloc->client_terminal();
  const auto* group = lives ? alloc->job->group(alloc->task_group) : nullptr;
  if (group == nullptr) return Error{Errc::not_found, "the allocation is not known to run on this node"};
  model::AttachmentContents out;
  for (const auto& task : group->tasks)
    for (const auto& use : task.attachments) {
      if (task.name != asked.task || out.contains(use.name)) continue;
      const auto stored =
          view.variable(model::attachment_key(model::attachment_owner(*alloc->job), use.revision));
      if (!stored) return Error{Errc::not_found, "attachment " + quoted(use.name) + " is not stored"};
      const auto packed = keys.open(*stored);
      if (!packed.ok()) return within("attachment " + quoted(use.name), packed.error());
      TRY(out[use.name], model::unpack_attachment(*packed));
    }
  for (const auto& task : group->tasks)
    if (task.name == asked.task) model::add_revisions(task, out);
  return out;
}

}  // namespace core::server
