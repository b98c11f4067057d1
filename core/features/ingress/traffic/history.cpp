// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/history.h"

#include <format>

#include "core/base/limits/ingress.h"
#include "core/features/ingress/traffic/paths.h"

namespace core::ingress {
namespace {

using usage::Traffic;

constexpr Duration kRouteRemembered = 15min, kPathRemembered = 1h, kReleaseSuspected = 15min;
constexpr Duration kVersionNoticedWithin = 5s, kLossNoticedWithin = 3min;
constexpr Duration kPastHalfLife = 6h, kUnaskedAfterRelease = 24h, kWarningBecomesUsual = 7 * limits::kDay;
constexpr std::uint64_t kJudgedRequests = 5, kEvidence = 3, kLargePast = 100, kLargeEvidence = 10;
constexpr double kErrorShare = 0.1, kRareErrorShare = 0.03, kMajority = 0.5, kPathShare = 0.8,
                 kNearlyAll = 0.9;
constexpr std::size_t kFewPaths = 3, kOpenFaults = 8, kStoredPaths = 32;

std::string path_key(const std::string& name) { return std::format("{:08x}", short_digest(name)); }

// The paths of a sample. Requests that the access log lacks become the unnamed path. Their visitors are not
// known, and count as several.
std::map<std::string, usage::PathSample> sampled_paths(const usage::RouteSample& sample) {
  const auto answered = [](const Traffic& one) {
    return saturating_minus(one.requests, one.refused + one.redirected);
  };
  std::map<std::string, usage::PathSample> out;
  Traffic logged;
  for (const auto& [name, path] : sample.paths) {
    logged.add(path.traffic);
    add_path_sample(out[is_path_name(name) ? name : ""], path);
  }
  // The log and the metrics are read a moment apart, so small differences mean nothing.
  if (!out.empty() && 2 * answered(logged) + kEvidence >= answered(sample.traffic)) return out;
  usage::PathSample rest{sample.traffic.since(logged)};
  auto left = rest.traffic.abandoned;
  for (auto count = rest.traffic.latency.rbegin(); count != rest.traffic.latency.rend(); ++count)
    left = saturating_minus(left, std::exchange(*count, saturating_minus(*count, left)));
  for (const auto symptom : kSymptoms)
    if (count_of(symptom, logged) == 0) rest.visitors[std::string(to_word(symptom))] = several_visitors();
  add_path_sample(out[""], rest);
  return out;
}

// A rare failure needs many good requests to show that it is over.
std::uint64_t needed_to_end(const RouteFault& fault) {
  return kEvidence * 100 / std::clamp<std::uint64_t>(fault.percent, 3, 100);
}

// "over 2.5s instead of <25ms"
std::string slow_times(const TrafficTrack& track) {
  const auto traffic = track.traffic();
  auto bound = usage::kLatencyBounds.size() - 1;
  while (bound > 0 && 2 * slower_than(traffic, bound) < track.tally().hurt(Symptom::slow)) --bound;
  const auto usual = track.usual.good.percentile(kMajority);
  return std::format("over {:g}s{}", usage::kLatencyBounds[bound],
                     usual.empty() ? "" : " instead of " + usual);
}

}  // namespace

RouteHistory::RouteHistory(const RouteMemory& memory, Instant now)
    : root_(path_name("GET", "/" + memory.entry.path)),
      faults_(memory.faults),
      versions_(memory.versions),
      version_seen_at_(now),
      halved_at_(now),
      looped_at_(now),
      has_served_(memory.usual.good.requests > 0) {
  route_.usual = memory.usual;
  for (const auto& [key, usual] : memory.paths) {
    paths_[key].track.usual = usual;
    paths_[key].weight = usual.good.requests;
  }
  for (const auto& fault : faults_)
    if (!fault.path.empty()) paths_[path_key(fault.path)].name = fault.path;
}

// ---- samples

bool RouteHistory::has_fault(const Path& path) const {
  return !path.name.empty() && std::ranges::count(faults_, path.name, &RouteFault::path) > 0;
}

// Null for a path that has only been refused: scanners try thousands.
RouteHistory::Path* RouteHistory::path_for(const std::string& name, const Traffic& traffic) {
  const auto key = path_key(name);
  if (!paths_.contains(key)) {
    if (traffic.requests <= traffic.refused) return nullptr;
    if (paths_.size() >= limits::kJudgedPathsMax)
      paths_.erase(std::ranges::min_element(
          paths_, {}, [&](const auto& one) { return std::pair(has_fault(one.second), one.second.weight); }));
  }
  auto& path = paths_[key];
  if (path.name.empty()) path.name = name;
  path.weight += served_in(traffic) + kJudgedRequests * (traffic.errors + traffic.broken);
  return &path;
}

void RouteHistory::note(const usage::RouteSample& sample, Instant now) {
  const bool released = just_released_ || std::ranges::any_of(faults_, [](const RouteFault& fault) {
                          return fault.good_version.has_value();
                        });
  RequestTally all;
  Traffic counted;
  for (const auto& [name, sampled] : sampled_paths(sample)) {
    auto* path = path_for(name, sampled.traffic);
    if (path == nullptr || sampled.traffic.unrouted > 0) continue;
    const auto tally = tally_of(sampled, path->track.usual, {name == root_, name.empty(), released});
    path->track.add(sampled.traffic, tally, now);
    path->awaits_answer &= tally.served == 0;
    all.add(tally);
    counted.add(
        {.requests = tally.requests,
         .errors = sampled.traffic.errors,
         .latency = usual_bound(path->track.usual) ? sampled.traffic.latency : std::vector<std::uint64_t>(),
         .looped = sampled.traffic.looped,
         .broken = sampled.traffic.broken});
  }
  route_.add(counted, all, now);
  if (counted.looped > 0) looped_at_ = now;
  for (const auto& [address, traffic] : sample.instances) {
    const auto hung = all.hurt(Symptom::abandoned) > 0 ? traffic.abandoned : 0;
    RequestTally tally{.requests =
                           saturating_minus(traffic.requests + hung, traffic.refused + traffic.abandoned)};
    tally.hurt(Symptom::errors) = traffic.errors + hung;
    instances_[address].add({.requests = tally.requests}, tally, now);
  }
  has_news_ = true;
  has_served_ |= all.requests > all.failed();
  awaits_answer_ &= all.served == 0;
}

RequestTally RouteHistory::visits_in(const usage::RouteSample& sample) const {
  RequestTally out;
  for (const auto& [name, sampled] : sampled_paths(sample)) {
    const auto known = paths_.find(path_key(name));
    const bool is_page = name.empty() || name == root_ || route_.usual.good.requests == 0 ||
                         (known != paths_.end() && known->second.track.usual.good.requests > 0);
    if (!is_page) continue;
    out.requests += sampled.traffic.unavailable + sampled.traffic.unrouted;
    for (const auto& [symptom, visitors] : sampled.visitors)
      add_visitors(out.visitors[static_cast<std::size_t>(Symptom::errors)], visitors);
  }
  out.hurt(Symptom::errors) = out.requests;
  return out;
}

// ---- changes of the route

void RouteHistory::set_version(std::uint64_t version, Instant now, WallTime wall) {
  const auto before = std::exchange(versions_.current, version);
  if (!before || *before == version) return;
  version_seen_at_ = now;
  // The newest samples may already be of the new version.
  const auto window = route_.tally(), newest = route_.tally(now - kVersionNoticedWithin);
  const auto failed = window.failed() - newest.failed();
  const bool well = faults_.empty() &&
                    (failed < kEvidence || ratio_of(failed, window.requests - newest.requests) < kMajority);
  // A version that nobody has visited is no better advice than an earlier one.
  if (well && (!awaits_answer_ || !versions_.good)) versions_.good = before;
  versions_.released = {well && *before < version ? wall : WallTime{}};
  awaits_answer_ = true;
  for (auto& [key, path] : paths_) path.awaits_answer = path.track.usual.good.requests > 0;
}

void RouteHistory::adopt(Symptom symptom) {
  if (faults_.empty()) faults_.push_back({.symptom = symptom, .percent = 50, .adopted = true});
}

void RouteHistory::restart() {
  route_.restart();
  for (auto& [key, path] : paths_) path.track.restart();
  instances_.clear();
}

void RouteHistory::drop_faults() {
  if (std::exchange(faults_, {}).empty()) return;
  route_.discard();
  for (auto& [key, path] : paths_) path.track.discard();
}

// ---- the end of a fault

const TrafficTrack* RouteHistory::track_of(const RouteFault& fault) const {
  if (fault.is_wide()) return &route_;
  if (const auto path = paths_.find(path_key(fault.path)); !fault.path.empty() && path != paths_.end())
    return &path->second.track;
  const auto instance = instances_.find(fault.instance);
  return instance == instances_.end() ? nullptr : &instance->second;
}

TrafficTrack::Rule RouteHistory::rule_for(const std::string& path, const std::string& instance) const {
  TrafficTrack::Rule out{0, path.empty() ? kRouteRemembered : kPathRemembered};
  for (const auto& fault : faults_) {
    if (fault.path == path && fault.instance == instance)
      out.needed = std::max(out.needed, needed_to_end(fault));
    out.open |= out.needed > 0 || fault.is_wide() || fault.most;
  }
  if (out.needed == 0) out.needed = kJudgedRequests;
  return out;
}

void RouteHistory::slide(Instant now) {
  route_.slide(rule_for("", ""), now);
  for (auto& [key, path] : paths_) path.track.slide(rule_for(path.name, ""), now);
  for (auto& [address, track] : instances_) track.slide(rule_for("", address), now);
  if (now - halved_at_ < kPastHalfLife) return;
  halved_at_ = now;
  const auto age = [](UsualTraffic& usual) {
    for (auto* traffic : {&usual.good, &usual.past})
      if (traffic->requests >= 2 * kLargePast) traffic->halve();
  };
  age(route_.usual);
  for (auto& [key, path] : paths_) age(path.track.usual), path.weight /= 2;
}

bool RouteHistory::has_ended(const RouteFault& fault, const Facts& facts, Instant now) const {
  if (!fault.instance.empty() && !facts.addresses.empty() && !facts.addresses.contains(fault.instance))
    return true;
  const auto* track = track_of(fault);
  const auto asked_at = track != nullptr ? track->last_request() : Instant::min();
  // A release may have removed the path, so that nobody will ever ask for it again.
  if (fault.version != versions_.current &&
      now - std::max(version_seen_at_, asked_at) >= kUnaskedAfterRelease)
    return true;
  if (track == nullptr) return false;
  // On a busy machine the redirects of a circle are too slow to be seen as one. So more redirects are no
  // recovery, unless it lasts.
  if (fault.symptom == Symptom::looped && route_.tally().served == 0 && now - looped_at_ < kRouteRemembered)
    return false;
  auto window = track->tally();
  const auto traffic = track->traffic();
  if (!fault.path.empty() && is_always_bad(fault.symptom) && window.hurt(Symptom::not_found) == 0)
    window.requests += traffic.not_found;
  const auto& past = track->usual.past;
  const auto tolerated =
      !is_always_bad(fault.symptom) || !fault.instance.empty()
          ? kMajority / 2
          : std::min(kErrorShare / 2, ratio_of(fault.percent, 400)) +
                (fault.is_wide() ? ratio_of(count_of(fault.symptom, past), past.requests) : 0);
  // One failure that gives way to another is no recovery.
  return window.at_risk(fault.symptom) >= needed_to_end(fault) && window.share(fault.symptom) < tolerated &&
         2 * window.failed() <= window.requests;
}

void RouteHistory::end_faults(const Facts& facts, Instant now) {
  for (auto fault = faults_.begin(); fault != faults_.end();) {
    const bool accepted = !is_always_bad(fault->symptom) && !fault->is_critical() && !fault->adopted &&
                          facts.wall - fault->since.at >= kWarningBecomesUsual;
    if (!accepted && !has_ended(*fault, facts, now)) {
      ++fault;
      continue;
    }
    // A path that is seldom requested still has the failures of the whole route in its window.
    for (auto& [key, path] : paths_) {
      if (fault->path.empty() ? has_fault(path) : path.name != fault->path) continue;
      if (accepted) path.track.usual = {};
      if (accepted || path.track.tally().hurt(fault->symptom) > 0) path.track.discard();
    }
    if (accepted || route_.tally().hurt(fault->symptom) > 0) route_.discard();
    fault = faults_.erase(fault);
  }
}

// ---- the beginning of a fault

void RouteHistory::open(RouteFault fault, const TrafficTrack& track, bool first_since_release,
                        WallTime wall) {
  const auto window = track.tally();
  fault.unavailable = 2 * window.unavailable > window.hurt(Symptom::errors);
  const auto same = std::ranges::find_if(faults_, [&](const RouteFault& one) {
    return one.symptom == fault.symptom && one.path == fault.path && one.instance == fault.instance;
  });
  if (same != faults_.end() && !same->adopted) {
    // Each change is an entry in the log, so an even mix of statuses keeps its first text.
    same->unavailable = ratio_of(window.unavailable, window.hurt(Symptom::errors)) >
                        (same->unavailable ? kMajority / 2 : 1 - kMajority / 2);
    return;
  }
  std::erase_if(faults_, [](const RouteFault& one) { return one.adopted; });
  if (faults_.size() >= kOpenFaults && !fault.is_wide()) return;
  fault.percent = static_cast<std::uint64_t>(100 * window.share(fault.symptom));
  if (fault.symptom == Symptom::slow) fault.times = slow_times(track);
  fault.since = {wall};
  fault.version = versions_.current;
  if (just_released_ || (first_since_release && versions_.released.at.set()))
    fault.good_version = versions_.good;
  faults_.push_back(std::move(fault));
}

// A fault that came with the loss of a machine is not the release's, and a revert would not end it.
void RouteHistory::clear_release(const Facts& facts) {
  for (auto& fault : faults_)
    for (const auto lost : facts.losses)
      if (std::chrono::abs(fault.since.at - lost) < kLossNoticedWithin) fault.good_version.reset();
}

bool RouteHistory::find_failing_instance(const RequestTally& window, WallTime wall) {
  using enum Symptom;
  const bool any_sound = std::ranges::any_of(instances_, [](const auto& one) {
    const auto tally = one.second.tally();
    return tally.requests >= kEvidence && tally.share(errors) < kErrorShare;
  });
  if (!any_sound) return false;
  for (const auto& [address, track] : instances_)
    if (const auto tally = track.tally();
        tally.hurt(errors) >= kEvidence && tally.share(errors) >= kMajority && track.has_lasted(errors) &&
        (window.has_several_visitors(errors) || window.has_several_visitors(abandoned)))
      open({.instance = address}, track, false, wall);
  if (std::ranges::all_of(faults_, [](const RouteFault& one) { return one.instance.empty(); })) return false;
  std::erase_if(faults_, [](const RouteFault& one) {
    return one.is_wide() && (one.symptom == errors || one.symptom == abandoned);
  });
  return true;
}

bool RouteHistory::fails_widely(Symptom symptom, const RequestTally& window) const {
  using enum Symptom;
  if (window.hurt(symptom) < kEvidence || !route_.has_lasted(symptom)) return false;
  // One visitor's word counts only for a page that the route has, and only while nobody gets any page.
  const auto is_failing_page = [&](const auto& one) {
    const auto& path = one.second;
    const bool is_page = path.name == root_ ||
                         (path.track.usual.good.requests > 0 && (symptom != not_found || just_released_));
    return is_page && path.track.tally(route_.window_began()).hurt(symptom) > 0;
  };
  if (!window.has_several_visitors(symptom) &&
      (symptom > not_found || window.served > 0 || std::ranges::none_of(paths_, is_failing_page)))
    return false;
  const auto& past = route_.usual.past;
  const auto share = window.share(symptom), usual = ratio_of(count_of(symptom, past), past.requests);
  // 502 and 503 need the higher share, since each restart of an instance causes a few.
  const auto own_errors = saturating_minus(window.hurt(errors), window.unavailable);
  if (symptom == errors && past.requests >= kLargePast && own_errors >= kLargeEvidence &&
      ratio_of(own_errors, window.requests) >= std::max(kRareErrorShare, 5 * usual))
    return true;
  if (is_always_bad(symptom))
    return share >= std::clamp(3 * usual, symptom == broken ? kMajority / 2 : kErrorShare, kMajority);
  if (symptom != abandoned && symptom != slow)
    return share >= (symptom == not_found ? kMajority : kNearlyAll);
  const bool nothing_is_quick = window.hurt(abandoned) + window.hurt(slow) == window.timed;
  return ratio_of(saturating_minus(window.hurt(symptom), nothing_is_quick ? 0 : window.unproven),
                  window.timed) >= kMajority;
}

RouteHistory::Paths RouteHistory::failing_paths(Symptom symptom) const {
  Paths out;
  std::size_t strange = 0;
  for (const auto& [key, path] : paths_) {
    const auto window = path.track.tally();
    if (window.hurt(symptom) > 0 && path.track.usual.good.requests == 0) ++strange;
    if (!path.name.empty() && window.hurt(symptom) >= kEvidence && window.share(symptom) >= kPathShare &&
        window.has_several_visitors(symptom) && path.track.has_lasted(symptom))
      out.push_back(&path);
  }
  // A service that fails for any unknown path would let its scanners choose the text of the problem.
  if (strange > kFewPaths)
    std::erase_if(out, [](const Path* path) { return path->track.usual.good.requests == 0; });
  return out;
}

// Whether a failing path is a fault although the route as a whole is well. Pages are deleted every day.
bool RouteHistory::is_fault_alone(Symptom symptom, const Path& path) const {
  const auto& usual = path.track.usual;
  if (symptom == Symptom::not_found) return just_released_ && usual.good.requests >= kJudgedRequests;
  if (symptom == Symptom::abandoned || symptom == Symptom::slow)
    return path.track.tally().unproven == 0 &&
           usual.past.requests >= (just_released_ ? kEstablishedPast : kLargePast);
  return is_always_bad(symptom);
}

void RouteHistory::find_faults(Symptom symptom, const RequestTally& window, WallTime wall) {
  if (window.hurt(symptom) == 0) return;
  const auto is_wide = [&](const RouteFault& one) { return one.symptom == symptom && one.is_wide(); };
  const auto failing = failing_paths(symptom);
  const bool wide = fails_widely(symptom, window);
  if (wide) {
    std::uint64_t explained = 0;
    for (const auto* path : failing) explained += path->track.tally(route_.window_began() - 3s).hurt(symptom);
    if (failing.size() > kFewPaths || ratio_of(explained, window.hurt(symptom)) < kNearlyAll)
      return open({.symptom = symptom}, route_, awaits_answer_, wall);
  } else if (std::ranges::any_of(faults_, is_wide)) {
    return;
  }
  for (const auto* path : failing)
    if (wide || is_fault_alone(symptom, *path))
      open({.symptom = symptom, .path = path->name}, path->track, path->awaits_answer, wall);
  if (wide && faults_.size() < kOpenFaults) std::erase_if(faults_, is_wide);
}

void RouteHistory::judge(const Facts& facts, Instant now) {
  just_released_ = versions_.released.at.set() && facts.wall - versions_.released.at < kReleaseSuspected;
  if (!has_news_ && faults_.empty()) return;
  if (!facts.addresses.empty())
    std::erase_if(instances_, [&](const auto& one) { return !facts.addresses.contains(one.first); });
  slide(now);
  end_faults(facts, now);
  clear_release(facts);
  if (!std::exchange(has_news_, false)) return;
  const auto window = route_.tally();
  if (facts.first_start && !has_served_ && window.hurt(Symptom::errors) == window.unavailable &&
      window.hurt(Symptom::broken) + window.hurt(Symptom::looped) == 0) {
    route_.discard();
    paths_.clear();
    return instances_.clear();
  }
  const bool of_instance = find_failing_instance(window, facts.wall);
  for (const auto symptom : kSymptoms)
    if (!of_instance || (symptom != Symptom::errors && symptom != Symptom::abandoned))
      find_faults(symptom, window, facts.wall);
  for (auto& fault : faults_) {
    if (!fault.instance.empty() || window.at_risk(fault.symptom) < kEvidence) continue;
    const auto begins = fault.is_wide() || is_always_bad(fault.symptom) ? kMajority : kNearlyAll;
    fault.most = window.share(fault.symptom) > (fault.most ? kMajority / 2 : begins);
  }
  std::ranges::stable_sort(faults_, {}, [](const RouteFault& one) {
    return std::tuple(!one.is_critical(), one.symptom, one.instance.empty(), !one.is_wide());
  });
}

// ---- for the next leader

void RouteHistory::save(RouteMemory& out) const {
  out.versions = versions_;
  out.faults = faults_;
  std::erase_if(out.faults, [](const RouteFault& one) { return one.adopted; });
  out.usual = route_.usual;
}

void RouteHistory::save_paths(RouteMemory& out) const {
  std::vector<std::pair<std::uint64_t, std::string>> ranks;
  for (const auto& [key, path] : paths_)
    if (path.track.usual.good.requests + path.track.usual.past.requests > 0)
      ranks.emplace_back(path.weight, key);
  std::ranges::sort(ranks, std::ranges::greater());
  ranks.resize(std::min(ranks.size(), kStoredPaths));
  for (const auto& [weight, key] : ranks) out.paths[key] = paths_.at(key).track.usual;
}

}  // namespace core::ingress
