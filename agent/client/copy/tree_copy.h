// SPDX-License-Identifier: MPL-2.0
// Carries the messages of one pass between the source and a TreeReceiver (wire.h). It ends at the first
// error.
#pragma once

#include <memory>
#include <string>

#include "agent/client/copy/tree_receiver.h"
#include "agent/client/link/peer_port.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client::copy {

class TreeCopy {
 public:
  struct Pass {
    std::string id;
    PeerAgent peer;
    bool through_servers = false;
    bool last = false;
    std::shared_ptr<TreeReceiver> receiver;
  };
  // `link` and `disk`, which has one thread, must outlive the object. Its destruction ends the pass after the
  // job that `disk` has. `done` gets the bytes of data that were sent, and must not destroy the object.
  TreeCopy(net::uv::Loop& loop, ServerLink& link, net::uv::Worker& disk, Pass pass,
           net::uv::Done<std::uint64_t> done);

 private:
  using Answered = std::function<void(core::Bytes)>;
  void ask(Request request, Answered then);
  template <class Work, class Then>
  void on_disk(Work work, Then then);
  void scan(Position at);
  void read_next();
  void finish();

  net::uv::Worker& disk_;
  Pass pass_;
  std::uint64_t number_;  // of the pass
  net::uv::Done<std::uint64_t> done_;
  PeerPort port_;
  TreeReceiver::Wanted wanted_;
  std::size_t reads_done_ = 0;
  std::uint64_t bytes_ = 0;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::copy
