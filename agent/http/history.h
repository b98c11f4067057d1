// SPDX-License-Identifier: MPL-2.0
// The routes about the past, and the parameter `at` of the others.
#pragma once

#include "agent/http/routes.h"

namespace agent::http {

// Calls `answer`; if the request has `at`, with a call that reads the state of that moment. Tokens and their
// rights are always those of today.
void answer_at_its_moment(const Call& call, const Route& route, void (*answer)(const Call&, const Route&));
// For a request with `at`.
void sql_of_the_past(const Call& call, std::string sql, core::Duration allowed);

core::Status history_reach(const Call& call);
core::Status history_changes(const Call& call);
core::Status history_why(const Call& call);
core::Status history_diff(const Call& call);
core::Status operator_replay(const Call& call);

}  // namespace agent::http
