// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/model/pushed_image.h"

#include <algorithm>

#include "core/base/limits/images.h"
#include "core/features/images/model/kept_image.h"
#include "core/model/job/large_attachment.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {
namespace {

template <class T>
std::optional<T> image_record_as(const RecordPtr& record) {
  if (!record) return std::nullopt;
  auto decoded = decode_record<T>(*record);
  return decoded.ok() ? std::optional(std::move(*decoded)) : std::nullopt;
}

}  // namespace

// Digests become file names.
Status check_blob(const ImageBlob& blob) {
  const std::string_view text = blob.digest;
  if (!text.starts_with("sha256:") || text.size() != 71 ||
      text.find_first_not_of("0123456789abcdef", 7) != text.npos)
    return invalid(quoted(text.substr(0, 100)) + " is not a SHA-256 digest");
  if (blob.size > limits::kPushedImageBytesMax)
    return Error{Errc::too_large, "a layer is larger than 32 GiB"};
  return ok_status();
}

Status check_content(const ImageContent& content) {
  if (content.layers.size() > limits::kImageLayersMax)
    return Error{Errc::too_large,
                 "the image has more than " + std::to_string(limits::kImageLayersMax) + " layers"};
  for (const auto& blob : content.blobs()) TRY(check_blob(blob));
  if (content.config.size > limits::kManifestBytesMax)
    return Error{Errc::too_large, "the image's configuration is larger than 4 MiB"};
  if (content.bytes() > limits::kPushedImageBytesMax)
    return Error{Errc::too_large, "the image is larger than 32 GiB"};
  if (content.architecture.size() > 32 ||
      content.architecture.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") != std::string::npos)
    return invalid("the image's architecture is not valid");
  return ok_status();
}

const ImageCopy* PushedImage::copy_on(const NodeId& node) const {
  const auto found = std::ranges::find(copies, node, &ImageCopy::node);
  return found == copies.end() ? nullptr : &*found;
}

RecordKey image_key(const ImageKey& image) {
  return {RecordKind::cluster, std::string(kImageRecords) + image.ns + "/" + image.digest};
}

RecordKey image_tag_key(std::string_view ns, std::string_view name) {
  return {RecordKind::cluster, std::string(kImageTagRecords).append(ns).append("/").append(name)};
}

RecordKey node_images_key(const NodeId& node) {
  return {RecordKind::cluster, std::string(kNodeImagesRecords) + node.text};
}

std::optional<PushedImage> image_in(const RecordPtr& record) { return image_record_as<PushedImage>(record); }
std::optional<ImageTag> image_tag_in(const RecordPtr& record) { return image_record_as<ImageTag>(record); }
std::optional<KeptImage> kept_image_in(const RecordPtr& record) { return image_record_as<KeptImage>(record); }
std::optional<NodeExports> node_exports_in(const RecordPtr& record) {
  return image_record_as<NodeExports>(record);
}
std::optional<NodeImages> node_images_in(const RecordPtr& record) {
  return image_record_as<NodeImages>(record);
}

std::optional<PushedImage> find_image(const StateView& view, const std::string& ns, const std::string& name) {
  const auto tag = image_tag_in(view.record(image_tag_key(ns, name)));
  return tag ? image_in(view.record(image_key({ns, tag->digest}))) : std::nullopt;
}

std::vector<PushedImage> images_of(const StateView& view, std::string_view ns) {
  const auto prefix = std::string(kImageRecords) + (ns == "*" ? "" : std::string(ns) + "/");
  std::vector<PushedImage> out;
  view.each_record_in({.prefix = prefix}, [&](const RecordPtr& record) {
    if (auto image = image_in(record)) out.push_back(std::move(*image));
  });
  return out;
}

std::string node_images_stamp(const StateView& view, const NodeId& node) {
  const auto copies = view.record(node_images_key(node));
  const auto exports = view.record(NodeExports::kPlace.key(node.text));
  return (copies ? to_string(copies->modify_index) : "") +
         (exports ? "+" + to_string(exports->modify_index) : "");
}

std::vector<std::string> pushed_images_of(const Job& job, std::string_view group) {
  std::vector<std::string> out;
  const auto add = [&](const std::string& digest) {
    if (!digest.empty() && std::ranges::find(out, digest) == out.end()) out.push_back(digest);
  };
  for (const auto& one : job.groups) {
    if (!group.empty() && one.name != group) continue;
    for (const auto& task : one.tasks) {
      add(task.pushed_image);
      for (const auto& use : task.attachments) add(image_of_revision(use.revision));
    }
  }
  return out;
}

}  // namespace core::model
