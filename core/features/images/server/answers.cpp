// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/server/answers.h"

#include <algorithm>
#include <set>

#include "core/features/images/model/names.h"
#include "core/features/images/server/placing.h"
#include "core/model/job/large_attachment.h"
#include "core/model/node/advertised.h"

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

std::set<model::ImageKey> images_used_on(const model::StateView& view, const NodeId& node) {
  std::set<model::ImageKey> out;
  for (const auto& alloc : view.pick_on(node, model::holds_room))
    for (const auto* group : groups_to_fetch_for(*alloc, view))
      for (const auto& task : group->tasks) {
        if (!task.pushed_image.empty()) out.insert({alloc->ns, task.pushed_image});
        for (const auto& use : task.attachments)
          if (auto digest = model::image_of_revision(use.revision); !digest.empty())
            out.insert({alloc->ns, std::move(digest)});
      }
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
  return out;
}

// Each node gets another order, so that many nodes which start one job do not all fetch from the same source.
// Copies that were not reported complete come last: they may be complete by now.
Result<model::LocatedImage> locate_image(const model::StateView& view, const model::ImageKey& key,
                                         const NodeId& node) {
  const auto image = model::image_in(view.record(model::image_key(key)));
  if (!image || (image->copy_on(node) == nullptr && !images_used_on(view, node).contains(key)))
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

}  // namespace core::server
