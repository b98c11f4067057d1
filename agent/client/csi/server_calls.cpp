// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/server_calls.h"

#include <chrono>
#include <utility>

#include "net/rpc/answer.h"

namespace agent::client::csi {
namespace {

namespace api = core::server;

constexpr core::Duration kShort = std::chrono::seconds(30);
// A controller may have to attach the volume first. If there is no answer in this time, the claim is
// repeated.
constexpr core::Duration kClaimTime = std::chrono::minutes(5);
constexpr core::Duration kFetchGrace = std::chrono::seconds(30);

net::uv::Done<core::Bytes> only_whether(net::uv::Done<core::Unit> done) {
  return [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
    done(body.ok() ? core::ok_status() : core::Status(body.error()));
  };
}

}  // namespace

void ServerCalls::claim(const core::AllocId& alloc, const std::string& volume,
                        net::uv::Done<api::ClaimedCsiVolume> done) {
  link_.ask(api::ClaimCsiVolume{.node = {}, .secret_id = {}, .alloc = alloc, .volume = volume}, kClaimTime,
            [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
              done(net::rpc::decoded<api::ClaimedCsiVolume>(body));
            });
}

void ServerCalls::release(const core::AllocId& alloc, const std::string& ns, const std::string& volume_id,
                          net::uv::Done<core::Unit> done) {
  link_.ask(
      api::UnpublishCsiVolume{.node = {}, .secret_id = {}, .alloc = alloc, .ns = ns, .volume_id = volume_id},
      kShort, only_whether(std::move(done)));
}

void ServerCalls::fetch_work(core::Index seen, net::uv::Done<api::FetchedCsiWork> done) {
  const api::FetchCsiWork request{.node = {}, .secret_id = {}, .min_index = seen};
  link_.ask(request, request.wait + kFetchGrace,
            [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
              done(net::rpc::decoded<api::FetchedCsiWork>(body));
            });
}

void ServerCalls::report(api::ReportCsiWork report, net::uv::Done<core::Unit> done) {
  link_.ask(std::move(report), kShort, only_whether(std::move(done)));
}

}  // namespace agent::client::csi
