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

// The aliases of X-Forwarded-For and similar headers. Traefik itself deletes only those with "_", and none
// from a trusted proxy.
const std::set<std::string>& aliases_of_proxy_headers();

struct Aliases {
  std::set<std::string> names;        // to be deleted before any middleware sets a header
  std::string login_pattern;          // the value for the option kLoginPattern; empty if none is needed
  std::vector<std::string> warnings;  // about aliases that are not removed, or other headers that are
};

inline constexpr const char* kLoginPattern = "forwardauth.authresponseheadersregex";

// The aliases of the headers that the middleware sets.
Aliases aliases_of(const Options& middleware);

}  // namespace core::ingress
