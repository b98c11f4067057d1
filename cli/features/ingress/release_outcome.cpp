// SPDX-License-Identifier: MPL-2.0
#include "cli/features/ingress/release_outcome.h"

#include <algorithm>
#include <format>

#include "cli/common/log_stream.h"
#include "cli/common/progress.h"
#include "cli/text/plain_text.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/traffic/logged_request.h"

namespace cli {
namespace {

using core::ingress::FindingKind;
using core::ingress::Release;
using core::ingress::ReleaseFinding;

constexpr core::Duration kReleaseLooksApart = std::chrono::milliseconds(250);

// Empty if the servers do not report it.
core::ingress::JobReport release_report(const Call& call, const core::model::JobKey& job) {
  Api::Parameters parameters;
  if (!job.ns.empty() && job.ns != "default") parameters.emplace_back("namespace", job.ns);
  auto report =
      call.read<core::ingress::JobReport>("", "/v1/job/" + path_id(job.id.text) + "/ingress", parameters);
  return report.ok() ? std::move(*report) : core::ingress::JobReport{};
}

bool shows_finding(const core::ingress::LoggedRequest& request, const ReleaseFinding& finding) {
  if (std::ranges::count(finding.addresses, request.instance) == 0) return false;
  if (finding.kind == FindingKind::not_found) return request.status == 404;
  return finding.kind == FindingKind::slow ? request.duration > std::chrono::seconds(1)
                                           : request.has_failed();
}

// Prints the last such request of a visitor, without its query.
void print_visitors_request(const Call& call, const Release& release, const ReleaseFinding& finding) {
  if (finding.addresses.empty()) return;
  std::optional<core::ingress::LoggedRequest> last;
  const auto streamed = stream_job_logs(
      call.api, core::ingress::kProxyJob,
      {{"namespace", std::string(core::model::kIngressNamespace)},
       {"since", core::format_rfc3339(release.began.at)}},
      [&](const core::logs::Line& line) {
        auto request = line.event.empty() ? core::ingress::read_logged_request(line.text) : std::nullopt;
        if (request && shows_finding(*request, finding)) last = std::move(request);
        return true;
      });
  if (!streamed.ok()) call.err("    `nomad ingress logs` shows the requests, to those who may read them.");
  if (!last) return;
  const auto path = last->path + last->path_with_query;
  const auto outcome = last->broke_off()                             ? "broke off"
                       : last->status == core::ingress::kVisitorLeft ? "was given up by the visitor"
                                                                     : "got " + std::to_string(last->status);
  call.err(plain_word(std::format("    For example, {} {}{} {} after {} ms", last->method, last->host,
                                  path.substr(0, path.find('?')), outcome,
                                  last->duration / std::chrono::milliseconds(1))));
}

// Leaves out what the instance has written since the failure, as when a rollback has stopped it.
void print_last_stderr(const Call& call, const Release& release, const core::AllocId& alloc) {
  const auto& [job, group, version] = release.key;
  std::vector<std::string> lines;
  const auto streamed = stream_job_logs(call.api, job.id.text,
                                        {{"namespace", job.ns},
                                         {"group", group},
                                         {"type", "stderr"},
                                         {"tail", "10"},
                                         {"until", core::format_rfc3339(release.failed_at.at)}},
                                        [&](const core::logs::Line& line) {
                                          if (line.event.empty() && line.alloc == alloc.text)
                                            lines.push_back(line.task + " | " + line.text);
                                          return true;
                                        });
  const auto instance = "allocation " + call.id(alloc.text);
  if (!streamed.ok())
    return call.err("    The stderr of " + instance +
                    " cannot be read: " + plain_word(streamed.error().detail));
  call.err(lines.empty() ? "    There are no lines in the stderr of " + instance
                         : "    The last lines of stderr of " + instance + ":");
  for (const auto& line : lines) call.err("      " + plain_word(line));
}

}  // namespace

bool print_release_outcome(const Call& call, const core::model::JobKey& job, core::Index version) {
  bool failed = false;
  for (const auto& release : release_report(call, job).releases) {
    if (release.key.version != version) continue;
    const auto subject = "The new release of " + core::quoted(release.key.group);
    for (const auto& warning : release.warnings) {
      if (release.failure) break;
      call.err("Warning: " + subject +
               (warning.kind == FindingKind::unchecked ? " was not checked: " : " answers worse: ") +
               warning.text);
      print_visitors_request(call, release, warning);
    }
    if (!release.failure) continue;
    failed = true;
    call.err("==> " + subject + " has failed: " + release.failure->text);
    print_visitors_request(call, release, *release.failure);
    print_last_stderr(call, release, release.failure->alloc);
  }
  return failed;
}

core::Status await_release_checks(const Call& call, const core::model::JobKey& job,
                                  const std::set<std::string>& groups,
                                  std::optional<core::WallTime> deadline) {
  std::string shown;
  return poll_progress(kReleaseLooksApart, [&]() -> core::Result<bool> {
    const auto checking = release_report(call, job).checking;
    const auto group = std::ranges::find_first_of(checking, groups);
    if (group == checking.end()) return true;
    if (deadline && call.context.now() > *deadline)
      return core::Error{core::Errc::timeout,
                         "The new release of " + core::quoted(*group) +
                             " is still being checked after -wait-timeout. The deployment goes on"};
    if (std::exchange(shown, *group) != *group)
      call.out("==> Waiting for the check of the new release of " + core::quoted(*group));
    return false;
  });
}

}  // namespace cli
