// SPDX-License-Identifier: MPL-2.0
// `ingress status`.
#include <format>

#include "cli/call.h"
#include "cli/common/traffic.h"
#include "cli/features/ingress/requests.h"
#include "core/base/text/join.h"
#include "core/features/ingress/jobs.h"
#include "core/usage/report.h"

namespace cli {
namespace {

using core::ingress::Report;

std::string program_text(const core::ingress::Program& program, const char* pinned) {
  if (!program.path.empty()) return program.path + " (" + program.driver + ")";
  return program.image.empty() ? pinned : program.image;
}

void show_ingress_settings(const Call& call, const Report& report) {
  std::vector<std::pair<std::string, std::string>> lines{
      {"Ingress", report.enabled ? "enabled" : "disabled"}};
  if (report.enabled)
    lines.emplace_back("Proxies", std::to_string(report.proxies_ready) + " of " +
                                      std::to_string(report.proxies_ready + report.proxies_starting) +
                                      " ready");
  if (const auto& set = report.settings; set && report.enabled) {
    lines.insert(lines.end(),
                 {{"Ports", std::to_string(set->http_port) + ", " + std::to_string(set->https_port)},
                  {"Node Pool", set->node_pool},
                  {"Traefik", program_text(set->traefik, core::ingress::kTraefikImage)},
                  {"CA", set->email.empty() ? "none" : set->directory}});
    if (const auto& proxy = set->proxy; proxy && report.measured) {
      lines.emplace_back("Memory", std::format("{} MB, at most {}", proxy->memory_mb, proxy->memory_max_mb));
      lines.emplace_back("On Drain", proxy->outlasts_drain ? "the proxy stays" : "the proxy stops");
      lines.emplace_back("Access Log", core::to_word(proxy->access_log));
      for (const auto& [name, ranges] :
           {std::pair{"Trusted Proxies", proxy->trusted}, {"PROXY Protocol", proxy->proxy_protocol}})
        if (!ranges.empty()) lines.emplace_back(name, core::join(ranges, ", "));
    }
    if (!set->email.empty())
      lines.insert(lines.end(),
                   {{"Email", set->email},
                    {"Challenge", set->dns_provider.empty() ? "HTTP" : "DNS, " + set->dns_provider},
                    {"lego", program_text(set->lego, core::ingress::kLegoImage)}});
  }
  if (report.trying || !report.reverted.empty())
    lines.emplace_back("Last Change",
                       report.trying ? "being tried on one node" : "taken back: " + report.reverted);
  call.out(call.key_values(lines));
}

void show_ingress_routes(const Call& call, const Report& report) {
  std::vector<Row> urls{{"URL", "Namespace", "Job", "Status"}}, faults{{"Namespace", "Job", "Tag"}};
  for (const auto& job : report.jobs) {
    for (const auto& one : job.urls)
      urls.push_back({one.url, job.ns, job.job, one.trouble.empty() ? "routed" : one.trouble});
    for (const auto& fault : job.faults) faults.push_back({job.ns, job.job, fault});
  }
  if (urls.size() > 1) call.out("\nRoutes\n" + call.table(std::move(urls)));
  if (faults.size() > 1) call.out("\nTags That Are Not Accepted\n" + call.table(std::move(faults)));
}

void show_ingress_traffic(const Call& call, const Report& report) {
  if (!report.enabled || report.jobs.empty()) return;
  if (!report.measured) return call.err("Requests are counted once `nomad ingress enable` has run again.");
  const auto since = call.has("since") ? call.text("since") : "5m";
  const auto usage =
      call.read<core::usage::Report>("Error reading the requests", "/v1/usage",
                                     {{"namespace", "*"}, {"only_routes", "true"}, {"since", since}});
  if (!usage.ok()) return call.err(usage.error().detail);
  std::vector<Row> rows{with_traffic_heads({"URL", "Job"})};
  for (const auto& one : usage->routes)
    rows.push_back(with_traffic({one.route.url, one.route.job}, one.traffic));
  if (rows.size() > 1) call.out("\nRequests (" + since + ")\n" + call.table(std::move(rows), {}, "-"));
  // The columns count statuses, and these failures hide behind 200, 302 and 404.
  for (const auto& one : usage->routes)
    for (const auto& [count, what] : {std::pair{one.traffic.looped, "were redirected in a loop"},
                                      {one.traffic.broken, "got an answer that broke off"},
                                      {one.traffic.unrouted, "got 404, since the URL had no route"}})
      if (count > 0) call.err(std::format("{}: {} of the requests {}.", one.route.url, count, what));
  for (const auto& node : usage->silent) call.err("No requests of node " + node.name + ": " + node.reason);
}

void show_ingress_certificates(const Call& call, const Report& report) {
  std::vector<Row> rows{{"Name", "Source", "Status", "Expires", "Next Order", "Last Failure"}};
  for (const auto& one : report.certificates)
    rows.push_back({one.name, one.own ? "own" : "ACME", std::string(core::to_word(one.state)),
                    one.issued ? call.time(one.issued->until.at) : "",
                    one.next_order.at.set() ? call.time(one.next_order.at) : "", one.failure});
  if (rows.size() > 1) call.out("\nCertificates\n" + call.table(std::move(rows), {}, "-"));
}

core::Result<int> ingress_status(Call& call) {
  if (call.as_data()) {
    TRY(const auto reply, call.get("Error querying the ingress", kIngressPath));
    return call.show_data(reply.body.root());
  }
  TRY(const auto report, read_ingress(call));
  show_ingress_settings(call, report);
  show_ingress_routes(call, report);
  show_ingress_traffic(call, report);
  show_ingress_certificates(call, report);
  return 0;
}

}  // namespace

Commands ingress_status_commands() {
  return {{{"ingress status",
            "Shows the proxies, the URLs of all jobs with their requests, and the certificates",
            {},
            {option("since", "duration", "Count the requests of this time; by default 5m."), kVerbose, kJson,
             kTemplate}},
           ingress_status}};
}

}  // namespace cli
