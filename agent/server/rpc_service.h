// SPDX-License-Identifier: MPL-2.0
// A server's RPC methods: decodes the body, has the request carried out, encodes the answer. It does not know
// connections, so clients, other servers and the agent's own HTTP side can all use it.
//
//   commands (core/server/types.h)      one request, one Answer
//   State.Query                         one request, one QueryReply
//   Node.WatchAllocs                    a stream of Assignment
//   Alloc.GetAllocs                     one request, one FetchedAllocs
//   Status.Peers                        one request, one ClusterStatus
//   Alloc.SignIdentities                one request, one SignedIdentities
//   Node.DeriveVaultToken               one request, one VaultGrant
//   CSIVolume.Claim                     one request, one ClaimedCsiVolume
//   CSIController.Fetch                 one request, one FetchedCsiWork
//
// Features answer their own methods (feature_table.h).
#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "agent/gateway_acl.h"
#include "agent/server/csi_service.h"
#include "agent/server/feature_table.h"
#include "agent/server/forwarder.h"
#include "agent/server/keys/identities.h"
#include "agent/server/keys/vault_tokens.h"
#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"
#include "core/base/fields.h"
#include "core/model/access/members.h"
#include "core/server/rpc/alloc_packer.h"
#include "core/server/rpc/assignment_stream.h"
#include "core/server/rpc/identity_claims.h"

namespace agent::server {

class RpcService {
 public:
  using Done = net::uv::Done<core::Bytes>;
  using OnItem = std::function<void(core::Result<core::Bytes>)>;

  // All outlive this. While `acl` is enforced, core/server/rpc/rpc_rights.h says who is served.
  RpcService(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, Queries& queries,
             Identities& identities, const ClusterAcl& acl, Secrets& secrets, VaultTokens& vault,
             core::server::IdentitySettings tokens)
      : loop_(loop),
        driver_(driver),
        forwarder_(forwarder),
        queries_(queries),
        identities_(identities),
        acl_(acl),
        secrets_(secrets),
        vault_(vault),
        tokens_(std::move(tokens)),
        csi_(loop, driver, forwarder, queries) {}

  // Who has sent a request, as its connection shows.
  struct Sender {
    core::model::CertifiedMember member;
    std::string ip;
  };
  // Sets how the agent that holds a node is called. Errc::busy: the call was not made.
  using CallNode = std::function<void(const core::NodeId&, net::uv::Done<core::Unit>)>;
  void call_nodes_with(CallNode call_node) { call_node_ = std::move(call_node); }
  // `feature` lives as long as requests arrive.
  void add(FeatureService& feature) { features_.push_back(&feature); }

  ServerDriver& driver() { return driver_; }
  // Counts a new connection.
  void connected() { driver_.meters().rpc_connections.add(); }
  // `method` is a number of core/server/rpc/methods.h. Errc::unsupported if it is unknown, invalid if the
  // body does not decode. `cancellation` ends a blocking query early.
  void call(std::uint16_t method, core::ByteView body, const Sender& sender,
            std::shared_ptr<core::server::Cancellation> cancellation, Done done);

  // The body of the notice that tells clients the addresses of the region's servers.
  core::Bytes servers() const { return core::to_compact_json(driver_.cluster()); }

  // One client's subscription; ends when destroyed. An error is its last item.
  class Watch {
   public:
    Watch(ServerDriver& driver, const core::server::WatchAssignment& asked, OnItem on_item);
    ~Watch();
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;
    const core::NodeId& node() const { return stream_.node(); }
    // Whether the subscriber is the instance that has registered the node last.
    bool holds_node() const;

   private:
    void look();

    ServerDriver& driver_;
    core::server::AssignmentStream stream_;
    std::string instance_;
    OnItem on_item_;
    std::string volumes_;  // Assignment::host_volumes at the index `records_`
    core::Index records_;
    core::server::Ticket ticket_ = 0;
    net::uv::Lifetime lifetime_;
  };
  // Errc::denied or not_found if the node's id or secret is wrong, in_use if another instance holds it.
  core::Result<std::unique_ptr<Watch>> watch(core::ByteView body, OnItem on_item);
  // Errc::denied or not_found, as above.
  core::Status authenticate(const core::NodeId& node, const std::string& secret) const;

 private:
  void register_node(core::server::RegisterNode command, const Sender& sender, Done done);
  // Submits a registration or a heartbeat.
  void submit_of_node(core::server::Command command, Done done);
  void fetch(core::ByteView body, Done done);
  void query(core::ByteView body, std::shared_ptr<core::server::Cancellation> cancellation, Done done);
  // What a client gets of the answer to its query; `whole` is null if the object does not exist.
  core::Result<std::string> shown_of(const core::server::Query& asked, const std::string* whole);
  void status(core::ByteView body, Done done);
  void sign(core::ByteView body, Done done);
  void derive(core::ByteView body, Done done);
  void fetch_attachments(core::ByteView body, Done done);
  void claim(core::ByteView body, Done done);
  void fetch_csi_work(core::ByteView body, Done done);
  void find_obsolete_containers(core::ByteView body, Done done);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Forwarder& forwarder_;
  Queries& queries_;
  Identities& identities_;
  const ClusterAcl& acl_;
  Secrets& secrets_;
  VaultTokens& vault_;
  core::server::IdentitySettings tokens_;
  CsiService csi_;
  std::vector<FeatureService*> features_;
  core::server::AllocPacker packer_;
  CallNode call_node_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
