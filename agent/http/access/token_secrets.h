// SPDX-License-Identifier: MPL-2.0
// The secrets of tokens, for management tokens to read back. Each is a variable whose path begins with
// model::kTokenSecrets, so it is sealed under the root key and follows its rotation. Lists of variables leave
// these out.
#pragma once

#include <functional>
#include <string>

#include "agent/http/api.h"
#include "core/model/access/acl.h"

namespace agent::http {

// `then` is called even if the secret cannot be stored: the token exists, and its creator must get it.
void keep_token_secret(const Call& call, const core::model::AclToken& token, const std::string& secret,
                       std::function<void()> then);
// Empty if it was not kept: the token is of a login, of an earlier release, or of another region.
void read_token_secret(const Call& call, const core::model::AclToken& token,
                       std::function<void(const std::string&)> then);
void forget_token_secret(const Call& call, const core::model::AclToken& token, std::function<void()> then);

}  // namespace agent::http
