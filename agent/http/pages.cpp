// SPDX-License-Identifier: MPL-2.0
#include "agent/http/pages.h"

#include <algorithm>

#include "core/base/text/ascii.h"

namespace agent::http {
namespace {

using net::http::Request;

std::string header(const Request& request, std::string_view name) {
  return core::ascii::lower(request.headers.find(name).value_or(""));
}

// The host of an origin, as browsers write it in the Host header: "https://a:443" gives "a".
std::string host_of(std::string_view origin) {
  const auto scheme = origin.find("://");
  if (scheme == std::string_view::npos) return "";
  auto host = origin.substr(scheme + 3);
  const std::string_view usual = origin.starts_with("https:") ? ":443" : ":80";
  if (host.ends_with(usual)) host.remove_suffix(usual.size());
  return std::string(host);
}

// Whether a proxy says that it forwarded the request. A page can add such a header too, but then the browser
// adds an Origin.
bool came_through_proxy(const Request& request) {
  constexpr std::string_view kNames[] = {"Forwarded",         "X-Forwarded-For", "X-Forwarded-Host",
                                         "X-Forwarded-Proto", "X-Real-IP",       "Via"};
  return std::any_of(std::begin(kNames), std::end(kNames),
                     [&](auto name) { return request.headers.find(name).has_value(); });
}

}  // namespace

bool is_loopback(std::string_view ip) {
  return ip.starts_with("127.") || ip == "::1" || ip.starts_with("::ffff:127.");
}

bool anybodys_name(std::string_view host) {
  if (host.starts_with('[')) return false;
  auto name = core::ascii::lower(host.substr(0, host.find(':')));
  if (name.ends_with('.')) name.pop_back();
  const auto last = name.rfind('.');
  if (last == std::string::npos) return false;
  const auto end = std::string_view(name).substr(last + 1);
  if (std::all_of(end.begin(), end.end(), [](char c) { return c >= '0' && c <= '9'; }))
    return false;  // an IPv4 address
  constexpr std::string_view kOwn[] = {"localhost", "localdomain", "local",    "internal",
                                       "consul",    "lan",         "home.arpa"};
  return std::none_of(std::begin(kOwn), std::end(kOwn),
                      [&](auto domain) { return name.ends_with("." + std::string(domain)); });
}

std::optional<std::string> foreign_page(const Request& request, std::string_view trusted,
                                        bool token_is_checked) {
  const auto origin = header(request, "Origin"), site = header(request, "Sec-Fetch-Site"),
             host = header(request, "Host");
  if (!origin.empty() && origin == core::ascii::lower(trusted)) return std::nullopt;
  const auto from = host_of(origin);
  const bool own =
      site == "same-origin" || site == "none" ||
      (site.empty() &&
       (origin.empty() || (!from.empty() && (from == host || from == header(request, "X-Forwarded-Host")))));
  if (!own)
    return "a web page of " + (origin.empty() ? std::string("another site") : origin) +
           " may not send this request (cross-origin protection)";
  // Any page can cause such a request with a link or an image, and old browsers do not say which page it was.
  const bool silent_browser = site.empty() && origin.empty() && request.method == net::http::Method::get &&
                              header(request, "User-Agent").starts_with("mozilla/");
  // Nor do new ones over plain http. But only a script can add a header, and a script of another origin makes
  // the browser send an Origin.
  const bool has_token = !header(request, "X-Nomad-Token").empty();
  if (silent_browser && !has_token && header(request, "X-Requested-With") != "nomad")
    return "a browser must send this request with the method PUT (cross-origin protection)";
  // DNS rebinding: the owner of a name can point it to this agent, and then his pages have the same origin as
  // the agent. With https this fails, since the agent has no certificate for the name.
  const bool may_be_led_here =
      origin.starts_with("http://") || (silent_browser && !(has_token && token_is_checked)) ||
      (origin.empty() && is_loopback(request.peer.ip) && !came_through_proxy(request));
  if (may_be_led_here && anybodys_name(host))
    return "\"" + host + "\" is not known to be a name of this agent: use the agent's IP address";
  return std::nullopt;
}

}  // namespace agent::http
