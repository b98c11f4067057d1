// SPDX-License-Identifier: MPL-2.0
// The requests to servers about CSI volumes: those of core/server/commands/csi_api.h, without the node's id
// and secret.
#pragma once

#include <string>

#include "core/client/csi/mounts.h"
#include "core/server/commands/csi_api.h"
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

using core::client::csi::is_transient;
using core::client::csi::without_secrets;

}  // namespace agent::client::csi
