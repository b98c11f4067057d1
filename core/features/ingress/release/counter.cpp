// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/counter.h"

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/release/evidence.h"
#include "core/features/ingress/traffic/logged_request.h"

namespace core::ingress {
namespace {

constexpr Duration kTimeBefore = 1min;
constexpr std::size_t kFailingPathsKept = 4096;

std::map<std::string_view, const WatchedInstance*> by_address(const ReleaseWatch& watch) {
  std::map<std::string_view, const WatchedInstance*> out;
  for (const auto& instance : watch.instances)
    for (const auto& address : instance.addresses) out[address] = &instance;
  return out;
}

}  // namespace

std::vector<EndedRequest> read_ended_requests(std::string_view log) {
  std::vector<EndedRequest> out;
  for (const auto line : ascii::fields(log, "\n")) {
    const auto request = read_logged_request(line);
    if (!request || request->instance.empty()) continue;
    const auto path = request->path + request->path_with_query;
    const auto time = parse_rfc3339(request->time);
    out.push_back({request->instance, path.substr(0, std::min(path.find('?'), limits::kReleasePathBytesMax)),
                   time.ok() ? *time : WallTime{}, request->has_failed(), request->status == 404,
                   request->duration > kSlowRequest, request->status == kVisitorLeft});
  }
  return out;
}

// A page that is known to fail counts on neither side, or it would hide the failure of another one.
// Of a page that only the new release has, nobody knows how long it should take: it may be a long poll.
void ReleaseCounter::add(const EndedRequest& request, bool old, RequestCounts& out) {
  const bool known = request.failed && failing_paths_.contains(request.path);
  if (old && !request.failed) failing_paths_.erase(request.path);
  if (old && request.failed && !request.path.empty() && failing_paths_.size() < kFailingPathsKept)
    failing_paths_.insert(request.path);
  if (old && !request.not_found) missing_paths_.erase(request.path);
  if (old && request.not_found && !request.path.empty() && missing_paths_.size() < kFailingPathsKept)
    missing_paths_.insert(request.path);
  const bool only_lasts = request.slow && (request.abandoned || !request.failed);
  if (known || (only_lasts && !request.not_found && missing_paths_.contains(request.path))) {
    ++out.shared;
    return;
  }
  out.add({1, request.failed ? 1U : 0U, request.not_found ? 1U : 0U, request.slow ? 1U : 0U});
}

RequestCounts ReleaseCounter::count_before(const ReleaseWatch& watch,
                                           const std::vector<EndedRequest>& requests, WallTime now) {
  RequestCounts out;
  const auto instances = by_address(watch);
  for (const auto& request : requests)
    if (const auto at = instances.find(request.address); at != instances.end() && at->second->old &&
                                                         request.time >= at->second->created.at &&
                                                         now - request.time <= kTimeBefore)
      add(request, true, out);
  return out;
}

void ReleaseCounter::count(const ReleaseWatch& watch, const std::vector<EndedRequest>& requests,
                           std::map<AllocId, InstanceSample>& out) {
  const auto instances = by_address(watch);
  for (const auto& request : requests)
    if (const auto at = instances.find(request.address); at != instances.end())
      add(request, at->second->old, out[at->second->alloc].counts);
}

}  // namespace core::ingress
