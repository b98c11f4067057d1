// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/router.h"

#include "tests/support/http_loopback.h"

using net::http::Method;
using net::http::Request;
using net::http::Responder;
using net::http::Response;
using net::http::Router;

namespace {

// Which handler got the request, and the id it saw.
Router sample() {
  const auto named = [](std::string name) {
    return [name](Request request, Responder responder) {
      responder.send(
          Response::text(200, name + ":" + std::string(request.rest_at > 0 ? request.rest() : "-")));
    };
  };
  Router router;
  router.add("/v1/jobs", net::http::kGet, named("list"));
  router.add("/v1/jobs", net::http::kWrite, named("register"));
  router.add("/v1/jobs/parse", net::http::kWrite, named("parse"));
  router.add("/v1/job/:job", net::http::kGet | net::http::kDelete, named("job"));
  router.add("/v1/job/:job/plan", net::http::kWrite, named("plan"));
  router.add("/v1/job/:job/periodic/force", net::http::kWrite, named("force"));
  router.add("/v1/job/:job/versions/:tag/tag", net::http::kWrite, named("tag"));
  router.add("/v1/fs/:file", net::http::kAny, named("other"));
  router.add("/v1/fs/cat/:file", net::http::kGet, named("cat"));
  return router;
}

struct Case {
  Method method;
  const char* target;
  int status;
  const char* body_or_location;
};

}  // namespace

TEST_CASE("paths find their handler as the API expects", "[http][router]") {
  const auto router = sample();
  support::HttpLoopback web([&](Request request, Responder responder) {
    router.dispatch(std::move(request), std::move(responder));
  });
  for (const auto& [method, target, status, expected] : std::vector<Case>{
           {Method::get, "/v1/jobs", 200, "list:-"},
           {Method::get, "/v1/jobs?stale", 200, "list:-"},
           {Method::post, "/v1/jobs", 200, "register:-"},
           {Method::delete_, "/v1/jobs", 405, "Invalid method"},
           {Method::get, "/v1/job/web", 200, "job:web"},
           {Method::get, "/v1/job/a/b", 200, "job:a/b"},
           {Method::get, "/v1/job/a%2Fb?x=/plan", 200, "job:a/b"},
           {Method::put, "/v1/job/a/b/plan", 200, "plan:a/b"},
           {Method::get, "/v1/job/a/plan", 405, "Invalid method"},
           {Method::put, "/v1/job/a/periodic/force", 200, "force:a"},
           {Method::get, "/v1/job/", 200, "job:"},
           {Method::put, "/v1/job/a%2Fb/versions/good/tag", 200, "tag:a/b/versions/good"},
           {Method::get, "/v1/job/a/tag", 200, "job:a/tag"},
           {Method::get, "/v1/fs/cat/a", 200, "cat:a"},
           {Method::get, "/v1/fs/dog/a", 200, "other:dog/a"},
           {Method::get, "/nope", 404, "no such path"},
           {Method::get, "/v1/jobs/", 404, "no such path"},
           {Method::get, "/v1/job", 301, "/v1/job/"},
           {Method::get, "/v1/job?region=a%20b", 301, "/v1/job/?region=a%20b"},
           {Method::get, "//v1/jobs?a=b", 301, "/v1/jobs?a=b"},
           {Method::get, "/v1/job//web", 301, "/v1/job/web"},
           {Method::get, "/v1/x/../jobs", 301, "/v1/jobs"},
           {Method::get, "/v1/job/../jobs", 301, "/v1/jobs"},
       }) {
    CAPTURE(target);
    const auto response = web.call(method, target);
    CHECK(response.status == status);
    if (status == 301) {
      CHECK(response.headers.find("Location") == expected);
    } else {
      CHECK(response.body.text() == expected);
    }
    if (status == 405) CHECK(response.headers.find("Allow").has_value());
  }
}

TEST_CASE("an id may be anything that is escaped, also what else ends a path", "[http][router]") {
  const auto router = sample();
  support::HttpLoopback web([&](Request request, Responder responder) {
    router.dispatch(std::move(request), std::move(responder));
  });
  for (const std::string id : {".", "..", "a//b", "/a", "a/", "a/plan", "plan", "../jobs", "a/periodic/force",
                               "a?b", "a%2Fb", "a b"}) {
    CAPTURE(id);
    const auto path = "/v1/job/" + net::http::percent_encode(id);
    CHECK(web.call(Method::get, path).body.text() == "job:" + id);
    CHECK(web.call(Method::put, path + "/plan").body.text() == "plan:" + id);
  }
}
