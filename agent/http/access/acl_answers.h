// SPDX-License-Identifier: MPL-2.0
// Shared by the handlers of ACL policies, roles, tokens and auth methods. Private to agent/http.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "agent/http/routes.h"
#include "core/model/access/acl.h"
#include "core/model/access/auth_method.h"

namespace agent::http {

// The item of an OIDC method's variable from which logins derive their states and verifiers. A method
// without a client secret has a random key for that.
inline const char* secret_item(const core::model::AuthConfig& config) {
  return config.client_secret.empty() ? "OIDCLoginKey" : core::model::kClientSecretItem;
}

// Answers with the list of these objects; with `only`, just those with these names, or for roles these ids.
void read_acl_list(const Call& call, core::model::RecordKind kind,
                   const std::vector<std::string>* only = nullptr);
// Called with an object that was found. If there is none, the call is answered with 404 and the
// text `missing`.
using AclFound = std::function<void(const Call&, const core::server::QueryAnswer&)>;
void find_acl_object(const Call& call, core::model::RecordKind kind, const std::string& name,
                     const std::string& missing, const AclFound& then);
void answer_with(const Call& call, const core::server::QueryAnswer& found);
// Stores the object, then calls `then` with the stored version.
void store_acl_object(const Call& call, core::model::RecordsChanged change, const AclFound& then);
// Makes the token with a new accessor id and a new secret, and answers with both.
void answer_with_new_token(const Call& call, core::model::AclToken token);
// The JSON object with one more member.
std::string with_member(std::string_view object, const char* name, std::string_view json);

}  // namespace agent::http
