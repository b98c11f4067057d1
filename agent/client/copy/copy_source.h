// SPDX-License-Identifier: MPL-2.0
// Serves the copies that other nodes take from this one (wire.h). Called on the loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/copy/tree_sender.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client::copy {

class CopySource {
 public:
  struct Offer {
    std::vector<Tree> trees;  // see TreeSender::answer()
  };
  // Errc::busy: not yet, or no longer. `last`: Request::last.
  using Find = std::function<core::Result<Offer>(bool last)>;
  using FindVolume = std::function<core::Result<Offer>(const std::string& id, bool last)>;

  explicit CopySource(net::uv::Loop& loop) : loop_(loop) {}

  // REQUIRES: the asker has shown `token`.
  void serve(const std::string& id, const std::string& token, core::ByteView body, const Find& find,
             net::uv::Done<core::Bytes> done);
  // Frees what is kept for the copy.
  void forget(const std::string& id) { senders_.erase(id); }

  FindVolume find_volume;  // unset: this node moves no volumes
  std::function<void(const std::string& pairing, core::ByteView body, net::uv::Done<core::Bytes>)>
      serve_standby;

 private:
  net::uv::Loop& loop_;
  std::map<std::string, std::shared_ptr<TreeSender>> senders_;  // only used on the worker
  net::uv::Lifetime lifetime_;
  std::optional<net::uv::Worker> worker_;  // most nodes never need its thread
};

}  // namespace agent::client::copy
