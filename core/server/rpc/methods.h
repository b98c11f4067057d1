// SPDX-License-Identifier: MPL-2.0
// The RPC methods. A request has its number as `kMethod`; those without a struct are here. Numbers are part
// of the protocol: never reuse one.
#pragma once

#include <cstdint>

#include "core/server/cluster/peer_api.h"
#include "core/server/commands/csi_api.h"
#include "core/server/queries/query.h"
#include "core/server/rpc/attachment_api.h"
#include "core/server/rpc/client_api.h"
#include "core/server/rpc/vault_grant.h"
#include "core/server/types.h"

namespace core::server {

// A notice with a ClusterStatus, to each client when it connects and whenever the servers change.
inline constexpr std::uint16_t kServersNotice = 24;
// An HTTP request forwarded by another agent (net/relay): a client of this region, or a server of another
// one.
inline constexpr std::uint16_t kHttpRequest = 30;
// A tunnel to the HTTP API of a node (tunnel_api.h).
inline constexpr std::uint16_t kOpenTunnel = 31;
// Asks the server that made a proof about it (core/acl/proof.h). The body is the proof, the answer a Report.
inline constexpr std::uint16_t kResolveProof = 32;
// The leader asks a server for its core::watch::ServerFacts.
inline constexpr std::uint16_t kAskMachine = 48;
// An agent asks for a new certificate for the key of its connection
// (core/features/machines/membership/enrollment.h).
inline constexpr std::uint16_t kRenewCertificate = 96;
// Replacing the CA (core/features/machines/membership/ca_rotation.h). A client sends an AskStanding. A server
// sends the certificate of a CA to another, and gets its key.
inline constexpr std::uint16_t kAskStanding = 130, kFetchAuthorityKey = 131;
// A notice that carries one message of Raft: the sender's id and address, then the message
// (docs/internals/protocols/raft.md).
inline constexpr std::uint16_t kRaftMessage = 50;
// A notice with a LoadReported, to the leader.
inline constexpr std::uint16_t kLoadNotice = 51;

}  // namespace core::server
