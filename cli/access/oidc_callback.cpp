// SPDX-License-Identifier: MPL-2.0
#include "cli/access/oidc_callback.h"

#include <optional>
#include <utility>

#include "net/http/server/server.h"
#include "net/uv/timer.h"

namespace cli {
namespace {

constexpr std::uint16_t kCallbackPort = 4649;  // that of Nomad
constexpr std::string_view kCallbackPath = "/oidc/callback";

net::http::Response page(int status, std::string_view words) {
  auto out = net::http::Response::text(status, words);
  out.headers.set("Connection", "close");
  return out;
}

}  // namespace

core::Result<OidcListener> OidcListener::at(const std::string& address) {
  TRY(const auto place, net::uv::parse_host_port(address, kCallbackPort));
  OidcListener out;
  out.ip_ = place.host == "localhost" ? "127.0.0.1" : place.host;
  if (!net::uv::is_ip(out.ip_) || (!out.ip_.starts_with("127.") && out.ip_ != "::1"))
    return core::invalid("the callback address must be a loopback address, like localhost:4649, not " +
                         core::quoted(address));
  out.port_ = place.port;
  out.redirect_uri_ =
      "http://" + net::uv::join_host_port(place.host, place.port) + std::string(kCallbackPath);
  return out;
}

core::Result<OidcCallback> OidcListener::wait(const std::string& state, core::Duration timeout,
                                              const std::function<void()>& ready) const {
  net::uv::Loop loop;
  std::optional<core::Result<OidcCallback>> outcome;
  net::uv::Timer end(loop, [&loop] { loop.stop(); });
  net::http::Server server(loop, [&](const net::http::Request& request, const net::http::Responder& browser) {
    const auto given = [&](const char* name) { return std::string(request.query.get(name).value_or("")); };
    if (request.path != kCallbackPath)
      return browser.send(page(404, "Not found: this address only receives the login callback."));
    if (given("state") != state)
      return browser.send(page(400, "This callback does not belong to the login in progress."));
    if (const auto error = given("error"); !error.empty()) {
      outcome = core::Error{core::Errc::denied, "the provider refused the login: " + error};
      browser.send(page(200, "The login was refused. You can close this page."));
    } else {
      outcome = OidcCallback{.code = given("code"), .state = state, .issuer = given("iss")};
      browser.send(page(200, "You can close this page and go back to the terminal."));
    }
    end.arm(loop.now());  // after this turn, which sends the answer
  });
  const auto listening = server.listen({ip_, port_});
  if (!listening.ok()) return core::within("cannot listen for the login callback", listening.error());
  end.arm(loop.now() + timeout);
  ready();
  loop.run();
  if (!outcome)
    return core::Error{core::Errc::timeout,
                       "no login callback arrived from the browser within " + core::format_duration(timeout)};
  return std::move(*outcome);
}

}  // namespace cli
