// SPDX-License-Identifier: MPL-2.0
// Encrypts and decrypts with the root keys of the cluster: variables are encrypted before they go into the
// log, and decrypted when they are read.
//
//   items ─> complete() ─> encrypted, in a command ─> log, state, snapshots
//   items <─ open_variable() <──────── encrypted, from the state
//
// The root keys are stored in the state as well, encrypted with keys that only exist in the servers' own
// files (agent/server/keys/wrapping_keys.h). The first root key is made when it is first needed.
// core/server/duties/root_key_duties.h decides on their upkeep.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/server/forwarder.h"
#include "agent/server/keys/root_key.h"
#include "agent/server/keys/wrapping_keys.h"
#include "agent/server/server_driver.h"
#include "core/base/log.h"
#include "core/model/job/derived/stored_attachments.h"
#include "core/server/duties/root_key_duties.h"
#include "core/server/queries/query.h"
#include "net/uv/lifetime.h"
#include "net/uv/step_driver.h"
#include "net/uv/worker.h"

namespace agent::server {

class Secrets {
 public:
  // All outlive it.
  Secrets(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, WrappingKeys& wrapping,
          core::Logger logger);
  ~Secrets();

  // Call when another server has become leader.
  void on_leader_changed();
  // For Forwarder::complete_with(): encrypts the items of SetVariable and the secrets of features, and adds a
  // new key to AddRootKey.
  void complete(core::server::Command command, net::uv::Done<core::server::Command> done);
  // Decrypts a stored variable for the API.
  void open_variable(core::server::QueryAnswer stored, net::uv::Done<core::server::QueryAnswer> done);
  // Signs tokens (JWT), one for each JSON text of claims.
  void sign(std::vector<std::string> claims, net::uv::Done<std::vector<std::string>> done);
  // The claims of a token that one of our keys signed. Errc::denied.
  core::Result<std::string> claims(std::string_view token);
  // ListRootKeys: the keys' metadata for operators. ListPublicKeys: the public keys that verify tokens,
  // as a JWK set (RFC 7517). Makes the first key if there is none: verifiers are set up before any task has a
  // token, and refuse an empty set or keep it for long.
  void keys(const core::server::Query& query, net::uv::Done<core::server::QueryAnswer> done);

  // For internal variables (core::model::is_internal). Call the others only in the callback of when_ready(),
  // which waits for the newest state and makes the first root key.
  void when_ready(net::uv::Done<core::Unit> done);
  core::Result<core::model::SealedItems> seal(const core::model::VariableKey& key, core::ByteView plain);
  // Also opens a user's variable, to the JSON of its items. Errc::corrupt; unavailable: its key is missing.
  core::Result<core::Bytes> open(const core::model::Variable& variable);
  void store(const core::model::VariableKey& key, core::ByteView plain,
             std::optional<core::Index> check_index, net::uv::Done<core::Unit> done);
  core::model::AttachmentKeys attachment_keys();

 private:
  using Duties = core::server::RootKeyDuties;
  struct Active {
    core::model::RootKeyPtr meta;
    OpenedKey key;
  };
  core::Result<OpenedKey> opened(const core::model::RootKey& sealed);
  core::Result<OpenedKey> opened(const std::string& id);
  core::Result<Active> active();
  core::Result<core::server::QueryAnswer> present_keys(const core::server::Query& query);
  // The key that encrypts now. Makes the first one if there is none.
  void with_active(net::uv::Done<Active> done);
  void make_first_key();
  void first_key_made(const core::Result<Active>& key);
  void seal_items(core::server::SetVariable command, net::uv::Done<core::server::Command> done);
  void make_key(core::server::AddRootKey command, net::uv::Done<core::server::Command> done);
  void seal_key(core::server::AddRootKey command, const OpenedKey& key,
                net::uv::Done<core::server::Command> done);
  net::uv::Worker& worker();
  void watch();
  Duties::ServerState observe();
  void carry_out(Duties::Output& calls);
  void reencrypt(const core::model::Variable& variable, net::uv::Done<core::Unit> done);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Forwarder& forwarder_;
  WrappingKeys& wrapping_;
  core::Logger log_;
  HeldBarrier barrier_;
  std::map<std::string, OpenedKey> opened_;
  std::vector<net::uv::Done<Active>> await_first_;
  core::server::Ticket watched_ = 0;
  std::optional<net::uv::Worker> worker_;  // makes RSA keys and signs with them; created for the first one
  net::uv::StepDriver<Duties> duties_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
