// SPDX-License-Identifier: MPL-2.0
// What a join costs the other nodes of the cluster network.
#include <catch2/catch.hpp>

#include "tests/bench/table.h"
#include "tests/support/peer_scene.h"

TEST_CASE("a join in a cluster network of 5,000 nodes", "[bench][network][figures]") {
  test::peers::PeerScene scene;
  for (std::size_t i = 1; i <= 5000; ++i) scene.put(test::peers::offering(i, i));
  scene.settle();
  scene.sent.clear();
  scene.put(test::peers::offering(5001, 5001));
  scene.settle();
  std::size_t peers = 0, bytes = 0;
  for (const auto& news : scene.sent) {
    peers += news.peers.size();
    bytes += core::to_compact_json(news).size();
  }
  CHECK(peers == 1);
  const auto whole = core::to_compact_json(core::server::first_peer_news(*scene.view(), "c", {}));
  bench::row("join among 5,000 nodes, peers sent to each other node", static_cast<double>(peers), "");
  bench::row("join among 5,000 nodes, sent to each other node", static_cast<double>(bytes), "bytes");
  bench::row("join among 5,000 nodes, sent to the new node", static_cast<double>(whole.size()) / 1e6, "MB");
  bench::print_rows();
}
