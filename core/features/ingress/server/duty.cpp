// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/server/duty.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/integer.h"
#include "core/features/ingress/event.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/orders.h"
#include "core/features/ingress/owners.h"
#include "core/features/ingress/server/order_steps.h"
#include "core/features/ingress/server/settings_trial.h"
#include "core/model/settings/trial.h"

namespace core::server {
namespace {

using ingress::Certificate;

constexpr Duration kIngressGathered = 200ms, kTrialLooksApart = 1s;
// The delay before a refused job is registered again. An operator may have configured the servers to reject
// all jobs.
constexpr Duration kRefusedJobPause = 5s;
// The longest wait for a wall-clock time before it is checked again, since that clock may be adjusted.
constexpr Duration kIngressLooksApart = 10min;
constexpr std::size_t kClaimsPerEvent = 200;

Index modify_index_of(const model::StateView& view, const model::RecordKey& key) {
  const auto record = view.record(key);
  return record ? record->modify_index : Index{};
}

bool is_tcp_job(const JobId& id) {
  return id.text.starts_with(ingress::kTcpJobs) &&
         parse_integer<int>(id.text.substr(ingress::kTcpJobs.size()));
}

// True if the leader must register the proxy's job again. If an operator changes or stops that job, it stays
// so until the ingress is configured again.
bool is_outdated(const model::Job& stored, const model::Job& wanted, Index configured) {
  const auto digest = stored.meta.find(ingress::kDigestMeta);
  return stored.job_modify_index < configured && (stored.stop || digest == stored.meta.end() ||
                                                  digest->second != wanted.meta.at(ingress::kDigestMeta));
}

}  // namespace

struct IngressDuty::Round {
  Setting& s;
  const Logger& log;
  Instant now;
  ingress::Book book;
  std::map<std::string, std::string> wanted;
  ingress::Proxies proxies;
  model::IngressChanged write = {};
  std::vector<model::Event> events = {};
  bool failed = false;

  Instant instant_of(WallTime time) const {
    return now + std::clamp(time - s.now, Duration::zero(), kIngressLooksApart);
  }
  // Makes the write conditional on the record being unchanged, since commands write these records too.
  void guard(const model::RecordKey& key) {
    write.records.only_if.push_back({key, modify_index_of(s.view, key)});
  }
  void store(const Certificate& certificate) {
    guard(ingress::certificate_key(certificate.name, false));
    write.records.records.push_back(ingress::record_of(certificate));
  }
  void take(const JobId& job, Result<Prepared> prepared) {
    if (!prepared.ok()) {
      LOG(log, warn, "cannot change a job of the ingress", {"job_id", job}, {"error", prepared.error()});
      failed = true;
    } else if (auto* made = std::get_if<Write>(&*prepared)) {
      events.push_back(std::move(made->event));
    }
  }
  void submit(model::Job job) {
    const auto id = job.id;
    take(id, prepare_own_job(std::move(job), s));
  }
};

void IngressDuty::rebuild(const model::StateView& view, Instant now) {
  *this = IngressDuty();
  view.each_job([&](const model::JobPtr& job) {
    on_job(model::key(*job), ingress::asks_for_ingress(*job), true, now);
  });
  for (const auto& [job, claim] : ingress::Book::of(view).claims) asking_.insert(job);
  changed_ = asking_;
  if (!changed_.empty() || view.record(ingress::kSettingsRecord)) wake_at(now);
}

void IngressDuty::wake_at(Instant at) { agenda.look_by(leader::Whole::all, at); }

void IngressDuty::save_routes(model::RecordsChanged memories, Instant now) {
  unsaved_routes_.reset();
  if (memories.records.empty() && memories.removed.empty()) return;
  unsaved_routes_ = std::move(memories);
  wake_at(now);
}

void IngressDuty::on_job(const model::JobKey& job, bool asks, bool exists, Instant now) {
  if (job.ns == model::kIngressNamespace) {
    exists ? (void)own_jobs_.insert(job.id) : (void)own_jobs_.erase(job.id);
    wake_at(now + kIngressGathered);
  }
  if (!asks && !asking_.contains(job)) return;
  asking_.insert(job);
  changed_.insert(job);
  wake_at(now);
}

bool IngressDuty::on_change(const model::Change& change, Instant now) {
  const auto& fact = change.fact;
  if (const auto* changed = fact.get_if<model::AllocChanged>()) {
    if (changed->alloc->ns == model::kIngressNamespace) wake_at(now + kIngressGathered);
    return false;
  }
  if (const auto* changed = fact.get_if<model::JobChanged>())
    on_job(model::key(*changed->job), ingress::asks_for_ingress(*changed->job), true, now);
  if (const auto* gone = fact.get_if<model::JobRemoved>()) on_job(gone->job, false, false, now);
  const model::ServiceRegistration* service = nullptr;
  if (const auto* changed = fact.get_if<model::ServiceChanged>()) service = changed->service.get();
  if (const auto* gone = fact.get_if<model::ServiceRemoved>()) service = gone->service.get();
  if (service != nullptr && asking_.contains({service->ns, service->job_id})) {
    changed_.insert({service->ns, service->job_id});
    wake_at(now + kIngressGathered);
  }
  const auto* changed = fact.get_if<model::RecordChanged>();
  const auto* gone = fact.get_if<model::RecordRemoved>();
  const auto* record = changed != nullptr ? changed->record.get()
                       : gone != nullptr  ? gone->record.get()
                                          : nullptr;
  if (record == nullptr || !ingress::is_ingress_record(*record)) return false;
  if (key(*record) == ingress::kSettingsRecord) changed_ = asking_;
  wake_at(now);
  return true;
}

// A job stays in changed_ until its stored claim is up to date. If two jobs request a free host at the same
// time, the older job gets it.
void IngressDuty::settle_claims(Round& round) {
  const auto& view = round.s.view;
  for (const auto& [job, claim] : round.book.claims)
    if (!claim.withheld.empty()) changed_.insert(job);
  if (changed_.empty()) return;
  std::vector<std::pair<Index, model::JobKey>> by_age;
  for (const auto& key : changed_) {
    const auto job = view.job(key);
    by_age.emplace_back(job ? job->create_index : Index{}, key);
  }
  std::sort(by_age.begin(), by_age.end());
  ingress::Owners owners(round.book);
  auto& out = round.write.records;
  for (const auto& [age, key] : by_age) {
    if (out.records.size() + out.removed.size() >= kClaimsPerEvent) return;
    const auto stored = round.book.claims.find(key);
    if (const auto requested = ingress::current_requested_routes(view, key, round.book.settings.enabled)) {
      const auto claim = owners.grant(key, *requested);
      if (stored != round.book.claims.end() && stored->second == claim)
        changed_.erase(key);
      else
        out.records.push_back(ingress::record_of(claim));
    } else if (view.record(ingress::claim_key(key))) {
      out.removed.push_back(ingress::claim_key(key));
    } else {
      changed_.erase(key);
      if (const auto job = view.job(key); !job || !ingress::asks_for_ingress(*job)) asking_.erase(key);
    }
  }
}

void IngressDuty::begin_orders(Round& round) {
  const auto& book = round.book;
  const auto now = round.s.now;
  // Without a proxy no challenge is answered, and the CA would count a failure.
  if (book.settings.dns_provider.empty() && round.proxies.ready.empty()) return;
  std::size_t running = 0;
  bool has_account = false;  // until then run one order at a time, or two would race to register it
  for (const auto& [host, one] : book.ordered) {
    running += one.order ? 1 : 0;
    has_account |= one.issued || one.failures > 0;
  }
  if (running >= (has_account ? limits::kOrdersAtOnceMax : 1)) return;
  // Renewals come first, then the hosts with the fewest failures. Recent orders are counted by namespace, so
  // that one namespace cannot use up the cluster's rate limit.
  std::map<std::string, std::size_t> recent;
  for (const auto& [host, one] : book.ordered)
    if (const auto wanted = round.wanted.find(host); wanted != round.wanted.end())
      for (const auto& time : one.ordered) recent[wanted->second] += now - time.at < 3h ? 1 : 0;
  std::optional<Certificate> chosen;
  const auto rank = [](const Certificate& one) { return std::pair(!one.issued, one.failures); };
  const auto allowed = ingress::cluster_order_time(book);
  const bool full = book.ordered.size() + book.own.size() >= limits::kIngressCertificatesMax;
  for (const auto& [host, ns] : round.wanted) {
    const auto stored = book.ordered.find(host);
    if (stored == book.ordered.end() ? full : stored->second.order.has_value()) continue;
    if (!ingress::obstacle(book.settings, host).empty()) continue;
    const auto one = stored == book.ordered.end() ? Certificate{.name = host} : stored->second;
    if (!one.issued && recent[ns] >= limits::kOrdersInThreeHoursMax / 5 * 3) {
      wake_at(round.now + kIngressLooksApart);
      continue;
    }
    if (const auto at = std::max(allowed, ingress::next_order_time(one, book.settings)); now < at)
      wake_at(round.instant_of(at));
    else if (!chosen || rank(one) < rank(*chosen))
      chosen = one;
  }
  if (!chosen) return;
  constexpr std::size_t kUnique = 8;
  const auto job = ingress::order_id(chosen->name, make_uuid(round.s.rng).substr(0, kUnique));
  LOG(round.log, info, "ordering a certificate", {"host", chosen->name}, {"job_id", job});
  round.store(ingress::with_order(*chosen, {.job = job, .began = {now}}));
}

void IngressDuty::keep_jobs(Round& round) {
  const auto& view = round.s.view;
  const auto& settings = round.book.settings;
  const auto configured = modify_index_of(view, ingress::kSettingsRecord);
  if (configured == Index{}) return;  // an operator may use the namespace for jobs of their own
  std::set<JobId> kept;
  const auto keep_proxy = [&](model::Job job) {
    if (!kept.insert(job.id).second) return;
    const auto stored = view.job(model::key(job));
    const bool waits = is_tcp_job(job.id) && running_settings_trial(view) != nullptr;
    if (!stored || (!waits && is_outdated(*stored, job, configured))) round.submit(std::move(job));
  };
  if (settings.enabled) {
    keep_proxy(wanted_proxy_job(view));
    for (const auto& [job, claim] : round.book.claims)
      for (const auto port : claim.tcp_ports) keep_proxy(ingress::tcp_job(settings, port));
  }
  for (const auto& [host, one] : round.book.ordered)
    if (one.order) kept.insert(one.order->job);
  for (const auto& id : own_jobs_) {
    const bool ours =
        id.text == ingress::kProxyJob || is_tcp_job(id) || id.text.starts_with(ingress::kOrderJobs);
    if (ours && !kept.contains(id))
      round.take(id, prepare(DeregisterJob{.job = ingress::job_key(id.text), .purge = true}, round.s));
  }
}

std::vector<model::Event> IngressDuty::advance(Setting& s, const Logger& log, Instant now) {
  if (agenda.take_due(now).empty()) return {};
  if (const auto* trial = running_settings_trial(s.view)) {
    wake_at(now + kTrialLooksApart);
    if (auto events = judge_settings_trial(*trial, s); !events.empty())
      return agenda.await_outcome(leader::Whole::all), events;
  }
  Round round{s, log, now, ingress::Book::of(s.view), {}, ingress::proxies_of(s.view)};
  round.wanted = round.book.wanted();
  settle_claims(round);
  auto& records = round.write.records;
  // Forget hosts only once all claims are stored. Right after `enable`, the hosts from tags have no claim
  // yet, and only seem unwanted.
  const bool settled = records.records.empty() && records.removed.empty();
  for (const auto& [host, one] : round.book.ordered) {
    if (!one.order && settled && !round.wanted.contains(host)) {
      if (const auto at = ingress::forget_time(one); s.now < at) {
        wake_at(round.instant_of(at));
        continue;
      }
      round.guard(ingress::certificate_key(host, false));
      records.removed.push_back(ingress::certificate_key(host, false));
      round.write.removed_variables.push_back(ingress::certificate_variable(host, false));
    }
  }
  // A trial restore of a backup would use up the production cluster's rate limits, and write to its DNS
  // zones.
  if (!model::is_trial(s.view)) begin_orders(round);
  keep_jobs(round);
  if (!records.records.empty() || !records.removed.empty()) {
    round.guard(ingress::kRevisionRecord);
    records.records.push_back(ingress::next_revision(s.view));
    round.events.emplace_back(std::move(round.write));
  }
  if (auto memories = std::exchange(unsaved_routes_, std::nullopt))
    round.events.emplace_back(model::IngressChanged{std::move(*memories), {}, {}});
  if (round.failed) wake_at(now + kRefusedJobPause);
  if (!round.events.empty()) agenda.await_outcome(leader::Whole::all);
  return std::move(round.events);
}

}  // namespace core::server
