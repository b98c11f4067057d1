// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/report.h"

#include "core/base/limits/ingress.h"
#include "core/features/ingress/backends.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/orders.h"
#include "core/features/ingress/owners.h"
#include "core/features/ingress/release/effects.h"
#include "core/features/ingress/traffic/problems.h"
#include "core/model/alloc/job_health.h"
#include "core/model/stored_record.h"

namespace core::ingress {
namespace {

using health::CauseKind;
using health::Severity;

constexpr Duration kOwnWarnedBefore = 14 * limits::kDay;

bool is_valid(const std::optional<Issued>& issued, WallTime now) { return issued && now < issued->until.at; }

// `ns`: empty if no job asks for the host.
CertificateReport ordered_report(const Book& book, const std::string& host, const std::string& ns,
                                 WallTime now) {
  const auto found = book.ordered.find(host);
  const auto stored = found == book.ordered.end() ? Certificate{} : found->second;
  CertificateReport out{.name = host, .ns = ns, .state = CertificateState::unused, .issued = stored.issued};
  if (ns.empty()) return out;
  out.failure = obstacle(book.settings, host);
  if (out.failure.empty() && found == book.ordered.end() &&
      book.ordered.size() + book.own.size() >= limits::kIngressCertificatesMax)
    out.failure =
        "the cluster has " + std::to_string(limits::kIngressCertificatesMax) + " certificates already";
  if (out.failure.empty()) {
    out.failure = stored.failure;
    if (!stored.order) out.next_order = {next_order_time(stored, book.settings)};
  }
  out.state = is_valid(stored.issued, now) ? CertificateState::valid
              : stored.order               ? CertificateState::ordering
              : stored.issued              ? CertificateState::expired
              : !out.failure.empty()       ? CertificateState::failed
                                           : CertificateState::waiting;
  return out;
}

std::string trouble_of(const Book& book, const Claim& claim, const Entry& entry, WallTime now) {
  const auto name = entry.tcp_port != 0 ? port_name(entry.tcp_port) : entry.host;
  if (const auto refused = claim.withheld.find(name); refused != claim.withheld.end())
    return name + " " + refused->second;
  if (!book.settings.enabled) return "the ingress is off: nomad ingress enable -email ADDRESS";
  const auto host = claim.hosts.find(entry.host);
  if (!entry.https || host == claim.hosts.end() || !host->second) return {};
  if (const auto* own = book.own_for(entry.host))
    return is_valid(own->issued, now) ? "" : "the certificate has expired";
  if (!can_be_certified(entry.host)) return "no CA certifies this name, so its certificate is self-signed";
  const auto certificate = ordered_report(book, entry.host, claim.job.ns, now);
  if (certificate.state == CertificateState::valid) return {};
  return certificate.failure.empty() ? "the certificate is being ordered"
                                     : "no certificate: " + certificate.failure;
}

bool has_proxy(const model::StateView& view, const Entry& entry) {
  bool runs = false;
  view.each_brief_of(
      job_key(entry.tcp_port == 0 ? kProxyJob : std::string(kTcpJobs) + std::to_string(entry.tcp_port)),
      [&](const model::AllocBrief& alloc) { runs |= alloc.client_status == model::ClientStatus::running; });
  return runs;
}

// With a null `routing`, missing proxies and instances are not reported, since they are normal while a job
// starts.
JobReport job_report(const model::StateView& view, const Book& book, const Routing* routing,
                     const Claim& claim, WallTime now) {
  JobReport out{.ns = claim.job.ns, .job = claim.job.id.text, .faults = claim.faults};
  for (const auto& entry : claim.entries) {
    auto& [url, trouble] = out.urls.emplace_back(
        UrlReport{url_of(entry, book.settings.ports()), trouble_of(book, claim, entry, now)});
    if (routing == nullptr || !book.settings.enabled ||
        claim.withheld.contains(entry.tcp_port != 0 ? port_name(entry.tcp_port) : entry.host))
      continue;
    const auto more =
        has_proxy(view, entry) ? route_trouble(view, *routing, {out.ns, out.job, url}) : "no proxy runs";
    trouble = more + (more.empty() || trouble.empty() ? "" : "; ") + trouble;
  }
  return out;
}

health::Suspicion certificate_problem(const std::string& name, CauseKind cause, bool critical,
                                      std::string summary, std::string detail, std::string remedy) {
  return {health::identified({.kind = health::ObjectKind::certificate,
                              .name = name,
                              .severity = critical ? Severity::critical : Severity::warning,
                              .cause = cause,
                              .summary = std::move(summary),
                              .detail = std::move(detail),
                              .remedy = std::move(remedy)})};
}

void add_order_problems(const Book& book, WallTime now, std::vector<health::Suspicion>& out) {
  for (const auto& [host, ns] : book.wanted()) {
    const auto one = ordered_report(book, host, ns, now);
    const bool valid = one.state == CertificateState::valid;
    const bool lapsed = one.issued && !valid;
    if ((one.failure.empty() && !lapsed) ||
        (valid && now < renewal_time(*one.issued) && !obstacle(book.settings, host).empty()))
      continue;
    const auto stored = book.ordered.find(host);
    const bool waits = stored != book.ordered.end() && waits_for_ca(stored->second, now);
    out.push_back(certificate_problem(
        host, CauseKind::certificate_unavailable, !valid,
        valid ? "the certificate of " + host + " cannot be renewed" : host + " has no valid certificate",
        one.failure.empty() ? "it has expired, and no order has ended since" : one.failure,
        waits ? "Wait: the CA refuses orders until " + format_rfc3339(stored->second.retry_at.at) +
                    ", and the order is repeated then. Or upload a certificate: nomad ingress cert add"
              : "Correct the cause. The order is repeated by itself, or at once with: nomad ingress cert "
                "retry " +
                    host));
  }
}

void add_own_problems(const Book& book, WallTime now, std::vector<health::Suspicion>& out) {
  for (const auto& [name, one] : book.own) {
    if (!one.issued) continue;
    const auto until = one.issued->until.at;
    if (until - now > std::min(kOwnWarnedBefore, (until - one.issued->from.at) / 3)) continue;
    out.push_back(certificate_problem(
        name, CauseKind::certificate_expiring, until <= now,
        "your own certificate of " + name + (until <= now ? " has expired" : " is near its end"),
        "it is valid until " + format_rfc3339(until),
        "Replace it with `nomad ingress cert add`, or let the CA take over: nomad ingress cert remove " +
            name));
  }
}

}  // namespace

Report report_of(const model::StateView& view, WallTime now) {
  const auto book = Book::of(view);
  const auto proxies = proxies_of(view);
  Report out{book.settings.enabled, book.settings, proxies.ready.size(), proxies.starting};
  if (const auto* trial = view.get<SettingsTrial>(""))
    out.trying = trial->failure.empty(), out.reverted = trial->failure;
  out.measured = book.settings.proxy.has_value();
  out.settings->proxy = next_proxy_settings(view);
  const auto routing = routing_of(view, book);
  for (const auto& [job, claim] : book.claims)
    out.jobs.push_back(job_report(view, book, &routing, claim, now));
  auto hosts = book.wanted();
  for (const auto& [host, one] : book.ordered)
    if (one.issued) hosts.emplace(host, "");
  for (const auto& [host, ns] : hosts) out.certificates.push_back(ordered_report(book, host, ns, now));
  for (const auto& [name, one] : book.own)
    out.certificates.push_back(
        {.name = name,
         .own = true,
         .state = is_valid(one.issued, now) ? CertificateState::valid : CertificateState::expired,
         .issued = one.issued});
  return out;
}

JobReport report_of(const model::StateView& view, const model::JobKey& job, WallTime now) {
  const auto requested = current_requested_routes(view, job, settings_of(view).enabled);
  if (!requested) return {.ns = job.ns, .job = job.id.text};
  const auto book = Book::of(view);
  const auto* judged = model::stored_health(view, job);
  const bool settled = judged != nullptr && judged->health != model::Health::deploying &&
                       judged->job_modify_index == view.job(job)->job_modify_index;
  const auto routing = settled ? routing_of(view, book) : Routing{};
  auto out = job_report(view, book, settled ? &routing : nullptr, Owners(book).grant(job, *requested), now);
  const auto current = view.job(job);
  for (const auto* release : releases_of(view, job)) {
    out.releases.push_back(*release);
    const auto* group =
        release->stage == ReleaseStage::judging ? current->group(release->key.group) : nullptr;
    if (group != nullptr && hold_of(ReleaseGroup(view, *current, *group)).undecided)
      out.checking.push_back(group->name);
  }
  return out;
}

std::vector<health::Suspicion> problems_of(const model::StateView& view, WallTime now) {
  std::vector<health::Suspicion> out;
  if (!settings_of(view).enabled) return out;
  const auto book = Book::of(view);
  add_order_problems(book, now, out);
  add_own_problems(book, now, out);
  for (const auto& [job, claim] : book.claims)
    for (const auto& [name, why] : claim.withheld)
      out.push_back(certificate_problem(
          name, CauseKind::host_refused, false, "the ingress does not serve " + name + " for a job",
          "job " + quoted(job.id.text) + " in namespace " + quoted(job.ns) + " asks for it, but it " + why,
          "Change or stop one of the jobs that ask for it: nomad ingress status"));
  return out;
}

}  // namespace core::ingress
