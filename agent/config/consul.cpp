// SPDX-License-Identifier: MPL-2.0
#include "agent/config/services.h"

namespace agent::config {
namespace {

constexpr std::uint16_t kConsulPort = 8500;
constexpr std::string_view kSocketScheme = "unix://";

}  // namespace

core::Result<net::http::Url> consul_url(const Consul& consul) {
  if (consul.address.starts_with(kSocketScheme)) {
    auto path = consul.address.substr(kSocketScheme.size());
    if (!path.starts_with('/'))
      return core::invalid("the path of a socket must begin with /: " + consul.address);
    return net::http::Url{.server = {std::move(path), 0}, .base_path = {}, .https = false};
  }
  TRY(auto out, net::http::parse_url(consul.address, kConsulPort, net::http::Schemes::http_and_https));
  out.https = out.https || consul.ssl;
  return out;
}

}  // namespace agent::config
