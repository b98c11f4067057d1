// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/backup/saved_images.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/limits/images.h"

namespace core::server::backup {
namespace {

constexpr const char* kSavedBlobs = "blob-";
constexpr const char* kImageLists = ".blobs";
static_assert(kSavedPieceBytes <= limits::kImagePieceBytesMax);  // a piece takes one request to a node

}  // namespace

BackupPlan images_place(BackupPlan backups) {
  backups.path.erase(backups.path.find_last_not_of('/') + 1);
  backups.path += "/pushed-images";
  return backups;
}

std::vector<model::PushedImage> images_in_use(const model::StateView& view) {
  auto images = model::images_of(view, "*");
  if (images.empty()) return images;
  std::set<model::ImageKey> used;
  view.each_job([&](const model::JobPtr& job) {
    for (const auto& digest : model::pushed_images_of(*job)) used.insert({job->ns, digest});
  });
  std::set<model::JobKey> earlier_users;
  for (const auto& image : images)
    if (!used.contains(image.key))
      for (const auto& job : image.jobs) earlier_users.insert({image.key.ns, job});
  for (const auto& job : earlier_users)
    for (const auto& alloc : view.pick_of(job, model::is_live))
      if (alloc->job)
        for (const auto& digest : model::pushed_images_of(*alloc->job)) used.insert({job.ns, digest});
  std::erase_if(images, [&](const model::PushedImage& image) { return !used.contains(image.key); });
  return images;
}

// The name depends on the size too, so that an image which claims a wrong size cannot replace the pieces of
// another image.
std::string saved_blob_name(std::string_view public_key, const model::ImageBlob& blob) {
  return kSavedBlobs +
         hex(sha256(std::string(public_key) + " " + blob.digest + " " + std::to_string(blob.size)));
}

std::vector<std::string> saved_pieces(std::string_view public_key, const model::ImageBlob& blob) {
  const auto name = saved_blob_name(public_key, blob);
  std::vector<std::string> out;
  while (out.empty() || out.size() * kSavedPieceBytes < blob.size)
    out.push_back(name + "-" + std::to_string(out.size()));
  return out;
}

bool is_saved(std::string_view public_key, const model::ImageBlob& blob, const std::set<std::string>& files) {
  return std::ranges::all_of(saved_pieces(public_key, blob),
                             [&](const std::string& piece) { return files.contains(piece); });
}

std::string image_list_name(const std::string& backup) { return backup + kImageLists; }

std::vector<std::string> kept_image_lists(const std::vector<std::string>& files,
                                          const std::vector<std::string>& backups) {
  std::set<std::string> wanted;
  for (const auto& name : backups) wanted.insert(image_list_name(name));
  std::vector<std::string> out;
  for (const auto& file : files)
    if (wanted.contains(file)) out.push_back(file);
  return out;
}

std::vector<std::string> surplus_image_files(std::vector<std::string> files,
                                             const std::vector<std::string>& kept_lists,
                                             const std::set<std::string>& needed) {
  std::erase_if(files, [&](const std::string& file) {
    if (file.ends_with(kImageLists)) return std::ranges::count(kept_lists, file) > 0;
    return !file.starts_with(kSavedBlobs) || needed.contains(file.substr(0, file.rfind('-')));
  });
  return files;
}

}  // namespace core::server::backup
