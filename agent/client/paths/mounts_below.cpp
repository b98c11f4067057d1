// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/mounts_below.h"

#include <sys/mount.h>

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <fstream>
#include <sstream>

namespace agent::client {
namespace {

// Decodes escapes like "\040" for a space.
std::string without_octals(const std::string& text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\\' && at + 3 < text.size()) {
      out += static_cast<char>(std::strtol(text.substr(at + 1, 3).c_str(), nullptr, 8));
      at += 3;
    } else {
      out += text[at];
    }
  }
  return out;
}

// Returns an empty string if the path does not exist.
std::string canonical(const std::string& path) {
  char real[PATH_MAX];
  return ::realpath(path.c_str(), real) == nullptr ? "" : real;
}

}  // namespace

std::vector<std::string> mounts_below(const std::string& path) {
  const auto top = canonical(path);
  if (top.empty()) return {};
  std::vector<std::string> found;
  std::ifstream table("/proc/self/mountinfo");
  for (std::string line; std::getline(table, line);) {
    std::istringstream fields(line);
    std::string id, parent, device, root, where;
    fields >> id >> parent >> device >> root >> where;
    where = without_octals(where);
    if (where == top || top == "/" || where.starts_with(top + "/")) found.push_back(std::move(where));
  }
  std::reverse(found.begin(), found.end());
  return found;
}

bool may_have_submounts(const std::string& path) {
  const auto mounts = mounts_below(path);
  return std::ranges::count(mounts, canonical(path)) < std::ssize(mounts) ||
         !std::ifstream("/proc/self/mountinfo").is_open();
}

bool is_mounted(const std::string& path) {
  const auto mounts = mounts_below(path);
  return std::find(mounts.begin(), mounts.end(), canonical(path)) != mounts.end();
}

bool detach_mounts(const std::string& path) {
  for (const auto& where : mounts_below(path)) (void)::umount2(where.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
  return mounts_below(path).empty();
}

}  // namespace agent::client
