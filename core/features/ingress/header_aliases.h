// SPDX-License-Identifier: MPL-2.0
// CGI, PHP and WSGI turn punctuation in the name of a header into "_", so they read a visitor's Remote_User
// or Remote.User as the Remote-User that a middleware sets. Traefik's own remedy, aliasHeadersStrategy,
// deletes headers such as api_key too. So only the aliases of headers that the proxy sets are deleted: by a
// pattern in forwardauth, and elsewhere by name, since no other middleware takes a pattern.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/features/ingress/options.h"

namespace core::ingress {

// Of X-Forwarded-For and the like. Traefik deletes only those with "_", and none from a trusted proxy.
const std::set<std::string>& aliases_of_proxy_headers();

struct Aliases {
  std::set<std::string> names;        // to be deleted before any middleware sets a header
  std::string login_pattern;          // for kLoginPattern; empty if it needs none
  std::vector<std::string> warnings;  // where aliases stay, or other headers go with them
};

inline constexpr const char* kLoginPattern = "forwardauth.authresponseheadersregex";

// Of the headers that the middleware sets.
Aliases aliases_of(const Options& middleware);

}  // namespace core::ingress
