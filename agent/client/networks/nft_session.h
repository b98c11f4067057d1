// SPDX-License-Identifier: MPL-2.0
// One `nft -i` that carries out script after script. The tables that it makes with the flag `owner` last as
// long as it does. It ends with this object, and with the agent. Blocking.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "agent/client/posix.h"
#include "core/base/time.h"

namespace agent::client {

class NftSession {
 public:
  static core::Result<std::unique_ptr<NftSession>> start();
  ~NftSession();
  NftSession(const NftSession&) = delete;
  NftSession& operator=(const NftSession&) = delete;

  // In one transaction. After an error the session must not be used.
  core::Status run(const std::string& script, core::Duration patience);

 private:
  NftSession() = default;

  pid_t pid_ = 0;
  posix::Descriptor line_{-1}, script_{-1};
};

}  // namespace agent::client
