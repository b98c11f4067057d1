// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <array>

#include "agent/http/routes.h"

namespace agent::http {
namespace {

// Accepted by all routes. `consistent` is the default for reads that are not stale. Where a route cannot wait
// for a change, `index` and `wait` are ignored, as the API allows. Web libraries add `_` to get past caches.
// Routes that have no past refuse `at` themselves (history.cpp).
constexpr std::array<std::string_view, 10> kCommon{
    "region", "namespace", "stale", "consistent", "index", "wait", "pretty", "_", "idempotency_token", "at"};

enum class Known { no, once, repeatedly };

Known known_in(std::string_view names, std::string_view name) {
  while (!names.empty()) {
    auto one = names.substr(0, names.find(' '));
    names.remove_prefix(std::min(one.size() + 1, names.size()));
    const bool repeatedly = one.ends_with('*');
    if (repeatedly) one.remove_suffix(1);
    if (one == name) return repeatedly ? Known::repeatedly : Known::once;
  }
  return Known::no;
}

// Whether parameters were dropped because their escapes are invalid.
bool loses_some(const Request& request) {
  const auto question = std::min(request.target.find('?'), request.target.size());
  return !net::http::percent_decode(std::string_view(request.target).substr(question));
}

}  // namespace

bool is_parameter(std::string_view name) {
  const auto routes = all_routes();
  return std::find(kCommon.begin(), kCommon.end(), name) != kCommon.end() ||
         std::any_of(routes.begin(), routes.end(),
                     [&](const Route& route) { return known_in(route.parameters, name) != Known::no; });
}

Request with_parameter(Request request, std::string_view name, std::optional<std::string_view> value) {
  std::string raw;
  const auto add = [&](std::string_view key, std::string_view text) {
    raw += (raw.empty() ? "" : "&") + net::http::percent_encode(key) + "=" + net::http::percent_encode(text);
  };
  for (const auto& [key, text] : request.query.parameters())
    if (key != name) add(key, text);
  if (value) add(name, *value);
  request.query = net::http::Query(raw);
  request.target = request.target.substr(0, request.target.find('?')) + "?" + raw;
  return request;
}

core::Status check_parameters(const Request& request, std::string_view known) {
  const auto& query = request.query;
  const auto refused = [](const std::string& why) { return core::Error{core::Errc::invalid, why}; };
  if (loses_some(request)) return refused("a query parameter is not correctly URL-encoded: write % as %25");
  for (const auto& [name, value] : query.parameters()) {
    const auto how = known_in(known, name);
    // Clients may send "false" for options that they do not want.
    const bool wanted = value != "false" && value != "0";
    if (how == Known::no && wanted && std::find(kCommon.begin(), kCommon.end(), name) == kCommon.end())
      return refused("the query parameter \"" + name + "\" is not supported by this endpoint");
    if (how == Known::once && query.all(name).size() > 1)
      return refused("the query parameter \"" + name + "\" is given twice");
  }
  return core::ok_status();
}

}  // namespace agent::http
