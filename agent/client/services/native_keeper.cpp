// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/native_keeper.h"

#include <utility>

namespace agent::client::services {

NativeKeeper::NativeKeeper(net::uv::Loop& loop, const core::model::Node& node, Gateway& servers,
                           core::Logger logger)
    : loop_(loop),
      node_(node),
      servers_(servers),
      books_(loop.now()),
      log_(std::move(logger)),
      timer_(loop, [this] { go_on(); }) {
  timer_.arm(loop.now());
}

void NativeKeeper::want(const core::AllocId& alloc, const std::vector<Instance>& instances,
                        std::set<std::string> kept) {
  books_.want(alloc, instances, std::move(kept));
  if (!busy_) timer_.arm(loop_.now());
}

void NativeKeeper::resend() {
  books_.resend(loop_.now());
  if (!busy_) timer_.arm(loop_.now());
}

void NativeKeeper::go_on() {
  if (busy_) return;
  auto next = books_.next(loop_.now());
  if (!next) return timer_.arm(std::max(books_.next_deadline(), loop_.now() + std::chrono::seconds(1)));
  busy_ = true;
  core::server::UpdateServices command{.node = node_.id,
                                       .secret_id = node_.secret_id,
                                       .whole = next->whole,
                                       .services = std::move(next->services),
                                       .removed = std::move(next->removed)};
  servers_.command(
      std::move(command), lifetime_.guard([this](const core::Result<core::server::Answer>& answer) {
        busy_ = false;
        const auto why = answer.ok() ? std::string() : answer.error().detail;
        if (std::exchange(told_, why) != why && !why.empty())
          LOG(log_, warn, "cannot register services with the servers; retrying", {"error", answer.error()});
        books_.answered(answer.ok() ? core::ok_status() : core::Status(answer.error()), loop_.now());
        go_on();
      }));
}

}  // namespace agent::client::services
