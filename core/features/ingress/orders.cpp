// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/orders.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/base/text/utf8.h"
#include "core/features/network/model/peer.h"

namespace core::ingress {
namespace {

// The delay after the first, second, ... consecutive failure.
constexpr Duration kOrderPauses[] = {1min, 5min, 15min, 45min, 2h, 4h};
constexpr Duration kOrderWindow = 3h, kFailureWindow = 1h;
// The delay after a successful order. It prevents a tight loop with a CA whose certificates are due for
// renewal at once.
constexpr Duration kOrdersApart = 10s;
constexpr std::size_t kRecentTimes = 16, kCauseShown = 600;
constexpr std::string_view kAcmeProblem = "urn:ietf:params:acme:error:", kRateLimited = "rateLimited";

Duration pause_after(std::uint64_t earlier_failures) {
  return kOrderPauses[std::min<std::size_t>(earlier_failures, std::size(kOrderPauses) - 1)];
}

void note_time(std::vector<Timestamp>& times, WallTime now) {
  times.push_back({now});
  if (times.size() > kRecentTimes) times.erase(times.begin());
}

// What follows the mark, up to one of the characters `ends`.
std::string_view text_after(std::string_view text, std::string_view mark, std::string_view ends) {
  const auto at = text.find(mark);
  if (at == text.npos) return {};
  text.remove_prefix(at + mark.size());
  return text.substr(0, text.find_first_of(ends));
}

std::string last_error(const std::string& output) {
  const auto lines = ascii::fields(output, "\r\n");
  if (lines.empty()) return "lego has printed nothing";
  const auto found = std::find_if(lines.rbegin(), lines.rend(), [](std::string_view line) {
    return line.find("error") != line.npos && line.find("[INFO]") == line.npos;
  });
  // lego may put the cause on the lines after "error: one or more domains had a problem:".
  const bool heading = found != lines.rend() && found->ends_with(':');
  auto line = found == lines.rend() || heading ? lines.back() : *found;
  constexpr std::string_view kStamp = "2006/01/02 15:04:05 ";
  if (line.size() > kStamp.size() && line[4] == '/' && line[13] == ':') line.remove_prefix(kStamp.size());
  return std::string(line);
}

// The address that the CA has tried, as Let's Encrypt ("192.0.2.1: Fetching") or Go ("dial tcp 192.0.2.1:80")
// names it.
std::string tried_address(std::string_view detail) {
  for (const auto word : {detail.substr(0, detail.find(": ")), text_after(detail, "dial tcp ", ":"),
                          text_after(detail, "dial tcp [", "]")})
    if (model::is_address_range(std::string(word))) return std::string(word);
  return {};
}

bool is_address_of(const model::Node& node, const std::string& ip) {
  const auto names_it = [&](std::string_view text) {
    return text == ip || text.starts_with(ip + ":") || text.starts_with("[" + ip + "]");
  };
  if (names_it(node.http_addr)) return true;
  for (const auto& network : node.resources.networks)
    if (network.ip == ip) return true;
  for (const auto& [name, value] : node.attributes.to_map())
    if (name.starts_with("unique."))
      for (const auto one : ascii::fields(value, ", "))
        if (names_it(one)) return true;
  return false;
}

// Explains a failed challenge by where the host's DNS records point. `connected`: the CA has received a
// response. A node behind NAT does not know its public address and may not reach it, so an unknown address
// may still lead to a node.
std::string where_it_points(const model::StateView& view, const Settings& settings, const std::string& host,
                            const std::vector<std::string>& addresses,
                            const std::vector<std::string>& reaching_proxy, bool connected) {
  if (addresses.empty()) return host + " does not resolve to any address";
  for (const auto& ip : addresses) {
    bool known = std::ranges::count(reaching_proxy, ip) > 0;
    view.each_node([&](const model::NodePtr& node) { known = known || is_address_of(*node, ip); });
    if (!known)
      return host + " resolves to " + ip + ", which is no node of this cluster" +
             (ip.find(':') != ip.npos ? ". The CA prefers this AAAA record: correct or remove it" : "") +
             (connected ? "" : ". If it does lead to a node, open port 80 in its firewalls");
  }
  const auto start = host + " resolves to this cluster, but ";
  if (settings.http_port != 80)
    return start + "the challenge was not answered on port 80: the proxies listen on port " +
           std::to_string(settings.http_port);
  return start + (connected ? "something else answers on port 80"
                            : "port 80 of " + addresses.front() +
                                  " is closed: open it in the firewalls of the machine and of its provider");
}

// Parses the time in "retry after 2025-01-31 12:00:00 UTC", which may also be in RFC 3339.
WallTime asked_time(std::string_view detail) {
  constexpr std::size_t kLength = 19, kDateLength = 10;
  std::string text(text_after(detail, "retry after ", "\n").substr(0, kLength));
  if (text.size() < kLength) return {};
  text[kDateLength] = 'T';
  const auto time = parse_rfc3339(text + "Z");
  return time.ok() ? *time : WallTime{};
}

}  // namespace

std::string obstacle(const Settings& settings, const std::string& host) {
  if (settings.email.empty())
    return "the ingress orders no certificates, since it has no email address, and none of your own is for " +
           host;
  if (host.starts_with('*') && settings.dns_provider.empty())
    return "a certificate for " + host + " needs a DNS challenge, but the ingress has no DNS provider";
  return {};
}

WallTime renewal_time(const Issued& issued) {
  return issued.from.at + (issued.until.at - issued.from.at) / 3 * 2;
}

WallTime allowed_time(const Certificate& certificate) {
  const auto& failed = certificate.failed;
  if (failed.size() < limits::kFailedOrdersPerHourMax) return {};
  return failed[failed.size() - limits::kFailedOrdersPerHourMax].at + kFailureWindow;
}

WallTime next_order_time(const Certificate& certificate, const Settings& settings) {
  const bool current = certificate.issued && certificate.directory == settings.directory;
  return std::max({current ? renewal_time(*certificate.issued) : WallTime{}, certificate.retry_at.at,
                   allowed_time(certificate)});
}

WallTime cluster_order_time(const Book& book) {
  std::vector<Timestamp> times;
  for (const auto& [host, one] : book.ordered)
    times.insert(times.end(), one.ordered.begin(), one.ordered.end());
  if (times.size() < limits::kOrdersInThreeHoursMax) return {};
  std::sort(times.begin(), times.end());
  return times[times.size() - limits::kOrdersInThreeHoursMax].at + kOrderWindow;
}

WallTime forget_time(const Certificate& certificate) {
  return std::max({certificate.issued ? certificate.issued->until.at : WallTime{}, certificate.retry_at.at,
                   certificate.ordered.empty() ? WallTime{} : certificate.ordered.back().at + kOrderWindow});
}

Certificate with_order(Certificate certificate, Order order) {
  note_time(certificate.ordered, order.began.at);
  certificate.order = std::move(order);
  return certificate;
}

Certificate with_success(Certificate certificate, Issued issued, const Settings& settings, WallTime now) {
  certificate.issued = std::move(issued);
  certificate.directory = settings.directory;
  certificate.order.reset();
  certificate.failures = 0;
  certificate.failure.clear();
  certificate.retry_at = {now + kOrdersApart};
  return certificate;
}

Certificate with_failure(Certificate certificate, const Failure& failure, WallTime now) {
  const auto pause = pause_after(certificate.failures);
  certificate.order.reset();
  ++certificate.failures;
  note_time(certificate.failed, now);
  certificate.failure = utf8::repaired(std::string_view(failure.cause).substr(0, kCauseShown));
  certificate.retry_at = {std::max(now + pause, std::min(failure.retry_after, now + 7 * limits::kDay))};
  return certificate;
}

bool waits_for_ca(const Certificate& certificate, WallTime now) {
  return certificate.failures > 0 && !certificate.failed.empty() &&
         certificate.retry_at.at >
             std::max(now, certificate.failed.back().at + pause_after(certificate.failures - 1));
}

bool ends_with_rate_limit(const std::string& output) {
  const auto lines = ascii::fields(output, "\r\n");
  return !lines.empty() && text_after(lines.back(), kAcmeProblem, " ,") == kRateLimited;
}

std::string address_tried_by_ca(const std::string& output) {
  return tried_address(text_after(text_after(last_error(output), "acme:error:", "\n"), " :: ", "\n"));
}

Failure failure_of(const model::StateView& view, const Settings& settings, const std::string& host,
                   const std::string& output, std::vector<std::string> resolved,
                   const std::vector<std::string>& reaching_proxy) {
  const auto line = last_error(output);
  const auto type = text_after(line, kAcmeProblem, " ,");
  if (type.empty()) return {line};
  const std::string detail(
      ascii::trim(text_after(line, std::string(kAcmeProblem) + std::string(type), "\n"), " :,"));
  const auto says = "the CA says: " + detail;
  if (type == kRateLimited) return {"a rate limit is reached; " + says, asked_time(detail)};
  const bool of_challenge = type == "connection" || type == "unauthorized" || type == "dns" ||
                            type == "incorrectResponse" || type == "tls";
  if (!of_challenge || !settings.dns_provider.empty()) return {says};
  // The CA may see other records than the node.
  if (auto tried = tried_address(detail); !tried.empty())
    resolved = {std::move(tried)};
  else if (type == "dns" || (resolved.empty() && type != "connection"))
    return {says};
  return {where_it_points(view, settings, host, resolved, reaching_proxy, type != "connection") + "; " +
          says};
}

}  // namespace core::ingress
