// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/server/upkeep.h"

#include <algorithm>

#include "core/base/assert.h"
#include "core/features/images/server/placing.h"

namespace core::server {
namespace {

// Changes of nodes come in bursts.
constexpr Duration kImageAfterNode = 1s;
constexpr Duration kImageAllocsEnd = 30s;
constexpr std::size_t kSweptAtOnce = 64;

template <class Key>
void unlist_image(std::map<Key, std::set<model::ImageKey>>& index, const Key& key,
                  const model::ImageKey& image) {
  const auto found = index.find(key);
  if (found == index.end()) return;
  found->second.erase(image);
  if (found->second.empty()) index.erase(found);
}

}  // namespace

void ImageUpkeep::rebuild(const model::StateView& view, Instant now) {
  view.each_record_in(model::PushedImage::kPlace,
                      [&](const model::RecordPtr& record) { on_record(record, false, now); });
  if (!images_.empty()) view.each_job([&](const model::JobPtr& job) { on_job(key(*job), job.get(), now); });
}

void ImageUpkeep::on_change(const model::Change& change, Instant now) {
  const auto& fact = change.fact;
  if (const auto* c = fact.get_if<model::RecordChanged>()) on_record(c->record, false, now);
  if (const auto* c = fact.get_if<model::RecordRemoved>()) on_record(c->record, true, now);
  if (images_.empty()) return;
  if (const auto* c = fact.get_if<model::JobChanged>()) on_job(key(*c->job), c->job.get(), now);
  if (const auto* c = fact.get_if<model::JobRemoved>()) on_job(c->job, nullptr, now);
  if (const auto* c = fact.get_if<model::NodeChanged>()) on_node(c->node->id, now);
  if (const auto* c = fact.get_if<model::NodeRemoved>()) on_node(c->node, now);
}

void ImageUpkeep::look_by(const model::ImageKey& key, Instant at) {
  if (images_.contains(key)) agenda.look_by(key, at);
}

void ImageUpkeep::on_record(const model::RecordPtr& record, bool removed, Instant now) {
  if (record->kind == model::RecordKind::name_space)  // its node pools may have changed
    for (auto at = images_.lower_bound({record->name, ""});
         at != images_.end() && at->first.ns == record->name; ++at)
      look_by(at->first, now);
  if (record->kind != model::RecordKind::cluster || !record->name.starts_with(model::kImageRecords)) return;
  const auto image = model::image_in(record);
  if (!image) return;
  const auto& key = image->key;
  if (const auto before = images_.extract(key)) {
    for (const auto& node : before.mapped().nodes) unlist_image(by_node_, node, key);
    for (const auto& job : before.mapped().jobs) unlist_image(by_job_, model::JobKey{key.ns, job}, key);
  }
  if (removed) {
    agenda.erase(key);
    short_.erase(key);
    swept_.erase(key);
    return;
  }
  auto& watched = images_[key];
  watched.jobs = image->jobs;
  for (const auto& copy : image->copies) by_node_[watched.nodes.emplace_back(copy.node)].insert(key);
  for (const auto& job : image->jobs) by_job_[{key.ns, job}].insert(key);
  if (!image->names.empty()) swept_.erase(key);
  look_by(key, now);
}

void ImageUpkeep::on_job(const model::JobKey& key, const model::Job* job, Instant now) {
  if (const auto before = current_.extract(key))
    for (const auto& digest : before.mapped()) {
      const auto uses = uses_.find({key.ns, digest});
      ASSERT(uses != uses_.end() && uses->second > 0);
      if (--uses->second > 0) continue;
      uses_.erase(uses);
      look_by({key.ns, digest}, now);
    }
  if (auto digests = job != nullptr ? model::pushed_images_of(*job) : std::vector<std::string>();
      !digests.empty()) {
    for (const auto& digest : digests) ++uses_[{key.ns, digest}];
    current_.emplace(key, std::move(digests));
  }
  if (const auto used = by_job_.find(key); used != by_job_.end())
    for (const auto& image : used->second) look_by(image, now);
}

void ImageUpkeep::on_node(const NodeId& node, Instant now) {
  if (const auto kept = by_node_.find(node); kept != by_node_.end())
    for (const auto& image : kept->second) look_by(image, now + kImageAfterNode);
  for (const auto& image : std::exchange(short_, {})) look_by(image, now + kImageAfterNode);
}

// A sweep that kept the image is repeated when one of its jobs gets a new version.
bool ImageUpkeep::may_sweep(const model::StateView& view, const model::PushedImage& image, Instant now) {
  const auto& key = image.key;
  if (!image.names.empty() || uses_.contains(key)) return false;
  std::vector<Index> versions;
  bool certain = true;  // the sweep will remove the image
  for (const auto& id : image.jobs) {
    const auto job = view.job({key.ns, id});
    versions.push_back(job ? job->job_modify_index : Index{});
    certain = certain && !job;
  }
  if (image.jobs.empty() && !image.kept.empty()) return false;
  if (const auto last = swept_.find(key); !certain && last != swept_.end() && last->second == versions)
    return false;
  for (const auto& id : image.jobs)
    for (const auto& alloc : view.pick_of(model::JobKey{key.ns, id}, model::is_live))
      if (alloc->job && std::ranges::count(model::pushed_images_of(*alloc->job), key.digest) > 0) {
        look_by(key, now + kImageAllocsEnd);
        return false;
      }
  swept_[key] = std::move(versions);
  if (certain) agenda.await_outcome(key);
  return true;
}

std::vector<model::Event> ImageUpkeep::advance(const model::StateView& view, Instant now) {
  std::vector<model::Event> out;
  model::ImagesSwept sweep;
  for (const auto& key : agenda.take_due(now)) {
    if (sweep.images.size() + out.size() >= kSweptAtOnce) {
      look_by(key, now + kImageAfterNode);
      continue;
    }
    const auto image = model::image_in(view.record(model::image_key(key)));
    if (!image) continue;
    if (may_sweep(view, *image, now)) sweep.images.push_back(key);
    if (!has_all_copies(view, *image)) short_.insert(key);
    if (auto repair = repair_copies(view, *image)) {
      out.emplace_back(std::move(*repair));
      agenda.await_outcome(key);
    }
  }
  if (!sweep.images.empty()) out.emplace_back(std::move(sweep));
  return out;
}

}  // namespace core::server
