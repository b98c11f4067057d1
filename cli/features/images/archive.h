// SPDX-License-Identifier: MPL-2.0
// Reads an image from the archive that `docker save`, `podman save` or `buildah push` writes, in Docker's
// form or the OCI's, also compressed with gzip.
#pragma once

#include <map>
#include <memory>

#include "core/features/images/model/pushed_image.h"

namespace cli::image {

struct ArchivedImage {
  std::vector<std::string> names;  // as the archive has them
  core::model::ImageContent content;
  std::map<std::string, std::string_view> blobs;  // by digest; they point into the archive
};

// The images in the bytes of an uncompressed archive. Each blob has matched the digests that the archive
// gives for it. `architecture` chooses among the images of an index.
core::Result<std::vector<ArchivedImage>> images_in(std::string_view archive, const std::string& architecture);

// The uncompressed bytes of the file, mapped into memory. "-" is the standard input. `scratch`: a directory
// for a copy, where that is needed.
core::Result<std::shared_ptr<const std::string_view>> map_archive(const std::string& path,
                                                                  const std::string& scratch);

}  // namespace cli::image
