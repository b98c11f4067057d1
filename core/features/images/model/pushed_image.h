// SPDX-License-Identifier: MPL-2.0
// The records of pushed images.
//
//   ImageTag (name) ──> PushedImage (digest) ──> the nodes that keep a copy
//   Task::pushed_image ──^                       NodeImages: the same, by node
//
// A push moves a name to other content. A task is tied to content when its job is registered, so the content
// stays as long as a name or a stored version of a job refers to it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/base/time.h"
#include "core/model/image/content.h"
#include "core/model/record.h"

namespace core::model {

struct Job;
class StateView;

inline constexpr std::string_view kImageRecords = "image/", kImageTagRecords = "image-name/",
                                  kNodeImagesRecords = "image-node/";
// The nodes that should have a copy of each image.
inline constexpr std::size_t kImageCopies = 2;

Status check_blob(const ImageBlob& blob);
Status check_content(const ImageContent& content);

enum class CopyState : std::uint8_t { pending, complete, failed };
constexpr std::array<std::string_view, 3> words(CopyState) { return {"pending", "complete", "failed"}; }

struct ImageCopy {
  NodeId node;
  CopyState state = CopyState::pending;  // as the node has last reported
  std::string error = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ImageCopy::node);
    visit("State", &ImageCopy::state);
    visit("Error", &ImageCopy::error);
  }
};

struct PushedImage {
  static constexpr RecordPlace kPlace{.prefix = kImageRecords};
  ImageKey key;
  ImageContent content;
  std::string pushed_as;           // its last name, which may refer to another image by now
  std::vector<std::string> names;  // that refer to it now
  // The jobs that may have a version which uses it; not the children of periodic and parameterized jobs.
  std::vector<JobId> jobs;
  std::vector<ImageCopy> copies;
  Timestamp pushed;
  std::vector<std::string> kept = {};  // the ids of the KeptImage records that refer to it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &PushedImage::key);
    visit("Content", &PushedImage::content);
    visit("PushedAs", &PushedImage::pushed_as);
    visit("Names", &PushedImage::names);
    visit("Jobs", &PushedImage::jobs);
    visit("Copies", &PushedImage::copies);
    visit("Pushed", &PushedImage::pushed);
    visit("Kept", &PushedImage::kept, kOmittedIfUnused);
  }
  // False if the content is only the copy of a registry's image (kept_image.h).
  bool was_pushed() const { return !pushed_as.empty(); }
  const ImageCopy* copy_on(const NodeId& node) const;
};

struct ImageTag {
  static constexpr RecordPlace kPlace{.prefix = kImageTagRecords};
  std::string digest;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Digest", &ImageTag::digest);
  }
};

struct NodeImage {
  ImageKey key;
  std::optional<CopyState> copy;  // unset: only allocations on the node use it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &NodeImage::key);
    visit("Copy", &NodeImage::copy);
  }
};
struct NodeImages {
  static constexpr RecordPlace kPlace{.prefix = kNodeImagesRecords};
  std::vector<NodeImage> images;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Images", &NodeImages::images);
  }
};

RecordKey image_key(const ImageKey& image);
RecordKey image_tag_key(std::string_view ns, std::string_view name);
RecordKey node_images_key(const NodeId& node);

// Unset if the record is null or does not decode.
std::optional<PushedImage> image_in(const RecordPtr& record);
std::optional<ImageTag> image_tag_in(const RecordPtr& record);
std::optional<NodeImages> node_images_in(const RecordPtr& record);
// `name`: as pushed_name() returns it.
std::optional<PushedImage> find_image(const StateView& view, const std::string& ns, const std::string& name);
// `ns` "*": of all namespaces.
std::vector<PushedImage> images_of(const StateView& view, std::string_view ns);
// A stamp that changes with the copies that the node should keep, and with the images that it should export.
// Empty if there are none.
std::string node_images_stamp(const StateView& view, const NodeId& node);

// The digests of the pushed images that the job's tasks use, or only those of one group.
std::vector<std::string> pushed_images_of(const Job& job, std::string_view group = {});

}  // namespace core::model
