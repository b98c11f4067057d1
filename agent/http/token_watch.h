// SPDX-License-Identifier: MPL-2.0
// Checks the token of a request that goes on for long, such as a followed log or a command in a task, again
// and again: it may expire or be deleted, or lose a policy. While no server can be asked, only its expiry
// counts.
#pragma once

#include <functional>
#include <memory>

#include "agent/http/api.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::http {

// The permission that the caller must keep.
using Entitled = std::function<bool(const Asker&)>;
Entitled having(Right right, std::string where);

class TokenWatch {
 public:
  // Null if ACLs are disabled. `on_lost` is called at most once, and may destroy the watch.
  static std::unique_ptr<TokenWatch> start(const Api& api, Asker asker, Entitled entitled,
                                           std::function<void()> on_lost);

 private:
  TokenWatch(const Api& api, Asker asker, Entitled entitled, std::function<void()> on_lost);
  void look();
  void on_answer(const core::Result<core::acl::IdentityPtr>& who);
  void lose();

  const Api& api_;
  Asker asker_;
  Entitled entitled_;
  std::function<void()> on_lost_;
  net::uv::Timer again_, expiry_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::http
