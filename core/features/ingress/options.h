// SPDX-License-Identifier: MPL-2.0
// The options of Traefik's middlewares and services that tags may set. All routes share one file, which
// Traefik refuses as a whole for one unknown key or wrong value, so each is checked here. Options that read
// the proxy's files, load code or name an address of the author's choice are left out.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/features/ingress/rule.h"

namespace core::ingress {

enum class OptionType {
  text,
  boolean,
  number,
  duration,
  list,
  headers,      // the name of a header follows in the key
  present,      // "true" switches a section on
  path,         // of a URL
  middlewares,  // a list of their names
  service,      // its name
  address       // a URL to which the proxy sends requests
};

struct Option {
  OptionType type = OptionType::text;
  std::vector<std::string> values;  // one, except for lists
};
using Options = std::map<std::string, Option>;  // by key, such as "stripprefix.prefixes"

// `key`: what follows the name of the middleware or the service in the tag.
Status add_middleware_option(Protocol protocol, std::string_view key, std::string_view value, Options& out);
Status add_service_option(std::string_view key, std::string_view value, Options& out);

// Normalizes the name of a router, service or middleware to lower case. A provider suffix that means "from
// tags or labels", as in "auth@docker", is removed. Other providers are refused.
Result<std::string> object_name(std::string_view text);
// Parses a comma-separated list of names. "retry@file" is left out, because the proxies add retries
// themselves.
Result<std::vector<std::string>> middleware_names(std::string_view list);
Result<bool> boolean_of(std::string_view value);

}  // namespace core::ingress
