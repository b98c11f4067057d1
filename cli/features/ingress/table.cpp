// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to cli.
#include "cli/feature.h"
#include "cli/features/ingress/job_urls.h"
#include "cli/features/ingress/release_outcome.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/requested_routes.h"

namespace cli {

Commands ingress_certificate_commands();
Commands ingress_enable_commands();
Commands ingress_logs_commands();
Commands ingress_status_commands();

namespace {

constexpr CommandList kIngressCommands[] = {ingress_certificate_commands, ingress_enable_commands,
                                            ingress_logs_commands, ingress_status_commands};
constexpr HelpGroup kIngressGroups[] = {{"ingress", "Serves HTTPS for the hosts of services"}};

void add_job_urls(const Call& call, const core::model::Job& job, KeyValues& lines) {
  for (auto& url : job_urls(call, job)) lines.emplace_back("URL", std::move(url));
}

// The URLs that do not work come first.
void add_served_urls(const Call& call, UrlsByJob& urls) {
  const auto report = call.read<core::ingress::Report>("", "/v1/ingress");
  if (!report.ok()) return;
  for (const auto& job : report->jobs)
    for (const auto& one : job.urls) {
      auto& own = urls[{job.ns, job.job}];
      own.insert(one.trouble.empty() ? own.end() : own.begin(),
                 one.url + (one.trouble.empty() ? "" : " (not ready)"));
    }
}

void explain_release(const Call& call, const core::model::Job& job, core::Index version) {
  if (core::ingress::asks_for_ingress(job)) print_release_outcome(call, core::model::key(job), version);
}

}  // namespace

extern const Feature kIngressFeature{
    .name = "ingress",
    .commands = kIngressCommands,
    .help_groups = kIngressGroups,
    .describe_job = add_job_urls,
    .add_urls = add_served_urls,
    .after_deployment = explain_release,
};

}  // namespace cli
