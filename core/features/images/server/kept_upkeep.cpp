// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/server/kept_upkeep.h"

#include <algorithm>

#include "core/base/limits/images.h"
#include "core/features/images/server/answers.h"
#include "core/model/image/keeping.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

// Changes are gathered, and for longer in a large cluster, where a review costs more.
constexpr Duration kImageReviewAfter = 200ms, kImageReviewPerItem = 1ms;
// An export may count against a registry's quota, so the pause after a failure grows fourfold: from 15
// seconds to 17 hours.
constexpr Duration kExportAfterFailure = 15s, kExportAfterSuccess = 1min;
constexpr std::uint64_t kLastingExportFailures = 7;
constexpr std::size_t kImageEventsAtOnce = 64;

bool has_image_to_keep(const model::Job& job) {
  if (!model::has_kept_images(job)) return false;
  return std::ranges::any_of(job.groups, [](const model::TaskGroup& group) {
    return std::ranges::any_of(group.tasks,
                               [](const model::Task& task) { return !model::image_to_keep(task).empty(); });
  });
}

bool runs_image(const model::StateView& view, const model::KeptImage& image) {
  return std::ranges::any_of(image.jobs, [&](const JobId& id) {
    const auto job = view.job({image.ns, id});
    return job && !job->stop && model::needs_image(*job, image.name);
  });
}

bool can_export(const model::NodePtr& node) { return node && !node->away(); }

void add_image_jobs(model::KeptImage& image, const std::vector<JobId>& jobs) {
  for (const auto& job : jobs)
    if (std::ranges::count(image.jobs, job) == 0) image.jobs.push_back(job);
}

WallTime next_export(const model::KeptImage& image, std::uint64_t budget) {
  if (image.attempt == 0 || budget > image.budget) return {};
  if (image.failures == 0) return image.attempted.at + kExportAfterSuccess;
  return image.attempted.at +
         kExportAfterFailure * (1 << 2 * (std::min(image.failures, kLastingExportFailures) - 1));
}

}  // namespace

void end_export(model::KeptImage& image, std::string error, bool lasting, WallTime now) {
  image.order.reset();
  image.attempted = {now};
  image.failures = error.empty() ? 0 : lasting ? kLastingExportFailures : image.failures + 1;
  image.error = std::move(error);
}

void KeptImageUpkeep::rebuild(const model::StateView& view, Instant now) {
  view.each_job([&](const model::JobPtr& job) {
    if (has_image_to_keep(*job)) changed_.insert(key(*job));
  });
  view.each<model::KeptImage>([&](const model::KeptImage& image) {
    for (const auto& job : image.jobs) changed_.insert({image.ns, job});
  });
  for (const auto& job : changed_) jobs_[job];
  if (!jobs_.empty()) note_change(now);
}

void KeptImageUpkeep::on_change(const model::Change& change, Instant now) {
  const auto& fact = change.fact;
  const auto on_job = [&](const model::JobKey& key) {
    if (!jobs_.contains(key)) return;
    changed_.insert(key);
    note_change(now);
  };
  if (const auto* c = fact.get_if<model::JobChanged>()) {
    if (has_image_to_keep(*c->job)) jobs_[key(*c->job)];
    if (!jobs_.empty()) on_job(key(*c->job));
  }
  if (jobs_.empty()) return;
  if (const auto* c = fact.get_if<model::JobRemoved>()) on_job(c->job);
  if (const auto* c = fact.get_if<model::AllocChanged>()) on_job(c->alloc->job_key());
  if (const auto* c = fact.get_if<model::AllocRemoved>()) on_job(c->job);
  if (fact.get_if<model::NodeChanged>() != nullptr || fact.get_if<model::NodeRemoved>() != nullptr) {
    nodes_changed_ = true;
    note_change(now);
  }
  if (const auto* record = model::record_in(change);
      record != nullptr && record->kind == model::RecordKind::cluster &&
      (record->name.starts_with("image") || record->name == model::kLevelRecord.name))
    note_change(now);
}

void KeptImageUpkeep::note_change(Instant now) {
  agenda.look_by(leader::Whole::all,
                 now + kImageReviewAfter + kImageReviewPerItem * static_cast<std::int64_t>(work_));
}

// ---- what the jobs use ---------------------------------------------------------------------------

// A task that has ended counts too: its node still has the image for a while, and the next run needs it.
void KeptImageUpkeep::add_uses(const model::StateView& view, const model::Allocation& alloc, Uses& uses) {
  const auto node = view.node(alloc.node_id);
  const auto* group =
      alloc.job && has_image_to_keep(*alloc.job) ? alloc.job->group(alloc.task_group) : nullptr;
  if (!node || group == nullptr) return;
  const auto states = alloc.task_states.unpack();
  for (const auto& task : group->tasks) {
    auto image = model::kept_image_for(alloc.ns, model::image_to_keep(task), *node);
    if (image.name.empty()) continue;
    image.jobs = {alloc.job->parent_id.empty() ? alloc.job_id : JobId{alloc.job->parent_id}};
    auto& use = uses.try_emplace(image.id(), Use{image}).first->second;
    use.live = use.live || !alloc.client_terminal();
    const auto state = states.find(task.name);
    if (state == states.end() || state->second.started_at <= use.started || !can_export(node)) continue;
    use.source = {alloc.node_id, alloc.id, task.driver};
    use.started = state->second.started_at;
  }
}

void KeptImageUpkeep::scan(const model::StateView& view, const model::JobKey& key) {
  auto& uses = jobs_[key] = {};
  view.each_brief_of(key, [&](const model::AllocBrief& alloc) {
    ++work_;
    add_uses(view, alloc.read(), uses);
  });
  if (const auto job = view.job(key); uses.empty() && !(job && has_image_to_keep(*job))) jobs_.erase(key);
}

KeptImageUpkeep::Uses KeptImageUpkeep::current_uses(const model::StateView& view) {
  work_ = jobs_.size();
  if (std::exchange(nodes_changed_, false))
    for (const auto& [key, uses] : jobs_)
      for (const auto& [id, use] : uses)
        if (!use.source || !can_export(view.node(use.source->node))) changed_.insert(key);
  for (const auto& key : std::exchange(changed_, {})) scan(view, key);
  Uses out;
  for (const auto& [key, uses] : jobs_)
    for (const auto& [id, use] : uses) {
      if (!use.live && !runs_image(view, use.image)) continue;
      auto& all = out.try_emplace(id, use).first->second;
      add_image_jobs(all.image, use.image.jobs);
      all.live = all.live || use.live;
      if (use.started <= all.started) continue;
      all.source = use.source;
      all.started = use.started;
    }
  // The changes of a job that only a record still names must be noticed too.
  std::erase_if(jobs_, [&](const auto& one) { return one.second.empty() && !view.job(one.first); });
  view.each<model::KeptImage>([&](const model::KeptImage& image) {
    for (const auto& job : image.jobs) jobs_[{image.ns, job}];
  });
  return out;
}

// ---- decisions -----------------------------------------------------------------------------------

// The images of running versions come first. Among equals, a kept image is not given up for another.
std::set<std::string> KeptImageUpkeep::within_budget(const model::StateView& view, const Uses& uses) {
  std::vector<std::tuple<bool, bool, std::uint64_t, std::string>> ranked;
  view.each<model::KeptImage>([&](const model::KeptImage& image) {
    ranked.emplace_back(!uses.contains(image.id()), image.content.empty(), image.bytes, image.id());
  });
  std::ranges::sort(ranked);
  std::set<std::string> out;
  auto left = model::image_budget(view);
  for (const auto& [is_idle, is_new, bytes, id] : ranked) {
    if (bytes > left) continue;
    left -= bytes;
    out.insert(id);
  }
  return out;
}

// A sweep that kept the image is repeated when one of its jobs has changed.
bool KeptImageUpkeep::may_sweep(const model::StateView& view, const model::KeptImage& image) {
  if (runs_image(view, image)) return false;
  std::vector<Index> indexes;
  for (const auto& id : image.jobs)
    if (const auto job = view.job({image.ns, id})) indexes.push_back(job->modify_index);
  return std::exchange(swept_[image.id()], indexes) != indexes || indexes.size() < image.jobs.size();
}

void KeptImageUpkeep::update(model::KeptImage& image, const Use& use, bool fits, const Setting& s,
                             Instant now) {
  const auto look_at = [&](WallTime time) { agenda.look_by(leader::Whole::all, now + (time - s.now)); };
  const auto budget = model::image_budget(s.view);
  if (!use.image.jobs.empty())
    std::erase_if(image.jobs, [&](const JobId& id) { return !s.view.job({image.ns, id}); });
  add_image_jobs(image, use.image.jobs);
  if (!fits) {
    image.order.reset();
    image.content = image.error = "";
    image.budget = std::min(image.budget, budget);
    return;
  }
  if (image.order) {
    const auto end = image.attempted.at + limits::kImageExportMax;
    if (end > s.now && can_export(s.view.node(image.order->node))) return look_at(end);
    if (end > s.now) image.failures = 0;  // its node has gone, which says nothing about the image
    return end_export(image, "the node did not finish the export", false, s.now);
  }
  // A tag may have moved before the newest task started.
  const bool is_outdated = !image.is_pinned() && use.started > image.task_started;
  if (!use.source || (has_usable_copy(s.view, image) && !is_outdated)) return;
  if (const auto due = next_export(image, budget); due > s.now) return look_at(due);
  image.order = use.source;
  ++image.attempt;
  image.attempted = {s.now};
  image.budget = budget;
  image.task_started = use.started;
}

std::vector<model::Event> KeptImageUpkeep::advance(Setting& s, Instant now) {
  std::vector<model::Event> out;
  if (agenda.take_due(now).empty()) return out;
  const auto& view = s.view;
  auto uses = current_uses(view);
  const auto fitting = within_budget(view, uses);
  const bool enabled = model::image_budget(view) > 0;
  std::size_t count = 0;
  view.each_record_in(model::KeptImage::kPlace, [&](const model::RecordPtr& record) {
    const auto* stored = model::contents_of<model::KeptImage>(*record);
    ++count;
    if (stored == nullptr) return;
    const auto id = stored->id();
    const auto use = uses.extract(id);
    if (out.size() >= kImageEventsAtOnce) return;
    if (enabled && !use && may_sweep(view, *stored)) return void(out.emplace_back(model::KeptImageSwept{id}));
    model::KeptImageChanged event{*stored, record->modify_index, !enabled};
    update(event.image, use ? use.mapped() : Use{}, fitting.contains(id), s, now);
    if (!enabled || !same_fields(event.image, *stored)) out.emplace_back(std::move(event));
  });
  for (auto& [id, use] : uses) {
    if (!enabled || !use.source || out.size() >= kImageEventsAtOnce || ++count > limits::kKeptImagesMax)
      continue;
    model::KeptImageChanged event{use.image, {}};
    update(event.image, use, true, s, now);
    out.emplace_back(std::move(event));
  }
  std::erase_if(swept_, [&](const auto& one) { return view.get<model::KeptImage>(one.first) == nullptr; });
  if (!out.empty()) agenda.await_outcome(leader::Whole::all);
  return out;
}

}  // namespace core::server
