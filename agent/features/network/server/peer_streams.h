// SPDX-License-Identifier: MPL-2.0
// Serves Node.WatchPeers (core/features/network/model/peer_news.h). A change is encoded once for all streams.
#pragma once

#include <cstdint>
#include <map>

#include "agent/server/server_driver.h"
#include "core/features/network/server/peer_feed.h"
#include "net/rpc/dispatcher.h"

namespace agent::server {

class PeerStreams {
 public:
  // `driver` outlives this.
  PeerStreams(net::uv::Loop& loop, ServerDriver& driver);
  ~PeerStreams() { driver_.on_peer_changes({}); }
  void serve(net::rpc::Dispatcher& dispatcher);

 private:
  struct Stream {
    core::NodeId node;
    net::rpc::Reply reply;
  };
  void on_request(const net::rpc::Inbound& inbound);
  void open(const core::model::WatchPeers& asked, const std::string& from, const net::rpc::Reply& reply);
  void send(const core::server::Applied& applied);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  core::server::PeerFeed feed_;
  std::map<std::uint64_t, Stream> streams_;
  std::uint64_t opened_ = 0;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
