// SPDX-License-Identifier: MPL-2.0
#include "agent/discovery/consul_options.h"

#include <utility>

#include "core/base/text/base64.h"

namespace agent::discovery {
core::Result<HttpService::Options> consul_options(const config::Consul& config) {
  auto where = config::consul_url(config);
  if (!where.ok()) return core::within("consul.address", where.error());
  net::tls::ContextPtr tls;
  if (where->https) {
    auto made = net::tls::Context::of_client({.ca_file = config.ca_file,
                                              .cert_file = config.cert_file,
                                              .key_file = config.key_file,
                                              .skip_verify = config.verify_ssl == false});
    if (!made.ok()) return core::within("consul", made.error());
    tls = std::move(*made);
  }
  HttpService::Options out{.name = "Consul",
                           .where = std::move(*where),
                           .headers = {},
                           .tls = std::move(tls),
                           .timeout = config.timeout,
                           .expected = config.configured};
  if (!config.token.empty()) out.headers.add(kConsulTokenHeader, config.token.text);
  if (!config.auth.empty()) out.headers.add("Authorization", "Basic " + core::to_base64(config.auth.text));
  if (!config.ns.empty()) out.headers.add("X-Consul-Namespace", config.ns);
  return out;
}

}  // namespace agent::discovery
