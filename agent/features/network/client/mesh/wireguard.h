// SPDX-License-Identifier: MPL-2.0
// Reads and configures a WireGuard device, which is the kernel's or that of a wireguard-go process. Keys are
// in base64. Blocking.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/network/client/mesh/io.h"

namespace agent::client::mesh {

struct DeviceChange {
  std::string private_key = {};  // empty: keep the current key and port
  std::uint16_t port = 0;
  std::vector<core::client::mesh::PeerChange> peers = {};
};

namespace kernel {
// Loads the module if there is one.
bool available();
core::Result<core::client::mesh::Device> read(const std::string& device);
core::Status change(const std::string& device, const DeviceChange& change);
}  // namespace kernel

namespace userspace {
bool available();
// Starts a process that makes the device, outlives the agent, and ends when the device is removed.
core::Status start(const std::string& device);
// Errc::not_found: no process serves the device.
core::Result<core::client::mesh::Device> read(const std::string& device);
core::Status change(const std::string& device, const DeviceChange& change);
}  // namespace userspace

// Empty if the text is no key.
std::string public_half(const std::string& private_key);

}  // namespace agent::client::mesh
