// SPDX-License-Identifier: MPL-2.0
#include "cli/features/git/permission.h"

#include "cli/contexts.h"
#include "cli/node/local_agent.h"
#include "core/features/git/model/order.h"

namespace cli::git {
namespace {

core::Status check_build_programs() {
  std::error_code ignored;
  for (const std::string program : core::git::kBuildPrograms)
    if (!std::filesystem::exists("/usr/bin/" + program, ignored) &&
        !std::filesystem::exists("/usr/local/bin/" + program, ignored))
      return core::Error{
          core::Errc::not_found,
          "Builds need the program " + program + ". On Debian: apt-get install git openssh-client buildah"};
  return core::ok_status();
}

}  // namespace

core::Status allow_builds(const Call& call, const std::string& state_dir, bool given) {
  const auto agent = find_local_agent(core::git::kBuildsFolder, state_dir);
  if (!agent.ok() && agent.error().code == core::Errc::not_found)
    return core::Error{core::Errc::not_found, "Found no running client. Run this on the node, with sudo."};
  if (!agent.ok()) return agent.error();
  const auto file = agent->folder / core::git::kBuildsAllowedFile;
  std::error_code failed;
  if (given) TRY(check_build_programs());
  if (given) TRY(write_whole(file, "", 0600));
  if (!given) std::filesystem::remove(file, failed);
  if (failed) return core::Error{core::Errc::io, "Cannot delete " + file.string() + ": " + failed.message()};
  TRY(reload_local_agent(*agent));
  call.say(given ? "This node may now build the repositories that the cluster follows."
                 : "This node begins no further build.");
  return core::ok_status();
}

bool allows_builds(const std::string& state_dir) {
  const auto agent = find_local_agent(core::git::kBuildsFolder, state_dir);
  std::error_code ignored;
  return agent.ok() && std::filesystem::exists(agent->folder / core::git::kBuildsAllowedFile, ignored);
}

}  // namespace cli::git
