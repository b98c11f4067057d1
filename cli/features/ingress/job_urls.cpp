// SPDX-License-Identifier: MPL-2.0
#include "cli/features/ingress/job_urls.h"

#include "core/features/ingress/report.h"

namespace cli {

std::vector<std::string> job_urls(const Call& call, const core::model::Job& job) {
  std::vector<std::string> out;
  if (!core::ingress::asks_for_ingress(job) || call.looks_back()) return out;
  Api::Parameters parameters;
  if (!job.ns.empty() && job.ns != "default") parameters.emplace_back("namespace", job.ns);
  const auto report =
      call.read<core::ingress::JobReport>("", "/v1/job/" + path_id(job.id.text) + "/ingress", parameters);
  if (report.ok())
    for (const auto& one : report->urls)
      out.push_back(one.url + (one.trouble.empty() ? "" : " (" + one.trouble + ")"));
  return out;
}

}  // namespace cli
