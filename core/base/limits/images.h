// SPDX-License-Identifier: MPL-2.0
// Limits of the images that are pushed to the cluster.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Pushed images

/// Pushed image, all layers as they are in the archive
inline constexpr std::uint64_t kPushedImageBytesMax = std::uint64_t{32} << 30;
/// Pushed images of a namespace, with those that only job versions use; their names
inline constexpr size_t kPushedImagesMax = 2048, kPushedNamesMax = 1024;
/// Name of a pushed image
inline constexpr size_t kPushedNameBytesMax = 255;
/// Part of a layer in one request
inline constexpr size_t kImagePieceBytesMax = 3 * kMiB;
/// Free disk space that a node does not use for pushed images
inline constexpr size_t kImageDiskReserveBytes = 512 * kMiB;
/// Time for which a node keeps the layers of a push that makes no progress
inline constexpr Duration kImageUploadIdleMax = 30min;
/// Time for which a node keeps the layers of a pushed image that it has fetched for a task that is not there
inline constexpr Duration kImageKeptAfterUse = 10min;
/// Parts of layers that wait to be written on a node, and to be read
inline constexpr size_t kImagePartsQueuedMax = 64;
/// Kept images of the cluster, one for each name, namespace and architecture
inline constexpr size_t kKeptImagesMax = 2048;
/// Name of a kept image, with its digest
inline constexpr size_t kKeptNameBytesMax = 512;
/// Kept images together, unless `nomad image budget` sets another size
inline constexpr std::uint64_t kKeptImageBudgetBytes = std::uint64_t{10} << 30;
/// Free disk space that a node does not use for kept images
inline constexpr std::uint64_t kKeptImageDiskReserveBytes = std::uint64_t{4} << 30;
/// Time in which a node must export an image that is to be kept
inline constexpr Duration kImageExportMax = 1h;

}  // namespace core::limits
