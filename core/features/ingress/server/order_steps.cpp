// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/server/order_steps.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/features/ingress/backends.h"
#include "core/features/ingress/event.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/orders.h"
#include "core/model/settings/node_pool.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/sched/feasible/feasible.h"

namespace core::server {
namespace {

// How long lego is held back after its placement, so that the proxies learn the route of the challenge:
// kChallengeSpreads if all proxies are ready, and kProxyAwaited while one is starting.
constexpr Duration kChallengeSpreads = 5s, kProxyAwaited = 1min;
// How long to wait for the report after lego has exited. A node that has not reported by then has lost the
// files, or is gone.
constexpr Duration kReportAwaited = 3min;

WallTime last_time_of(const model::StateView& view, const ingress::Order& order) {
  auto out = order.began.at + limits::kOrderTimeMax;
  for (const auto& alloc : view.allocs_of(ingress::job_key(order.job.text)))
    if (alloc->client_terminal()) out = std::min(out, alloc->modify_time + kReportAwaited);
  return out;
}

// Why an order will never be reported; empty while it may be.
std::string why_abandoned(const model::StateView& view, const ingress::Order& order, WallTime now) {
  const auto key = ingress::job_key(order.job.text);
  const auto job = view.job(key);
  const auto allocs = view.allocs_of(key);
  if (job ? job->stop : order.released) return "the job of lego was stopped";
  if (std::any_of(allocs.begin(), allocs.end(), [](const auto& alloc) { return alloc->server_terminal(); }))
    return "lego was stopped, or its node was lost";
  if (now < last_time_of(view, order)) return {};
  if (!allocs.empty() && allocs.front()->client_terminal())
    return "the node of lego has not reported its outcome";
  return allocs.empty() ? "no node has taken the job of lego: none is eligible and has its driver"
                        : "lego has not ended within " + format_duration(limits::kOrderTimeMax);
}

// Constrains the job to the nodes that have lego's image, since the registry may be unreachable. If no node
// has it, any node may try to pull it.
model::Job near_its_image(model::Job job, const std::string& image, const model::StateView& view) {
  if (image.empty()) return job;
  const model::Constraint constraint{std::string("${attr.") + ingress::kImagesAttribute + "}", image,
                                     "set_contains"};
  const sched::Predicate has_image(constraint);
  bool any = false;
  view.each_node([&](const model::NodePtr& node) {
    any = any || (node->takes_work() && model::in_pool(job, *node) && sched::has_driver(*node, "docker") &&
                  has_image.holds(*node));
  });
  if (any) job.constraints.push_back(constraint);
  return job;
}

// Stores the record on condition that it is unchanged, since commands write it too.
NextStep storing_order(const ingress::Certificate& next, const Turn& turn) {
  model::IngressChanged event;
  event.records.only_if = {{key(turn.record), turn.record.modify_index}};
  event.records.records = {ingress::record_of(next)};
  return {std::move(event)};
}

}  // namespace

Result<Prepared> prepare_own_job(model::Job job, Setting& s) {
  RegisterJob command;
  command.job = std::move(job);
  command.by_management = true;
  return prepare(std::move(command), s);
}

NextStep next_in_order(Turn& turn) {
  const auto& view = turn.s.view;
  auto next = *model::contents_of<ingress::Certificate>(turn.record);
  ASSERT(next.order);
  const auto fail = [&](const std::string& why) {
    return storing_order(ingress::with_failure(next, {why}, turn.s.now), turn);
  };
  const auto book = ingress::Book::of(view);
  if (!book.wanted().contains(next.name) || model::is_trial(view)) {
    next.order.reset();
    return storing_order(next, turn);
  }
  if (const auto why = why_abandoned(view, *next.order, turn.s.now); !why.empty()) return fail(why);
  const auto job = ingress::job_key(next.order->job.text);
  if (!view.job(job)) {
    const auto image = ingress::lego_image(book.settings);
    auto prepared = prepare_own_job(
        near_its_image(ingress::order_job(book.settings, next.name, job.id), image, view), turn.s);
    if (!prepared.ok()) return fail("the job of lego is refused: " + prepared.error().detail);
    return {std::move(std::get<Write>(*prepared).event)};
  }
  if (next.order->released || view.allocs_of(job).empty()) return {};
  const auto proxies = ingress::proxies_of(view);
  const bool all_ready = proxies.starting == 0 && !proxies.ready.empty();
  if (book.settings.dns_provider.empty() &&
      turn.lasts("placed") < (all_ready ? kChallengeSpreads : kProxyAwaited))
    return {};
  next.order->released = true;
  return storing_order(next, turn);
}

}  // namespace core::server
