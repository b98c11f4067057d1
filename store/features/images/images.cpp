// SPDX-License-Identifier: MPL-2.0
// Pushed and kept images: their names, their copies, and the jobs that use them.
#include <algorithm>

#include "store/features/images/apply.h"

namespace store::state {
namespace {

using model::CopyState;
using model::PushedImage;

template <class T>
void put_image_record(const model::RecordKey& key, const T& value, Draft& draft) {
  draft.put(model::Record{.kind = key.kind,
                          .name = key.name,
                          .doc = {core::to_json(value)},
                          .create_index = {},
                          .modify_index = {}});
}

// Updates the node's list of images. An unset `state` means that the node no longer keeps a copy.
void note_copy_on_node(const core::NodeId& node, const model::ImageKey& image, std::optional<CopyState> state,
                       Draft& draft) {
  const auto stored = draft.record(model::node_images_key(node));
  auto kept = model::node_images_in(stored).value_or(model::NodeImages{});
  auto at = std::ranges::lower_bound(kept.images, image, {}, &model::NodeImage::key);
  if (at != kept.images.end() && at->key == image) at = kept.images.erase(at);
  if (state) kept.images.insert(at, {image, state});
  if (!kept.images.empty())
    put_image_record(model::node_images_key(node), kept, draft);
  else if (stored)
    draft.remove(stored);
}

void set_image_copy(PushedImage& image, const model::ImageCopy& copy, Draft& draft) {
  const auto at = std::ranges::find(image.copies, copy.node, &model::ImageCopy::node);
  (at == image.copies.end() ? image.copies.emplace_back() : *at) = copy;
  note_copy_on_node(copy.node, image.key, copy.state, draft);
}

void take_image_name(const std::string& ns, const std::string& name, Draft& draft) {
  const auto tag = model::image_tag_in(draft.record(model::image_tag_key(ns, name)));
  auto image = tag ? model::image_in(draft.record(model::image_key({ns, tag->digest}))) : std::nullopt;
  if (!image) return;
  std::erase(image->names, name);
  put_image_record(model::image_key(image->key), *image, draft);
}

bool has_version_with_image(const model::JobKey& job, const std::string& digest, Draft& draft) {
  const auto book = draft.books().jobs.find(job);
  if (book == draft.books().jobs.end()) return false;
  const auto& versions = book->second.versions;
  return std::any_of(versions.rbegin(), versions.rend(), [&](const Version& version) {
    const auto body = version.listed ? draft.version(job, version.number) : nullptr;
    return body && std::ranges::count(model::pushed_images_of(*body), digest) > 0;
  });
}

void note_export_on_node(const core::NodeId& node, const std::string& id, bool ordered, Draft& draft) {
  const auto key = model::NodeExports::kPlace.key(node.text);
  const auto stored = draft.record(key);
  auto exports = model::node_exports_in(stored).value_or(model::NodeExports{});
  std::erase(exports.images, id);
  if (ordered) exports.images.push_back(id);
  if (!exports.images.empty())
    put_image_record(key, exports, draft);
  else if (stored)
    draft.remove(stored);
}

// Ends the order and the hold on the content that `before` has and `next` does not.
void release_kept_image(const model::KeptImage& before, const model::KeptImage& next, Draft& draft) {
  if (before.order && (!next.order || next.attempt != before.attempt))
    note_export_on_node(before.order->node, before.id(), false, draft);
  auto content = model::image_in(draft.record(model::image_key({before.ns, before.content})));
  if (!content || next.content == before.content) return;
  std::erase(content->kept, before.id());
  put_image_record(model::image_key(content->key), *content, draft);
}

void add_kept_content(const model::KeptImage& kept, model::ImageContent content, const core::NodeId& node,
                      Draft& draft) {
  const model::ImageKey key{kept.ns, kept.content};
  auto image = model::image_in(draft.record(model::image_key(key))).value_or(PushedImage{});
  if (!image.was_pushed()) {
    image.key = key;
    image.content = std::move(content);
    image.pushed = {draft.time()};
  }
  if (std::ranges::count(image.kept, kept.id()) == 0) image.kept.push_back(kept.id());
  if (const auto* copy = image.copy_on(node); copy == nullptr || copy->state == CopyState::failed)
    set_image_copy(image, {node}, draft);
  put_image_record(model::image_key(key), image, draft);
}

bool runs_or_reverts_to(const model::JobKey& key, const std::string& name, Draft& draft) {
  const auto job = draft.job(key);
  if (!job) return false;
  if (!job->stop && model::needs_image(*job, name)) return true;
  const auto number = draft.stable_version(key);
  const auto stable = number ? draft.version(key, *number) : nullptr;
  return stable && model::needs_image(*stable, name);
}

}  // namespace

Status apply(model::ImagePushed event, Draft& draft, Applied&) {
  const auto key = model::image_key(event.image);
  const auto tag_key = model::image_tag_key(event.image.ns, event.name);
  if (const auto tag = model::image_tag_in(draft.record(tag_key)); tag && tag->digest != event.image.digest)
    take_image_name(event.image.ns, event.name, draft);
  auto image = model::image_in(draft.record(key)).value_or(PushedImage{});
  image.key = event.image;
  image.content = std::move(event.content);
  image.pushed_as = event.name;
  image.pushed = {draft.time()};
  if (std::ranges::count(image.names, event.name) == 0) image.names.push_back(event.name);
  // Retry the failed copies, which may have failed for lack of a source.
  for (const auto& copy : std::vector(image.copies))
    if (copy.state == CopyState::failed) set_image_copy(image, {copy.node}, draft);
  if (image.copy_on(event.node) == nullptr) set_image_copy(image, {event.node}, draft);
  put_image_record(key, image, draft);
  put_image_record(tag_key, model::ImageTag{event.image.digest}, draft);
  return core::ok_status();
}

Status apply(const model::ImageNameDeleted& event, Draft& draft, Applied&) {
  const auto tag = draft.record(model::image_tag_key(event.ns, event.name));
  if (!tag) return core::Error{core::Errc::not_found, "image not found"};
  take_image_name(event.ns, event.name, draft);
  draft.remove(tag);
  return core::ok_status();
}

Status apply(const model::ImageCopiesChanged& event, Draft& draft, Applied&) {
  auto image = model::image_in(draft.record(model::image_key(event.image)));
  if (!image) return core::ok_status();
  const auto goes = [&](const model::ImageCopy& copy) {
    return std::ranges::count(event.removed, copy.node) > 0;
  };
  const auto left = std::ranges::count_if(
      image->copies, [&](const auto& copy) { return !goes(copy) && copy.state == CopyState::complete; });
  if (static_cast<std::size_t>(left) < model::kImageCopies &&
      std::ranges::any_of(event.removed, [&](const auto& node) { return draft.node(node) != nullptr; }))
    return core::Error{core::Errc::conflict, "the copies of the image have changed meanwhile"};
  std::erase_if(image->copies, goes);
  for (const auto& node : event.removed) note_copy_on_node(node, image->key, std::nullopt, draft);
  for (const auto& node : event.added)
    if (image->copy_on(node) == nullptr) set_image_copy(*image, {node}, draft);
  if (event.reported && image->copy_on(event.reported->node) != nullptr)
    set_image_copy(*image, *event.reported, draft);
  put_image_record(model::image_key(image->key), *image, draft);
  return core::ok_status();
}

Status apply(const model::ImagesSwept& event, Draft& draft, Applied&) {
  for (const auto& key : event.images) {
    const auto record = draft.record(model::image_key(key));
    auto image = model::image_in(record);
    if (!image) continue;
    std::erase_if(image->jobs, [&](const core::JobId& job) {
      return !has_version_with_image({key.ns, job}, key.digest, draft);
    });
    if (!image->jobs.empty() || !image->names.empty() || !image->kept.empty()) {
      put_image_record(model::image_key(key), *image, draft);
      continue;
    }
    for (const auto& copy : image->copies) note_copy_on_node(copy.node, key, std::nullopt, draft);
    draft.remove(record);
  }
  return core::ok_status();
}

Status apply(model::KeptImageChanged event, Draft& draft, Applied&) {
  const auto& next = event.image;
  const auto key = model::KeptImage::kPlace.key(next.id());
  const auto record = draft.record(key);
  const auto before = model::kept_image_in(record).value_or(model::KeptImage{});
  if ((record ? record->modify_index : Index{}) != event.modify_index || (event.exported && !before.order))
    return core::Error{core::Errc::conflict, "the kept image has changed meanwhile"};
  release_kept_image(before, event.removed ? model::KeptImage{} : next, draft);
  if (event.removed) {
    if (record) draft.remove(record);
    return core::ok_status();
  }
  if (event.exported) add_kept_content(next, std::move(*event.exported), before.order->node, draft);
  if (next.order && next.attempt != before.attempt)
    note_export_on_node(next.order->node, next.id(), true, draft);
  put_image_record(key, next, draft);
  return core::ok_status();
}

Status apply(const model::KeptImageSwept& event, Draft& draft, Applied&) {
  const auto record = draft.record(model::KeptImage::kPlace.key(event.id));
  auto image = model::kept_image_in(record);
  if (!image) return core::ok_status();
  std::erase_if(image->jobs, [&](const core::JobId& job) {
    return !runs_or_reverts_to({image->ns, job}, image->name, draft);
  });
  if (!image->jobs.empty()) {
    put_image_record(key(*record), *image, draft);
    return core::ok_status();
  }
  release_kept_image(*image, {}, draft);
  draft.remove(record);
  return core::ok_status();
}

void note_image_user(const model::Job& job, Draft& draft) {
  for (const auto& digest : model::pushed_images_of(job)) {
    auto image = model::image_in(draft.record(model::image_key({job.ns, digest})));
    if (!image || std::ranges::count(image->jobs, job.id) > 0) continue;
    image->jobs.push_back(job.id);
    put_image_record(model::image_key(image->key), *image, draft);
  }
}

}  // namespace store::state
