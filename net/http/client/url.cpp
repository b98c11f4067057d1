// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/url.h"

#include "core/base/text/ascii.h"
#include "net/http/target.h"

namespace net::http {
namespace {

std::string encoded_target(std::string_view text) {
  std::string out = text.starts_with('/') ? "" : "/";
  for (const char c : text.substr(0, text.find('#')))
    out += c > ' ' && c < '\x7f' ? std::string(1, c) : percent_encode({&c, 1});
  return out;
}

// The error does not quote the text, which may be a part of a login.
core::Result<uv::HostPort> server_of_url(std::string_view text, std::uint16_t default_port) {
  if (text.find_first_of("@?#") == text.npos)
    if (auto server = uv::parse_host_port(text, default_port); server.ok()) return server;
  return core::invalid("bad address: expected HOST or HOST:PORT");
}

}  // namespace

bool Url::same_origin(const Url& other) const {
  return https == other.https && server.port == other.server.port &&
         core::ascii::same_word(server.host, other.server.host);
}

core::Result<Url> parse_url(std::string_view text, std::uint16_t default_port, Schemes schemes) {
  bool https = false;
  if (const auto scheme = text.find("://"); scheme != std::string_view::npos) {
    https = schemes == Schemes::http_and_https && text.substr(0, scheme) == "https";
    if (!https && text.substr(0, scheme) != "http")
      return core::Error{core::Errc::unsupported,
                         "unsupported scheme " + core::quoted(text.substr(0, scheme))};
    text.remove_prefix(scheme + 3);
  }
  const auto slash = text.find('/');
  auto base_path = slash == std::string_view::npos ? std::string() : std::string(text.substr(slash));
  while (base_path.ends_with('/')) base_path.pop_back();
  TRY(auto server, server_of_url(text.substr(0, slash), default_port));
  return Url{std::move(server), std::move(base_path), https};
}

core::Result<Url> parse_location(std::string_view text) {
  const auto scheme = core::ascii::lower(text.substr(0, text.find("://")));
  if ((scheme != "http" && scheme != "https") || text.size() == scheme.size())
    return core::invalid("only http and https are supported");
  text.remove_prefix(scheme.size() + 3);
  auto host = text.substr(0, text.find_first_of("/?#"));
  Url out{.server = {}, .base_path = {}, .target = encoded_target(text.substr(host.size()))};
  if (const auto at = host.rfind('@'); at != host.npos) {
    out.login = percent_decode(host.substr(0, at)).value_or(std::string(host.substr(0, at)));
    if (out.login.find(':') == std::string::npos) out.login += ':';
    host.remove_prefix(at + 1);
  }
  out.host = host;
  out.https = scheme == "https";
  TRY(out.server, server_of_url(host, out.https ? 443 : 80));
  return out;
}

core::Result<Url> follow(const Url& from, std::string_view reference) {
  if (reference.starts_with("//"))
    return parse_location((from.https ? "https:" : "http:") + std::string(reference));
  if (reference.find(':') < reference.find_first_of("/?#")) return parse_location(reference);
  auto base = from.target.substr(0, from.target.find('?'));
  if (!reference.starts_with('?')) base.resize(reference.starts_with('/') ? 0 : base.rfind('/') + 1);
  const auto path = reference.substr(0, reference.find('?'));
  auto out = from;
  out.target =
      encoded_target((reference.starts_with('/') ? std::string(path) : clean_path(base + std::string(path))) +
                     std::string(reference.substr(path.size())));
  return out;
}

bool is_loopback_host(const std::string& host) {
  return core::ascii::same_word(host, "localhost") || host == "::1" ||
         ((host.starts_with("127.") || host.starts_with("::ffff:127.")) && uv::is_ip(host));
}

}  // namespace net::http
