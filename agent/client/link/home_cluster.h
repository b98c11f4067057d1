// SPDX-License-Identifier: MPL-2.0
// Remembers the cluster that first registered this client's node. A known address may belong to a server of
// another cluster by now, or the configured list may contain a mistake. The client then refuses that server,
// so that it does not run jobs of the wrong cluster.
//
// The id is stored in a file in the client's directory; to move the client to another cluster, an operator
// removes the file. If the agent is also a server, a client without that file belongs to the cluster of that
// server. One with the file does not: the server may have lost its data and be waiting for a restore.
#pragma once

#include <functional>
#include <string>

#include "core/base/log.h"
#include "net/refusals.h"
#include "net/uv/address.h"
#include "store/env.h"

namespace agent::client {

class HomeCluster {
 public:
  using OwnServer = std::function<std::string()>;  // cluster id of this agent's server; empty: none yet

  // `env` must outlive the object. Returns errors from reading the file.
  static core::Result<HomeCluster> open(store::Env& env, const std::string& directory, OwnServer own_server,
                                        core::Logger logger);

  // Empty: the client does not belong to a cluster yet.
  std::string id() const;
  // A server of this cluster has registered the node or answered a heartbeat. The client joins that cluster
  // if it belongs to none yet.
  void joined(const std::string& cluster);
  // The state of the client's cluster was restored into this one.
  void move_to(const std::string& cluster);
  // Whether the client may use a server of that cluster. `cluster` is empty if the server has none yet. It
  // may be about to begin a new one, so only a client that has none either uses it.
  core::Status judge(const net::uv::Address& server, const std::string& cluster, core::Instant now);

 private:
  HomeCluster(store::Env& env, std::string path, OwnServer own_server, core::Logger logger);

  store::Env* env_;
  std::string path_;
  OwnServer own_server_;
  core::Logger log_;
  std::string id_;
  net::Refusals refusals_;
};

}  // namespace agent::client
