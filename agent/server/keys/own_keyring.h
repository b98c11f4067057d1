// SPDX-License-Identifier: MPL-2.0
// Changes the gossip keys of this running server. A change takes effect and is reported only after it was
// written to disk, so it survives a crash. Changes are made one after the other.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "core/base/log.h"
#include "core/server/cluster/keyring.h"
#include "net/secure/keys.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"
#include "store/env.h"

namespace agent::server {

class OwnKeyring {
 public:
  using OnChanged = std::function<void(const net::secure::Keyring&)>;
  // `keys`: the keys that gossip uses, as in the file at `path`. All references outlive this.
  OwnKeyring(net::uv::Loop& loop, store::Env& env, std::string path, net::secure::Keyring& keys,
             OnChanged on_changed, core::Logger logger);

  const net::secure::Keyring& keys() const { return keys_; }
  // Installing a key that exists, or removing one that does not, succeeds without a write. Errors: those
  // of net::secure::Keyring and of the file system; busy, also when the keyring is full. REQUIRES: op is
  // not list.
  void change(core::server::KeyringOp op, const net::secure::Key& key, net::uv::Done<core::Unit> done);

 private:
  struct Change {
    core::server::KeyringOp op;
    net::secure::Key key;
    net::uv::Done<core::Unit> done;
  };
  void begin_next();
  void write(net::secure::Keyring changed);
  void finish(core::Status status);

  net::uv::Loop& loop_;
  store::Env& env_;
  std::string path_;
  net::secure::Keyring& keys_;
  OnChanged on_changed_;
  core::Logger log_;
  std::deque<Change> waiting_;             // the first is being carried out
  std::optional<net::uv::Worker> worker_;  // the thread is started by the first change
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
