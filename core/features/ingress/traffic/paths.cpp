// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/paths.h"

#include <set>

#include "core/base/digests/digest.h"
#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/ingress/traffic/symptom.h"
#include "core/model/network/ipv4.h"

namespace core::ingress {
namespace {

constexpr std::int64_t kLoopStepsPerSecond = 3;
// A visitor who cancels a download also gets less than its length. The buffers of a connection hide that for
// a small body, and for the start of a large one.
constexpr std::int64_t kSmallBody = 1024 * 1024, kStartOfBody = 32 * 1024;

bool is_plain_segment(std::string_view segment) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto is_letter = [](char c) { return ascii::lower(c) >= 'a' && ascii::lower(c) <= 'z'; };
  return segment.size() <= limits::kNamedSegmentBytesMax && !is_digit(segment.front()) &&
         std::ranges::count_if(segment, is_digit) <= 1 && std::ranges::all_of(segment, [&](char c) {
           return is_digit(c) || is_letter(c) || c == '-' || c == '_' || c == '.';
         });
}

// The last address is the one that a trusted proxy has added. One household has a whole /64 of IPv6.
std::string_view visitor_of(const LoggedRequest& request) {
  auto address = std::string_view(request.visitor).substr(request.visitor.find_last_of(", ") + 1);
  std::size_t groups = 0;
  for (std::size_t i = 0; i < address.size(); ++i)
    if (address[i] == ':' && (++groups == 4 || (i > 0 && address.substr(i).starts_with("::"))))
      return address.substr(0, i);
  return address;
}

bool is_private_visitor(std::string_view address) {
  const auto v4 = model::ipv4_from_text(address);
  if (!v4) return address == "::1" || address.starts_with("fc") || address.starts_with("fd");
  const auto first = *v4 >> 24U, second = (*v4 >> 16U) & 0xffU;
  return first == 10 || first == 127 || (first == 172 && second / 16 == 1) ||
         (first == 192 && second == 168) || (first == 100 && second / 64 == 1);
}

// True for each request in a quick run of redirects on one connection that returns to the same paths.
std::vector<bool> find_loops(const std::vector<LoggedRequest>& requests) {
  std::vector<bool> out(requests.size());
  const auto judge = [&](const std::vector<std::size_t>& run) {
    if (run.size() < limits::kLoopRedirectsMin || run.size() > limits::kLoopRedirectsMax) return;
    std::set<std::string> targets;
    for (const auto i : run)
      targets.insert(requests[i].host + requests[i].path + requests[i].path_with_query);
    const auto first = parse_rfc3339(requests[run.front()].time),
               last = parse_rfc3339(requests[run.back()].time);
    if (first.ok() && last.ok() && 2 * targets.size() <= run.size() &&
        (*last - *first) / 1s * kLoopStepsPerSecond <= std::ssize(run))
      for (const auto i : run) out[i] = true;
  };
  std::map<std::string, std::vector<std::size_t>> runs;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (requests[i].visitor_port.empty()) continue;
    auto& run = runs[requests[i].visitor + " " + requests[i].visitor_port];
    if (is_redirect(requests[i].status))
      run.push_back(i);
    else
      judge(std::exchange(run, {}));
  }
  for (const auto& [connection, run] : runs) judge(run);
  return out;
}

// Has no request if the answer says nothing about the service.
usage::Traffic traffic_of(const LoggedRequest& request, bool looped) {
  usage::Traffic out;
  const auto seconds = std::chrono::duration<double>(request.duration).count();
  count_requests(out, request.status, seconds, 1);
  out.looped = looped ? 1 : 0;
  out.unrouted = request.router.empty() ? 1 : 0;
  const bool of_middleware = request.instance.empty() && out.errors + out.looped + out.unrouted == 0;
  // Many visitors are refused for a wrong password or a bad form, and then the method is not GET.
  const bool own_fault =
      count_of(Symptom::refused, out) > 0 && (request.method != "GET" || request.status == kVisitorLeft);
  const bool is_websocket = request.status < 200;
  if (of_middleware || own_fault || is_websocket) return {};
  const auto announced = parse_integer<std::int64_t>(request.announced_bytes).value_or(0);
  out.broken = request.broke_off() && (announced <= kSmallBody || request.bytes < kStartOfBody) ? 1 : 0;
  if (served_in(out) == 0) return out;
  out.blank = request.status == 200 && request.method == "GET" && request.bytes == 0 ? 1 : 0;
  count_latency(out, seconds, 1);
  return out;
}

// Keeps the paths with the most requests, and before them those with failures. Scanners ask for each path
// once.
void merge_rare_paths(std::map<std::string, usage::PathSample>& paths) {
  if (paths.size() <= limits::kSampledPathsMax) return;
  std::vector<std::tuple<bool, std::uint64_t, std::uint64_t, std::string>> ranks;
  for (const auto& [name, path] : paths)
    if (!name.empty())
      ranks.emplace_back(path.traffic.errors + path.traffic.broken > 0, path.traffic.requests,
                         served_in(path.traffic), name);
  std::ranges::sort(ranks, std::ranges::greater());
  for (auto i = limits::kSampledPathsMax - 1; i < ranks.size(); ++i)
    add_path_sample(paths[""], paths.extract(std::get<std::string>(ranks[i])).mapped());
}

}  // namespace

std::string path_name(std::string_view method, std::string_view path) {
  constexpr std::array<std::string_view, 4> kWrites{"POST", "PUT", "PATCH", "DELETE"};
  const bool reads = method == "GET" || method == "HEAD";
  if (!path.starts_with('/') || (!reads && std::ranges::count(kWrites, method) == 0)) return {};
  std::string out;
  std::size_t depth = 0;
  for (const auto segment : ascii::fields(path.substr(0, path.find_first_of("?#")), "/")) {
    const auto shown = is_plain_segment(segment) ? segment : "*";
    if (++depth > limits::kNamedPathDepthMax || out.size() + shown.size() + 3 > limits::kNamedPathBytesMax) {
      if (!out.ends_with('*')) out += "/*";
      break;
    }
    out.append("/").append(shown);
  }
  return (reads ? "" : std::string(method) + " ") + (out.empty() ? "/" : out);
}

bool is_path_name(std::string_view name) {
  const auto space = name.find(' ');
  return !name.empty() &&
         name == (space == name.npos ? path_name("GET", name)
                                     : path_name(name.substr(0, space), name.substr(space + 1)));
}

std::uint32_t short_digest(std::string_view text) {
  std::uint32_t out = 0;
  for (const char digit : to_hex(digest({text})).substr(0, 8))
    out = out * 16 + static_cast<std::uint32_t>(digit <= '9' ? digit - '0' : digit - 'a' + 10);
  return out;
}

std::map<std::string, usage::PathSample> count_by_path(const std::vector<LoggedRequest>& requests) {
  std::map<std::string_view, std::size_t> pages_of;
  std::size_t pages = 0;
  for (const auto& request : requests)
    if (request.status / 100 == 2) ++pages_of[visitor_of(request)], ++pages;
  // A private address that gets most pages is a load balancer or a NAT gateway, with many visitors behind it.
  const auto visitors_at = [&](std::string_view address) {
    return is_private_visitor(address) && 2 * pages_of[address] >= pages ? several_visitors()
                                                                         : Visitors{short_digest(address)};
  };
  const auto loops = find_loops(requests);
  std::map<std::string, usage::PathSample> out;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto& request = requests[i];
    usage::PathSample one{traffic_of(request, loops[i])};
    for (const auto symptom : kSymptoms)
      if (count_of(symptom, one.traffic) > 0)
        one.visitors[std::string(to_word(symptom))] = visitors_at(visitor_of(request));
    const bool named = one.traffic.requests > 0 && one.traffic.unrouted == 0;
    add_path_sample(out[named ? path_name(request.method, request.path + request.path_with_query) : ""], one);
  }
  merge_rare_paths(out);
  return out;
}

}  // namespace core::ingress
