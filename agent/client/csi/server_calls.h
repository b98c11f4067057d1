// SPDX-License-Identifier: MPL-2.0
// Implements Servers with the client's connection to the servers.
#pragma once

#include "agent/client/csi/servers.h"
#include "agent/client/link/server_link.h"

namespace agent::client::csi {

class ServerCalls final : public Servers {
 public:
  // `link` must outlive the object.
  explicit ServerCalls(ServerLink& link) : link_(link) {}

  void claim(const core::AllocId& alloc, const std::string& volume,
             net::uv::Done<core::server::ClaimedCsiVolume> done) override;
  void release(const core::AllocId& alloc, const std::string& ns, const std::string& volume_id,
               net::uv::Done<core::Unit> done) override;
  void fetch_work(core::Index seen, net::uv::Done<core::server::FetchedCsiWork> done) override;
  void report(core::server::ReportCsiWork report, net::uv::Done<core::Unit> done) override;

 private:
  ServerLink& link_;
};

}  // namespace agent::client::csi
