// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/waiting.h"

#include <functional>

#include "cli/common/progress.h"

namespace cli::compose {
namespace {

core::Status await_end_of(const Call& call, const std::string& project,
                          const std::function<bool(const Container&)>& is_meant) {
  core::compose::WaitReport report(call.context.now());
  return poll_progress(kPollInterval, [&]() -> core::Result<bool> {
    TRY(const auto containers, containers_of(call, project));
    std::vector<core::compose::Wait> waits;
    for (const auto& container : containers)
      if (is_meant(container) && !container.alloc.client_terminal() &&
          container.alloc.client_status != core::model::ClientStatus::unknown)
        waits.push_back(core::compose::stop_wait(container.alloc, container.service));
    if (report.is_due(call.context.now())) print_waits(call, report.review(waits, call.context.now()).lines);
    return waits.empty();
  });
}

}  // namespace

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
  return await_end_of(call, project, [&](const Container& one) { return services.contains(one.service); });
}

core::Status await_surplus(const Call& call, const core::compose::Progress& now, const Names& services) {
  const auto surplus = now.surplus(services);
  if (surplus.empty()) return core::ok_status();
  return await_end_of(call, now.job.id.text, [&](const Container& one) {
    return one.alloc.server_terminal() && surplus.contains(one.alloc.id);
  });
}

}  // namespace cli::compose
