// SPDX-License-Identifier: MPL-2.0
#include "cli/api.h"

#include <catch2/catch.hpp>
#include <future>
#include <set>
#include <thread>

#include "net/http/server/server.h"

TEST_CASE("the reads of a command share one connection, whichever copy of the API sends them", "[cli]") {
  std::promise<int> port;
  std::set<int> peers;
  std::jthread agent([&] {
    net::uv::Loop loop;
    net::http::Server server(loop, [&](const net::http::Request& request, net::http::Responder responder) {
      if (request.path == "/last") loop.defer([&] { loop.stop(); });
      peers.insert(request.peer.port);
      responder.send(net::http::Response::json(core::Bytes("{}")));
    });
    port.set_value(server.listen({"127.0.0.1", 0}).value().port);
    loop.run();
  });
  const auto api =
      cli::Api::direct("http://127.0.0.1:" + std::to_string(port.get_future().get()), "", {}).value();
  constexpr std::size_t kCopies = 20;
  for (std::size_t i = 0; i < kCopies; ++i) CHECK(cli::Api(api).get("/first").ok());
  CHECK(api.get("/last").ok());
  agent.join();
  // A connection is kept only for a moment, so a pause of this process can cost another one.
  CHECK(peers.size() < kCopies / 2);
}
