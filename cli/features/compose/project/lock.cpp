// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/lock.h"

#include <algorithm>

#include "cli/common/progress.h"
#include "cli/features/compose/project/requests.h"

namespace cli::project {
namespace {

constexpr core::Duration kStatusLooksApart = std::chrono::milliseconds(200);
// Long enough for an election, or the restart of a server.
constexpr core::Duration kStatusUnseenFor = std::chrono::minutes(1);

bool must_wait(const std::optional<core::model::ProjectLock>& lock, const LockWait& wait) {
  return lock && (lock->exclusive || !wait.services ||
                  std::ranges::any_of(lock->services, [&](const std::string& name) {
                    return wait.services->contains(name);
                  }));
}

}  // namespace

core::Result<core::model::ProjectStatus> project_status(const Call& call, const std::string& project) {
  return read_aloud<core::model::ProjectStatus>(call, "Error querying the project's procedures",
                                                "/v1/compose/" + path_id(project) + "/operations");
}

core::Status poll_project(
    const Call& call, const std::string& project,
    const std::function<core::Result<bool>(const core::model::ProjectStatus&)>& is_done) {
  auto seen_at = call.context.now();
  return poll_eagerly(kStatusLooksApart, [&]() -> core::Result<bool> {
    const auto status = project_status(call, project);
    if (!status.ok() && status.error().code != core::Errc::denied &&
        call.context.now() - seen_at < kStatusUnseenFor)
      return false;
    if (!status.ok()) return status.error();
    seen_at = call.context.now();
    return is_done(*status);
  });
}

core::Result<bool> await_unlock(const Call& call, const std::string& project, const LockWait& wait) {
  std::string said;
  TRY(poll_project(call, project, [&](const core::model::ProjectStatus& status) -> core::Result<bool> {
    if (!must_wait(status.lock, wait)) return true;
    const auto& lock = *status.lock;
    if (wait.dry_run) return call.say("==> Would wait for " + lock.reason), true;
    if (std::exchange(said, lock.reason) != lock.reason) {
      call.say("==> Waiting for " + lock.reason);
      call.say("    " + lock.remedy);
    }
    if (wait.deadline && call.context.now() > *wait.deadline)
      return core::Error{core::Errc::timeout, "After -wait-timeout the project is still locked by " +
                                                  lock.reason + ". Nothing was changed."};
    return false;
  }));
  return !said.empty();
}

}  // namespace cli::project
