// SPDX-License-Identifier: MPL-2.0
// The store of images on disk; docs/internals/formats/images.md. A layer gets its name when it is whole and
// synced, and an image's record is written after its layers and removed before them. Blocking.
#pragma once

#include <set>

#include "core/oci/collection.h"
#include "core/oci/manifest.h"

namespace agent::client::images {

struct Image {
  std::string name, digest;
  core::oci::Texts layers;  // digests of their blobs, from the bottom
  core::oci::ImageConfig config;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Image::name);
    visit("Digest", &Image::digest);
    visit("Layers", &Image::layers);
    visit("Config", &Image::config);
  }
};

class Files {
 public:
  explicit Files(std::string directory) : directory_(std::move(directory)) {}
  const std::string& directory() const { return directory_; }
  core::Status create() const;

  std::string layer(const std::string& digest) const {
    return directory_ + "/layers/" + core::oci::hex_of(digest);
  }
  bool has_layer(const std::string& digest) const;
  // The common path prefix of a layer's lock, download and unfinished tree.
  std::string work(const std::string& digest) const {
    return directory_ + "/work/" + core::oci::hex_of(digest);
  }
  // A verified download that the export of its image may need. It is stale after an hour, like other work.
  std::string retained(const std::string& ns, const std::string& digest) const {
    return work(core::oci::digest_of(ns + " " + digest)) + ".retained";
  }
  // Turns the directory that layer.h has filled into the stored layer.
  core::Status commit_layer(const std::string& unpacked, const std::string& digest) const;

  // Unset if there is no record, or a layer is missing.
  std::optional<Image> find(const std::string& name) const;
  core::Status record(const Image& image) const;
  // Adds the record "repository@digest" if a tag of that repository has the digest.
  void name_by_digest(const std::string& name) const;
  void touch(const std::string& name) const;
  std::vector<core::oci::ListedImage> list() const;

  // Moves the records to the trash, then the layers that neither another record nor `kept` has, and the
  // downloads that were begun before `stale`. REQUIRES: no pull is under way.
  core::Status discard(const std::vector<core::oci::ListedImage>& images, std::set<std::string> kept,
                       core::WallTime stale) const;
  core::Status empty_trash() const;
  bool is_fuller_than(double percent) const;

 private:
  std::string record_path(const std::string& name) const;
  core::Status to_trash(const std::string& path) const;

  std::string directory_;
};

}  // namespace agent::client::images
