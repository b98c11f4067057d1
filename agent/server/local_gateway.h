// SPDX-License-Identifier: MPL-2.0
// The Gateway of an agent that is a server itself: the HTTP API reaches the cluster without RPC.
#pragma once

#include <string>

#include "agent/gateway.h"
#include "agent/gateway_log.h"
#include "agent/server/archives.h"
#include "agent/server/cluster/membership.h"
#include "agent/server/forwarder.h"
#include "agent/server/keys/identities.h"
#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class LocalGateway final : public Gateway {
 public:
  // All outlive this.
  LocalGateway(ServerDriver& driver, Forwarder& forwarder, Queries& queries, Archives& archives,
               Membership& membership, Identities& identities, Secrets& secrets)
      : driver_(driver),
        forwarder_(forwarder),
        queries_(queries),
        archives_(archives),
        membership_(membership),
        identities_(identities),
        secrets_(secrets) {}

  void command(core::server::Command command, net::uv::Done<core::server::Answer> done) override;
  void command_from(const core::model::Origin& origin, core::server::Command command,
                    net::uv::Done<core::server::Answer> done) override {
    forwarder_.submit(std::move(command), std::move(done), origin);
  }
  void query(core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) override;
  void leader(bool stale, net::uv::Done<std::string> done) override;
  void save_state(bool stale, net::uv::Done<SavedState> done) override;
  void restore_state(ByteSource snapshot, RestoreOptions options, net::uv::Done<Restoration> done) override;
  void read_log(core::Index from, net::uv::Done<LogPage> done) override;
  void remove_server(core::server::ServerName which, net::uv::Done<core::Unit> done) override;
  void hand_over(core::server::ServerName to, net::uv::Done<core::server::HandedOver> done) override;
  void peers(net::uv::Done<std::vector<std::string>> done) override;
  void identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) override {
    identities_.identify_forwarded(secret, std::move(done));
  }
  core::acl::IdentityPtr identity_now(std::string_view secret) override { return identities_.now(secret); }
  std::shared_ptr<const std::string> prove(std::string_view secret, core::acl::ProofScope scope) override {
    return identities_.prove(secret, std::move(scope));
  }
  core::Status check_level(const core::model::Job& job) const override;
  void settle_attachments(core::model::Job job, const core::model::AttachmentContents& contents,
                          bool may_compare, net::uv::Done<core::model::JobWithAttachments> done) override;
  void store_secret(const core::model::VariableKey& key, const core::Bytes& plain,
                    net::uv::Done<core::Unit> done) override;
  void current_state(net::uv::Done<std::shared_ptr<const core::model::StateView>> done) override;
  // The secret from which commands derive the keys of the namespace's large attachments.
  void attachment_secret(const std::string& ns, net::uv::Done<core::Bytes> done);
  void namespace_of(core::server::ObjectKind object, const std::string& id,
                    net::uv::Done<std::string> done) override;
  std::vector<std::string> names(core::model::RecordKind kind) const override;

 private:
  ServerDriver& driver_;
  Forwarder& forwarder_;
  Queries& queries_;
  Archives& archives_;
  Membership& membership_;
  Identities& identities_;
  Secrets& secrets_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
