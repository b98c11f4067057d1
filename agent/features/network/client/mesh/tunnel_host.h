// SPDX-License-Identifier: MPL-2.0
// Carries out the actions of core::client::mesh::Tunnels on this host. Blocking; for one thread at a time.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "agent/features/network/client/mesh/host_links.h"
#include "agent/features/network/client/mesh/prober.h"
#include "core/features/network/client/mesh/io.h"

namespace agent::client::mesh {

class TunnelHost {
 public:
  // Reads the node's key from the directory, or makes one, which is written with the first Save.
  TunnelHost(std::string state_dir, std::string device, std::uint16_t port, bool durable);

  std::string public_key() const;
  bool key_stored() const { return key_stored_; }
  // Whether an agent has stored a key or peers here, readable or not.
  bool has_files() const;
  bool has_device() const;
  // The saved state. Unset if there is none, or if it is damaged or belongs to another node.
  std::optional<core::client::mesh::Saved> saved() const;

  core::Result<core::client::mesh::Looked> look();
  core::client::mesh::Input run(const core::client::mesh::Action& action);

 private:
  core::Status carry_out(const core::client::mesh::SetUp& wanted);
  core::Status carry_out(const core::client::mesh::TearDown&);
  core::Status carry_out(const core::client::mesh::Adjust& adjust);
  core::Status carry_out(const core::client::mesh::Save& save);
  core::Status create_device(netlink::Socket& socket, const HostLinks& links);
  core::Status remove_leftovers(netlink::Socket& socket, const core::client::mesh::SetUp& wanted);

  std::string state_dir_, device_;
  std::uint16_t port_;
  bool durable_;  // files are synced
  std::string private_key_;
  bool key_stored_ = false;
  bool has_module_ = false;
  std::optional<std::chrono::steady_clock::time_point> module_sought_;
  // The device as it was last seen.
  std::uint32_t index_ = 0;
  bool in_kernel_ = false;
  core::model::Ipv4 address_ = 0;
  Prober prober_;
};

core::client::mesh::WireGuard find_wireguard();
// Removes the device of the stopped agent that has this state directory, if there is one.
core::Status remove_tunnels(const std::string& state_dir);

}  // namespace agent::client::mesh
