// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/server/answers.h"

#include <algorithm>
#include <set>

#include "core/base/feature.h"
#include "core/features/images/model/names.h"
#include "core/features/images/server/placing.h"
#include "core/model/job/large_attachment.h"
#include "core/model/node/advertised.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

constexpr std::size_t kImageSourcesTold = 6;

// The allocation's group, and its next version while the node is asked to prefetch that.
std::vector<const model::TaskGroup*> groups_to_fetch_for(const model::Allocation& alloc,
                                                         const model::StateView& view) {
  std::vector<const model::TaskGroup*> out;
  if (alloc.client_terminal()) return out;
  const auto next = alloc.desired_transition.prefetch.value_or(false) ? view.job(alloc.job_key()) : nullptr;
  for (const auto& job : {alloc.job, next})
    if (const auto* group = job ? job->group(alloc.task_group) : nullptr) out.push_back(group);
  return out;
}

std::vector<model::AllocPtr> allocs_for(const model::StateView& view, const NodeId& node) {
  auto out = view.pick_on(node, model::holds_room);
  call_hooks(&Feature::server, &FeatureTable::add_arriving, view, node, out);
  return out;
}

std::set<model::ImageKey> images_used_on(const model::StateView& view, const NodeId& node) {
  std::set<model::ImageKey> out;
  for (const auto& alloc : allocs_for(view, node))
    for (const auto* group : groups_to_fetch_for(*alloc, view))
      for (const auto& task : group->tasks) {
        if (!task.pushed_image.empty()) out.insert({alloc->ns, task.pushed_image});
        for (const auto& use : task.attachments)
          if (auto digest = model::image_of_revision(use.revision); !digest.empty())
            out.insert({alloc->ns, std::move(digest)});
      }
  return out;
}

// The kept images that the allocation's tasks may get, by their names.
std::map<std::string, model::ImageKey> kept_images_of(const model::StateView& view,
                                                      const model::Allocation& alloc) {
  std::map<std::string, model::ImageKey> out;
  const auto node = view.node(alloc.node_id);
  if (!node) return out;
  for (const auto* group : groups_to_fetch_for(alloc, view))
    for (const auto& task : group->tasks) {
      const auto* kept =
          view.get<model::KeptImage>(model::kept_image_for(alloc.ns, model::image_to_keep(task), *node).id());
      if (kept != nullptr && !kept->content.empty()) out[kept->name] = {kept->ns, kept->content};
    }
  return out;
}

// A node fetches a kept image only after a pull has failed, so it is not among the node's listed images.
bool may_run_image(const model::StateView& view, const NodeId& node, const model::ImageKey& key) {
  for (const auto& alloc : allocs_for(view, node))
    for (const auto& [name, kept] : kept_images_of(view, *alloc))
      if (kept == key) return true;
  return images_used_on(view, node).contains(key);
}

std::vector<model::ImageExport> exports_on(const model::StateView& view, const NodeId& node) {
  std::vector<model::ImageExport> out;
  const auto* listed = view.get<model::NodeExports>(node.text);
  if (listed == nullptr) return out;
  for (const auto& id : listed->images)
    if (const auto* image = view.get<model::KeptImage>(id); image != nullptr && image->order)
      out.push_back({id, image->attempt, image->ns, image->name, image->order->driver, image->order->alloc,
                     has_usable_copy(view, *image) ? image->digest : "", image->budget});
  return out;
}

}  // namespace

model::ListedNodeImages images_on(const model::StateView& view, const NodeId& node) {
  model::ListedNodeImages out;
  if (auto kept = model::node_images_in(view.record(model::node_images_key(node))))
    out.images = std::move(kept->images);
  auto used = images_used_on(view, node);
  for (const auto& image : out.images) used.erase(image.key);
  for (const auto& key : used)
    if (view.record(model::image_key(key))) out.images.push_back({key, std::nullopt});
  for (const auto& listed : out.images)
    if (const auto image = model::image_in(view.record(model::image_key(listed.key)));
        image && !image->was_pushed())
      out.spare.push_back(listed.key);
  out.exports = exports_on(view, node);
  return out;
}

// Each node gets another order, so that many nodes which start one job do not all fetch from the same source.
// Copies that were not reported complete come last: they may be complete by now.
Result<model::LocatedImage> locate_image(const model::StateView& view, const model::ImageKey& key,
                                         const NodeId& node) {
  const auto image = model::image_in(view.record(model::image_key(key)));
  if (!image || (image->copy_on(node) == nullptr && !may_run_image(view, node, key)))
    return Error{Errc::not_found,
                 "the cluster no longer has the pushed image; push it and run the job again"};
  auto holders = image_holders(view, *image);
  std::ranges::sort(holders, {},
                    [&](const model::NodePtr& one) { return checksum(node.text + one->id.text); });
  std::size_t running = 0;
  std::erase_if(holders, [&](const model::NodePtr& one) {
    return one->id == node || (image->copy_on(one->id) == nullptr && ++running > kImageSourcesTold);
  });
  for (const auto& copy : image->copies)
    if (const auto other = view.node(copy.node);
        other && !other->away() && other->id != node && std::ranges::count(holders, other) == 0)
      holders.push_back(other);
  model::LocatedImage out{image->content, {}};
  for (const auto& holder : holders) {
    model::ImageSource source{
        holder->id, holder->name, (speaks_https(*holder) ? "https://" : "") + holder->http_addr, {}};
    for (const auto& blob : out.content.blobs())
      source.tokens[blob.digest] = model::blob_token(holder->secret_id, key.ns, blob.digest);
    out.sources.push_back(std::move(source));
  }
  return out;
}

Result<std::optional<model::VariableKey>> login_variable(const model::StateView& view,
                                                         const model::FetchRegistryLogin& asked) {
  const auto alloc = view.alloc(asked.alloc);
  if (!alloc || alloc->node_id != asked.node)
    return Error{Errc::unavailable, "the server does not know the allocation"};
  const auto registry = model::registry_of_image(asked.registry + "/");
  // A variable before the first slash may stand for any registry.
  const auto pulls_from_it = [&](const model::Task& task) {
    const auto image = model::image_option(task);
    return !image.empty() && task.pushed_image.empty() &&
           (model::registry_of_image(image) == registry ||
            image.substr(0, image.find_first_of("/:")).find("${") != image.npos);
  };
  const model::VariableKey key{alloc->ns, model::registry_login_path(registry)};
  for (const auto* group : groups_to_fetch_for(*alloc, view))
    if (std::ranges::any_of(group->tasks, pulls_from_it) && view.variable(key)) return std::optional(key);
  return std::optional<model::VariableKey>();
}

model::ShownImage shown_image(const model::StateView& view, const model::PushedImage& image) {
  model::ShownImage out;
  out.ns = image.key.ns;
  out.digest = image.key.digest;
  out.pushed_as = image.pushed_as;
  out.architecture = image.content.architecture;
  out.names = image.names;
  out.bytes = image.content.bytes();
  out.pushed = image.pushed;
  for (const auto& id : image.jobs)
    if (const auto job = view.job({image.key.ns, id});
        job && !job->stop && std::ranges::count(model::pushed_images_of(*job), image.key.digest) > 0)
      out.jobs.push_back(id);
  out.settled = !repair_copies(view, image);
  for (const auto& copy : image.copies) {
    const auto node = view.node(copy.node);
    const bool up = node && !node->away();
    out.copies.push_back(
        {copy.node, node ? node->name : "", up ? std::string(to_word(copy.state)) : "down", copy.error});
    if (up && copy.state == model::CopyState::pending) out.settled = false;
  }
  return out;
}

Result<model::ImageKey> find_kept_image(const model::StateView& view, const model::FindKeptImage& asked) {
  const auto alloc = view.alloc(asked.alloc);
  if (alloc && alloc->node_id == asked.node)
    if (auto found = kept_images_of(view, *alloc).extract(asked.name)) return std::move(found.mapped());
  return Error{Errc::not_found, "the cluster keeps no copy of the image"};
}

bool has_usable_copy(const model::StateView& view, const model::KeptImage& image) {
  const auto* content = view.get<model::PushedImage>(image.ns + "/" + image.content);
  return content != nullptr && std::ranges::any_of(content->copies, [&](const model::ImageCopy& copy) {
           const auto node = view.node(copy.node);
           return node && !node->away() && copy.state != model::CopyState::failed;
         });
}

model::ShownKeptImage shown_kept_image(const model::StateView& view, const model::KeptImage& image) {
  model::ShownKeptImage out{image.ns, image.name, image.architecture, image.digest, image.bytes, image.jobs};
  out.error = image.error;
  if (const auto content = model::image_in(view.record(model::image_key({image.ns, image.content}))))
    out.copies = shown_image(view, *content).copies;
  if (std::ranges::count(out.copies, to_word(model::CopyState::complete), &model::ShownImageCopy::state) >
      0) {
    out.state = "kept";
  } else if (image.order || has_usable_copy(view, image)) {
    out.state = "pending";
  } else if (image.content.empty() && image.error.empty()) {
    out.state = "over-budget";
  } else {
    out.state = "failed";
    for (const auto& copy : out.copies)
      if (out.error.empty() && !copy.error.empty()) out.error = copy.node_name + ": " + copy.error;
    if (out.error.empty()) out.error = "no node that is up has a copy";
  }
  return out;
}

model::ShownImageBudget shown_image_budget(const model::StateView& view) {
  model::ShownImageBudget out{model::image_budget(view)};
  view.each<model::KeptImage>(
      [&](const model::KeptImage& image) { out.used += image.content.empty() ? 0 : image.bytes; });
  return out;
}

}  // namespace core::server
