// SPDX-License-Identifier: MPL-2.0
// Shared by the roles for volumes, moves and backups: the disk with its worker thread, and the requests to
// the servers.
#pragma once

#include <memory>

#include "agent/client/link/server_link.h"
#include "agent/features/volumes/client/volume_disk.h"
#include "core/features/volumes/client/copies.h"
#include "core/features/volumes/order_reports.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {

struct VolumeTools {
  static constexpr core::Duration kAnswerTime = std::chrono::seconds(10);

  net::uv::Loop& loop;
  ServerLink& link;
  std::shared_ptr<VolumeDisk> disk;
  std::function<void()> on_trashed = {};  // has the trash reported again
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

  template <class Answer, class Request>
  void fetch(const Request& request, net::uv::Done<Answer> done, core::Duration within = kAnswerTime) {
    link.ask(request, within, [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
      done(body.ok() ? core::from_json<Answer>(*body, {.bytes = body->size()}) : body.error());
    });
  }

  // The lists that the step functions of standbys store. load() blocks.
  template <class List>
  core::Result<List> load(const char* name) const {
    TRY(const auto text, disk->standby_file(name));
    return core::from_json<List>(text, {.bytes = text.size()});
  }
  template <class List>
  void save(const char* name, const List& list, net::uv::Done<core::Unit> done) {
    worker.submit(
        [files = disk, name, text = core::to_json(list)] { return files->put_standby_file(name, text); },
        std::move(done));
  }

  void report(const core::model::OrderReport& what, net::uv::Done<core::Unit> done) {
    auto heard = [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
      body.ok() ? done(core::Unit{}) : done(body.error());
    };
    std::visit(
        [&](const auto& one) { link.ask(core::server::request_for(one), kAnswerTime, std::move(heard)); },
        what);
  }
};

}  // namespace agent::client
