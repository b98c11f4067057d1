// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/server/placing.h"

#include <algorithm>
#include <set>

#include "core/base/assert.h"
#include "core/base/limits/images.h"
#include "core/features/images/model/names.h"
#include "core/features/images/model/pinning.h"
#include "core/model/settings/name_space.h"
#include "core/model/stored_record.h"
#include "core/sched/rank/pools.h"

namespace core::server {
namespace {

using model::CopyState;

// After this many failed copies no further node is tried: the source is probably at fault.
constexpr std::size_t kFailedCopiesTried = 3;

struct CopyCount {
  std::size_t complete = 0, pending = 0, failed = 0;
};

CopyCount count_copies(const model::StateView& view, const ImagePlaces& places,
                       const model::PushedImage& image) {
  CopyCount out;
  for (const auto& copy : image.copies)
    if (const auto node = view.node(copy.node); node && places.suits(*node))
      ++(copy.state == CopyState::complete  ? out.complete
         : copy.state == CopyState::pending ? out.pending
                                            : out.failed);
  return out;
}

bool has_room_for_images(const model::Node& node) {
  return model::find_condition(node.conditions, model::ConditionKind::disk_full) == nullptr;
}

}  // namespace

ImagePlaces::ImagePlaces(const model::StateView& view, std::string ns) : view_(view), ns_(std::move(ns)) {
  const auto record = view.record({model::RecordKind::name_space, ns_});
  if (!record) {
    pools_.emplace();
    return;
  }
  if (const auto stored = model::decode_record<model::Namespace>(*record); stored.ok())
    if (auto pools = model::pools_of(*stored); pools.ok()) pools_ = std::move(*pools);
}

bool ImagePlaces::allows(const model::Node& node) const {
  return pools_ && sched::may_use_pool(*pools_, node.node_pool);
}

model::NodePtr ImagePlaces::best(const std::vector<model::ImageCopy>& taken) const {
  model::NodePtr found;
  std::tuple<bool, bool, std::uint64_t> found_rank;
  view_.each_node([&](const model::NodePtr& node) {
    if (!suits(*node) || std::ranges::count(taken, node->id, &model::ImageCopy::node) > 0) return;
    const std::tuple rank{has_room_for_images(*node), node->node_pool == pools_->default_pool,
                          checksum(ns_ + " " + node->id.text)};
    if (found && rank <= found_rank) return;
    found = node;
    found_rank = rank;
  });
  return found;
}

std::vector<model::NodePtr> image_holders(const model::StateView& view, const model::PushedImage& image) {
  constexpr std::size_t kRunningSources = 32;
  std::vector<model::NodePtr> out;
  const auto add = [&](const NodeId& id) {
    const auto node = view.node(id);
    if (node && !node->away() && std::ranges::count(out, node) == 0) out.push_back(node);
  };
  for (const auto& copy : image.copies)
    if (copy.state == CopyState::complete) add(copy.node);
  for (const auto& job : image.jobs) {
    if (out.size() >= kRunningSources) break;
    for (const auto& alloc : view.pick_of(model::JobKey{image.key.ns, job}, model::holds_room))
      if (out.size() < kRunningSources && alloc->client_status == model::ClientStatus::running &&
          alloc->job &&
          std::ranges::count(model::pushed_images_of(*alloc->job, alloc->task_group), image.key.digest) > 0)
        add(alloc->node_id);
  }
  return out;
}

bool has_all_copies(const model::StateView& view, const model::PushedImage& image) {
  return count_copies(view, ImagePlaces(view, image.key.ns), image).complete >= model::kImageCopies;
}

std::optional<model::ImageCopiesChanged> repair_copies(const model::StateView& view,
                                                       const model::PushedImage& image) {
  const ImagePlaces places(view, image.key.ns);
  const auto count = count_copies(view, places, image);
  model::ImageCopiesChanged out{.image = image.key};
  std::size_t kept = 0;
  for (const auto& copy : image.copies) {
    const auto node = view.node(copy.node);
    const bool needed =
        node && places.suits(*node) && copy.state == CopyState::complete && ++kept <= model::kImageCopies;
    if (!node || (count.complete >= model::kImageCopies && !needed)) out.removed.push_back(copy.node);
  }
  ASSERT(kept == count.complete);  // or a copy could be given up while too few others are complete
  if (count.complete + count.pending < model::kImageCopies && count.failed < kFailedCopiesTried &&
      !image_holders(view, image).empty())
    if (const auto next = places.best(image.copies)) out.added.push_back(next->id);
  return out.added.empty() && out.removed.empty() ? std::nullopt : std::optional(std::move(out));
}

Result<std::string> check_push(const model::StateView& view, const std::string& ns,
                               const model::ImagePush& push) {
  TRY(auto name, model::pushed_name(push.name));
  TRY(model::check_content(push.content));
  if (ns != "default" && !view.record({model::RecordKind::name_space, ns}))
    return Error{Errc::not_found, "namespace " + quoted(ns) + " does not exist"};
  const auto images = model::image_key({ns, ""}).name, tags = model::image_tag_key(ns, "").name;
  std::size_t image_count = 0, tag_count = 0;
  view.each_record_in({.prefix = images}, [&](const model::RecordPtr& record) {
    const auto* image = model::contents_of<model::PushedImage>(*record);
    image_count += image == nullptr || image->was_pushed() ? 1U : 0U;
  });
  view.each_record_in({.prefix = tags}, [&](const model::RecordPtr&) { ++tag_count; });
  if ((image_count >= limits::kPushedImagesMax &&
       !view.record(model::image_key({ns, push.content.digest()}))) ||
      (tag_count >= limits::kPushedNamesMax && !view.record(model::image_tag_key(ns, name))))
    return Error{Errc::too_large, "namespace " + quoted(ns) + " has " + std::to_string(image_count) +
                                      " images with " + std::to_string(tag_count) +
                                      " names, which is the limit; delete some with \"nomad image delete\""};
  return name;
}

Result<model::ImagePushPlan> plan_push(const model::StateView& view, const std::string& ns,
                                       const model::ImagePush& push) {
  TRY(check_push(view, ns, push));
  const ImagePlaces places(view, ns);
  const auto blobs = push.content.blobs();
  std::map<NodeId, std::set<model::ImageBlob>> shared;
  for (const auto& image : model::images_of(view, ns))
    for (const auto& blob : image.content.blobs())
      for (const auto& copy : image.copies)
        if (copy.state == CopyState::complete && std::ranges::count(blobs, blob) > 0)
          shared[copy.node].insert(blob);
  auto chosen = places.best({});
  std::uint64_t most = 0;
  for (const auto& [id, held] : shared) {
    std::uint64_t bytes = 0;
    for (const auto& blob : held) bytes += blob.size;
    const auto node = view.node(id);
    if (bytes <= most || !node || !places.suits(*node) || !has_room_for_images(*node)) continue;
    chosen = node;
    most = bytes;
  }
  if (!chosen)
    return Error{Errc::conflict,
                 "no node can keep the image: namespace " + quoted(ns) + " has no ready and eligible node"};
  model::ImagePushPlan out{chosen->id, chosen->name};
  const auto& built_for = push.content.architecture;
  bool runs = built_for.empty() || built_for == "386";
  view.each_node([&](const model::NodePtr& node) {
    runs = runs || node->attributes.find("cpu.arch").value_or(built_for) == built_for;
  });
  if (!runs)
    out.warnings.push_back("the image is built for " + built_for + ", and no node has that architecture");
  return out;
}

Result<model::NodePtr> plan_lookup(const model::StateView& view, const std::string& ns,
                                   model::ImageLookup& asked) {
  const ImagePlaces places(view, ns);
  asked.pushed = model::pushed_digest_for(asked.image, ns, view);
  std::vector<model::NodePtr> nodes;
  const auto add = [&](const model::NodePtr& node) {
    if (node && places.suits(*node) && node->attributes.find("driver." + asked.driver)) nodes.push_back(node);
  };
  for (const auto& id : asked.nodes) add(view.node(id));
  if (asked.nodes.empty()) view.each_node(add);
  if (const auto image = model::image_in(view.record(model::image_key({ns, asked.pushed}))))
    nodes = image_holders(view, *image);
  if (nodes.empty())
    return Error{Errc::conflict, asked.pushed.empty()
                                     ? "no ready and eligible node has the driver " + quoted(asked.driver)
                                     : "no node that has the pushed image is up; push it again"};
  return nodes.front();
}

}  // namespace core::server
