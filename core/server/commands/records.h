// SPDX-License-Identifier: MPL-2.0
// Private to core/server: functions of acl.cpp and sign_in.cpp that records.cpp
// calls. Those named checked_... return the record as it is to be stored.
#pragma once

#include "core/model/access/acl.h"
#include "core/server/commands/commands.h"

namespace core::server {

Result<model::Record> checked_token(const model::Record& given, const Setting& s);
Result<model::Record> checked_policy(const model::Record& given);
Result<model::Record> checked_role(const model::Record& given, const Setting& s);
Result<model::Record> checked_auth_method(const model::Record& given, const Setting& s);
Result<model::Record> checked_binding_rule(const model::Record& given, const Setting& s);
// Adds to `removed` the method's binding rules: a later method of that name must not have them.
Status remove_auth_method(const std::string& name, const Setting& s, std::vector<model::RecordKey>& removed);
// Adds to `removed` the record of the token's secret.
Status remove_token(const std::string& accessor, const Setting& s, std::vector<model::RecordKey>& removed);
// Adds to `removed` the tokens that expired more than an hour ago, with their secrets, and one-time secrets
// that expired.
void forget_expired(const Setting& s, std::vector<model::RecordKey>& removed);

}  // namespace core::server
