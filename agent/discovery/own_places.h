// SPDX-License-Identifier: MPL-2.0
// The addresses of this agent's ports: as bound on this host, and as advertised to others.
#pragma once

#include "agent/config/config.h"
#include "net/uv/address.h"

namespace agent::discovery {

struct Place {
  net::uv::HostPort bound, advertised;
};
struct OwnPlaces {
  Place http, rpc, serf;
};
OwnPlaces own_places(const config::Config& config);

}  // namespace agent::discovery
