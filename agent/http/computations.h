// SPDX-License-Identifier: MPL-2.0
// Work on requests whose cost the caller chooses. It runs in processes of their own (net/isolate), so that
// the event loop goes on, and ends at a limit of time or memory with an error that names the limit.
#pragma once

#include <functional>
#include <string_view>

#include "agent/http/api.h"
#include "net/isolate/isolate.h"

namespace agent::http {

// Jobs and policies are decoded and validated on the event loop, here and again on the leader. If the body of
// a request to the route with this path may be costly, that work is first tried in a child process. Calls
// `then` if it is cheap enough for the loop, whether or not the body is valid; else answers the call.
void screen_body(const Call& call, std::string_view route, std::function<void(const Call&)> then);

// The JSON of what each job in the list `versions` changed compared to the one at position `base`, or without
// one, compared to the next in the list. May call `done` before it returns.
void diff_versions(const Call& call, const std::string& versions, std::optional<std::size_t> base,
                   net::uv::Done<std::string> done);

// The entry points of `nomad compute` for these functions, and for /v1/jobs/parse.
extern const net::isolate::Function kParseJob, kTryJob, kTrySimulation, kTryPolicy, kDiffVersions;

}  // namespace agent::http
