// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/network_files.h"

#include <sys/param.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>

#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client::paths {
namespace {

constexpr const char* kNetworkFiles[] = {"/etc/resolv.conf",   "/etc/hosts",     "/etc/nsswitch.conf",
                                         "/etc/host.conf",     "/etc/gai.conf",  "/etc/services",
                                         "/etc/ssl",           "/etc/ssl/certs", "/etc/pki/tls",
                                         "/etc/pki/tls/certs", "/usr/lib/ssl",   "/usr/lib/ssl/certs"};

bool lies_in(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory + "/");
}

class LinkWalk {
 public:
  // Of a directory, also the files that its links lead to.
  void add(const std::string& path) {
    const auto real = follow("", path, MAXSYMLINKS);
    if (!real || real->empty() || !found_.insert(*real).second) return;
    for (const auto& name : posix::list(*real)) {
      std::error_code unreadable;
      if (const auto file = follow(*real, name, MAXSYMLINKS);
          file && !lies_in(*file, *real) && std::filesystem::is_regular_file(*file, unreadable))
        found_.insert(*file);
    }
  }
  const std::set<std::string>& found() const { return found_; }

 private:
  // Unset if there is no such file.
  std::optional<std::string> follow(std::string at, const std::string& path, int depth_left) {
    if (path.starts_with('/')) at.clear();
    for (const auto part : core::ascii::fields(path, "/")) {
      if (part == ".." && !at.empty()) at.resize(at.rfind('/'));
      if (part == "." || part == "..") continue;
      const auto next = at + "/" + std::string(part);
      if (!ends_.contains(next)) {
        std::error_code error;
        const auto target = std::filesystem::read_symlink(next, error);
        std::optional<std::string> end;
        if (error == std::errc::invalid_argument) end = next;  // no link
        if (!error && depth_left > 0) end = follow(at, target.string(), depth_left - 1);
        if (!error && end) found_.insert(next);
        ends_[next] = end;
      }
      const auto& end = ends_[next];
      if (!end) return std::nullopt;
      at = *end;
    }
    return at;
  }

  std::map<std::string, std::optional<std::string>> ends_;
  std::set<std::string> found_;
};

}  // namespace

std::vector<std::string> network_files_outside(const std::vector<std::string>& shown,
                                               const std::vector<std::string>& more) {
  LinkWalk walk;
  for (const char* path : kNetworkFiles) walk.add(path);
  for (const auto& path : more) walk.add(path);
  std::vector<std::string> out;
  for (const auto& path : walk.found()) {
    const auto has_it = [&](const std::string& directory) { return lies_in(path, directory); };
    if (std::ranges::none_of(shown, has_it) && std::ranges::none_of(out, has_it) && !has_it("/proc") &&
        !has_it("/dev"))
      out.push_back(path);
  }
  return out;
}

}  // namespace agent::client::paths
