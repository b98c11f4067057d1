// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/header_aliases.h"

#include "core/features/ingress/owners.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace test::ingress_scene;

namespace {

ingress::Aliases aliases_with(const std::map<std::string, std::string>& tags) {
  ingress::Options options;
  for (const auto& [key, value] : tags)
    REQUIRE(ingress::add_middleware_option(ingress::Protocol::http, key, value, options).ok());
  return ingress::aliases_of(options);
}

}  // namespace

TEST_CASE("the aliases of a header are removed by name, as far as they are few", "[ingress]") {
  using Names = std::set<std::string>;
  CHECK(aliases_with({{"headers.customrequestheaders.X-Role", "a"}}).names == Names{"X.role", "X_role"});
  CHECK(aliases_with({{"headers.customrequestheaders.Remote_User", ""}}).names.empty());
  CHECK(aliases_with({{"basicauth.headerfield", "Authorization"}}).names.empty());
  CHECK(aliases_with({{"digestauth.headerfield", "remote_user"}}).names.contains("Remote-User"));
  CHECK(aliases_with({{"basicauth.headerfield", "X-WebAuth-User"}}).names.size() == 15 * 15 - 1);
  CHECK(aliases_with({{"basicauth.headerfield", "a-b-c-d-e-f"}}).names.size() == 3 * 3 * 3 * 3 * 3 - 1);
  CHECK(aliases_with({{"basicauth.headerfield", std::string(8000, '-')}}).warnings.size() == 1);
  CHECK(ingress::aliases_of_proxy_headers().size() == 9 * 8);
}

TEST_CASE("forwardauth removes the aliases of the login's headers", "[ingress]") {
  CHECK(
      aliases_with({{"forwardauth.authresponseheaders", "Remote-User"}, {"forwardauth.headerfield", "X_Id"}})
          .login_pattern == "(?i:^Remote[^A-Za-z0-9]User$)|(?i:^X[^A-Za-z0-9]Id$)");
  CHECK(aliases_with({{"forwardauth.address", "http://login/"}}).login_pattern.empty());
  const auto widened = [](const std::string& pattern) {
    const auto both = aliases_with({{ingress::kLoginPattern, pattern}}).login_pattern;
    REQUIRE(both.ends_with("|" + pattern));
    return both.substr(0, both.size() - pattern.size() - 1);
  };
  CHECK(widened("^X-Id") == "(?:^[Xx][^A-Za-z0-9][Ii]d)");
  CHECK(widened(R"((?i)^x\-\w{2,3})") == R"((?:(?i)^x[^A-Za-z0-9]\w{2,3}))");
  CHECK(widened("[A-Z][a-z-]+") == "(?:(?i:[A-Z])(?i:[a-z-]|[^A-Za-z0-9-])+)");
  for (const char* rare : {"[^a]", R"(X\x2d)", "[+-/]", "[[:punct:]]", "[a", "(?P<a>X)", "X_a", "\\"})
    CHECK(widened(rare) == "[^A-Za-z0-9-]");
}

TEST_CASE("a job is warned if aliases stay, or other headers go with them", "[ingress]") {
  IngressScene scene;
  const auto warnings = [&](const std::string& option) {
    const auto said =
        ingress::check_job(site_job("default", {}, {"http.middlewares.m." + option}), scene.state);
    REQUIRE(said.ok());
    return *said;
  };
  CHECK(warnings("basicauth.headerfield=a-b-c-d-e-f").empty());
  CHECK(warnings("forwardauth.authresponseheadersregex=^X-").empty());
  CHECK_THAT(warnings("basicauth.headerfield=a-b-c-d-e-f-g").at(0), Catch::Contains("lets visitors forge"));
  CHECK_THAT(warnings("forwardauth.authresponseheadersregex=^X[^a]").at(0), Catch::Contains("removes each"));
}
