// SPDX-License-Identifier: MPL-2.0
// Answers the nodes that follow the names of the cluster network (core/features/network/model/update.h).
#pragma once

#include "agent/server/server_driver.h"
#include "core/features/network/model/update.h"

namespace agent::server {

class NamesFetches {
 public:
  // `driver` outlives this.
  NamesFetches(net::uv::Loop& loop, ServerDriver& driver) : loop_(loop), driver_(driver) {}

  // Waits until there is something new, or until `until`. The node's secret is checked again before the
  // answer. `done` is shared because the work queue's callbacks must be copyable.
  void fetch(const core::model::FetchNames& asked, core::Instant until,
             const net::uv::SharedDone<core::Bytes>& done);

 private:
  void look(const core::model::FetchNames& asked, core::Instant until,
            const net::uv::SharedDone<core::Bytes>& done);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
