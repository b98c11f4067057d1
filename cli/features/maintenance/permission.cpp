// SPDX-License-Identifier: MPL-2.0
#include "cli/features/maintenance/permission.h"

#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "cli/node/local_agent.h"
#include "core/features/maintenance/model/machine.h"

namespace cli::maintenance {
namespace {

namespace cm = core::maintenance;

constexpr core::Duration kAnnouncementLooksApart = std::chrono::milliseconds(50),
                         kAnnouncedWithin = std::chrono::seconds(10);

bool is_there(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

}  // namespace

core::Status change_permission(const Call& call, const std::string& state_dir, bool given) {
  const auto agent = find_local_agent(cm::kFolder, state_dir);
  if (!agent.ok() && agent.error().code == core::Errc::not_found)
    return core::Error{core::Errc::not_found,
                       "Found no running agent, other than one with -dev. Run this on the machine, as "
                       "its agent's user: usually with sudo."};
  if (!agent.ok()) return agent.error();
  const auto file = agent->folder / cm::kAllowedFile;
  std::error_code failed;
  if (given) TRY(write_whole(file, "", 0600));
  if (!given) std::filesystem::remove(file, failed);
  if (failed) return core::Error{core::Errc::io, "Cannot delete " + file.string() + ": " + failed.message()};
  TRY(reload_local_agent(*agent));
  const auto deadline = call.context.now() + kAnnouncedWithin;
  const auto is_known = [&] { return is_there(agent->folder / cm::kAnnouncedFile) == given; };
  TRY(poll_progress(kAnnouncementLooksApart,
                    [&]() -> core::Result<bool> { return is_known() || call.context.now() >= deadline; }));
  call.say(given ? "A management token may now upgrade and reboot this machine."
                 : "The cluster may no longer upgrade or reboot this machine.");
  if (!is_known())
    call.say(
        "The servers do not know yet. The agent tells them once it reaches them, and all have release 0.6.");
  return core::ok_status();
}

bool has_permission(const std::string& state_dir) {
  const auto agent = find_local_agent(cm::kFolder, state_dir);
  return agent.ok() && is_there(agent->folder / cm::kAllowedFile);
}

bool is_allowed_in(const std::string& state_dir) {
  return is_there(std::filesystem::path(state_dir) / cm::kFolder / cm::kAllowedFile);
}

}  // namespace cli::maintenance
