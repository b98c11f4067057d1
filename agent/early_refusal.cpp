// SPDX-License-Identifier: MPL-2.0
#include "agent/early_refusal.h"

#include "agent/http/api.h"

namespace agent {
namespace {

// A longer path may name another action on a job, such as scaling it down.
bool submits_job(const net::http::Request& request) {
  constexpr std::string_view kOfJob = "/v1/job/";
  const std::string_view path = request.path;
  if (request.method != net::http::Method::put && request.method != net::http::Method::post) return false;
  return path == "/v1/jobs" || (path.starts_with(kOfJob) &&
                                (path.find('/', kOfJob.size()) == path.npos || path.ends_with("/dispatch")));
}

}  // namespace

core::server::CallerId caller_of(const net::http::Request& request) {
  return core::server::caller_id(http::token_in(request), request.peer.ip);
}

bool EarlyRefusal::refuses(const net::http::Request& request, const net::http::Responder& responder) {
  if (!submits_job(request)) return false;
  // One region's overload says nothing about another.
  const auto caller =
      caller_of(request) ^ core::server::caller_id(request.query.get("region").value_or(""), "");
  const auto priority = core::server::stated_priority(request.body);
  if (recent_.covers(caller, priority, loop_.now())) return true;
  responder.on_answer(lifetime_.guard([this, caller, priority](const net::http::Response* response) {
    if (response != nullptr && response->status == http::status_of(core::Errc::busy))
      recent_.add(caller, priority, loop_.now());
  }));
  return false;
}

}  // namespace agent
