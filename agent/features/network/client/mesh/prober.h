// SPDX-License-Identifier: MPL-2.0
// Sends ICMP echo requests through one device, and collects the replies. The peer's kernel answers them, so
// its agent need not run. No call blocks.
#pragma once

#include <cstdint>
#include <vector>

#include "agent/client/posix.h"
#include "core/features/network/client/mesh/io.h"

namespace agent::client::mesh {

class Prober {
 public:
  // A probe that cannot be sent is lost, like any other. `link`: the index of the device.
  void send(std::uint32_t link, const std::vector<core::client::mesh::Probe>& probes);
  std::vector<core::client::mesh::Probe> take_echoes();

 private:
  posix::Descriptor socket_{-1};
  std::uint32_t link_ = 0;
};

}  // namespace agent::client::mesh
