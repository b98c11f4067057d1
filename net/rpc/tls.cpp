// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/tls.h"

#include <strings.h>

#include <algorithm>

namespace net::rpc {
namespace {

// Wildcards do not count: one for a region would cover both roles.
bool has_name(const std::vector<std::string>& names, const std::string& wanted) {
  return std::any_of(names.begin(), names.end(), [&](const std::string& name) {
    return name.size() == wanted.size() && ::strncasecmp(name.data(), wanted.data(), name.size()) == 0 &&
           name.find('\0') == name.npos;
  });
}

// Whether a name has this role, in any region.
bool names_role(const std::vector<std::string>& names, const std::string& role) {
  return std::any_of(names.begin(), names.end(), [&](const std::string& name) {
    return name.starts_with(role + ".") && name.ends_with(".nomad");
  });
}

}  // namespace

core::Status check_certificate(const std::vector<std::string>& names, Role role, const std::string& region,
                               bool verify_names) {
  const bool serves = role == Role::server || role == Role::neighbour;
  const auto server = "server." + region + ".nomad", client = "client." + region + ".nomad";
  if (has_name(names, server) || (!serves && has_name(names, client))) return core::ok_status();
  const bool lesser =
      !names_role(names, "server") && (names_role(names, "client") || names_role(names, "cli"));
  if (!verify_names && !(serves && lesser)) return core::ok_status();
  std::string valid;
  for (const auto& name : names) valid += (valid.empty() ? "" : ", ") + name;
  return core::Error{core::Errc::denied, "x509: certificate is valid for " +
                                             (valid.empty() ? "no name" : valid) + ", not " +
                                             (serves ? server : client)};
}

}  // namespace net::rpc
