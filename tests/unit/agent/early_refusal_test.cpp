// SPDX-License-Identifier: MPL-2.0
#include "agent/early_refusal.h"

#include "tests/support/http_loopback.h"

TEST_CASE("after a refused job, only that token's jobs are refused unread", "[http][load]") {
  using net::http::Response;
  std::optional<agent::EarlyRefusal> early;
  int audited = 0;
  support::HttpLoopback web([&](const net::http::Request& request, const net::http::Responder& responder) {
    responder.on_answer([&](const Response*) { ++audited; });
    responder.send(Response::empty(early->refuses(request, responder) ? 503 : 429));
  });
  early.emplace(web.t.loop);
  const auto is_unread = [&](const char* token, const char* target, const char* body = "{}") {
    net::http::Outgoing request{.method = net::http::Method::put, .target = target, .body = body};
    request.headers.add("X-Nomad-Token", token);
    return web.try_call(std::move(request)).value().status == 503;
  };
  CHECK_FALSE(is_unread("flood", "/v1/jobs"));
  CHECK(audited == 1);
  // On a slow machine, a refusal may have expired before the next request.
  const auto is_refused_soon = [&](const char* target) {
    for (int tries = 0; tries < 100; ++tries)
      if (is_unread("flood", target)) return true;
    return false;
  };
  for (const char* target : {"/v1/jobs", "/v1/job/web", "/v1/job/web/dispatch"})
    CHECK(is_refused_soon(target));
  CHECK_FALSE(is_unread("other", "/v1/jobs"));
  CHECK_FALSE(is_unread("flood", "/v1/jobs?region=far"));
  CHECK_FALSE(is_unread("flood", "/v1/job/web/scale"));
  CHECK_FALSE(is_unread("flood", "/v1/jobs", R"({"Job":{"Priority":90}})"));
}
