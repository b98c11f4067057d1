// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/reading.h"

#include <charconv>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/ingress/traffic/paths.h"

namespace core::ingress {
namespace {

constexpr std::string_view kDurationBuckets = "traefik_router_request_duration_seconds_bucket{";

struct RejectedRouter {
  std::string name;
  std::vector<std::string> errors;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("name", &RejectedRouter::name);
    visit("error", &RejectedRouter::errors);
  }
};

std::string_view label_of(std::string_view line, const std::string& name) {
  const auto at = line.find(name + "=\"");
  if (at == line.npos) return {};
  line.remove_prefix(at + name.size() + 2);
  return line.substr(0, line.find('"'));
}

double number_in(std::string_view text, double otherwise) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

usage::RouteSample* sample_of(ProxyReading& reading, std::string_view router) {
  const auto found = reading.find(std::string(router.substr(0, router.find('@'))));
  return found == reading.end() ? nullptr : &found->second;
}

// Reads Traefik's duration histogram. The buckets of a series are on consecutive lines, and are cumulative.
void add_metrics(std::string_view text, ProxyReading& out) {
  constexpr double kBeyond = 1e18;
  double before = 0;
  for (const auto line : ascii::fields(text, "\n")) {
    if (!line.starts_with(kDurationBuckets)) continue;
    const auto bound = number_in(label_of(line, ",le"), kBeyond),
               total = number_in(line.substr(line.rfind(' ') + 1), 0);
    const auto gained = total - std::exchange(before, bound < kBeyond ? total : 0);
    auto* sample = gained > 0 && gained < kBeyond ? sample_of(out, label_of(line, ",router")) : nullptr;
    if (sample == nullptr) continue;
    const auto count = static_cast<std::uint64_t>(gained);
    const bool lasting = label_of(line, ",protocol") == "websocket" || label_of(line, ",protocol") == "sse";
    count_requests(sample->traffic, parse_integer<int>(label_of(line, "{code")).value_or(0),
                   lasting ? 0 : bound, count);
    count_latency(sample->traffic, bound, lasting ? 0 : count);
  }
}

// The host's entry in the index, for a request that has matched no router.
usage::RouteSample* sample_of_host(ProxyReading& reading, const std::string& host) {
  auto name = ascii::lower(host);
  if (name.ends_with('.')) name.pop_back();
  auto* exact = sample_of(reading, unrouted_key(name));
  return exact != nullptr ? exact : sample_of(reading, unrouted_key(wildcard_for(name)));
}

void add_log(std::string_view text, ProxyReading& out) {
  std::map<usage::RouteSample*, std::vector<LoggedRequest>> requests;
  for (const auto line : ascii::fields(text, "\n")) {
    auto request = read_logged_request(line);
    if (!request || (request->router.empty() && request->status != 404)) continue;
    auto* sample =
        request->router.empty() ? sample_of_host(out, request->host) : sample_of(out, request->router);
    if (sample == nullptr) continue;
    if (!request->instance.empty())
      count_requests(sample->instances[request->instance], request->status,
                     std::chrono::duration<double>(request->duration).count(), 1);
    requests[sample].push_back(std::move(*request));
  }
  for (const auto& [sample, logged] : requests) sample->paths = count_by_path(logged);
}

}  // namespace

Result<ProxyReading> read_proxy(const ProxyTexts& texts) {
  TRY(const auto index, read_router_index(texts.routes));
  ProxyReading out;
  for (const auto& [router, route] : index) out[router].route = route;
  add_metrics(texts.metrics, out);
  add_log(texts.log, out);
  if (const auto rejected = from_json<std::vector<RejectedRouter>>(texts.rejected); rejected.ok())
    for (const auto& router : *rejected)
      if (auto* sample = sample_of(out, router.name); sample != nullptr && !router.errors.empty())
        sample->rejection = router.errors.front();
  return out;
}

}  // namespace core::ingress
