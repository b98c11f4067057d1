// SPDX-License-Identifier: MPL-2.0
// The limits that users can meet, and those that several parts share, with their reasons.
//
// Comments with three slashes are the tables of docs/reference/limits.md; `tests/lint/limits.py --write`
// updates them.
// "# Title" begins a table. "Subject" or "Subject | text" is a row, and the constants below it fill the {} of
// its text in order. A constant with "Bytes" in its name is shown as a size.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/base/time.h"

namespace core::limits {

using std::int64_t;
using std::size_t;
using std::uint64_t;

inline constexpr size_t kKiB = 1024, kMiB = 1024 * kKiB, kGiB = 1024 * kMiB;
inline constexpr Duration kDay = 24h, kYear = 365 * kDay;

/// # Jobs

/// Job file, body of an HTTP request
inline constexpr size_t kHttpBodyBytesMax = 4 * kMiB;  // the largest real job files are some 200 KiB
/// Job file that is kept with a version | {}, `job_max_source_size`; a larger one runs, and is not kept
inline constexpr size_t kSubmissionBytesMax = 1'000'000;
/// Name or id of a job
inline constexpr size_t kIdBytesMax = 512;  // ids are repeated in every index
/// Instances of one task group; of all groups of a job
inline constexpr int64_t kGroupCountMax = 100'000, kJobCountMax = 10 * kGroupCountMax;  // planned in memory
/// [Text that the allocations of a job repeat](../guides/job-files.md#long-names), such as names and tags,
/// for all instances together
inline constexpr size_t kRepeatedTextBytesMax = 32 * kMiB;
/// One text in a client's report, such as a task event's message | {}; a longer one is cut
inline constexpr size_t kReportedTextBytesMax = 4 * kKiB;
/// Ports in one range (`count` of a `port` block)
inline constexpr std::int64_t kPortRangeMax = 16384;
/// Priority of a job | from {} to {}
inline constexpr int64_t kPriorityMin = 1, kPriorityMax = 100;
/// `cpu` and `memory` of a task | at least {} MHz and {} MB, at most {}
inline constexpr int64_t kCpuMin = 1, kMemoryMbMin = 10;
inline constexpr int64_t kResourceMax = int64_t{1} << 40;  // sums over many allocations do not overflow
/// Ephemeral disk | at least {} MB
inline constexpr int64_t kDiskMbMin = 10;
/// `interval` of `restart`; `delay` and `interval` of `reschedule` | at least {}; {} and {}
inline constexpr Duration kRestartIntervalMin = 5s, kRescheduleDelayMin = 5s, kRescheduleIntervalMin = 15s;
/// Name of a service; of an action; of a version tag | {}; {}; {} bytes
inline constexpr size_t kServiceNameMax = 63, kActionNameMax = 128, kTagNameMax = 128;  // 63: a DNS label
/// Description of a job; of a version tag; notes of a check | {}; {}; {} bytes
inline constexpr size_t kJobDescriptionMax = 1000, kTagDescriptionMax = 1000, kCheckNotesMax = 255;
/// Payload of a dispatched job; prefix of its id
inline constexpr size_t kDispatchPayloadBytesMax = 16 * kKiB, kDispatchPrefixBytesMax = 128;
/// Reason for scaling a group, `Message` and `Meta` together
inline constexpr size_t kScalingNoteBytesMax = 16 * kKiB;
/// Versions kept of a job | {} with the newest stable one, and all that have a tag
inline constexpr size_t kJobVersionsKept = 6;  // as in Nomad
/// Events kept of a task; of a node; of the scaling of a group | the newest {}; {}; {}
inline constexpr size_t kTaskEventsKept = 10, kNodeEventsKept = 10, kScalingEventsKept = 20;
/// Earlier attempts kept of an allocation with unlimited rescheduling | the newest {}
inline constexpr size_t kRescheduleEventsKept = 5;
/// Years in a cron expression | from {:plain} to {:plain}
inline constexpr int kCronYearMin = 1970, kCronYearMax = 2099;
// A point in time plus two durations must fit 64 bits: a deadline that wraps around is always due.
/// Duration in a job or in the configuration | {}; a longer one counts as this
inline constexpr Duration kDurationMax = 100 * kYear;

/// # HCL and templates

/// File in HCL, or in its JSON form
inline constexpr size_t kHclBytesMax = kHttpBodyBytesMax;  // the API takes job files too
// These bound the recursion of parser, evaluator and destructors. Real files stay below 20.
/// Nesting in HCL, where each label of a block after the first is a level; in its evaluation, with locals
inline constexpr size_t kHclDepthMax = 128, kHclEvaluationDepthMax = 512;
/// Blocks of a file, with those that `dynamic` makes
inline constexpr size_t kHclBlocksMax = 65536;
// So that ${a}${a} repeated does not grow without end. The work takes about a second at worst.
/// Elements plus bytes of one value; of all values that the evaluation of a file touches
inline constexpr size_t kHclValueWeightMax = 8 * kMiB, kHclWorkMax = 32 * kMiB;
/// Errors reported for one file
inline constexpr size_t kDiagnosticsMax = 20;  // more hide what matters
/// Files that `fileset` looks at
inline constexpr size_t kJobFolderFilesMax = 100'000;
/// Steps to match a name with a `fileset` pattern | {}, then it does not match
inline constexpr int kGlobStepsMax = 100'000;  // bounds the backtracking of patterns with many stars
/// Width in `format`
inline constexpr size_t kFormatWidthMax = 1024;
// Enough for any sensible pattern, and for the lazily built automaton of one search.
/// Memory of a compiled regular expression in HCL, a template or a constraint
inline constexpr int64_t kRegexBytesMax = kMiB;
/// Template, as written and as rendered
inline constexpr size_t kTemplateBytesMax = 8 * kMiB;  // configuration files are a hundredth of it
/// Nesting in a template or a value; while templates call one another
inline constexpr size_t kTemplateDepthMax = 128, kTemplateRunDepthMax = 1024;  // bounds the stack
/// Nesting of a value that a template prints | {}, then `...`
inline constexpr int kTemplatePrintDepthMax = 200;
/// Work of one rendering | {} bytes touched, where each step counts as {}
inline constexpr size_t kTemplateWorkMax = 64 * kMiB, kTemplateStepWork = 16;  // about a second at worst

/// # Other objects

// Names and descriptions appear in paths, lists and indexes.
/// Name of a namespace; of a node pool; of an ACL policy or role | {}; {}; {} bytes
inline constexpr size_t kNamespaceNameMax = 128, kPoolNameMax = 128, kAclNameMax = 128;
/// Description of a namespace; of a node pool | {}; {} bytes
inline constexpr size_t kNamespaceDescriptionMax = 256, kPoolDescriptionMax = 256;
/// Description of an ACL policy, role or binding rule, name of a token | {} bytes
inline constexpr size_t kAclTextMax = 256;
/// `MaxTokenTTL` of an auth method | from {} to {}
inline constexpr Duration kSignInTtlMin = 1min, kSignInTtlMax = 24h;
/// Response of an identity provider
inline constexpr size_t kProviderBytesMax = kMiB;
/// Time to finish a sign-in with OIDC
inline constexpr Duration kOidcLoginTimeMax = 10min;
/// Time for which an expired ACL token is kept | {}, and until the next token is written
inline constexpr Duration kExpiredTokensKept = 1h;
/// Sign-ins that wait for an identity provider
inline constexpr size_t kSignInsWaitingMax = 64;
/// Name of a host volume
inline constexpr size_t kHostVolumeNameBytesMax = 128;
/// Error text that is kept with a volume; that is taken from a plugin for host volumes
inline constexpr size_t kVolumeErrorBytesMax = kKiB, kVolumePluginErrorBytesMax = 500;
/// Items of a variable, names and values together; its path
inline constexpr size_t kVariableBytesMax = 64 * kKiB, kVariablePathBytesMax = 128;  // as in Nomad
/// Id of a lock
inline constexpr size_t kLockIdBytesMax = 128;
/// TTL and delay of a lock | a TTL of at least {}, each at most {}
inline constexpr Duration kLockTtlMin = 10s, kLockTimeMax = 24h;
/// `-backoff` of `nomad var lock` | at least {}; a shorter one counts as this
inline constexpr Duration kLockBackoffMin = 1s;

/// # Tasks and nodes

/// Arguments, or environment variables, of a task
inline constexpr std::uint32_t kTaskListItemsMax = 65536;
/// Usage that a node keeps | the last {}; less once its database has {}
inline constexpr Duration kUsageKept = 336h;
inline constexpr size_t kUsageBytesMax = 256 * kMiB;
/// Usage of a job | {} instances listed; above {} nodes, only those known to have run it are asked
inline constexpr size_t kUsageInstancesMax = 1000, kUsageNodesMax = 500;
/// Time for nodes to answer about usage | {} for each, {} for all
inline constexpr Duration kUsageAnswerMax = 5s, kUsageRoundMax = 30s;
/// Error text that is kept of a failed prefetch
inline constexpr size_t kPrefetchErrorBytesMax = 400;
/// Result that a task passes on
inline constexpr size_t kTaskResultBytesMax = 4096;  // it goes into the log with each report
/// Output of a check that is kept
inline constexpr size_t kCheckOutputBytesMax = 3 * kKiB;
/// Redirects of an HTTP check
inline constexpr int kCheckRedirectsMax = 10;
/// Redirects of an artifact; its file of checksums
inline constexpr long kArtifactRedirectsMax = 10;
inline constexpr uint64_t kChecksumListBytesMax = kMiB;
/// Ephemeral disk that is migrated | {} files, {} levels
inline constexpr size_t kMigratedEntriesMax = 200'000;
inline constexpr int kMigratedDepthMax = 200;
/// Levels of a task's directories that the client removes
inline constexpr int kRemovedDepthMax = 512;  // each level needs a descriptor
/// Response of Vault; its redirects
inline constexpr size_t kVaultResponseBytesMax = 8 * kMiB;
inline constexpr unsigned kVaultRedirectsMax = 3;
// The default limit of gRPC's own libraries.
/// Response of a CSI plugin
inline constexpr size_t kGrpcMessageBytesMax = 4 * kMiB;
/// Metadata of a node that was changed while its agent runs
inline constexpr size_t kNodeMetaChangesBytesMax = 64 * kKiB;  // sent with each registration
/// Cores of a node
inline constexpr int64_t kNodeCoresMax = 8192;
// Clients publish a /32. More addresses than this on one host are a mistake.
/// Addresses of a node's network on which ports are assigned | the first {}
inline constexpr std::uint32_t kAddressesPerNetworkMax = 64;  // each costs a bitmap

/// # Images and containers

/// Manifest or configuration of an image; its layers
inline constexpr size_t kManifestBytesMax = 4 * kMiB, kImageLayersMax = 256;
/// Levels of directories in a layer
inline constexpr size_t kLayerDepthMax = 200;
/// Resumptions of an interrupted download of a layer
inline constexpr int kLayerResumesMax = 20;
/// Retries of a request that a registry answers with 408, 429 or 5xx | {}; with `Retry-After` {}, of up to {}
/// s each
inline constexpr int kRegistryRetriesMax = 5, kRegistryWaitsMax = 2, kRegistryRetryAfterMax = 30;
/// Credential helper | {} of output, within {}
inline constexpr size_t kCredentialHelperBytesMax = kMiB;
inline constexpr Duration kCredentialHelperTimeMax = 30s;
/// `/etc/passwd` or `/etc/group` of an image
inline constexpr size_t kImageUserFileBytesMax = 16 * kMiB;
/// Seccomp profile in `security_opt`
inline constexpr size_t kSeccompProfileBytesMax = kMiB;
/// Default limit of open files of a container without an engine | {}; at most the agent's hard limit if the
/// agent lacks `CAP_SYS_RESOURCE`
inline constexpr uint64_t kContainerOpenFilesMax = 1 << 20;  // as under Docker
/// Response of a container engine
inline constexpr size_t kEngineResponseBytesMax = 64 * kMiB;
/// `creation_grace` of dangling containers | at least {}
inline constexpr Duration kDanglingGraceMin = 1min;

/// # Job logs

/// Nodes that are asked for the logs of a job | {}, and the answer says so
inline constexpr size_t kLogNodesMax = 1000;
/// Removed allocations whose logs a node keeps | {}; one request reads the newest {}
inline constexpr size_t kKeptLogsMax = 10'000, kKeptLogsReadMax = 1000;
/// Lines before or after a match of `grep`
inline constexpr uint64_t kLogContextLinesMax = 1000;
/// Line of a log | {}; a longer one is split
inline constexpr size_t kLogLineBytesMax = 16 * kKiB;
/// End of a log in which its last lines are searched | {} for each line, at least {}, at most {}
inline constexpr uint64_t kLogTailLineBytes = kKiB, kLogTailBytesMin = 16 * kKiB, kLogTailBytesMax = 4 * kMiB;
/// Compiled pattern of `grep` | {} instructions
inline constexpr size_t kLogGrepSizeMax = 2000;  // the steps for each byte, on a thread that others share

/// # Alerts and health

/// Silence | {}; {} for each of its name, namespace and comment
inline constexpr Duration kSilenceMax = kYear;
inline constexpr size_t kSilenceTextBytesMax = 512;
/// Alerts in one message | {}, of which {} have their details; the others follow in the next message
inline constexpr size_t kAlertsPerMessageMax = 500, kAlertTextsPerMessageMax = 20;
/// Messages that wait for delivery | {}; further alerts wait until there is room
inline constexpr size_t kAlertOutboxMax = 50;
/// Message in the format `slack`; `ntfy`; one cause in it | {}; {}, further alerts follow in the next; {}
inline constexpr size_t kAlertChatBytesMax = 2000, kAlertNtfyBytesMax = 3800, kAlertCauseBytesMax = 600;
/// Alertmanager | gets each alert again every {}, and ends it {} after the last time
inline constexpr Duration kAlertmanagerRepeat = 30s, kAlertmanagerMemory = 5min;
/// Time without a leader before it is an alert | `hold`, but at least {}
inline constexpr Duration kAlertLeaderlessMin = 10s;  // an election takes less
/// Time without the problem before an alert resolves | `hold`, but at most {}
inline constexpr Duration kAlertRecoveryMax = 30s;
/// Time for a webhook to answer
inline constexpr Duration kWebhookTimeMax = 10s;
/// Causes in the health of a job; its reason | {}; {}; the rest is left out
inline constexpr size_t kHealthCausesMax = 5, kHealthReasonBytesMax = 500;
/// Open items in an answer of `job settle` or `cluster settle` | {}; the rest is left out
inline constexpr size_t kOpenItemsMax = 50;
/// Unfinished children that count for the health of a job | the oldest {}
inline constexpr size_t kHealthChildrenMax = 20;

/// # Tickets, certificates and backups

/// Lifetime of a ticket
inline constexpr Duration kTicketLifeMax = 10 * kYear;
/// Time for which an expired ticket is kept, so that a refusal names the cause
inline constexpr Duration kExpiredTicketsKept = 7 * kDay;
/// Addresses of servers in a ticket
inline constexpr size_t kTicketServersMax = 3;
/// Name of a machine that joins
inline constexpr size_t kMemberNameBytesMax = 128;
/// Requests for tickets and certificates that wait at the leader
inline constexpr size_t kEnrollmentsWaitingMax = 10'000;
/// `-days` of `nomad tls`
inline constexpr int64_t kCertificateDaysMax = 365'000;
// RFC 7518, section 3.3.
/// Size of an RSA key that signs tokens of other systems | at least {} bits
inline constexpr int kRsaBitsMin = 2048;
/// Interval of backups, `snapshot_schedule.every` | from {} to {}
inline constexpr Duration kBackupIntervalMin = 1s, kBackupIntervalMax = 366 * kDay;
/// Backups that are kept, `snapshot_schedule.keep`
inline constexpr int kBackupsKeptMax = 900;
// It is passed on in one RPC frame.
/// Snapshot to be restored | no limit; {} through a server of another region
inline constexpr size_t kSnapshotUploadBytesMax = 16 * kMiB - 64 * kKiB;

/// # HTTP API

/// Headers of an HTTP request
inline constexpr size_t kHttpHeaderBytesMax = 16 * kKiB;
/// Nesting in JSON; in an object that is stored
inline constexpr size_t kJsonDepthMax = 64;  // deeper than any job file; bounds the parser's work
inline constexpr size_t kEventDepthMax = kJsonDepthMax - 8;  // leaves room for the objects around an event
/// Objects in the lists of a request body that is no job
inline constexpr size_t kListedObjectsMax = 65536;  // 64 bytes each in the largest body
/// HTTP connections from one address | {}, `limits.http_max_conns_per_client`
inline constexpr int kHttpConnectionsPerClient = 100;
/// Time for one HTTP request to arrive | {}, `limits.http_request_timeout`
inline constexpr Duration kHttpRequestTimeout = 60s;
/// `wait` of a blocking query | {}; a longer one counts as this
inline constexpr Duration kBlockingWaitMax = 5min;
/// Open streams of one agent: logs, files, events, `alloc exec`
inline constexpr size_t kOpenStreamsMax = 1000;
/// Event streams that read from the history at a time | {}; others begin with the events in memory
inline constexpr size_t kEventStreamsCatchingUpMax = 2;  // the history keeps two earlier states
// The handshake comes before any token. A task's identity has about 1 KiB.
/// Message of a WebSocket; the first with `ws_handshake` | {}; {}, within {}
inline constexpr size_t kWebSocketMessageBytesMax = kMiB, kExecHandshakeBytesMax = 16 * kKiB;
inline constexpr Duration kExecHandshakeTimeMax = 10s;
/// Matches of a search by prefix, of each kind | {}, then it is marked as truncated
inline constexpr uint64_t kSearchMatchesMax = 20;
/// Groups of an evaluation whose failed placements the API of Nomad 0.1 shows
inline constexpr size_t kFailedPlacementsMax = 15;
/// Headers of a response from another HTTP server; its body, unless another row names a limit
inline constexpr size_t kResponseHeaderBytesMax = 256 * kKiB, kResponseBodyBytesMax = 64 * kMiB;
/// Response that a command reads; object that `nomad import` copies
inline constexpr size_t kCliResponseBytesMax = 512 * kMiB, kImportedObjectBytesMax = 256 * kMiB;

/// # Costly requests

// The evaluator's own limit of work is reached in about a second; these also hold inside a function.
/// Parsing a job file through the API | {} of processor time, {}; {} at a time, {} more wait
inline constexpr Duration kParseTimeMax = 5s;
inline constexpr size_t kParseBytesMax = 512 * kMiB, kParsesRunningMax = 4, kParsesWaitingMax = 60;
// The loop repeats the work in several steps, each of which must be well below Raft's election timeout. An
// ordinary job of 4 MiB takes a fifth of this time.
/// Validating a job (register, plan, validate) | {} of processor time, {}; {} at a time, {} more wait
inline constexpr Duration kValidationTimeMax = 1s;
inline constexpr size_t kValidationBytesMax = 256 * kMiB, kValidationsRunningMax = 4;
inline constexpr size_t kValidationsWaitingMax = 252;
/// Parsing an ACL policy | {} of processor time, {kValidationBytesMax}
inline constexpr Duration kPolicyParseTimeMax = 250ms;
// Placing 100,000 instances on 10,000 nodes takes about a second. A simulation may schedule every job.
/// `job plan` | {} of processor time, {}; {} at a time, {} more wait
inline constexpr Duration kPlanTimeMax = 10s;
inline constexpr size_t kDryRunBytesMax = kGiB, kPlansRunningMax = 4, kPlansWaitingMax = 252;
/// Simulation or proposal for rebalancing | {} of processor time, {kDryRunBytesMax}; {} at a time, {} more
/// wait
inline constexpr Duration kSimulationTimeMax = 30s;
inline constexpr size_t kSimulationsRunningMax = 2, kSimulationsWaitingMax = 14;
/// Moves of one rebalancing; nodes that a simulation adds
inline constexpr uint64_t kRebalanceMovesMax = 1000, kSimulatedNodesMax = 10'000;
/// Rounds in which a simulation places jobs
inline constexpr int kSimulationRoundsMax = 20;  // more than a few only happen if jobs preempt each other
/// Unplaced groups for which a plan or a simulation searches remedies
inline constexpr size_t kRemediedGroupsMax = 50;  // each takes several passes over all nodes
/// Differences between the versions of a job | {} of processor time, {}
inline constexpr Duration kDiffTimeMax = 10s;
inline constexpr size_t kDiffBytesMax = kGiB;
// The interpreter's own limit of work is reached in about a second; these also hold inside a function.
/// One rendering of a template | {} of processor time, {}; {} tasks at a time
inline constexpr Duration kRenderTimeMax = 5s;
inline constexpr size_t kRenderBytesMax = 512 * kMiB;
inline constexpr unsigned kRenderThreads = 8;  // so that a slow template holds up no other task
// While a statement runs, the database's write-ahead log grows and the agent cannot stop. The memory holds
// sixteen values of the largest size; large sorts go to temporary files.
/// SQL statement | `-timeout` of up to {}, {}; {} at a time, {} more wait; {} on past states
inline constexpr Duration kSqlTimeMax = 30s;
inline constexpr size_t kSqlMemoryBytesMax = 256 * kMiB, kSqlRunningMax = 4, kSqlWaitingMax = 28;
inline constexpr unsigned kPastStatementsMax = 8;
// The parent holds a whole result in memory. Twice the largest answer to an SQL statement or a plan.
/// Result of any of these; a temporary file of it
inline constexpr size_t kIsolatedResultBytesMax = 128 * kMiB;
inline constexpr uint64_t kIsolatedFileBytesMax = 2 * kGiB;
/// Answer to an SQL statement | {} rows and {}, then it is marked as cut off
inline constexpr size_t kSqlRowsMax = 10'000, kSqlBytesMax = 16 * kMiB;
/// Columns of an SQL statement; pattern of `LIKE` or `GLOB`
inline constexpr int kSqlColumnsMax = 200, kSqlPatternBytesMax = 1000;
/// Questions about the past | {} each; {} wait at a server
inline constexpr Duration kPastQueryTimeMax = 1min;
inline constexpr size_t kPastQueriesWaitingMax = 32;
/// Changes on one page of the history; links in a chain of causes
inline constexpr size_t kChangesPerPageMax = 10'000, kCauseLinksMax = 32;
/// Message in the history | {}; the rest is left out
inline constexpr size_t kHistoryMessageBytesMax = 400;  // those of drivers may be pages long
/// Lines of `nomad state diff` | about {}, then it is marked as cut off
inline constexpr size_t kDifferencesMax = 20'000;
/// Filter | {} levels of nesting; about a second of work for each page, plus about 400 comparisons for each
/// object; 1,000 regular expressions
inline constexpr size_t kFilterDepthMax = 100;
/// Different list queries that wait for a thread | {}, and {} with a filter or a search
inline constexpr size_t kReadsQueuedMax = 4096, kCostlyReadsQueuedMax = 1024;

/// # Cluster

/// Servers of a region, voters and others
inline constexpr size_t kRaftPeersMax = 64;  // a quorum of more only costs latency
/// Servers of all regions, with those that failed or left; name of a server
inline constexpr size_t kGossipMembersMax = 16384, kGossipNameBytesMax = 128;
/// Gossip tags of a server, such as its region and datacenter | {}, with {} together
inline constexpr size_t kGossipTagsMax = 64, kGossipTagsBytesMax = 768;
/// Snapshots that a server keeps
inline constexpr size_t kSnapshotsKept = 2;  // a second one, in case the newest turns out to be damaged
/// Free disk space below which the history is dropped to make room
inline constexpr uint64_t kHistoryFreeBytesMin = 512 * kMiB;
/// Times of log indexes that the state keeps | the last {}
inline constexpr Duration kTimeTableKept = 72h;
/// Interval of garbage collection on servers | at least {}; a shorter one counts as this
inline constexpr Duration kGcIntervalMin = 1s;
/// A new leader's wait for silent nodes while others keep returning
inline constexpr Duration kNodesReturnMax = 5min;
/// One write to the log
inline constexpr size_t kEventBytesMax = 8 * kMiB;  // a body plus what the leader adds to it
// The heartbeat of a node that is not ready is a write, and other writes must not keep the node down.
/// Writes that wait for their commit | {}, and {} more for the statuses of nodes; {}
inline constexpr size_t kProposalsInFlightMax = 16384, kNodeStatusReserve = 4096;
inline constexpr size_t kRaftUncommittedBytesMax = 64 * kMiB;
/// Consistent reads that wait for a round of heartbeats
inline constexpr size_t kReadsWaitingMax = 16384;
/// RPC connections from one address | {}, `limits.rpc_max_conns_per_client`
inline constexpr int kRpcConnectionsPerClient = 100;
/// Requests in flight on one RPC connection | {}, of which a client reserves {} for heartbeats and
/// registrations
inline constexpr size_t kRpcInFlightMax = 4096, kRpcReservedInFlight = 16;
/// Bytes that wait to be sent on one RPC connection | {}, then new requests are refused
inline constexpr size_t kRpcQueuedBytesMax = 64 * kMiB;
// Leaves a quarter of a client's connection to its other requests, such as reports and identities.
/// Blocking queries of one client agent (templates, DNS, its HTTP API) | {}; further template items are read
/// every 15 s
inline constexpr size_t kBlockingQueriesMax = kRpcInFlightMax / 4 * 3;
// Each is a call on two connections, which must keep room for their other calls.
/// Requests that a server passes on to nodes at a time (logs, files, `alloc exec`)
inline constexpr size_t kTunnelsMax = kRpcInFlightMax / 4;
/// TLS handshakes that wait at the HTTP port, and at the RPC port | {}, then connections are closed
inline constexpr size_t kTlsHandshakesMax = 4096;
/// `num_schedulers`
inline constexpr int64_t kSchedulersMax = 256;  // each is a thread
/// RPC keys; gossip keys; changes of gossip keys that wait
inline constexpr size_t kRpcKeysMax = 8, kKeyringKeysMax = 32, kKeyringChangesMax = 64;  // each key is tried
/// Operations on gossip keys at a time; tokens that wait to be signed; operations on root keys that wait
inline constexpr size_t kKeyringOperationsMax = 64, kSigningsWaitingMax = 4096, kRootKeyJobsWaitingMax = 64;
/// Path of a Unix socket
inline constexpr size_t kUnixSocketPathBytesMax = 107;  // the kernel's; libuv would truncate a longer one
/// Addresses taken from one source of discovery
inline constexpr size_t kDiscoveredAddressesMax = 128;  // more than any region has servers
/// Datacenters of Consul that a server searches for servers; that a client searches
inline constexpr size_t kServerDatacentersMax = 25, kClientDatacentersMax = 9;
/// Name of an `atlas` infrastructure
inline constexpr size_t kInfrastructureBytesMax = 128;

/// # DNS, metrics and the audit log

/// Services that the DNS server of an agent watches
inline constexpr size_t kDnsServicesMax = 1024;  // each is a blocking query
/// DNS over TCP | {} connections, {} for a query
inline constexpr size_t kDnsConnectionsMax = 64, kDnsQueryBytesMax = 4096;
/// DNS response over UDP | {}, then it is marked as truncated
inline constexpr size_t kDnsDatagramBytesMax = 4096;
/// DNS queries that are being forwarded
inline constexpr size_t kDnsForwardsMax = 512;
/// Metric series of each kind
inline constexpr size_t kSeriesMax = 4096;  // an agent has a few hundred itself
// Each group needs six series, and the registry must keep room for other metrics.
/// Jobs that have gauges of their own | {}; for gauges of health, those that need attention come first
inline constexpr size_t kJobsWithGaugesMax = 500;
/// `collection_interval` | at least {}; a shorter one counts as this
inline constexpr Duration kCollectionIntervalMin = 100ms;  // zero would keep the loop busy
/// Samples that wait for a sink of metrics; lines that wait for statsite | {}; {}; further ones are dropped
inline constexpr size_t kUnsentSamplesMax = 16384, kStatsiteQueuedBytesMax = kMiB;
/// Lines of the audit log that wait for the disk | {}, then lines are lost and counted
inline constexpr size_t kAuditQueuedBytesMax = 8 * kMiB;  // some 40,000 requests

/// # Internal
// Sizes of batches, buffers and protocols, which users do not meet. They are not in docs/reference/limits.md.

// One AppendEntries: big enough to carry any event, small enough not to hold up a heartbeat.
inline constexpr size_t kAppendBytesMax = kEventBytesMax + 64 * kKiB;
// Batches stop growing here; one larger event travels alone.
inline constexpr size_t kAppendBatchBytes = 1 * kMiB, kAppendBatchEntries = 4096;
// One RPC frame carries any append or any HTTP-sized body.
inline constexpr size_t kFrameBytesMax = 16 * kMiB;
static_assert(kAppendBytesMax <= kFrameBytesMax);
static_assert(kHttpBodyBytesMax <= kEventBytesMax);
static_assert(kSnapshotUploadBytesMax + 64 * kKiB <= kFrameBytesMax);
static_assert(kRaftUncommittedBytesMax >= kEventBytesMax);
static_assert(kRpcQueuedBytesMax >= 2 * kFrameBytesMax);
// The number of log entries for which the state remembers the results of requests. A client that lost an
// answer asks again within seconds; a busy cluster writes this many entries in several seconds.
inline constexpr uint64_t kRequestKeptEntries = 65536;
// Appends in flight to one follower: enough to fill a long link, few enough to queue behind.
inline constexpr size_t kRaftInFlightAppendsMax = 128, kRaftInFlightBytesMax = 8 * kMiB;
static_assert(kRaftInFlightBytesMax >= kAppendBatchBytes);
// Entries kept in memory for followers that are a little behind; older ones are read from disk.
inline constexpr size_t kRaftTailBytes = 16 * kMiB;
// One piece of a snapshot on its way to a follower.
inline constexpr size_t kSnapshotChunkBytes = 1 * kMiB;
static_assert(kSnapshotChunkBytes <= kAppendBytesMax);
// Log segments are preallocated to this size; a larger event gets a segment of its own.
inline constexpr size_t kSegmentBytes = 8 * kMiB;
// A streamed answer: the bytes that may be in flight before the receiver has to grant more, and the bytes
// that the sender may queue beyond that before the stream is aborted.
inline constexpr size_t kStreamWindowBytes = 256 * kKiB, kStreamQueuedBytesMax = 4 * kMiB;

// Ids in one garbage collection event: 7281 UUIDs are 256 KiB, as Nomad splits them.
inline constexpr size_t kReapIdsMax = 7281;
// Verified plans that are being written to the log; the others wait in a queue, where a more urgent one can
// overtake them.
inline constexpr size_t kPlansInFlightMax = 64;
// Allocations that a node asks for, and reports on, in one request: they fit a frame with room to spare.
inline constexpr size_t kAllocFetchMax = 128, kAllocReportMax = 256;
// The texts of jobs that a server keeps for the next node that asks: those of a few thousand groups.
inline constexpr size_t kJobPartsKeptBytes = 4 * kMiB;

// Gossip. A packet of this size is not fragmented by usual networks; sealing it adds up to 80 bytes.
inline constexpr size_t kGossipPacketBytesMax = 1300;
// No gossip message is smaller: with less room than this, there is no need to look for one that fits.
inline constexpr size_t kGossipMessageBytesMin = 16;
// An IPv6 address as text. The announcement of the largest member must fit one packet.
inline constexpr size_t kGossipIpBytesMax = 45;
static_assert(kGossipTagsBytesMax + 2 * kGossipTagsMax + kGossipNameBytesMax + kGossipIpBytesMax + 64 <=
              kGossipPacketBytesMax);
// An exchange of member tables: room for all members with tags of ordinary size.
inline constexpr size_t kGossipExchangeBytesMax = 8 * kMiB;
static_assert(kGossipExchangeBytesMax <= kFrameBytesMax);
// Updates waiting to be passed on, and intents about members that are not known yet.
inline constexpr size_t kGossipBroadcastsMax = 4096, kGossipIntentsMax = 512;
// Indirect probes in progress for other members.
inline constexpr size_t kGossipRelaysMax = 1024;

}  // namespace core::limits
