// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/departures.h"

#include <utility>

#include "agent/server/cluster/departed.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;

// Pause before the next try: another change may be under way, or this server may not have finished
// taking over.
constexpr core::Duration kAgain = 1s;

}  // namespace

Departures::Departures(net::uv::Loop& loop, ServerDriver& driver, const GossipHost& host,
                       const net::rpc::Tls& tls, core::Logger logger)
    : loop_(loop), driver_(driver), host_(host), tls_(tls), log_(std::move(logger)), timer_(loop, [this] {
        remove_one();
      }) {}

void Departures::look() {
  if (!timer_.armed() && !removing_) timer_.arm(loop_.now());
}

void Departures::remove_one() {
  if (tls_.settings.required()) return;
  const auto gone = departed(host_.members(), driver_.configuration());
  // If another server leads, it does the removal.
  if (!gone || driver_.leader() != driver_.self()) return;
  if (!driver_.leads()) return timer_.arm(loop_.now() + kAgain);
  removing_ = true;
  LOG(log_, info, "removing a server that left", {"id", *gone});
  driver_.change_peers(core::raft::RemovePeer{*gone}, lifetime_.guard([this](const core::Status& removed) {
    removing_ = false;
    if (!removed.ok()) LOG(log_, warn, "cannot remove a server that left yet", {"error", removed.error()});
    timer_.arm(loop_.now() + (removed.ok() ? core::Duration(0) : kAgain));
  }));
}

}  // namespace agent::server
