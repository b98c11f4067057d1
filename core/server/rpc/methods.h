// SPDX-License-Identifier: MPL-2.0
// Numbers of RPC methods on the wire. Part of the protocol: never reuse one.
#pragma once

#include <cstdint>

#include "core/model/images/node_api.h"
#include "core/model/names/update.h"
#include "core/model/network/peer_news.h"
#include "core/server/cluster/peer_api.h"
#include "core/server/commands/csi_api.h"
#include "core/server/queries/query.h"
#include "core/server/rpc/attachment_api.h"
#include "core/server/rpc/client_api.h"
#include "core/server/rpc/vault_grant.h"
#include "core/server/types.h"

namespace core::model {
struct FindObsoleteContainers;
}  // namespace core::model

namespace core::server {

template <class Request>
inline constexpr std::uint16_t kMethodOf = 0;
template <>
inline constexpr std::uint16_t kMethodOf<RegisterJob> = 1;
template <>
inline constexpr std::uint16_t kMethodOf<DeregisterJob> = 2;
template <>
inline constexpr std::uint16_t kMethodOf<EvaluateJob> = 3;
template <>
inline constexpr std::uint16_t kMethodOf<RegisterNode> = 4;
template <>
inline constexpr std::uint16_t kMethodOf<UpdateNodeStatus> = 5;
template <>
inline constexpr std::uint16_t kMethodOf<DrainNode> = 6;
template <>
inline constexpr std::uint16_t kMethodOf<SetEligibility> = 7;
template <>
inline constexpr std::uint16_t kMethodOf<EvaluateNode> = 8;
template <>
inline constexpr std::uint16_t kMethodOf<PurgeNode> = 9;
template <>
inline constexpr std::uint16_t kMethodOf<UpdateAllocs> = 10;
template <>
inline constexpr std::uint16_t kMethodOf<StopAlloc> = 11;
template <>
inline constexpr std::uint16_t kMethodOf<CollectGarbage> = 12;
template <>
inline constexpr std::uint16_t kMethodOf<SendSnapshotPiece> = 13;
template <>
inline constexpr std::uint16_t kMethodOf<RestoreSnapshot> = 14;
template <>
inline constexpr std::uint16_t kMethodOf<ForcePeriodic> = 15;
template <>
inline constexpr std::uint16_t kMethodOf<DispatchJob> = 16;
template <>
inline constexpr std::uint16_t kMethodOf<SetJobStability> = 17;
template <>
inline constexpr std::uint16_t kMethodOf<UpdateServices> = 18;
template <>
inline constexpr std::uint16_t kMethodOf<DeleteService> = 19;
template <>
inline constexpr std::uint16_t kMethodOf<ChangeDeployment> = 60;
template <>
inline constexpr std::uint16_t kMethodOf<SetAllocHealth> = 61;
template <>
inline constexpr std::uint16_t kMethodOf<TagJobVersion> = 62;
template <>
inline constexpr std::uint16_t kMethodOf<NoteScaling> = 63;
template <>
inline constexpr std::uint16_t kMethodOf<DeleteEvals> = 64;
template <>
inline constexpr std::uint16_t kMethodOf<MoveAllocs> = 65;
template <>
inline constexpr std::uint16_t kMethodOf<Query> = 20;
template <>
inline constexpr std::uint16_t kMethodOf<WatchAssignment> = 21;
template <>
inline constexpr std::uint16_t kMethodOf<FetchAllocs> = 22;
template <>
inline constexpr std::uint16_t kMethodOf<AskStatus> = 23;
template <>
inline constexpr std::uint16_t kMethodOf<ChangeRecords> = 35;
// A notice with a ClusterStatus, to each client when it connects and whenever the servers change.
inline constexpr std::uint16_t kServersNotice = 24;
// An HTTP request forwarded by another agent (net/relay): a client of this region, or a server of another
// one.
inline constexpr std::uint16_t kHttpRequest = 30;
// A tunnel to the HTTP API of a node (tunnel_api.h).
inline constexpr std::uint16_t kOpenTunnel = 31;
// Asks the server that made a proof about it (core/acl/proof.h). The body is the proof, the answer a Report.
inline constexpr std::uint16_t kResolveProof = 32;
// From the leader of a region to a server of the authoritative one.
struct FetchReplicated;
template <>
inline constexpr std::uint16_t kMethodOf<FetchReplicated> = 36;
// Between servers.
template <>
inline constexpr std::uint16_t kMethodOf<Greeting> = 40;
template <>
inline constexpr std::uint16_t kMethodOf<JoinCluster> = 41;
template <>
inline constexpr std::uint16_t kMethodOf<Forwarded> = 42;
template <>
inline constexpr std::uint16_t kMethodOf<RemoveServer> = 43;
template <>
inline constexpr std::uint16_t kMethodOf<HandOver> = 44;
template <>
inline constexpr std::uint16_t kMethodOf<AskAutopilot> = 47;
template <>
inline constexpr std::uint16_t kMethodOf<FetchEntries> = 45;
template <>
inline constexpr std::uint16_t kMethodOf<FetchSnapshot> = 46;
// The leader asks a server for its core::watch::ServerFacts.
inline constexpr std::uint16_t kAskMachine = 48;
// Variables and the keys that seal them.
template <>
inline constexpr std::uint16_t kMethodOf<SetVariable> = 70;
template <>
inline constexpr std::uint16_t kMethodOf<DeleteVariable> = 71;
template <>
inline constexpr std::uint16_t kMethodOf<AddRootKey> = 72;
template <>
inline constexpr std::uint16_t kMethodOf<RemoveRootKey> = 73;
template <>
inline constexpr std::uint16_t kMethodOf<ShareWrapping> = 74;
template <>
inline constexpr std::uint16_t kMethodOf<SignIdentities> = 75;
template <>
inline constexpr std::uint16_t kMethodOf<DeriveVaultToken> = 76;
template <>
inline constexpr std::uint16_t kMethodOf<RenewLock> = 77;
template <>
inline constexpr std::uint16_t kMethodOf<ReleaseLock> = 78;
// Volumes of storage plugins.
template <>
inline constexpr std::uint16_t kMethodOf<ClaimCsiVolume> = 80;
template <>
inline constexpr std::uint16_t kMethodOf<UnpublishCsiVolume> = 81;
template <>
inline constexpr std::uint16_t kMethodOf<FetchCsiWork> = 82;
template <>
inline constexpr std::uint16_t kMethodOf<ReportCsiWork> = 83;
template <>
inline constexpr std::uint16_t kMethodOf<ChangeCsiVolume> = 84;
// Host volumes that are made by command.
template <>
inline constexpr std::uint16_t kMethodOf<ChangeHostVolume> = 90;
template <>
inline constexpr std::uint16_t kMethodOf<FetchOrders> = 91;
template <>
inline constexpr std::uint16_t kMethodOf<ReportHostVolume> = 92;
template <>
inline constexpr std::uint16_t kMethodOf<MoveVolume> = 180;
template <>
inline constexpr std::uint16_t kMethodOf<CancelVolumeMove> = 181;
template <>
inline constexpr std::uint16_t kMethodOf<DrainWithVolumes> = 182;
template <>
inline constexpr std::uint16_t kMethodOf<ReportVolumeMove> = 183;
template <>
inline constexpr std::uint16_t kMethodOf<ReportCopies> = 210;
template <>
inline constexpr std::uint16_t kMethodOf<AdoptCopy> = 211;
template <>
inline constexpr std::uint16_t kMethodOf<UndeleteVolume> = 212;
template <>
inline constexpr std::uint16_t kMethodOf<EraseTrash> = 213;
template <>
inline constexpr std::uint16_t kMethodOf<FailOverVolume> = 230;
template <>
inline constexpr std::uint16_t kMethodOf<ReportStandby> = 231;
// Tickets, members and alerts.
template <>
inline constexpr std::uint16_t kMethodOf<IssueTicket> = 100;
template <>
inline constexpr std::uint16_t kMethodOf<RevokeTicket> = 101;
template <>
inline constexpr std::uint16_t kMethodOf<AdmitMember> = 102;
template <>
inline constexpr std::uint16_t kMethodOf<RenewMember> = 103;
template <>
inline constexpr std::uint16_t kMethodOf<RevokeMember> = 104;
template <>
inline constexpr std::uint16_t kMethodOf<ReportDuplicate> = 105;
template <>
inline constexpr std::uint16_t kMethodOf<AddSilence> = 106;
template <>
inline constexpr std::uint16_t kMethodOf<RemoveSilence> = 107;
template <>
inline constexpr std::uint16_t kMethodOf<StoreLedger> = 108;
// The ingress.
template <>
inline constexpr std::uint16_t kMethodOf<ConfigureIngress> = 170;
template <>
inline constexpr std::uint16_t kMethodOf<ChangeCertificate> = 171;
template <>
inline constexpr std::uint16_t kMethodOf<ReportOrder> = 172;
template <>
inline constexpr std::uint16_t kMethodOf<ReportTraffic> = 173;
// Removal of machines.
template <>
inline constexpr std::uint16_t kMethodOf<RemoveMachine> = 110;
// Pushed images and registry logins.
template <>
inline constexpr std::uint16_t kMethodOf<PushImage> = 200;
template <>
inline constexpr std::uint16_t kMethodOf<DeleteImage> = 201;
template <>
inline constexpr std::uint16_t kMethodOf<ReportImage> = 202;
template <>
inline constexpr std::uint16_t kMethodOf<model::ListNodeImages> = 203;
template <>
inline constexpr std::uint16_t kMethodOf<model::LocateImage> = 204;
template <>
inline constexpr std::uint16_t kMethodOf<model::FetchRegistryLogin> = 205;
// Containers that nodes keep between runs.
template <>
inline constexpr std::uint16_t kMethodOf<model::FindObsoleteContainers> = 240;
// The cluster network.
template <>
inline constexpr std::uint16_t kMethodOf<SwitchNetwork> = 160;
template <>
inline constexpr std::uint16_t kMethodOf<model::WatchPeers> = 161;
// Restarts after changes of templates.
template <>
inline constexpr std::uint16_t kMethodOf<TakeTurn> = 95;
// An agent asks for a new certificate for the key of its connection (core/server/cluster/enrollment.h).
inline constexpr std::uint16_t kRenewCertificate = 96;
// Replacing the CA (core/server/cluster/ca_rotation.h). A client sends an AskStanding. A server sends the
// certificate of a CA to another, and gets its key.
inline constexpr std::uint16_t kAskStanding = 130, kFetchAuthorityKey = 131;
template <>
inline constexpr std::uint16_t kMethodOf<RotateCa> = 132;
template <>
inline constexpr std::uint16_t kMethodOf<CancelCaRotation> = 133;
template <>
inline constexpr std::uint16_t kMethodOf<CompleteCaStep> = 134;
// Names in the cluster network.
template <>
inline constexpr std::uint16_t kMethodOf<model::FetchNames> = 165;
// Backups.
template <>
inline constexpr std::uint16_t kMethodOf<NoteBackup> = 120;
template <>
inline constexpr std::uint16_t kMethodOf<SealRecoveryKit> = 121;
// The attachments of a task.
template <>
inline constexpr std::uint16_t kMethodOf<FetchAttachments> = 190;
// Backups of host volumes.
template <>
inline constexpr std::uint16_t kMethodOf<FetchBackupOrders> = 191;
template <>
inline constexpr std::uint16_t kMethodOf<ReportVolumeBackup> = 192;
template <>
inline constexpr std::uint16_t kMethodOf<RunVolumeBackup> = 193;
// A notice that carries one message of Raft: the sender's id and address, then the message
// (docs/internals/protocols/raft.md).
inline constexpr std::uint16_t kRaftMessage = 50;
// A notice with a LoadReported, to the leader.
inline constexpr std::uint16_t kLoadNotice = 51;

}  // namespace core::server
