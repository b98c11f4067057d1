// SPDX-License-Identifier: MPL-2.0
// The items of the streams with which nodes follow the peers (core/features/network/model/peer_news.h). Any
// server makes them from its own state. A change is one item, the same for all streams.
#pragma once

#include <optional>
#include <string>

#include "core/features/network/model/peer_news.h"
#include "core/server/applied.h"

namespace core::server {

// The first item for a node that knows the peers up to `known`.
model::PeerNews first_peer_news(const model::StateView& view, const std::string& cluster,
                                const model::PeerPosition& known);

class PeerFeed {
 public:
  // The item for all streams; unset if the batch has changed nothing of the network. REQUIRES: it is called
  // for every batch since the first call.
  std::optional<model::PeerNews> news_of(const Applied& applied, const std::string& cluster);
  // As first_peer_news(), but reads no peer for a node that has missed nothing. After the loss of a server,
  // thousands of such nodes reconnect at once.
  model::PeerNews first_news(const model::StateView& view, const std::string& cluster,
                             const model::PeerPosition& known) const;

 private:
  void count_peers(const model::StateView& view);

  std::optional<std::uint64_t> count_;  // unset: not known yet
  Index counted_;                       // the count holds for states from this index on
  Index changed_;                       // no peer has a later index
};

}  // namespace core::server
