// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/previews/choice.h"

#include <algorithm>

#include "core/base/limits/git.h"
#include "core/features/git/model/names.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/requested_routes.h"

namespace core::git {
namespace {

bool is_idle(const Source& source, const Head& head, WallTime now) {
  return now - head.pushed.at >= source.settings.previews.ttl;
}

// Let's Encrypt issues 50 certificates a week for a registered domain, which production may share. A preview
// that has not run yet is about to order one.
bool lacks_certificates(const Source& source, const model::StateView& view, WallTime now) {
  std::size_t ordered = 0;
  for (const auto& [host, certificate] : ingress::Book::of(view).ordered)
    if (host.ends_with("." + source.settings.previews.domain))
      for (const auto& time : certificate.ordered) ordered += now - time.at < 168h ? 1 : 0;
  for (const auto& preview : source.previews) ordered += preview.runs.empty() || preview.is_running() ? 1 : 0;
  return ordered >= limits::kPreviewCertificatesMax;
}

// Also while production is stopped, and so has no claim to its domains.
bool is_label_of_production(const Source& source, const std::string& label, const model::StateView& view) {
  const auto job = view.job({source.production.ns, {source.name}});
  return job && ingress::requested_routes(*job).hosts.contains(label + "." + source.settings.previews.domain);
}

std::string free_label(const Source& source, const std::string& branch, const model::StateView& view) {
  for (const bool distinct : {false, true}) {
    auto label = label_of(branch, distinct);
    if (std::ranges::count(source.previews, label, &Target::label) == 0 &&
        !is_label_of_production(source, label, view) &&
        !view.record({model::RecordKind::name_space, preview_name(source.name, label)}))
      return label;
  }
  return {};
}

bool lacks_room(const model::StateView& view, const model::JobKey& job) {
  const auto is_short = [](const model::EvalPtr& eval) {
    return eval && std::ranges::any_of(eval->failed_groups, [](const auto& failed) {
             const auto& exhausted = failed.second.dimension_exhausted;
             return exhausted.contains("memory") || exhausted.contains("cpu") || exhausted.contains("disk");
           });
  };
  return std::ranges::any_of(view.evals_of(job), [&](const model::EvalPtr& eval) {
    return eval->status == model::EvalStatus::blocked &&
           (is_short(eval) || is_short(view.eval(eval->previous_eval)));
  });
}

}  // namespace

std::string preview_obstacle(const Source& source, const Head& head, const model::StateView& view,
                             WallTime now) {
  if (source.ending || !may_get_preview(source.settings, head.branch)) return "it gets no preview";
  if (is_idle(source, head, now)) return "idle since " + format_rfc3339(head.pushed.at).substr(0, 10);
  if (std::ranges::count(source.previews, head.branch, &Target::branch) > 0)
    return "its earlier preview is being removed";
  const auto live = static_cast<std::uint64_t>(std::ranges::count(source.previews, false, &Target::ending));
  if (live >= source.settings.previews.most) return "waits until another preview ends";
  if (source.previews.size() >= 2 * limits::kPreviewsMax) return "waits until earlier previews are removed";
  if (lacks_certificates(source, view, now)) return "waits for the CA's weekly limit on certificates";
  if (free_label(source, head.branch, view).empty()) return "a namespace has the name of its preview";
  return {};
}

void choose_previews(Source& source, const model::StateView& view, Rng& rng, WallTime now) {
  std::uint64_t kept = 0;
  for (auto& preview : source.previews) {
    const auto* head = source.head(preview.branch);
    preview.ending = preview.ending || source.ending || !may_get_preview(source.settings, preview.branch) ||
                     (head == nullptr ? source.surveyed : is_idle(source, *head, now)) ||
                     ++kept > source.settings.previews.most;
  }
  auto heads = source.heads;
  std::ranges::stable_sort(heads, std::greater(), &Head::pushed);
  for (const auto& head : heads) {
    if (!preview_obstacle(source, head, view, now).empty()) continue;
    const auto label = free_label(source, head.branch, view), name = preview_name(source.name, label);
    source.previews.push_back(
        {.cache = make_uuid(rng), .branch = head.branch, .label = label, .ns = name, .project = name});
  }
}

const Target* preview_in_the_way(const Source& source, const model::StateView& view) {
  if (source.previews.empty() || !lacks_room(view, {source.production.ns, {source.name}})) return nullptr;
  const Target* oldest = nullptr;
  for (const auto& preview : source.previews)
    if (const auto job = view.job({preview.ns, {preview.project}});
        job && !job->stop && !preview.runs.empty() &&
        (oldest == nullptr || preview.runs.front().began < oldest->runs.front().began))
      oldest = &preview;
  return oldest;
}

}  // namespace core::git
