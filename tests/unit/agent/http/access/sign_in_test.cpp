// SPDX-License-Identifier: MPL-2.0
// Auth methods over the API: their secrets are never shown.
#include <catch2/catch.hpp>

#include "core/filter/filter.h"
#include "core/model/access/acl.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;

namespace {

constexpr const char* kMethod =
    R"({"Name":"work","Type":"OIDC","TokenLocality":"local","MaxTokenTTL":"1h0m0s","Config":{"OIDCDiscoveryURL":"https://id.example","OIDCClientID":"nomad","OIDCClientSecret":"redacted","AllowedRedirectURIs":["http://localhost:4649/oidc/callback"]},"CreateIndex":3,"ModifyIndex":4})";

core::acl::IdentityPtr somebody(const std::string& rules) {
  auto out = std::make_shared<core::acl::Identity>();
  out->accessor = "a";
  rules.empty() ? void(out->rights = core::acl::Rights::management())
                : out->rights.add(core::acl::parse_policy(rules).value());
  return out;
}

struct SignInApi : HttpRig {
  SignInApi() {
    api.acl = true;
    gateway.people["boss"] = somebody("");
    gateway.people["dev"] =
        somebody(R"(namespace "*" { variables { path "*" { capabilities = ["list", "read", "write"] } } })");
  }
  net::http::Response ask(const std::string& token, Method method, const std::string& target,
                          const std::string& body = "") {
    net::http::Outgoing request{.method = method, .target = target, .body = body};
    if (!token.empty()) request.headers.set("X-Nomad-Token", token);
    auto response = http.try_call(std::move(request));
    REQUIRE(response.ok());
    return std::move(response).value();
  }
};

}  // namespace

TEST_CASE("everybody may see which auth methods there are, and no more", "[http][sign-in]") {
  SignInApi api;
  api.gateway.answers[test::kKind<cs::ListRecords>] = "[" + std::string(kMethod) + "]";
  const auto list = api.ask("", Method::get, "/v1/acl/auth-methods");
  CHECK(list.status == 200);
  CHECK(list.body.text() ==
        R"([{"Name":"work","Type":"OIDC","Default":false,"Hash":"","CreateIndex":3,"ModifyIndex":4}])");
  CHECK(api.ask("dev", Method::get, "/v1/acl/auth-method/work").status == 403);
}

TEST_CASE("the client secret is stored as a variable, which only managers read", "[http][sign-in]") {
  SignInApi api;
  api.gateway.answers[test::kKind<cs::GetRecord>] = kMethod;
  std::string body = kMethod;
  body.replace(body.find("redacted"), 8, "s3cret");
  const auto written = api.ask("boss", Method::put, "/v1/acl/auth-method/work", body);
  CHECK(written.status == 200);
  CHECK(written.body.text().find("s3cret") == std::string::npos);
  REQUIRE(api.gateway.commands.size() == 2);
  const auto& record = api.gateway.commands[0].as<cs::ChangeRecords>().change.records.front();
  CHECK(record.doc.text.find("s3cret") == std::string::npos);
  const auto& variable = api.gateway.commands[1].as<cs::SetVariable>();
  CHECK(variable.variable.path == "nomad/auth-methods/work");
  CHECK(variable.items == core::model::Items{{"OIDCClientSecret", "s3cret"}});
  // What was shown as redacted stays.
  CHECK(api.ask("boss", Method::put, "/v1/acl/auth-method/work", kMethod).status == 200);
  CHECK(api.gateway.commands.size() == 3);

  api.gateway.answers[test::kKind<cs::GetVariable>] = "{}";
  api.gateway.answers[test::kKind<cs::ListVariables>] = "[]";
  CHECK(api.ask("dev", Method::get, "/v1/var/app").status == 200);
  CHECK(api.ask("dev", Method::get, "/v1/var/nomad/auth-methods/work").status == 403);
  CHECK(api.ask("dev", Method::put, "/v1/var/nomad/auth-methods/work", R"({"Items":{"a":"b"}})").status ==
        403);
  CHECK(api.ask("dev", Method::get, "/v1/vars").status == 200);
  const auto listed = core::filter::Filter::parse(api.gateway.queries.back().filter).value();
  CHECK(listed.matches(core::model::VariableMeta{.ns = "default", .path = "app"}).value());
  CHECK_FALSE(
      listed.matches(core::model::VariableMeta{.ns = "default", .path = "nomad/auth-methods/work"}).value());
  CHECK(api.ask("boss", Method::get, "/v1/var/nomad/auth-methods/work").status == 200);
}

TEST_CASE("unusable keys are refused when they are set", "[http][sign-in]") {
  SignInApi api;
  const auto refused = api.ask("boss", Method::put, "/v1/acl/auth-method",
                               R"({"Name":"ci","Type":"JWT","Config":{"JWTValidationPubKeys":["key"]}})");
  CHECK(refused.status == 400);
  CHECK(refused.body.text().starts_with("auth method 0 invalid: JWTValidationPubKeys: no usable public key"));
  CHECK(api.gateway.commands.empty());
}

TEST_CASE("a login says what is missing", "[http][sign-in]") {
  SignInApi api;
  const auto told = [&](const std::string& path, const std::string& body) {
    const auto answer = api.ask("", Method::put, path, body);
    CHECK(answer.status == 400);
    return answer.body.text();
  };
  CHECK(told("/v1/acl/login", R"({"AuthMethodName":"ci"})") == "missing login token");
  CHECK(told("/v1/acl/login", R"({"LoginToken":"a.b.c"})") == "missing auth method name");
  CHECK(told("/v1/acl/login", R"({"AuthMethodName":"ci","LoginToken":"a.b.c"})") ==
        "auth-method \"ci\" not found");
  CHECK(told("/v1/acl/oidc/auth-url", R"({"AuthMethodName":"work"})") ==
        "missing client nonce: the request must set ClientNonce");
  api.gateway.answers[test::kKind<cs::GetRecord>] = kMethod;
  CHECK(told("/v1/acl/login", R"({"AuthMethodName":"work","LoginToken":"a.b.c"})") ==
        "auth-method \"work\" is of type OIDC, not JWT");
  CHECK(told("/v1/acl/oidc/auth-url",
             R"({"AuthMethodName":"work","ClientNonce":"n","RedirectURI":"https://evil.example/"})") ==
        "unauthorized redirect URI: https://evil.example/");
}
