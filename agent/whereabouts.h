// SPDX-License-Identifier: MPL-2.0
// Where others reach this agent: the addresses in `advertise`, else the bound ones. For a wildcard
// ("0.0.0.0", "::") it is the host's best address. That may change: an agent can start before the network is
// up, and networks change.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "agent/config/config.h"
#include "core/base/log.h"
#include "net/uv/addresses/address_watch.h"

namespace agent {

// Brings the addresses of a configuration into one form: bound ones are IP addresses without brackets,
// advertised ones are "host:port", and for gossip the host is an IP address. Resolves names, which blocks.
// Errc::invalid and not_found name the setting.
core::Status normalize_addresses(config::Config& config);

class Whereabouts {
 public:
  using OnMoved = std::function<void(const config::Addresses&)>;

  // REQUIRES: the addresses of `config` are normalized. `on_moved` gets all addresses when one has changed.
  Whereabouts(net::uv::Loop& loop, const config::Config& config, OnMoved on_moved, core::Logger logger);

  // In the form of `advertise`. None is empty.
  const config::Addresses& addresses() const { return addresses_; }

 private:
  struct Open {  // a service without an `advertise` setting
    std::string config::Addresses::*which;
    std::string bound;  // a wildcard
    std::uint16_t port = 0;
  };
  void moved(const std::string& bound);

  OnMoved on_moved_;
  core::Logger log_;
  config::Addresses addresses_;
  std::vector<Open> open_;
  std::map<std::string, net::uv::AddressWatch> best_;  // by the wildcard
};

}  // namespace agent
