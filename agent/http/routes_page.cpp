// SPDX-License-Identifier: MPL-2.0
// The reference page of the HTTP API, made of the table of routes.
#include <algorithm>

#include "agent/http/routes.h"
#include "agent/run.h"

namespace agent {
namespace {

using http::For;
using http::Route;

std::string method_names(net::http::Methods methods) {
  using net::http::Method;
  std::string out;
  for (const auto method : {Method::get, Method::put, Method::post, Method::delete_})
    if ((methods & net::http::bit(method)) != 0)
      out += (out.empty() ? "" : " ") + std::string(to_string(method));
  return out;
}

std::string right_of(const Route& route) {
  std::string out(core::to_word(route.right));
  if (route.other.applies == nullptr) return out;
  return out + "; with `" + std::string(route.other.when) +
         "`: " + std::string(core::to_word(route.other.right));
}

const char* answerer(For who) {
  switch (who) {
    case For::region:
    case For::server:
    case For::itself:
      return "region";
    case For::authority:
      return "authority";
    case For::node:
      return "node";
    case For::agent:
      return "agent";
  }
  UNREACHABLE();
}

}  // namespace

std::string routes_page() {
  std::string out =
      "<!-- SPDX-License-Identifier: MPL-2.0 -->\n# Routes\n\n"
      "Printed by `nomad help -routes`. [HTTP API](http-api.md) describes the requests, and the parameters "
      "of all routes.\n\n"
      "- *right*: what a token needs with [access control](access.md); `none`: no token; `own`: any token, "
      "which sees only\n"
      "  what is meant for it; `token`: the same, but not anonymous. Rights with a comma between them are "
      "both needed.\n"
      "- *for*: the `region` that the request names, the [`authority`](access.md#several-regions) among the "
      "regions, the `node`\n"
      "  of the allocation or of `node_id`, or the `agent` that is asked.\n"
      "- A parameter with `*` may be repeated.\n\n"
      "| path | methods | right | for | parameters |\n|---|---|---|---|---|\n";
  const auto all = http::all_routes();
  std::vector<Route> sorted(all.begin(), all.end());
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const Route& a, const Route& b) { return a.path < b.path; });
  for (const auto& route : sorted)
    if (!only_refuses(route))
      out += "| `" + std::string(route.path) + "` | " + method_names(route.methods) + " | " +
             right_of(route) + " | " + answerer(route.answers) + " | " +
             (route.parameters.empty() ? "" : "`" + std::string(route.parameters) + "` ") + "|\n";
  return out;
}

}  // namespace agent
