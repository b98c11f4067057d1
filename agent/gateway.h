// SPDX-License-Identifier: MPL-2.0
// How the HTTP API reaches the region's cluster: directly if this agent is a server, else over RPC. Each call
// answers once, on the loop, maybe before it returns.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/acl/identity.h"
#include "core/model/job/derived/stored_attachments.h"
#include "core/model/view.h"
#include "core/server/cluster/peer_api.h"
#include "core/server/cluster/restore_plan.h"
#include "core/server/commands/command.h"
#include "core/server/queries/query.h"
#include "net/uv/done.h"
#include "store/env.h"

namespace agent {

// A snapshot of the state, to be read once. The file is already unlinked, and open for writing so that it can
// be truncated in steps before it is closed.
struct SavedState {
  std::shared_ptr<store::File> file;
  std::uint64_t bytes = 0;
  core::Bytes sha256;
  core::Index index;  // of the state
};

// Gives its next bytes at each call, and none at its end.
using ByteSource = std::function<void(net::uv::Done<core::Bytes>)>;

struct RestoreOptions {
  bool plan = false;                     // change nothing
  bool without_keys = false;             // restore even if variables cannot be decrypted
  bool takeover = false, trial = false;  // core/server/cluster/takeover.h
};
struct Restoration {
  core::Index index;                    // at which the state was replaced
  core::server::RestorePlan plan = {};  // only if that was asked for
};

struct LogPage;  // agent/gateway_log.h

class Gateway {
 public:
  virtual ~Gateway() = default;

  virtual void command(core::server::Command command, net::uv::Done<core::server::Answer> done) = 0;
  // The same for somebody who is to be named in the log.
  virtual void command_from(const core::model::Origin&, core::server::Command asked,
                            net::uv::Done<core::server::Answer> done) {
    command(std::move(asked), std::move(done));
  }
  virtual void query(core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) = 0;
  // "host:port" of the leader's RPC; empty while there is none.
  virtual void leader(bool stale, net::uv::Done<std::string> done) = 0;
  // RPC addresses of the region's voters.
  virtual void peers(net::uv::Done<std::vector<std::string>> done) = 0;
  // Saves the current state; with `stale`, the state of this server, which may be behind.
  virtual void save_state(bool stale, net::uv::Done<SavedState> done) = 0;
  // Replaces the state of the whole cluster by the snapshot's. Answers with the index at which that happened.
  // Errc::rejected: the snapshot is damaged or of something else, and nothing was changed.
  virtual void restore_state(ByteSource snapshot, RestoreOptions options,
                             net::uv::Done<Restoration> done) = 0;
  // Committed entries of this server's own log, from `from` on, or from its first one if that is 0. Empty: no
  // entry from there on is committed yet. not_found: the log begins later.
  virtual void read_log(core::Index from, net::uv::Done<LogPage> done) = 0;
  // Removes a server from the cluster.
  virtual void remove_server(core::server::ServerName which, net::uv::Done<core::Unit> done) = 0;
  // The identity that belongs to a token; an empty one is anonymous. Errc::denied: the token does not exist
  // or has expired. It may be a proof (core/acl/proof.h), whose scope the caller must check.
  virtual void identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) {
    static_cast<void>(secret);
    done(core::Error{core::Errc::unsupported, "this agent cannot look up tokens"});
  }
  // A proof of the token, valid as long as the result lives. Null: this agent is not a server.
  virtual std::shared_ptr<const std::string> prove(std::string_view, core::acl::ProofScope) {
    return nullptr;
  }
  // Errc::rejected if the job uses a feature that some server lacks, as far as this agent knows.
  virtual core::Status check_level(const core::model::Job&) const { return core::ok_status(); }
  // See core::model::settle_attachments(). Only a server can.
  virtual void settle_attachments(core::model::Job, const core::model::AttachmentContents&,
                                  bool /*may_compare*/, net::uv::Done<core::model::JobWithAttachments> done) {
    done(core::Error{core::Errc::unsupported, "this agent cannot store attachments"});
  }
  // Encrypts and writes an internal variable. Only a server can.
  virtual void store_secret(const core::model::VariableKey&, const core::Bytes&,
                            net::uv::Done<core::Unit> done) {
    done(core::Error{core::Errc::unsupported, "this agent cannot store secrets"});
  }
  // The state with all writes that were acknowledged before the call. Only a server has it.
  virtual void current_state(net::uv::Done<std::shared_ptr<const core::model::StateView>> done) {
    done(core::Error{core::Errc::unsupported, "this agent is not a server"});
  }
  // The namespace of an allocation or evaluation; empty if it does not exist.
  virtual void namespace_of(core::server::ObjectKind object, const std::string& id,
                            net::uv::Done<std::string> done);
  // The names of all records of this kind that this agent knows. A server knows all.
  virtual std::vector<std::string> names(core::model::RecordKind) const { return {}; }
  // Makes another server the leader: the named one, or without a name the most up-to-date one.
  virtual void hand_over(core::server::ServerName to, net::uv::Done<core::server::HandedOver> done) = 0;
  // What identify() would answer at once, by this server's state: the same object while the token and all
  // policies stay as they are. Null for a proof, a token that would be refused, and on other agents.
  virtual core::acl::IdentityPtr identity_now(std::string_view /*secret*/) { return nullptr; }
};

}  // namespace agent
