// SPDX-License-Identifier: MPL-2.0
// How pushed images are saved at the backup location (docs/internals/formats/images.md).
//
// A blob is saved as pieces, each sealed for the recovery key. Its last piece is written last, and only if
// the blob has matched its digest. Each backup has a list of the blobs that it needs, which is written before
// them. A piece stays while a list names its blob, so clusters may share a place.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/features/images/model/pushed_image.h"
#include "core/model/view.h"
#include "core/server/cluster/backups.h"

namespace core::server::backup {

inline constexpr std::uint64_t kSavedPieceBytes = 3 << 20;  // part of the format

// The folder of the images, below the place of these backups.
BackupPlan images_place(BackupPlan backups);

// The images of each job's current version, even if the job is stopped, and those of live allocations.
std::vector<model::PushedImage> images_in_use(const model::StateView& view);

// `public_key`: of the recovery key, as in RecoveryRecord.
std::string saved_blob_name(std::string_view public_key, const model::ImageBlob& blob);
std::vector<std::string> saved_pieces(std::string_view public_key, const model::ImageBlob& blob);
bool is_saved(std::string_view public_key, const model::ImageBlob& blob, const std::set<std::string>& files);

std::string image_list_name(const std::string& backup);
// The blob lists among `files` whose backup still exists.
std::vector<std::string> kept_image_lists(const std::vector<std::string>& files,
                                          const std::vector<std::string>& backups);
// The files to delete: the lists that are not kept, and the pieces of blobs that are not `needed`. Unknown
// files stay.
std::vector<std::string> surplus_image_files(std::vector<std::string> files,
                                             const std::vector<std::string>& kept_lists,
                                             const std::set<std::string>& needed);

}  // namespace core::server::backup
