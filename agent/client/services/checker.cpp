// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/checker.h"

#include <algorithm>
#include <set>

namespace agent::client::services {
namespace {

// Converts a status from Consul.
CheckStatus status_in_consul(const std::string& word) {
  return word == "passing"   ? CheckStatus::success
         : word == "warning" ? CheckStatus::warning
                             : CheckStatus::failure;
}

}  // namespace

Checker::Checker(net::uv::Loop& loop, Hooks hooks)
    : loop_(loop), hooks_(std::move(hooks)), timer_(loop, [this] { make_due(); }) {}

void Checker::want(const core::model::Allocation& alloc, const std::vector<Instance>& native,
                   const std::vector<Instance>& in_consul) {
  std::set<std::string> wanted;
  const auto take = [&](const std::vector<Instance>& instances, bool is_native) {
    for (const auto& instance : instances)
      for (const auto& check : instance.checks) {
        wanted.insert(check.id);
        add(alloc, instance, check, is_native);
      }
  };
  take(native, true);
  take(in_consul, false);
  std::erase_if(watched_, [&](const auto& item) {
    return item.first.first == alloc.id && !wanted.contains(item.first.second);
  });
  arm();
}

void Checker::forget(const core::AllocId& alloc) {
  std::erase_if(watched_, [&](const auto& item) { return item.first.first == alloc; });
}

void Checker::add(const core::model::Allocation& alloc, const Instance& instance, const Check& check,
                  bool native) {
  const Key key{alloc.id, check.id};
  const auto known = watched_.find(key);
  if (known != watched_.end() && known->second.check.restart == check.restart) return;
  if (known != watched_.end()) watched_.erase(known);
  Watched next{.check = check,
               .own = native || check.as.type == "script",
               .reported = !native,
               .result = {},
               .verdict = Verdict(check.as),
               .restart = {},
               .tls = native ? tls_.of(check.as) : nullptr,
               .probe = {}};
  next.result = {.id = check.id.substr(check.id.rfind('-') + 1),
                 .output = "nomad: waiting to run",
                 .group = alloc.name,
                 .task = instance.task,
                 .service = instance.name,
                 .check = check.as.name};
  next.result.status = next.verdict.status();
  next.result.timestamp = loop_.wall().ns / 1'000'000'000;
  if (check.as.on_update == "ignore") next.result.mode = "readiness";
  if (check.restart) next.restart.emplace(*check.restart, check.as.interval, loop_.now());
  if (next.own) next.next = loop_.now() + check.as.interval / 2;
  watched_.emplace(key, std::move(next));
}

void Checker::make_due() {
  for (auto& [key, watched] : watched_)
    if (watched.next <= loop_.now()) begin(key, watched);
  arm();
}

void Checker::begin(const Key& key, Watched& watched) {
  watched.next = loop_.now() + watched.check.as.interval;
  if (watched.probe) return;  // the previous check is still running
  const core::client::TaskId task{key.first, watched.check.as.task_name};
  watched.probe = std::make_unique<Probe>(
      loop_, watched.check, watched.tls,
      [this, task](InsideCommand command, std::function<void(CommandEnd)> done) {
        return hooks_.run_inside(task, std::move(command), std::move(done));
      },
      [this, key](Seen result) { seen(key, std::move(result)); });
}

void Checker::seen(const Key& key, Seen seen) {
  const auto at = watched_.find(key);
  if (at == watched_.end()) return;
  auto& watched = at->second;
  // The probe is still executing this callback.
  loop_.defer([over = std::shared_ptr<Probe>(std::move(watched.probe))] {});
  if (watched.reported) hooks_.report(watched.check.id, seen);
  watched.result.status_code = seen.status_code;
  watched.result.output = std::move(seen.output);
  watched.result.timestamp = loop_.wall().ns / 1'000'000'000;
  judge(key, watched, watched.verdict.hear(seen.status));
}

void Checker::heard(const ChecksInConsul& checks) {
  for (auto& [key, watched] : watched_) {
    const auto found = watched.own ? checks.end() : checks.find(key.second);
    if (found == checks.end()) continue;
    watched.result.output = found->second.output;
    watched.result.timestamp = loop_.wall().ns / 1'000'000'000;
    judge(key, watched, status_in_consul(found->second.status));
  }
}

void Checker::judge(const Key& key, Watched& watched, CheckStatus status) {
  // Deferred, because the call may change `watched_`.
  if (std::exchange(watched.result.status, status) != status)
    loop_.defer(lifetime_.guard([this, alloc = key.first] { hooks_.judged(alloc); }));
  if (!watched.restart) return;
  const core::client::TaskId task{key.first, watched.check.as.task_name};
  if (!hooks_.runs(task)) return watched.restart->begin(loop_.now());
  if (!watched.restart->hear(status, loop_.now())) return;
  loop_.defer(lifetime_.guard(
      [this, task, reason = "healthcheck: check " + core::quoted(watched.check.as.name) + " unhealthy"] {
        hooks_.unhealthy(task, reason);
      }));
}

bool Checker::follows_consul(const std::function<bool(const core::AllocId&)>& waits) const {
  return std::any_of(watched_.begin(), watched_.end(), [&](const auto& item) {
    return !item.second.own && (item.second.restart || waits(item.first.first));
  });
}

bool Checker::all_good(const core::AllocId& alloc, std::size_t expected) const {
  std::size_t there = 0;
  for (auto at = watched_.lower_bound({alloc, ""}); at != watched_.end() && at->first.first == alloc;
       ++at, ++there) {
    const auto& on_update = at->second.check.as.on_update;
    const auto status = at->second.result.status;
    const bool bearable =
        on_update == "ignore" || (on_update == "ignore_warnings" && status == CheckStatus::warning);
    if (status != CheckStatus::success && !bearable) return false;
  }
  return there >= expected;
}

core::model::CheckResults Checker::results(const core::AllocId& alloc) const {
  core::model::CheckResults out;
  for (auto at = watched_.lower_bound({alloc, ""}); at != watched_.end() && at->first.first == alloc; ++at)
    out.emplace(at->second.result.id, at->second.result);
  return out;
}

void Checker::arm() {
  auto next = core::Instant::max();
  for (const auto& [key, watched] : watched_) next = std::min(next, watched.next);
  if (next == core::Instant::max())
    timer_.disarm();
  else
    timer_.arm(next);
}

}  // namespace agent::client::services
