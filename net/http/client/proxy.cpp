// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/proxy.h"

#include <memory>
#include <optional>

#include "core/base/text/base64.h"
#include "net/http/client/switched.h"
#include "net/http/target.h"

namespace net::http {
namespace {

constexpr std::uint16_t kDefaultProxyPort = 1080;

std::string_view first_set(const Environment& environment, std::initializer_list<const char*> names) {
  for (const auto* name : names)
    if (const char* value = environment(name); value != nullptr && *value != '\0') return value;
  return {};
}

bool is_exempt(const std::string& host, std::string_view list) {
  while (!list.empty()) {
    auto entry = list.substr(0, list.find_first_of(", "));
    list.remove_prefix(std::min(list.size(), entry.size() + 1));
    if (entry.starts_with('.')) entry.remove_prefix(1);
    if (entry == "*" || entry == host || (!entry.empty() && host.ends_with("." + std::string(entry))))
      return true;
  }
  return false;
}

Detour tunnel(uv::Loop& loop, uv::HostPort proxy, Outgoing connect) {
  return [&loop, proxy = std::move(proxy), connect = std::move(connect)](uv::Done<uv::Stream> done) {
    const auto attempt = std::make_shared<std::optional<Switching>>();
    attempt->emplace(loop, proxy, connect, Switching::Options{.switches_by_200 = true},
                     [attempt, done = std::move(done)](core::Result<Switched> switched) {
                       switched.ok() ? done(std::move(switched->stream)) : done(switched.error());
                     });
  };
}

}  // namespace

core::Result<uv::HostPort> route_by_proxy(uv::Loop& loop, const Url& url, Outgoing& request,
                                          const Environment& environment) {
  auto text = url.https ? first_set(environment, {"https_proxy", "HTTPS_PROXY"})
                        : first_set(environment, {"http_proxy"});
  if (text.empty() || is_exempt(url.server.host, first_set(environment, {"no_proxy", "NO_PROXY"})))
    return url.server;
  if (text.starts_with("http://")) text.remove_prefix(7);
  const auto at = text.rfind('@');
  // The error of parse_url() would quote the password.
  const auto proxy = parse_url(at == text.npos ? text : text.substr(at + 1), kDefaultProxyPort);
  if (!proxy.ok() || text.find("://") != text.npos)
    return core::invalid("the proxy in the environment must be http://[user:password@]host[:port]");
  const auto origin = uv::join_host_port(url.server.host, url.server.port);
  Outgoing connect{.method = Method::connect, .target = origin};
  auto& headers = url.https ? connect.headers : request.headers;
  headers.set("Host", origin);
  if (at != text.npos)
    headers.set("Proxy-Authorization",
                "Basic " + core::to_base64(percent_decode(text.substr(0, at)).value_or("")));
  if (url.https) {
    request.detour = tunnel(loop, proxy->server, std::move(connect));
    return url.server;
  }
  request.target = "http://" + origin + request.target;
  return proxy->server;
}

}  // namespace net::http
