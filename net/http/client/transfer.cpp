// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/transfer.h"

#include <cstdlib>
#include <optional>
#include <utility>

#include "core/base/text/ascii.h"
#include "net/http/client/proxy.h"
#include "net/http/target.h"
#include "net/uv/timer.h"

namespace net::http {
namespace {

constexpr core::Duration kTransferSilence = std::chrono::minutes(1);

std::string encoded_target(std::string_view text) {
  std::string out = text.starts_with('/') ? "" : "/";
  for (const char c : text.substr(0, text.find('#')))
    out += c > ' ' && c < '\x7f' ? std::string(1, c) : percent_encode({&c, 1});
  return out;
}

bool is_this_host(const std::string& host) {
  return host == "localhost" || host == "::1" || (host.starts_with("127.") && uv::is_ip(host));
}

}  // namespace

core::Result<Location> parse_location(std::string_view text) {
  const auto scheme = core::ascii::lower(text.substr(0, text.find("://")));
  if ((scheme != "http" && scheme != "https") || text.size() == scheme.size())
    return core::invalid("only http and https are supported");
  text.remove_prefix(scheme.size() + 3);
  auto host = text.substr(0, text.find_first_of("/?#"));
  Location out{.url = {}, .host = {}, .target = encoded_target(text.substr(host.size())), .login = {}};
  if (const auto at = host.rfind('@'); at != host.npos) {
    out.login = percent_decode(host.substr(0, at)).value_or(std::string(host.substr(0, at)));
    if (out.login.find(':') == std::string::npos) out.login += ':';
    host.remove_prefix(at + 1);
  }
  out.host = host;
  out.url.https = scheme == "https";
  TRY(out.url.server, uv::parse_host_port(host, out.url.https ? 443 : 80));
  return out;
}

core::Result<Location> follow(const Location& from, std::string_view reference) {
  if (reference.starts_with("//"))
    return parse_location((from.url.https ? "https:" : "http:") + std::string(reference));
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

Outgoing request_for(const Location& where, Method method) {
  Outgoing out{.method = method, .target = where.target};
  out.headers.set("Host", where.host);
  out.headers.set("User-Agent", "nomad");
  return out;
}

core::Result<Response> transfer(const Url& url, Outgoing request, const BodySink& sink) {
  uv::Loop loop;
  std::optional<core::Result<Response>> outcome;
  const auto end = [&](core::Result<Response> result) {
    if (!outcome) outcome.emplace(std::move(result));
    loop.stop();
  };
  uv::Timer silence(loop, [&] {
    end(core::Error{core::Errc::timeout, "the transfer timed out: no data for one minute"});
  });
  const auto moved = [&] { silence.arm(loop.now() + kTransferSilence); };
  request.timeout = core::Duration::zero();
  request.headers.set("Connection", "close");
  if (request.more)
    request.more = [&, more = std::move(request.more)] {
      moved();
      return more();
    };
  const std::string host(request.headers.find("Host").value_or(""));
  TRY(const auto server, is_this_host(url.server.host) ? core::Result<uv::HostPort>(url.server)
                                                       : route_by_proxy(loop, url, request, ::getenv));
  if (!host.empty()) request.headers.set("Host", host);  // it may be signed
  Response head;
  Client client(loop);
  moved();
  client.stream(
      server, std::move(request), [&](const Response& arrived) { head = arrived; },
      [&](core::ByteView piece) {
        moved();
        if (outcome) return;
        if (auto taken = sink(head, piece); !taken.ok()) end(std::move(taken).error());
      },
      end);
  loop.run();
  ASSERT(outcome.has_value());
  return std::move(*outcome);
}

}  // namespace net::http
