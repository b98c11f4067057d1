// SPDX-License-Identifier: MPL-2.0
// The requests to servers about CSI volumes: those of core/server/commands/csi_api.h, without the node's id
// and secret.
#pragma once

#include <algorithm>
#include <chrono>
#include <string>

#include "core/server/commands/csi_api.h"
#include "core/server/retries.h"
#include "net/uv/done.h"

namespace agent::client::csi {

class Servers {
 public:
  virtual ~Servers() = default;
  virtual void claim(const core::AllocId& alloc, const std::string& volume,
                     net::uv::Done<core::server::ClaimedCsiVolume> done) = 0;
  virtual void release(const core::AllocId& alloc, const std::string& ns, const std::string& volume_id,
                       net::uv::Done<core::Unit> done) = 0;
  virtual void fetch_work(core::Index seen, net::uv::Done<core::server::FetchedCsiWork> done) = 0;
  virtual void report(core::server::ReportCsiWork report, net::uv::Done<core::Unit> done) = 0;
};

// Whether a retry may succeed, because no server answered or none can answer now.
inline bool may_pass(core::Errc code) {
  return core::server::unanswered(code) || code == core::Errc::no_leader || code == core::Errc::busy;
}
// The pause before the retry: 2, 4, 8 ... seconds.
inline core::Duration pause_after(unsigned failures, core::Duration longest) {
  return std::min<core::Duration>(std::chrono::seconds(1) * (1 << std::min(failures, 6U)), longest);
}

}  // namespace agent::client::csi
