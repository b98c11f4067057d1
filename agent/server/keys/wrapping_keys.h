// SPDX-License-Identifier: MPL-2.0
// The keys that encrypt the root keys. They are stored only in `secrets.keyring` in each server's directory;
// the log, the state and snapshots contain root keys only in encrypted form, so none of those reveals a
// secret by itself.
//
// The first wrapping key is made when it is needed, and used only after a majority of the servers has it
// on disk. So it survives every failure that the cluster survives. Servers that join later get it from
// the others.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/server/keys/held_barrier.h"
#include "agent/server/raft_wire.h"
#include "agent/server/server_driver.h"
#include "core/base/log.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/secure/keys.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"
#include "store/env.h"

namespace agent::server {

// What a root key is bound to when it is encrypted.
inline std::string root_context(const std::string& id) { return "root key\n" + id; }
// The number of variables in `view` that these wrapping keys do not decrypt.
std::uint64_t unreadable_variables(const core::model::StateView& view,
                                   const std::optional<net::secure::Keyring>& keys);

class WrappingKeys {
 public:
  struct Lent {  // must outlive this object
    net::uv::Loop& loop;
    store::Env& env;
    ServerDriver& driver;
    net::rpc::ClientPool& pool;
    RaftWire& wire;
  };
  static core::Result<std::unique_ptr<WrappingKeys>> open(Lent lent, const std::string& directory,
                                                          core::Logger logger);

  // The primary key first. nullopt until this server has made or received one.
  const std::optional<net::secure::Keyring>& keys() const { return keys_; }
  // Makes sure that a key exists and that a majority of the servers has it. Errc::unavailable: too few
  // servers answered; no_leader.
  void secure(net::uv::Done<core::Unit> done);
  // Asks the other servers for keys that this one lacks. Done when all have answered or timed out.
  void gather(net::uv::Done<core::Unit> done);
  // Stores the key, and encrypts new root keys with it.
  void use(const net::secure::Key& key, net::uv::Done<core::Unit> done);
  // Adds the keys of the file, which an operator may have replaced, and exchanges keys with the other
  // servers.
  void reread(net::uv::Done<core::Unit> done);
  const std::string& path() const { return path_; }
  // Registers the handler for other servers' requests.
  void serve(net::rpc::Dispatcher& dispatcher);

 private:
  WrappingKeys(Lent lent, std::string path, core::Logger logger)
      : lent_(lent), path_(std::move(path)), log_(std::move(logger)), barrier_(lent.loop, lent.driver) {}
  struct Round;
  // Sends our keys to the other servers and stores theirs. Returns how many voters have ours then.
  void share(net::uv::Done<std::size_t> done);
  void ended(const std::shared_ptr<Round>& round);
  void adopt(const std::vector<std::string>& keys, net::uv::Done<core::Unit> done);
  void find_or_make();
  void make_first();
  void spread();
  void secured(const core::Status& status);

  Lent lent_;
  std::string path_;
  core::Logger log_;
  HeldBarrier barrier_;
  std::optional<net::secure::Keyring> keys_;    // on disk
  std::optional<net::secure::Keyring> wanted_;  // keys_ and those that are being written
  std::deque<net::uv::Done<core::Unit>> waiting_;
  bool secure_ = false;                    // secure() succeeded in this run
  std::optional<net::uv::Worker> worker_;  // the thread is started by the first key
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
