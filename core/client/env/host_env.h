// SPDX-License-Identifier: MPL-2.0
// The part of the agent's environment that is given to tasks which run the host's programs: all but
// credentials and what concerns the agent alone. A job gives credentials to its tasks in their env blocks.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace core::client {

// What a service manager or shell set for the agent process, and the agent's own NOMAD_* settings.
bool concerns_the_agent(std::string_view name);
// By its name, whatever service it is for: CONSUL_HTTP_AUTH, AWS_ACCESS_KEY_ID, PGPASSWORD ...
bool names_a_credential(std::string_view name);

// `environment`: "KEY=value", ended by null, as environ(7). `denied`: names that an operator withholds
// instead of what names_a_credential() and values with a login in a URL. The agent's tokens for Consul and
// Vault are always withheld.
std::map<std::string, std::string> host_env(const char* const* environment,
                                            const std::optional<std::set<std::string>>& denied);

}  // namespace core::client
