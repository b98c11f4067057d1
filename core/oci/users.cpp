// SPDX-License-Identifier: MPL-2.0
#include "core/oci/users.h"

#include <algorithm>
#include <array>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::oci {
namespace {

// Name, password, number, and the user's group or the group's members; then a user's comment and home.
using UserLine = std::array<std::string_view, 6>;

std::vector<UserLine> user_lines(std::string_view file) {
  std::vector<UserLine> out;
  for (auto line : ascii::fields(file, "\n")) {
    line = ascii::trim(line, " \t\r");
    if (line.starts_with('#')) continue;
    for (auto& field : out.emplace_back()) {
      field = line.substr(0, line.find(':'));
      line.remove_prefix(std::min(field.size() + 1, line.size()));
    }
  }
  return out;
}

// Runtimes take the highest numbers for negative ones.
std::optional<std::uint32_t> id_in(std::string_view text) {
  const auto number = parse_integer<std::uint32_t>(text);
  return number && *number <= INT32_MAX ? number : std::nullopt;
}

Result<std::uint32_t> group_id(std::string_view group, const std::vector<UserLine>& groups) {
  if (const auto number = id_in(group)) return *number;
  for (const auto& line : groups)
    if (line[0] == group && id_in(line[2])) return *id_in(line[2]);
  return invalid("the image has no group " + quoted(group));
}

}  // namespace

Result<User> resolve_user(std::string_view user, const Texts& more_groups, const UserFiles& files) {
  const auto name = user.substr(0, user.find(':'));
  const auto group = user.substr(std::min(name.size() + 1, user.size()));
  const auto number = id_in(name.empty() ? "0" : name);
  const auto users = user_lines(files.passwd), groups = user_lines(files.group);
  const auto entry = std::ranges::find_if(users, [&](const UserLine& line) {
    return id_in(line[2]) && id_in(line[3]) && (number ? id_in(line[2]) == number : line[0] == name);
  });
  if (entry == users.end() && !number) return invalid("the image has no user " + quoted(name));
  User out{entry == users.end() ? *number : *id_in((*entry)[2]),
           entry == users.end() ? 0 : *id_in((*entry)[3]),
           {}};
  if (entry != users.end() && !(*entry)[5].empty()) out.home = (*entry)[5];
  if (!group.empty()) {
    TRY(out.gid, group_id(group, groups));
  } else if (entry != users.end()) {
    for (const auto& line : groups)
      if (id_in(line[2]) && std::ranges::count(ascii::fields(line[3], ","), (*entry)[0]) > 0)
        out.groups.push_back(*id_in(line[2]));
  }
  out.groups.push_back(out.gid);
  for (const auto& more : more_groups) {
    TRY(out.groups.emplace_back(), group_id(more, groups));
  }
  std::ranges::sort(out.groups);
  out.groups.erase(std::unique(out.groups.begin(), out.groups.end()), out.groups.end());
  return out;
}

}  // namespace core::oci
