// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/header_aliases.h"

#include <catch2/catch.hpp>

#include "core/features/ingress/jobs.h"

using namespace core;

TEST_CASE("a Traefik that is known to have the option deletes the aliases of headers", "[ingress]") {
  const auto entry_points_with_it = [](const ingress::Program& traefik) {
    ingress::Settings settings;
    settings.traefik = traefik;
    const auto text = ingress::proxy_job(settings).groups.at(0).tasks.at(0).templates.at(0).data;
    int found = 0;
    for (std::size_t at = 0; (at = text.find("http: { aliasHeadersStrategy: delete }", at + 1)) != text.npos;)
      ++found;
    return found;
  };
  ingress::Program local;
  local.path = "/usr/bin/traefik";
  CHECK(entry_points_with_it({}) == 2);
  CHECK(entry_points_with_it(local) == 0);
  for (const char* image : {"traefik:v3.7.12", "mirror:5000/traefik:3.10.0-alpine", "traefik:v3.8@sha256:0a"})
    CHECK(ingress::has_alias_strategy(image));
  for (const char* image :
       {"traefik:v3.7.11", "traefik:v3.7", "traefik:v3", "mirror:5000/traefik", "own:4.9.0", ""})
    CHECK(!ingress::has_alias_strategy(image));
}

TEST_CASE("forwardauth removes the aliases of the login's headers", "[ingress]") {
  const auto pattern_with = [](const std::map<std::string, std::string>& tags) {
    ingress::Options options;
    for (const auto& [key, value] : tags)
      REQUIRE(
          ingress::add_middleware_option(ingress::Protocol::http, "forwardauth." + key, value, options).ok());
    ingress::remove_login_aliases(options);
    const auto found = options.find("forwardauth.authresponseheadersregex");
    return found == options.end() ? "none" : found->second.values.at(0);
  };
  CHECK(pattern_with({{"authresponseheaders", "Remote-User, X_Id"}}) ==
        "(?i:^remote[^a-z0-9]user$)|(?i:^x[^a-z0-9]id$)");
  CHECK(pattern_with({{"authresponseheadersregex", "^X-"}}) == "[^A-Za-z0-9-]|^X-");
  CHECK(pattern_with({{"address", "http://login/"}}) == "none");
}
