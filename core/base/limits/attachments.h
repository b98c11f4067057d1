// SPDX-License-Identifier: MPL-2.0
// Limits of the values and files that are submitted with a job.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Attachments

// In base64 they must fit into the body of a request, together with the job.
/// Attachments of a job, contents and names together; their files, folders and values
inline constexpr size_t kAttachedBytesMax = 2 * kMiB, kAttachedFilesMax = 4096;
/// Name of an attachment; path of a file in one
inline constexpr size_t kAttachmentNameBytesMax = 256, kAttachedPathBytesMax = 1024;
/// Attachment that becomes an environment variable
inline constexpr size_t kAttachedVariableBytesMax = 127 * kKiB;  // Linux refuses 128 KiB with the name

}  // namespace core::limits
