// SPDX-License-Identifier: MPL-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace core::client {

// The address of a task that is not reached at its node's address.
struct TaskAddress {
  std::string ip;
  bool advertised = false;                          // services use this address by default
  std::map<std::string, std::uint16_t> ports = {};  // label -> port, unless ports are mapped for the group
  std::string ipv6 = {};                            // of a group that has both kinds
};

}  // namespace core::client
