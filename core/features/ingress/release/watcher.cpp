// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/watcher.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/features/ingress/release/evidence.h"
#include "core/features/ingress/release/probes.h"

namespace core::ingress {
namespace {

constexpr Duration kFetchesApart = 20ms, kFetchRetry = 1s, kLogReadsApart = 500ms, kRoundsApart = 1s;
constexpr std::size_t kRedirectsFollowed = 10, kCookieBytesSent = 4096;

// A chain stays on one host and lasts seconds, so the attributes are ignored.
void keep_cookie(std::string_view header, std::map<std::string, std::string>& jar) {
  const auto pair = header.substr(0, header.find(';'));
  if (const auto equals = pair.find('='); equals != std::string_view::npos)
    jar[std::string(ascii::trim(pair.substr(0, equals)))] = ascii::trim(pair.substr(equals + 1));
}

std::string cookie_header(const std::map<std::string, std::string>& jar) {
  std::string out;
  for (const auto& [name, value] : jar)
    if (!value.empty() && out.size() + name.size() + value.size() < kCookieBytesSent)
      out.append(out.empty() ? "" : "; ").append(name).append("=").append(value);
  return out;
}

}  // namespace

bool is_endless_stream(std::string_view content_type) {
  const auto type = ascii::trim(content_type.substr(0, content_type.find(';')));
  return ascii::same_word(type, "text/event-stream") || ascii::same_word(type, "multipart/x-mixed-replace");
}

ReleaseWatcher::Output ReleaseWatcher::step(const Input& input, Now now) {
  if (const auto* proxy = std::get_if<Proxy>(&input); proxy != nullptr && proxy->alloc != proxy_) {
    proxy_ = proxy->alloc;
    watched_.clear();
    chains_.clear();
    index_ = {};
    fetching_ = reading_ = 0;
  }
  if (const auto* reply = std::get_if<Replied>(&input)) on_reply(*reply, now);
  if (!proxy_.empty() && fetching_ == 0 && fetch_at_ <= now.at)
    fetching_ = outbox_.call(FetchOrders{proxy_, index_});
  if (!watched_.empty() && reading_ == 0 && read_at_ <= now.at) {
    looks_back_ = std::ranges::any_of(watched_, [](const auto& one) { return !one.second.before; });
    reading_ = outbox_.call(ReadLog{proxy_, looks_back_});
  }
  begin_rounds(now.at);
  if (reporting_ == 0) report();
  return outbox_.take();
}

std::optional<Instant> ReleaseWatcher::next_deadline() const {
  std::optional<Instant> out;
  const auto wake_at = [&](Instant at) { out = std::min(out.value_or(at), at); };
  if (!proxy_.empty() && fetching_ == 0) wake_at(fetch_at_);
  if (!watched_.empty() && reading_ == 0) wake_at(read_at_);
  for (const auto& [key, watched] : watched_)
    for (const auto& instance : watched.orders.instances)
      if (const auto round = watched.rounds.find(instance.alloc);
          !instance.probes.empty() && round != watched.rounds.end() && round->second.open == 0)
        wake_at(round->second.next);
  return out;
}

void ReleaseWatcher::on_reply(const Replied& reply, Now now) {
  if (reply.call == fetching_) {
    fetching_ = 0;
    fetch_at_ = now.at + (reply.result.ok() ? kFetchesApart : kFetchRetry);
    if (reply.result.ok()) on_orders(*reply.as<Orders>());
  } else if (reply.call == reading_) {
    reading_ = 0;
    read_at_ = now.at + kLogReadsApart;
    using Requests = std::vector<EndedRequest>;
    on_log(reply.result.ok() ? *reply.as<Requests>() : Requests{}, now.wall);
  } else if (reply.call == reporting_) {
    reporting_ = 0;
  } else if (auto chain = chains_.extract(reply.call)) {
    on_answer(std::move(chain.mapped()),
              reply.result.ok() ? *reply.as<ProbeAnswer>() : ProbeAnswer{ProbeEnd::unreachable}, now.at);
  }
}

void ReleaseWatcher::on_orders(Orders orders) {
  index_ = orders.index;
  auto known = std::exchange(watched_, {});
  for (auto& watch : orders.watches) {
    auto& watched = watched_[watch.key];
    if (auto kept = known.extract(watch.key))
      watched = std::move(kept.mapped());
    else
      watched.first_orders = watch;
    watched.orders = std::move(watch);
  }
  std::erase_if(chains_, [&](const auto& one) { return !watched_.contains(one.second.release); });
}

// A look back repeats lines that were counted, so it only serves the watches that are new.
void ReleaseWatcher::on_log(const std::vector<EndedRequest>& requests, WallTime wall) {
  for (auto& [key, watched] : watched_) {
    if (looks_back_ && !watched.before) {
      watched.before = watched.counter.count_before(watched.first_orders, requests, wall);
      watched.has_news = true;
    } else if (!looks_back_ && watched.before) {
      watched.counter.count(watched.orders, requests, watched.unsent);
      watched.has_news |= !watched.unsent.empty();
    }
  }
}

// A login may set a cookie and redirect to the same page. So only a long chain counts as a loop.
void ReleaseWatcher::on_answer(Chain chain, const ProbeAnswer& answer, Instant now) {
  const bool redirects = answer.end == ProbeEnd::answered && answer.status / 100 == 3;
  const auto next = redirects ? redirected(chain.probe, answer.location) : std::nullopt;
  if (next && ++chain.redirects <= kRedirectsFollowed) {
    chain.probe = *next;
    for (const auto& cookie : answer.cookies) keep_cookie(cookie, chain.cookies);
    return send(std::move(chain), now);
  }
  auto& watched = watched_.at(chain.release);
  auto& round = watched.rounds.at(chain.alloc);
  round.results.push_back(
      {chain.name, next ? ProbeEnd::redirect_loop : answer.end, answer.status, now - chain.began});
  if (--round.open > 0) return;
  std::ranges::sort(round.results, {}, &ProbeResult::name);
  watched.unsent[chain.alloc].probes = std::exchange(round.results, {});
  watched.has_news = true;
  round.next = now + kRoundsApart;
}

void ReleaseWatcher::send(Chain chain, Instant now) {
  const auto call =
      outbox_.call(SendProbe{chain.probe, std::max<Duration>(kProbeTimeout - (now - chain.began), 1ms),
                             cookie_header(chain.cookies)});
  chains_.emplace(call, std::move(chain));
}

// Probes wait for the first count, which tells the leader whether the site has visitors.
void ReleaseWatcher::begin_rounds(Instant now) {
  for (auto& [key, watched] : watched_)
    for (const auto& instance : watched.orders.instances) {
      if (instance.probes.empty() || !watched.before) continue;
      auto& round = watched.rounds[instance.alloc];
      if (round.open > 0 || now < round.next) continue;
      round.open = instance.probes.size();
      for (const auto& probe : instance.probes) send({key, instance.alloc, probe.name(), probe, now}, now);
    }
}

void ReleaseWatcher::report() {
  Report out;
  for (auto& [key, watched] : watched_) {
    if (!std::exchange(watched.has_news, false)) continue;
    auto& sample = out.samples.emplace_back(ReleaseSample{key, watched.before.value_or(RequestCounts{})});
    for (auto& [alloc, instance] : std::exchange(watched.unsent, {})) {
      instance.alloc = alloc;
      sample.instances.push_back(std::move(instance));
    }
  }
  if (!out.samples.empty()) reporting_ = outbox_.call(std::move(out));
}

}  // namespace core::ingress
