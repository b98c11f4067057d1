// SPDX-License-Identifier: MPL-2.0
// The RPC methods of the cluster network.
#include "agent/features/network/server/names_fetches.h"
#include "agent/features/network/server/peer_streams.h"
#include "agent/server/feature_table.h"
#include "agent/server/node_requests.h"

namespace agent::server {
namespace {

class NetworkService final : public FeatureService {
 public:
  explicit NetworkService(const ServiceParts& parts)
      : loop_(parts.loop), names_(parts.loop, parts.driver), peers_(parts.loop, parts.driver) {}

  bool answer(std::uint16_t method, core::ByteView body, net::uv::Done<core::Bytes>& done) override {
    if (method != core::model::FetchNames::kMethod) return false;
    const auto asked = decode_body<core::model::FetchNames>(body);
    asked.ok()
        ? names_.fetch(*asked, loop_.now() + core::model::kNamesWait, net::uv::SharedDone(std::move(done)))
        : done(asked.error());
    return true;
  }
  void serve(net::rpc::Dispatcher& dispatcher) override { peers_.serve(dispatcher); }

 private:
  net::uv::Loop& loop_;
  NamesFetches names_;
  PeerStreams peers_;
};

std::unique_ptr<FeatureService> make_network_service(const ServiceParts& parts) {
  return std::make_unique<NetworkService>(parts);
}

}  // namespace

extern const FeatureTable kNetworkServerTable{.make_service = make_network_service};

}  // namespace agent::server
