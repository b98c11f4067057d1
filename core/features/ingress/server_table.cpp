// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to a server.
#include <algorithm>

#include "core/features/ingress/jobs.h"
#include "core/features/ingress/owners.h"
#include "core/features/ingress/release/effects.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/server/duty.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/features/ingress/server/order_steps.h"
#include "core/features/ingress/server/queries.h"
#include "core/features/ingress/server/release_duty.h"
#include "core/features/ingress/traffic/problems.h"
#include "core/server/commands/revert_notice.h"
#include "core/server/duties/usual.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kIngressCommands[] = {command_row<ConfigureIngress>(), command_row<ChangeCertificate>(),
                                           command_row<ReportOrder>(), command_row<ReportTraffic>(),
                                           command_row<ReportReleases>()};
constexpr QueryRow kIngressQueries[] = {query_row<GetIngress>(), query_row<GetIngressPart>()};

using Part = leader::ProblemTracker::Part;

constexpr Duration kRouteLooksApart = 3s;

void on_ingress_change(State& s, const model::Change& change) {
  if (s.duties->features.get<IngressDuty>().on_change(change, s.now))
    for (const auto part : {Part::certificates, Part::routes})
      s.duties->problems.look_at(part, s.now + kChangesGathered);
}

void advance_ingress(State& s, Output&) {
  auto& duty = s.duties->features.get<IngressDuty>();
  auto context = setting(s);
  propose_for(s, duty, duty.advance(context, s.log, s.now));
}

void on_release_change(State& s, const model::Change& change) {
  s.duties->features.get<ReleaseDuty>().on_change(change, *s.view, s.now);
}

void advance_releases(State& s, Output&) {
  auto& duty = s.duties->features.get<ReleaseDuty>();
  auto context = setting(s);
  auto step = duty.advance(context, s.log, s.now);
  for (const auto& deployment : step.released) s.duties->deployments.agenda.look_by(deployment, s.now);
  propose_for(s, duty, std::move(step.events));
}

void on_revert_notice(State& s, const std::any& input) {
  if (const auto* revert = std::any_cast<RevertNotice>(&input))
    s.duties->features.get<ReleaseDuty>().expect_revert(*revert->job, *s.view);
}

constexpr Duty kIngressDuties[] = {
    {FeatureDuty<IngressDuty>::rebuild, on_ingress_change, advance_ingress, FeatureDuty<IngressDuty>::next,
     Duty::Order::before_health},
    {FeatureDuty<ReleaseDuty>::rebuild, on_release_change, advance_releases, FeatureDuty<ReleaseDuty>::next}};

void find_certificate_problems(State& s, ProblemSource::Findings& out) {
  for (auto& one : ingress::problems_of(*s.view, s.wall)) out.found.push_back(std::move(one));
}

void find_route_problems(State& s, ProblemSource::Findings& out) {
  if (!ingress::settings_of(*s.view).enabled) return;
  auto routes = s.duties->features.get<ingress::RouteWatch>().look(*s.view, s.now, s.wall);
  s.duties->features.get<IngressDuty>().save_routes(std::move(routes.memories), s.now);
  for (auto& one : routes.problems) out.found.push_back(std::move(one));
  for (auto& one : ingress::release_problems(*s.view, s.wall)) out.found.push_back(std::move(one));
  out.next = std::min(out.next, kRouteLooksApart);
}

bool has_ingress_settings(const model::StateView& view) {
  return view.record(ingress::kSettingsRecord) != nullptr;
}

constexpr ProblemSource kIngressProblems[] = {{Part::certificates, find_certificate_problems},
                                              {Part::routes, find_route_problems, has_ingress_settings}};

Command cancel_order(const procedures::Procedure& order) {
  return ChangeCertificate{CertificateVerb::cancel, order.subject};
}

constexpr ProcedureSteps kIngressProcedures[] = {
    {procedures::Kind::certificate, next_in_order, cancel_order}};

Status check_routes_of_job(model::Job& job, bool as_written, const model::StateView& view, Answer& answer) {
  if (job.stop) return ok_status();
  if (as_written) TRY(ingress::check_release_tags(job, answer.warnings));
  TRY(const auto warnings, ingress::check_job(job, view));
  answer.warnings.insert(answer.warnings.end(), warnings.begin(), warnings.end());
  return ok_status();
}

// Adds the loss of a proxy, and the URLs of the lost jobs. The ingress's own jobs are not listed as lost
// jobs.
void add_site_losses(const model::StateView& view, const model::StateView& /*after*/,
                     const std::set<NodeId>& nodes, Losses& out) {
  for (const auto& node : nodes)
    for (const auto& alloc : view.pick_on(node, model::is_live))
      out.proxy |= alloc->job_key() == ingress::job_key(ingress::kProxyJob);
  std::erase_if(out.jobs, [](const JobLoss& loss) { return loss.job.ns == model::kIngressNamespace; });
  const auto book = ingress::Book::of(view);
  for (auto& loss : out.jobs)
    if (book.claims.contains(loss.job))
      loss.urls = ingress::urls_of(*view.job(loss.job), book.settings.ports());
}

bool concerns_routes(const model::Change& change) {
  const auto is_routed = [](const model::JobPtr& job) {
    return job && (job->ns == model::kIngressNamespace || ingress::asks_for_ingress(*job));
  };
  const auto has_route = [](const model::ServiceRegistration& service) {
    return service.meta.contains(model::kIngressMeta) || model::enables_traefik(service.tags);
  };
  if (const auto* changed = change.fact.get_if<model::JobChanged>()) return is_routed(changed->job);
  if (const auto* changed = change.fact.get_if<model::AllocChanged>()) return is_routed(changed->alloc->job);
  if (const auto* changed = change.fact.get_if<model::ServiceChanged>()) return has_route(*changed->service);
  if (const auto* removed = change.fact.get_if<model::ServiceRemoved>()) return has_route(*removed->service);
  const auto* record = model::record_in(change);
  return record != nullptr && ingress::is_ingress_record(*record);
}

void add_ingress_watch(const model::Change& change, const Topics& watched, std::vector<WatchKey>& out) {
  if (is_watched(watched, Topic::ingress) && concerns_routes(change)) out.push_back({Topic::ingress, {}});
}

// A proxy's job reserves its ports even on nodes where it has no allocation. A change of the job can thus
// free ports without any allocation ending, so blocked evaluations are retried.
void unblock_proxy_ports(State& s, const model::Change& change) {
  const auto is_proxy = [](const std::string& ns, const JobId& id) {
    return ns == model::kIngressNamespace && !id.text.starts_with(ingress::kOrderJobs);
  };
  const auto* changed = change.fact.get_if<model::JobChanged>();
  const auto* removed = change.fact.get_if<model::JobRemoved>();
  if ((changed != nullptr && is_proxy(changed->job->ns, changed->job->id)) ||
      (removed != nullptr && is_proxy(removed->job.ns, removed->job.id)))
    unblock_all_classes(s, change.index);
}

Status check_proxy_node(State& s, const NodeId& node, const std::string& secret) {
  TRY(authenticated(node, secret, setting(s)));
  const auto allocs = s.view->pick_on(node, model::is_live);
  if (std::ranges::count(allocs, ingress::job_key(ingress::kProxyJob), &model::Allocation::job_key) == 0)
    return Error{Errc::denied, "this node runs no proxy"};
  return ok_status();
}

}  // namespace

Status take_report(State& s, const ReportReleases& report) {
  TRY(check_proxy_node(s, report.node, report.secret_id));
  for (const auto& sample : report.releases)
    s.duties->features.get<ReleaseDuty>().note(report.node, sample, s.now);
  return ok_status();
}

Status take_report(State& s, const ReportTraffic& report) {
  TRY(check_proxy_node(s, report.node, report.secret_id));
  for (const auto& sample : report.routes) s.duties->features.get<ingress::RouteWatch>().note(sample, s.now);
  return ok_status();
}

extern const FeatureTable kIngressTable{.commands = kIngressCommands,
                                        .queries = kIngressQueries,
                                        .duties = kIngressDuties,
                                        .problems = kIngressProblems,
                                        .procedures = kIngressProcedures,
                                        .complete_job = check_routes_of_job,
                                        .add_losses = add_site_losses,
                                        .add_watch_keys = add_ingress_watch,
                                        .react = unblock_proxy_ports,
                                        .on_input = on_revert_notice};

}  // namespace core::server
