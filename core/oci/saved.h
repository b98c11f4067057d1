// SPDX-License-Identifier: MPL-2.0
// Finds the images in an archive of `docker save`, `podman save` or `buildah push`, in Docker's form or the
// OCI's.
#pragma once

#include "core/oci/manifest.h"

namespace core::oci {

// An entry of the manifest.json that `docker save` writes.
struct SavedImage {
  std::string config;
  Texts tags, layers;         // paths in the archive
  bool has_platform = false;  // an index lists it for the wanted platform, which overrules its configuration
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Config", &SavedImage::config);
    visit("RepoTags", &SavedImage::tags);
    visit("Layers", &SavedImage::layers);
  }
};

// `docker save` writes links for layers that occur twice.
class MemberLinks {
 public:
  // "./a/b/../c" is "a/c".
  static std::string normal(std::string_view path);
  void add(const std::string& path, const std::string& target, bool symbolic);
  // The normal path of the file that `path` leads to.
  std::string follow(std::string_view path) const;

 private:
  std::map<std::string, std::string> targets_;
};

// Gives a JSON document of the archive.
using ReadMember = std::function<Result<std::string>(const std::string& path)>;

// At least one. `architecture` chooses among the images of an index; a single one is taken whatever its
// platform.
Result<std::vector<SavedImage>> saved_images(const ReadMember& read, const std::string& architecture);
// The image that a task loads. Names are optional in the OCI's form, so there it is the one of the index.
Result<SavedImage> image_to_load(const ReadMember& read, const std::string& architecture,
                                 const std::function<bool(const SavedImage&)>& is_wanted);

}  // namespace core::oci
