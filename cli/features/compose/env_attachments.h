// SPDX-License-Identifier: MPL-2.0
// Attachments that are made of environment variables. Their `.env` files and `${NAME}` have Compose's syntax.
#pragma once

#include <string>

#include "core/base/result.h"
#include "core/jobspec/attachment_source.h"

namespace cli::compose {

// Relative paths begin at `folder`.
core::Result<std::string> expand_attachment(const core::jobspec::AttachmentSource& source,
                                            const std::string& folder);

}  // namespace cli::compose
