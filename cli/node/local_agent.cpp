// SPDX-License-Identifier: MPL-2.0
#include "cli/node/local_agent.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <map>

#include "cli/common/job_file.h"
#include "core/base/text/integer.h"

namespace cli {
namespace {

// A task may call itself an agent, but it has another user or another root directory.
bool is_own_agent(const std::filesystem::path& process) {
  struct stat owner {};
  std::error_code ignored;
  if (::stat(process.c_str(), &owner) != 0 || owner.st_uid != ::geteuid() ||
      !std::filesystem::equivalent(process / "root", "/", ignored))
    return false;
  const auto words = read_file((process / "cmdline").string());
  return words.ok() && std::string_view(*words).substr(words->find('\0') + 1).starts_with({"agent\0", 6});
}

}  // namespace

std::vector<std::filesystem::path> entries_of_folder(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> out;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed))
    out.push_back(at->path());
  return out;
}

core::Result<LocalAgent> find_local_agent(std::string_view folder, const std::string& state_dir) {
  std::map<std::filesystem::path, pid_t> found;
  std::error_code ignored;
  for (const auto& process : entries_of_folder("/proc")) {
    const auto pid = core::parse_integer<pid_t>(process.filename().string());
    if (!pid || !is_own_agent(process)) continue;
    for (const auto& open : entries_of_folder(process / "fd"))
      if (const auto target = std::filesystem::read_symlink(open, ignored);
          target.filename() == folder && std::filesystem::equivalent(open, target, ignored) &&
          (state_dir.empty() || std::filesystem::equivalent(target.parent_path(), state_dir, ignored)))
        found.emplace(target, *pid);
  }
  if (found.size() == 1) return LocalAgent{found.begin()->second, found.begin()->first};
  if (found.empty()) return core::Error{core::Errc::not_found, ""};
  std::string text = "Several agents run on this machine. Choose one with:";
  for (const auto& [path, pid] : found) text += "\n  -state-dir " + path.parent_path().string();
  return core::invalid(text);
}

core::Status reload_local_agent(const LocalAgent& agent) {
  if (::kill(agent.pid, SIGHUP) == 0) return core::ok_status();
  return core::Error{core::Errc::io, std::string("Cannot signal the agent: ") + std::strerror(errno)};
}

}  // namespace cli
