// SPDX-License-Identifier: MPL-2.0
// The events of pushed images (core/features/images/model/pushed_image.h); see event.h.
#pragma once

#include "core/base/feature_level.h"
#include "core/features/images/model/pushed_image.h"

namespace core::model {

// Moves the name to the content, which the node has received.
struct ImagePushed {
  static constexpr std::uint16_t kType = 200;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "ImagePushed";
  static constexpr bool kSparesNodes = true;
  ImageKey image;
  std::string name;
  ImageContent content;
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Image", &ImagePushed::image);
    visit("Name", &ImagePushed::name);
    visit("Content", &ImagePushed::content);
    visit("NodeID", &ImagePushed::node);
  }
};

struct ImageNameDeleted {
  static constexpr std::uint16_t kType = 201;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "ImageNameDeleted";
  static constexpr bool kSparesNodes = true;
  std::string ns, name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ImageNameDeleted::ns);
    visit("Name", &ImageNameDeleted::name);
  }
};

// With `removed`, it is refused if too few complete copies would be left, unless those nodes are gone.
struct ImageCopiesChanged {
  static constexpr std::uint16_t kType = 202;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "ImageCopiesChanged";
  static constexpr bool kSparesNodes = true;
  ImageKey image;
  std::vector<NodeId> added = {}, removed = {};
  std::optional<ImageCopy> reported = {};  // ignored if the node need not keep a copy
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Image", &ImageCopiesChanged::image);
    visit("Added", &ImageCopiesChanged::added);
    visit("Removed", &ImageCopiesChanged::removed);
    visit("Reported", &ImageCopiesChanged::reported);
  }
};

// Forgets the jobs that no longer have a version with the image. Removes the image if no job, no name and
// no kept image is left that refers to it.
struct ImagesSwept {
  static constexpr std::uint16_t kType = 203;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "ImagesSwept";
  static constexpr bool kSparesNodes = true;
  std::vector<ImageKey> images;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Images", &ImagesSwept::images);
  }
};

}  // namespace core::model
