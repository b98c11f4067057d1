// SPDX-License-Identifier: MPL-2.0
// The limits that users can meet (docs/limits.md), and those that several parts share, with their reasons.
// Exceeding one is an error that the caller sees, never a silent cut.
#pragma once

#include <cstddef>
#include <cstdint>

namespace core::limits {

inline constexpr std::size_t kKiB = 1024;
inline constexpr std::size_t kMiB = 1024 * kKiB;

// JSON: deeper than any job file ever seen; bounds the parser's work on hostile input.
inline constexpr std::size_t kJsonDepthMax = 64;
// An HTTP body or a job file. The largest real job files are some 200 KiB.
inline constexpr std::size_t kHttpBodyBytesMax = 4 * kMiB;
inline constexpr std::size_t kHttpHeaderBytesMax = 16 * kKiB;

// HCL and HCL-in-JSON. A source is no larger than an HTTP body, since the API takes job files too.
inline constexpr std::size_t kHclBytesMax = kHttpBodyBytesMax;
// Blocks, expressions and templates inside one another: bounds the recursion of parser, evaluator
// and destructors. Real files stay below 20.
inline constexpr std::size_t kHclDepthMax = 128;
// Evaluation inside evaluation, through chains of locals as well.
inline constexpr std::size_t kHclEvaluationDepthMax = 512;
// Blocks written, and blocks that `dynamic` makes of them.
inline constexpr std::size_t kHclBlocksMax = 65536;
// Nodes plus bytes of one value, so that ${a}${a} repeated does not grow without end.
inline constexpr std::size_t kHclValueWeightMax = 8 * kMiB;
// Nodes plus bytes touched while one file is evaluated: about a second at worst.
inline constexpr std::size_t kHclWorkMax = 32 * kMiB;
// Errors reported for one file; beyond it they hide what matters.
inline constexpr std::size_t kDiagnosticsMax = 20;

// Templates of tasks, and of the command line. Largest text, as written and as rendered: configuration files
// are a hundredth of it.
inline constexpr std::size_t kTemplateBytesMax = 8 * kMiB;
// Parts of a template, and of a value, within one another.
inline constexpr std::size_t kTemplateDepthMax = 128;
// The same while it runs, where templates call one another: bounds the stack.
inline constexpr std::size_t kTemplateRunDepthMax = 1024;
// Bytes touched by one rendering, where each step counts as kTemplateStepWork: about a second at worst.
inline constexpr std::size_t kTemplateWorkMax = 64 * kMiB;
inline constexpr std::size_t kTemplateStepWork = 16;

// One event in the log: a body plus what the leader adds to it.
inline constexpr std::size_t kEventBytesMax = 8 * kMiB;
// One AppendEntries: big enough to carry any event, small enough not to hold up a heartbeat.
inline constexpr std::size_t kAppendBytesMax = kEventBytesMax + 64 * kKiB;
// Batches stop growing here; one larger event travels alone.
inline constexpr std::size_t kAppendBatchBytes = 1 * kMiB;
inline constexpr std::size_t kAppendBatchEntries = 4096;
// One RPC frame carries any append or any HTTP-sized body.
inline constexpr std::size_t kFrameBytesMax = 16 * kMiB;
static_assert(kAppendBytesMax <= kFrameBytesMax);
static_assert(kHttpBodyBytesMax <= kEventBytesMax);

// The body of a request to restore a snapshot that a server holds in memory, and can pass on to another
// region in one frame. A larger one is streamed.
inline constexpr std::size_t kSnapshotUploadBytesMax = kFrameBytesMax - 64 * kKiB;
// The number of log entries for which the state remembers the results of requests. A client that lost an
// answer asks again within seconds; a busy cluster writes this many entries in several seconds.
inline constexpr std::uint64_t kRequestKeptEntries = 65536;

// Servers of one Raft configuration, voters and others. A quorum of more only costs latency.
inline constexpr std::size_t kRaftPeersMax = 64;
// Appends in flight to one follower: enough to fill a long link, few enough to queue behind.
inline constexpr std::size_t kRaftInFlightAppendsMax = 128;
inline constexpr std::size_t kRaftInFlightBytesMax = 8 * kMiB;
static_assert(kRaftInFlightBytesMax >= kAppendBatchBytes);
// Entries kept in memory for followers that are a little behind; older ones are read from disk.
inline constexpr std::size_t kRaftTailBytes = 16 * kMiB;
// Appended but not yet committed; beyond it proposals are refused and may be tried again (Errc::busy).
inline constexpr std::size_t kRaftUncommittedBytesMax = 64 * kMiB;
static_assert(kRaftUncommittedBytesMax >= kEventBytesMax);
// One piece of a snapshot on its way to a follower.
inline constexpr std::size_t kSnapshotChunkBytes = 1 * kMiB;
static_assert(kSnapshotChunkBytes <= kAppendBytesMax);
// Linearizable reads waiting for a round of heartbeats.
inline constexpr std::size_t kReadsWaitingMax = 16384;

// Log segments are preallocated to this size; a larger event gets a segment of its own.
inline constexpr std::size_t kSegmentBytes = 8 * kMiB;

// Commands waiting for their commit; beyond it callers are refused and may try again (Errc::busy).
inline constexpr std::size_t kProposalsInFlightMax = 16384;
// Requests in flight on one RPC connection.
inline constexpr std::size_t kRpcInFlightMax = 4096;
// Bytes waiting to be written to one RPC peer; beyond it new requests to and from it are refused.
inline constexpr std::size_t kRpcQueuedBytesMax = 64 * kMiB;
static_assert(kRpcQueuedBytesMax >= 2 * kFrameBytesMax);
// A streamed answer: the bytes that may be in flight before the receiver has to grant more, and the bytes
// that the sender may queue beyond that before the stream is aborted.
inline constexpr std::size_t kStreamWindowBytes = 256 * kKiB;
inline constexpr std::size_t kStreamQueuedBytesMax = 4 * kMiB;

// Ids in one garbage collection event: 7281 UUIDs are 256 KiB, as Nomad splits them.
inline constexpr std::size_t kReapIdsMax = 7281;
// Verified plans that are being written to the log; the others wait in a queue, where a more urgent one can
// overtake them.
inline constexpr std::size_t kPlansInFlightMax = 64;

// Allocations a node asks for in one request: fits a frame with room to spare.
inline constexpr std::size_t kAllocFetchMax = 128;
// Of the texts of jobs that a server keeps for the next node that asks: those of a few thousand groups.
inline constexpr std::size_t kJobPartsKeptBytes = 4 * kMiB;
inline constexpr std::size_t kAllocReportMax = 256;  // allocations that a node reports on in one request

// Versions of a job that can be looked at and gone back to, as many as Nomad keeps.
inline constexpr std::size_t kJobVersionsKept = 6;

// Gossip. A packet of this size is not fragmented by usual networks; sealing it adds up to 80 bytes.
inline constexpr std::size_t kGossipPacketBytesMax = 1300;
// No gossip message is smaller: with less room than this, there is no need to look for one that fits.
inline constexpr std::size_t kGossipMessageBytesMin = 16;
// Servers of all regions together, those that failed or left included.
inline constexpr std::size_t kGossipMembersMax = 16384;
inline constexpr std::size_t kGossipNameBytesMax = 128;
inline constexpr std::size_t kGossipIpBytesMax = 45;
// Names and values of a member's tags; an announcement of the largest must fit one packet.
inline constexpr std::size_t kGossipTagsBytesMax = 768;
inline constexpr std::size_t kGossipTagsMax = 64;
static_assert(kGossipTagsBytesMax + 2 * kGossipTagsMax + kGossipNameBytesMax + kGossipIpBytesMax + 64 <=
              kGossipPacketBytesMax);
// An exchange of member tables: room for all members with tags of ordinary size.
inline constexpr std::size_t kGossipExchangeBytesMax = 8 * kMiB;
static_assert(kGossipExchangeBytesMax <= kFrameBytesMax);
// Updates waiting to be passed on, and intents about members that are not known yet.
inline constexpr std::size_t kGossipBroadcastsMax = 4096;
inline constexpr std::size_t kGossipIntentsMax = 512;
// Indirect probes in progress for other members.
inline constexpr std::size_t kGossipRelaysMax = 1024;

// Variables: Nomad's own bounds. What is larger is a file, not a setting.
inline constexpr std::size_t kVariableBytesMax = 64 * kKiB;
inline constexpr std::size_t kVariablePathBytesMax = 128;

// Text fields: an id longer than this is a mistake, and ids are repeated in every index.
inline constexpr std::size_t kIdBytesMax = 512;
// Instances of one task group: more than any cluster we know runs, few enough to plan in memory.
inline constexpr std::int64_t kGroupCountMax = 100'000;

// Jobs and their records, which every server holds in memory and in its log.
inline constexpr std::int64_t kJobCountMax = 10 * kGroupCountMax;  // all groups together
inline constexpr std::size_t kJobDescriptionMax = 1000;            // in the `ui` block
inline constexpr std::size_t kServiceNameMax = 63;                 // a DNS label
inline constexpr std::size_t kCheckNotesMax = 255;
inline constexpr std::size_t kActionNameMax = 128;
inline constexpr std::size_t kDispatchPayloadBytesMax = 16 * 1024;  // it goes into the log
inline constexpr std::size_t kSubmissionBytesMax = 1'000'000;       // a larger job file is not kept
inline constexpr std::size_t kTagNameMax = 128;                     // as other names in paths
inline constexpr std::size_t kTagDescriptionMax = 1000;
inline constexpr std::size_t kScalingNoteBytesMax = 16 * kKiB;  // twenty are stored for each group
inline constexpr std::size_t kJobFolderFilesMax = 100'000;      // that `fileset` looks at

// Names and descriptions of other objects: they appear in paths, lists and indexes.
inline constexpr std::size_t kNamespaceNameMax = 128;
inline constexpr std::size_t kNamespaceDescriptionMax = 256;
inline constexpr std::size_t kPoolNameMax = 128;
inline constexpr std::size_t kPoolDescriptionMax = 256;
inline constexpr std::size_t kAclNameMax = 128;
inline constexpr std::size_t kAclTextMax = 256;  // descriptions, and tokens' names
inline constexpr std::size_t kLockIdBytesMax = 128;
inline constexpr std::size_t kHostVolumeNameBytesMax = 128;

// Requests to the API: these bound the memory that callers can make a server use.
inline constexpr std::size_t kListedObjectsMax = 65536;  // 64 bytes each in the largest body
inline constexpr std::size_t kExecHandshakeBytesMax = 16 * kKiB;
inline constexpr std::size_t kOpenStreamsMax = 1000;    // logs, events, exec
inline constexpr std::uint64_t kSearchMatchesMax = 20;  // of each kind; then marked as truncated
inline constexpr std::size_t kPastQueriesWaitingMax = 32;
inline constexpr unsigned kPastStatementsMax = 8;       // SQL on past states, at a time
inline constexpr std::size_t kDifferencesMax = 20'000;  // lines of `state diff`; more than anybody reads
inline constexpr std::uint64_t kRebalanceMovesMax = 1000;
inline constexpr std::uint64_t kSimulatedNodesMax = 10'000;
inline constexpr std::size_t kFilterDepthMax = 100;                           // of parentheses and "not"
inline constexpr std::size_t kSqlRowsMax = 10'000, kSqlBytesMax = 16 * kMiB;  // then marked as cut off
// Different list queries that wait for a thread: plain ones, and those with a filter or a search.
inline constexpr std::size_t kReadsQueuedMax = 4096, kCostlyReadsQueuedMax = 1024;
// Leaves a quarter of a client's connection to its other requests, such as reports and identities.
inline constexpr std::size_t kBlockingQueriesMax = kRpcInFlightMax / 4 * 3;

// On a client: these bound what a task or its node puts into memory, the log or the network.
inline constexpr std::size_t kMigratedEntriesMax = 200'000;  // files of a migrated ephemeral disk
inline constexpr int kMigratedDepthMax = 200;
inline constexpr std::size_t kTaskResultBytesMax = 4096;            // it goes into the log with each report
inline constexpr std::size_t kNodeMetaChangesBytesMax = 64 * kKiB;  // sent with each registration
inline constexpr std::size_t kSeccompProfileBytesMax = 1 << 20;
inline constexpr long kArtifactRedirectsMax = 10;
inline constexpr std::size_t kCheckOutputBytesMax = 3 * 1024;  // the rest is cut off
inline constexpr std::size_t kVaultResponseBytesMax = 8 * kMiB;

// An agent's configuration and metrics.
inline constexpr std::int64_t kSchedulersMax = 256;  // each is a thread
inline constexpr std::size_t kRpcKeysMax = 8;        // each is tried for a new connection
inline constexpr std::size_t kKeyringKeysMax = 32;   // each is tried for a gossip packet
inline constexpr std::size_t kSeriesMax = 4096;      // of each kind; an agent has a few hundred itself

}  // namespace core::limits
