// SPDX-License-Identifier: MPL-2.0
// Which attachments a node gets.
#pragma once

#include "core/model/job/derived/stored_attachments.h"
#include "core/server/rpc/attachment_api.h"

namespace core::server {

// Those that the task names, if its allocation is on the node and has not ended. Errc::not_found, denied;
// other errors are those of `keys.open`.
Result<model::AttachmentContents> attachments_for(const FetchAttachments& asked, const model::StateView& view,
                                                  const model::AttachmentKeys& keys);

}  // namespace core::server
