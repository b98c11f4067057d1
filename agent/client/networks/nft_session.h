// SPDX-License-Identifier: MPL-2.0
// One `nft -i` that carries out script after script. The tables that it makes with the flag `owner` last as
// long as it does. It ends with this object, and with the agent. Blocking.
#pragma once

#include <memory>
#include <string>

#include "agent/client/posix.h"
#include "core/base/time.h"
#include "net/uv/processes/child.h"

namespace agent::client {

class NftSession {
 public:
  static core::Result<std::unique_ptr<NftSession>> start();

  // In one transaction. After an error the session must not be used.
  core::Status run(const std::string& script, core::Duration patience);

 private:
  NftSession() = default;

  posix::Descriptor line_{-1}, script_{-1};
  net::uv::Child child_;
};

}  // namespace agent::client
