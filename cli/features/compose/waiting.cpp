// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/waiting.h"

#include "cli/common/progress.h"

namespace cli::compose {

void print_waits(const Call& call, const std::vector<std::string>& lines) {
  for (const auto& line : lines) call.say("==> " + line);
}

core::Status await_restart(const Call& call, const Container& container) {
  const std::string failing = "Error restarting container";
  core::compose::WaitReport report(call.context.now());
  return poll_progress(kPollInterval, [&]() -> core::Result<bool> {
    TRY(const auto alloc,
        call.read<core::model::Allocation>(failing, "/v1/allocation/" + path_id(container.alloc.id.text)));
    if (alloc.task_states.unpack()[container.service].started_at != container.task.started_at) return true;
    if (alloc.terminal())
      return core::Error{core::Errc::rejected, failing + ": " + container.service + " has stopped"};
    if (!report.is_due(call.context.now())) return false;
    const auto remarks = report.review(
        {core::compose::restart_wait(alloc, container.service, container.task)}, call.context.now());
    print_waits(call, remarks.lines);
    if (remarks.ending.empty()) return false;
    return core::Error{core::Errc::rejected, remarks.ending + "\nThe cluster keeps trying; see 'nomad why " +
                                                 alloc.job_id.text + "'"};
  });
}

core::Status await_end(const Call& call, const std::string& project, const Names& services) {
  core::compose::WaitReport report(call.context.now());
  return poll_progress(kPollInterval, [&]() -> core::Result<bool> {
    TRY(const auto containers, containers_of(call, project));
    std::vector<core::compose::Wait> waits;
    for (const auto& container : containers)
      if (services.contains(container.service) && !container.alloc.client_terminal() &&
          container.alloc.client_status != core::model::ClientStatus::unknown)
        waits.push_back(core::compose::stop_wait(container.alloc, container.service));
    if (report.is_due(call.context.now())) print_waits(call, report.review(waits, call.context.now()).lines);
    return waits.empty();
  });
}

}  // namespace cli::compose
