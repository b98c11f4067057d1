// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of a Raft step.
//
// Raft does no I/O. Its driver feeds it Inputs, one at a time, and carries out each Output so:
//   1. send `send` at once: nothing in it depends on this step's save;
//   2. hand `save` to the disk. Saves are carried out in the order given; several may be in flight
//      and joined into one sync. When one is durable: send its `then_send`, then feed back Saved;
//   3. `install`, if set, replaces the state machine by that stored snapshot; feed back Applied;
//   4. apply `committed` in index order, feed back Applied;
//   5. carry out `reads` and `store`, in any order and time, and feed back their answers.
// A ticket is a number that the driver chooses. Each ticket is answered by exactly one outcome:
// Appended or Refused for a proposal, ReadReady or Refused for a read, PeerChangeDone for a change
// of peers, TransferDone for a transfer.
#pragma once

#include <variant>

#include "core/raft/messages.h"

namespace core::raft {

// ---- in ----

struct Received {
  ServerId from;  // as the transport authenticated it
  Message message;
};

struct Proposal {
  std::uint16_t type = 0;
  WallTime time;
  RequestId request;
  std::shared_ptr<const Bytes> payload;  // never null
  std::uint64_t ticket = 0;
  std::shared_ptr<std::any> decoded = nullptr;  // see Entry
};
struct Proposed {
  std::vector<Proposal> proposals;
};

// Every save up to this number is durable. (A number, not an EntryId: an entry may be saved, truncated and
// saved again under the same id, and the Saved for the first copy must not count for the second.)
struct Saved {
  std::uint64_t number = 0;
};

// The time that next_deadline() gave has come.
struct Woke {};

// This server did not run for so long before now, so it could not have heard the others.
struct Stalled {
  Duration length{};
};

// Asks which index the state machine must have applied before it may answer a linearizable read. Works on
// any server: a follower asks the leader.
struct ReadAsked {
  std::uint64_t ticket = 0;
};

struct AddPeer {
  Peer peer;  // a voter joins as a non-voter and is promoted once its log has caught up (thesis §4.2.1)
};
struct PromotePeer {
  ServerId id;
};
struct RemovePeer {
  ServerId id;
};
struct UpdateAddress {
  ServerId id;
  std::string address;
};
using PeerChange = std::variant<AddPeer, PromotePeer, RemovePeer, UpdateAddress>;
struct PeerChangeAsked {
  PeerChange change;
  std::uint64_t ticket = 0;
};

struct TransferAsked {
  std::optional<ServerId> target;  // unset: the voter whose log is most up to date
  std::uint64_t ticket = 0;
};

// The state machine has applied all entries up to this index.
struct Applied {
  Index index;
};

// A snapshot that this server took is complete and durable. The log may then drop the entries that the
// previous snapshot covers, except the last `trailing` ones before the new snapshot and those that
// followers still need.
struct SnapshotTaken {
  SnapshotMeta snapshot;
  std::uint64_t trailing = 0;
};

// Answers a ReadLog. Entries are contiguous from `from`, digests verified. After an error the follower is
// sent a snapshot, if there is one that covers what it needs; otherwise the leader tries to read again.
struct LogRead {
  ServerId to;
  Index from;
  Result<std::vector<Entry>> entries;
};

// Answers a ReadSnapshot.
struct SnapshotPiece {
  std::shared_ptr<const Bytes> bytes;  // never null
  std::uint64_t size_bytes = 0;        // of the whole snapshot
};
struct SnapshotRead {
  ServerId to;
  EntryId snapshot;
  std::uint64_t offset = 0;
  Result<SnapshotPiece> piece;
};

// Answers a StoreSnapshot. For the last piece, ok means: complete, checked and durable, so that a
// restart would start from it. An error discards what was stored of this snapshot.
struct SnapshotStored {
  EntryId snapshot;
  std::uint64_t next_offset = 0;
  Status status;
};

// The connection to a peer broke or could not be made.
struct PeerUnreachable {
  ServerId id;
};

// Writes this configuration as the first entry of an empty log; does nothing if the log has entries or a
// leader is known. It is enough to bootstrap one server. Several may be bootstrapped with the same
// configuration, because they then write identical entries.
struct BootstrapAsked {
  Configuration configuration;
};

using Input = std::variant<Received, Proposed, Saved, Woke, ReadAsked, PeerChangeAsked, TransferAsked,
                           Applied, SnapshotTaken, LogRead, SnapshotRead, SnapshotStored, PeerUnreachable,
                           BootstrapAsked, Stalled>;

// ---- out ----

// One batch for the disk, in this order: hard_state, reset_to, truncate_from, append.
struct Save {
  std::uint64_t number = 0;  // 1, 2, 3, ...; 0 when empty
  std::optional<HardState> hard_state;
  std::optional<SnapshotMeta> reset_to;  // forget the whole log: the next entry follows this snapshot
  std::optional<Index> truncate_from;    // forget this entry and all after it
  std::vector<Entry> append;
  std::optional<Index> drop_before;  // entries before this one are no longer needed; may be done late
  // Messages that may be sent only when this save and all before it are durable: votes and
  // acknowledgements. A save that holds nothing else still waits for the saves before it.
  std::vector<Envelope> then_send;

  bool writes() const { return hard_state || reset_to || truncate_from || !append.empty(); }
  bool empty() const { return !writes() && !drop_before && then_send.empty(); }
};

// Reads entries for a follower that needs older ones than memory holds. The answer starts at `from` and has
// at least one entry, however large, then as many as fit, none after `last`.
struct ReadLog {
  ServerId to;
  Index from;
  Index last;
  std::size_t bytes_max = 0;
};
struct ReadSnapshot {
  ServerId to;
  EntryId snapshot;
  std::uint64_t offset = 0;
  std::size_t bytes_max = 0;
};
using DiskRead = std::variant<ReadLog, ReadSnapshot>;

// A piece of a snapshot that a leader sends. A piece at offset 0 discards any other unfinished snapshot.
struct StoreSnapshot {
  SnapshotMeta snapshot;
  std::uint64_t offset = 0;
  std::shared_ptr<const Bytes> bytes;
  bool last = false;
};

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };
std::string_view to_string(Role role);

struct Appended {  // in the leader's log; committed when an entry with exactly this id is in `committed`
  std::uint64_t ticket = 0;
  EntryId id;
};
struct Refused {  // the request had no effect and will have none
  std::uint64_t ticket = 0;
  Error error;
};
struct ReadReady {  // the read may be answered once the state machine has applied `index`
  std::uint64_t ticket = 0;
  Index index;
};
// A new leader's log has all committed entries, but the leader learns which ones are committed only when an
// entry of its own term commits (Raft §8). It should start its duties when such an entry is in `committed`.
struct LeadershipChanged {
  Role role = Role::follower;
  Term term;
  std::optional<ServerId> leader;
};
struct TransferDone {
  std::uint64_t ticket = 0;
  Status status;
};
struct PeerChangeDone {
  std::uint64_t ticket = 0;
  Status status;  // unknown_fate: leadership was lost while the change was on its way
};
struct ConfigurationChanged {  // in force from now on; it may not be committed yet
  Configuration configuration;
  Index index;
};
// This server's log differs from the leader's in an entry that must be identical. The server must stop:
// from now on step() does nothing.
struct Diverged {
  Index index;
};
using Outcome = std::variant<Appended, Refused, ReadReady, LeadershipChanged, TransferDone, PeerChangeDone,
                             ConfigurationChanged, Diverged>;

struct Output {
  std::vector<Envelope> send;
  Save save;
  std::optional<SnapshotMeta> install;
  std::vector<Entry> committed;  // each entry once, in order, starting after Recovered::applied; durable here
  std::vector<Outcome> outcomes;
  std::vector<DiskRead> reads;
  std::optional<StoreSnapshot> store;
};

}  // namespace core::raft
