// SPDX-License-Identifier: MPL-2.0
#include "agent/client/users.h"

#include <grp.h>
#include <pwd.h>

#include <cerrno>
#include <charconv>
#include <vector>

#include "core/base/text/integer.h"

namespace agent::client {
namespace {

constexpr std::uint32_t kNoGroup = 65534;

// A job must not get into a group of the host, such as docker or disk, by naming its number as the user.
std::uint32_t group_without_entry(std::uint32_t user) {
  group entry{};
  group* found = nullptr;
  std::vector<char> room(16 << 10);
  const int failed = ::getgrgid_r(user, &entry, room.data(), room.size(), &found);
  return found != nullptr || failed == ERANGE ? kNoGroup : user;
}

}  // namespace

core::Result<Identity> find_user(const std::string& name) {
  std::uint32_t number = 0;
  const auto end = name.data() + name.size();
  const auto read = std::from_chars(name.data(), end, number);
  const bool numeric = read.ec == std::errc() && read.ptr == end;
  // The kernel reads the highest number as "leave the user unchanged", and getpwnam(3) would stop at a zero
  // byte.
  if ((numeric && number == UINT32_MAX) || name.find('\0') != std::string::npos)
    return core::Error{core::Errc::not_found, "unknown user \"" + name + "\""};
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> room(16 << 10);
  if (numeric)
    ::getpwuid_r(number, &entry, room.data(), room.size(), &found);
  else
    ::getpwnam_r(name.c_str(), &entry, room.data(), room.size(), &found);
  if (found == nullptr && numeric) return Identity{number, group_without_entry(number), {}};
  if (found == nullptr) return core::Error{core::Errc::not_found, "unknown user \"" + name + "\""};
  int count = 64;
  std::vector<gid_t> groups(64);
  if (::getgrouplist(found->pw_name, found->pw_gid, groups.data(), &count) < 0) {
    groups.resize(static_cast<std::size_t>(count));
    ::getgrouplist(found->pw_name, found->pw_gid, groups.data(), &count);
  }
  groups.resize(static_cast<std::size_t>(count));
  return Identity{found->pw_uid, found->pw_gid, {groups.begin(), groups.end()}};
}

std::map<std::string, std::string> user_variables(const std::string& name) {
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> room(16 << 10);
  if (const auto number = core::parse_integer<std::uint32_t>(name))
    ::getpwuid_r(*number, &entry, room.data(), room.size(), &found);
  else
    ::getpwnam_r(name.c_str(), &entry, room.data(), room.size(), &found);
  const std::string login = found != nullptr ? found->pw_name : name;
  return {{"HOME", found != nullptr ? found->pw_dir : "/"}, {"USER", login}, {"LOGNAME", login}};
}

}  // namespace agent::client
