// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/shared_routes.h"

#include "cli/features/compose/project/requests.h"
#include "core/features/compose/decisions/shared_routes.h"
#include "core/features/ingress/report.h"

namespace cli::project {
namespace {

// Only spares the request for the job, which decides.
bool may_share(const core::ingress::JobReport& other, const std::set<core::ingress::Entry>& entries) {
  for (const auto& one : other.urls)
    for (const auto& entry : entries)
      if (one.url.find(entry.tcp_port != 0 ? url_of(entry) : "://" + entry.host) != std::string::npos)
        return true;
  return false;
}

}  // namespace

core::Status confirm_shared_routes(const Call& call, const std::optional<core::model::Job>& registered,
                                   const core::model::Job& next, Questions& questions) {
  const auto entries = core::ingress::requested_routes(next).entries;
  if (entries.empty()) return core::ok_status();
  const auto report = call.read<core::ingress::Report>("Error querying the ingress", "/v1/ingress");
  // The servers still warn of a shared route when the job is registered.
  if (!report.ok() && report.error().code == core::Errc::denied) return core::ok_status();
  if (!report.ok()) return report.error();
  std::vector<std::string> warnings;
  for (const auto& listed : report->jobs) {
    if (listed.ns != call.api.name_space() || listed.job == next.id.text || !may_share(listed, entries))
      continue;
    TRY(const auto other, registered_job(call, listed.job));
    if (!other) continue;
    for (auto& one : core::compose::sharing_warnings(registered ? &*registered : nullptr, next, *other))
      warnings.push_back(std::move(one));
  }
  return questions.confirm(call, warnings, "Share the visitors?");
}

}  // namespace cli::project
