// SPDX-License-Identifier: MPL-2.0
// What the roles for volumes, moves and backups share: the disk with its one thread, and the way of reports.
#pragma once

#include <memory>

#include "agent/client/host_volumes/volume_disk.h"
#include "agent/client/link/server_link.h"
#include "core/client/volumes/copies.h"
#include "core/server/rpc/order_reports.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {

struct VolumeTools {
  static constexpr core::Duration kAnswerTime = std::chrono::seconds(10);

  net::uv::Loop& loop;
  ServerLink& link;
  std::shared_ptr<VolumeDisk> disk;
  // All that changes a volume runs here, in order: so a cancelled copy has ended before its volume is
  // offered.
  net::uv::LazyWorker worker{loop, {.name = "volumes"}};

  // `job` takes a core::client::volumes::Copies.
  template <class Job, class Done>
  void with_copies(Job job, Done done) {
    worker.submit([files = disk, now = loop.wall(),
                   job = std::move(job)] { return job(core::client::volumes::Copies(*files, now)); },
                  std::move(done));
  }

  void report(const core::model::OrderReport& what, const net::uv::Done<core::Unit>& done) {
    const auto heard = [done](const core::Result<core::Bytes>& body) {
      body.ok() ? done(core::Unit{}) : done(body.error());
    };
    std::visit([&](const auto& one) { link.ask(core::server::request_for(one), kAnswerTime, heard); }, what);
  }
};

}  // namespace agent::client
