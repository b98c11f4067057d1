// SPDX-License-Identifier: MPL-2.0
// How the HTTP API reaches the past of this agent's server. Each call answers once, on the loop; texts are
// the API's JSON. Errc::not_found: the moment is not kept, or has not come. Errc::busy: too many are asking,
// or the server cannot spare the memory or the disk. Errc::unavailable: it takes long; asking again continues
// the work.
#pragma once

#include <optional>
#include <string>

#include "core/history/history_entry.h"
#include "core/server/events/event_ring.h"
#include "core/server/queries/query.h"
#include "net/uv/done.h"

namespace agent {

// The state after an entry of the log, or after the last one up to a time. Neither: the newest.
struct Moment {
  std::optional<core::Index> index = {};
  std::optional<core::WallTime> time = {};
};

class History {
 public:
  struct View {
    Moment at;
    bool stale = false;  // the newest is what this server has, without asking the leader
    core::history::Sight sight = {};
  };
  using Done = net::uv::Done<std::string>;

  virtual ~History() = default;

  // The index of the moment, and how far the history reaches.
  virtual void locate(View view, Done done) = 0;
  // The caller checks the rights. Errc::invalid for what is not shown of the past: secrets and access
  // control.
  virtual void query(View view, core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) = 0;
  virtual void sql(View view, std::string sql, core::Duration allowed, Done done) = 0;
  // The newest `count` history entries after `since`. The subject may also be the name of a node.
  virtual void changes(View view, core::history::Subject subject, std::optional<Moment> since,
                       std::size_t count, Done done) = 0;
  virtual void why(View view, core::history::Subject subject, Done done) = 0;
  virtual void difference(View view, Moment from, Done done) = 0;
  // The events of some writes from this index of the API on, made by applying the log again.
  struct Events {
    std::shared_ptr<core::server::EventRing> writes;  // made on another thread
    core::Index next;                                 // where to go on
  };
  virtual void events(core::Index from, net::uv::Done<Events> done) = 0;
  // The digests of the log and of the state that applying it again gives.
  virtual void replay(View view, Done done) = 0;
  // The same at the first stored state after that entry, and the digest of what is stored.
  virtual void verify(core::Index after, Done done) = 0;
};

}  // namespace agent
