// SPDX-License-Identifier: MPL-2.0
// Decides whether the cluster key still admits agents to a cluster whose RPC requires certificates.
//
// Agents before feature level 3 accept `tls { rpc = true }` but speak no TLS. With a cluster key such a
// cluster is closed all the same, and can be upgraded without a change to its files: the key admits servers
// until all of them are upgraded, and clients as long as such an agent is registered. A cluster that began at
// level 3 never had one, so there the key of gossip admits nobody.
#pragma once

#include "core/base/time.h"
#include "core/model/view.h"

namespace core::server {

class KeyAdmission {
 public:
  // `founded`: the state is that of a cluster. An empty one has no level, but no old agents either.
  static bool admits_server(const model::StateView& view, bool founded);
  // The answer may be a second old: it is wanted for every message, and needs a scan of all nodes.
  bool admits_client(const model::StateView& view, bool founded, Instant now);

 private:
  Instant next_scan_ = Instant::min();
  bool old_nodes_ = false;
};

}  // namespace core::server
