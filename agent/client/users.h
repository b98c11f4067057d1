// SPDX-License-Identifier: MPL-2.0
// Finds users of this host by name or number. This is done in the agent, because supervisors must stay small
// and name resolution loads libraries.
#pragma once

#include <map>
#include <string>

#include "agent/client/executor/wire.h"

namespace agent::client {

// Errc::not_found if there is no such user. A number is accepted without an entry; the group then has the
// same number, unless the host has a group of that number: then it is nogroup.
core::Result<Identity> find_user(const std::string& name);
// HOME, USER and LOGNAME of a user. A number without an entry has "/" as its home.
std::map<std::string, std::string> user_variables(const std::string& name);

}  // namespace agent::client
