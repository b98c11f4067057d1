// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/proxy.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>

#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "net/http/client/connect.h"
#include "net/http/client/switched.h"

namespace net::http {
namespace {

std::string first_set(const Environment& environment, std::initializer_list<const char*> names) {
  for (const auto* name : names)
    if (const char* value = environment(name); value != nullptr && *value != '\0') return value;
  return {};
}

// An IPv4 address is mapped into IPv6.
using AddressBytes = std::array<unsigned char, 16>;
std::optional<AddressBytes> address_bytes(const std::string& text) {
  AddressBytes out{};
  const auto six = text.find(':') == std::string::npos ? "::ffff:" + text : text;
  if (!uv::is_ip(text) || ::inet_pton(AF_INET6, six.c_str(), out.data()) != 1) return std::nullopt;
  return out;
}

bool is_in_network(const AddressBytes& address, const std::string& network) {
  const auto slash = network.find('/');
  const auto base = address_bytes(network.substr(0, slash));
  const auto length = core::parse_integer<std::uint8_t>(network.substr(slash + 1));
  if (!base || !length) return false;
  const std::size_t bits = *length + (network.find(':') == std::string::npos ? 96U : 0U);
  if (bits > 128) return false;
  for (std::size_t i = 0; i < bits; ++i)
    if (((address[i / 8] ^ (*base)[i / 8]) & (0x80 >> i % 8)) != 0) return false;
  return true;
}

// Names are not resolved: an address is compared only with addresses.
bool exempts(const std::string& entry, const uv::HostPort& server) {
  if (entry == "*") return true;
  const auto address = address_bytes(server.host);
  if (entry.find('/') != std::string::npos) return address && is_in_network(*address, entry);
  const auto named = uv::parse_host_port(entry, server.port);
  if (!named.ok() || named->port != server.port) return false;
  if (address) return address == address_bytes(named->host);
  const auto host = core::ascii::lower(server.host);
  return named->host.starts_with('.') ? host.ends_with(named->host)
                                      : ("." + host).ends_with("." + named->host);
}

// The scheme may be missing, and the password may have the characters that end the host of a URL.
core::Result<Url> parse_proxy(std::string text) {
  if (text.find("://") == std::string::npos) text.insert(0, "http://");
  const auto begin = text.find("://") + 3, at = text.rfind('@');
  for (auto i = at == std::string::npos ? begin : at; i-- > begin;)
    if (const char c = text[i]; c == '/' || c == '?' || c == '#')
      text.replace(i, 1, c == '/' ? "%2F" : c == '?' ? "%3F" : "%23");
  return parse_location(text);
}

Detour tunnel(uv::Loop& loop, uv::HostPort proxy, Outgoing connect) {
  return [&loop, proxy = std::move(proxy), connect = std::move(connect)](uv::Done<uv::Stream> done) {
    const auto attempt = std::make_shared<std::optional<Switching>>();
    attempt->emplace(loop, proxy, connect, Switching::Options{.switches_by_200 = true},
                     [attempt, done = std::move(done),
                      name = host_header(proxy)](core::Result<Switched> switched) mutable {
                       if (switched.ok()) return done(std::move(switched->stream));
                       done(core::Error{core::Errc::rejected, "no connection through the proxy " + name +
                                                                  ": " + switched.error().detail});
                     });
  };
}

}  // namespace

ProxySettings ProxySettings::of(const Environment& environment) {
  ProxySettings out{first_set(environment, {"HTTP_PROXY", "http_proxy"}),
                    first_set(environment, {"HTTPS_PROXY", "https_proxy"}),
                    {}};
  const auto list = core::ascii::lower(first_set(environment, {"NO_PROXY", "no_proxy"}));
  for (const auto entry : core::ascii::fields(list, ", \t\n"))
    out.exempt.emplace_back(entry.substr(entry.starts_with("*.") ? 1 : 0));
  return out;
}

std::string ProxySettings::proxy_for(const Url& url) const {
  const bool direct =
      is_socket_path(url.server) || is_loopback_host(url.server.host) ||
      std::ranges::any_of(exempt, [&](const auto& entry) { return exempts(entry, url.server); });
  return direct ? "" : url.https ? https : http;
}

core::Result<uv::HostPort> route_by_proxy(uv::Loop& loop, const Url& url, Outgoing& request,
                                          const Environment& environment) {
  const auto text = ProxySettings::of(environment).proxy_for(url);
  if (text.empty()) return url.server;
  const auto proxy = parse_proxy(text);
  if (!proxy.ok() || proxy->https)
    return core::invalid("the proxy in the environment must be http://[user:password@]host[:port]");
  const auto origin = uv::join_host_port(url.server.host, url.server.port);
  Outgoing connect{.method = Method::connect, .target = origin};
  auto& headers = url.https ? connect.headers : request.headers;
  if (!headers.find("Host")) headers.set("Host", origin);  // the request's own may be signed
  if (!proxy->login.empty()) headers.set("Proxy-Authorization", "Basic " + core::to_base64(proxy->login));
  if (url.https) {
    request.detour = tunnel(loop, proxy->server, std::move(connect));
    request.only_detour = true;
    return url.server;
  }
  request.target = "http://" + (url.host.empty() ? origin : url.host) + request.target;
  return proxy->server;
}

}  // namespace net::http
