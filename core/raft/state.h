// SPDX-License-Identifier: MPL-2.0
// The private state of a Raft server, and the functions that the .cpp files of this folder share.
//
// A field belongs to the file named beside it; others read it, or call that file's functions. `now` is the
// time of the current step. Functions only add to the step's Output and do not read it, except for `save`:
// a message that promises something durable has to wait for what this step writes.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/raft/log_tail.h"
#include "core/raft/progress.h"
#include "core/raft/raft.h"

namespace core::raft {

struct ConfigurationAt {
  Index index;
  Configuration value;
};

// A read that waits until a round of heartbeats has proved that we still lead.
struct WaitingRead {
  std::uint64_t ticket = 0;
  std::optional<ServerId> asker;  // a follower; unset: our own driver
  Index index;
  std::uint64_t round = 0;
};

// A read that we, a follower, asked the leader about.
struct ForwardedRead {
  std::uint64_t ticket = 0;
  Instant deadline;
};

struct Transfer {
  ServerId target;
  std::uint64_t ticket = 0;
  Instant deadline;
  bool told = false;  // TimeoutNow was sent
};

struct PendingChange {
  Index index;  // of the configuration entry
  std::uint64_t ticket = 0;
  std::optional<ServerId> promote_next;  // a voter-to-be that joined as a non-voter
};

// A non-voter that is to become a voter. The leader replicates to it in rounds, each up to where the log
// ended when the round began, until one round takes less than an election timeout (Raft thesis §4.2.1).
struct CatchUp {
  std::uint64_t ticket = 0;
  Index goal;
  Instant round_started;
  Instant deadline;
  bool caught_up = false;
};

// What only a leader has; dropped when it steps down.
struct Leadership {
  std::map<ServerId, Progress> peers;  // replication.cpp: all others of the configuration
  Index noop;                          // our term's first entry
  std::size_t uncommitted_bytes = 0;
  std::optional<Instant> news_due;  // when followers with all entries are told the newest commit

  Instant next_heartbeat;             // read_index.cpp, from here on
  std::uint64_t round = 0;            // newest round of heartbeats sent
  std::uint64_t confirmed_round = 0;  // newest round that a majority answered
  std::deque<Instant> round_starts;   // of the rounds after confirmed_round
  std::optional<Instant> lease_until;
  std::deque<WaitingRead> reads;  // ordered by round

  std::optional<Transfer> transfer;  // transfer.cpp
  // Set when a TimeoutNow is sent: the network may deliver it at any later time in this term, and its
  // receiver can then win an election before our lease ends.
  bool lease_void = false;

  std::optional<PendingChange> change;  // membership.cpp
  std::map<ServerId, CatchUp> catching_up;
};

// A snapshot that a leader is sending us; the state machine keeps serving its old state.
struct Incoming {
  ServerId from;
  SnapshotMeta snapshot;
  std::uint64_t size_bytes = 0;
  std::uint64_t next_offset = 0;
  bool storing = false;  // a StoreSnapshot is out
};

struct SaveNumbers {
  std::uint64_t given = 0;
  std::uint64_t durable = 0;
  std::uint64_t hard_state = 0;  // of the save that holds the present term and vote
};

struct State {
  State(Config, Recovered, Rng, Logger);

  Config config;
  Rng rng;
  Logger logger;
  Instant now;
  bool started = false;   // the first step has been taken
  bool diverged = false;  // no further part in anything

  HardState hard;
  SaveNumbers saves;
  // The last one is in force. If its entry is truncated, the one before it is in force again. The first one
  // is committed, or is what the log began with.
  std::vector<ConfigurationAt> configurations;
  bool configuration_changed = false;  // in this step
  LogTail log;
  SnapshotMeta snapshot;  // the newest that may be sent to others
  Index commit;
  Index handed;   // given to the driver in `committed`
  Index applied;  // by the state machine, as the driver says

  Role role = Role::follower;  // election.cpp
  std::optional<ServerId> leader;
  std::optional<Instant> heard_at;  // from a leader of this term
  Duration stalled{};               // of the time since then
  Index matched;                    // follower.cpp: our log is the leader's up to here
  std::optional<Instant> election_deadline;
  std::set<ServerId> votes;  // granted in the current election or pre-vote
  int quick_tries = 0;       // short attempts left after the leader's connection broke or after a bootstrap

  std::optional<Leadership> lead;          // set if and only if role is leader
  std::deque<ForwardedRead> forwarded;     // read_index.cpp
  std::optional<Incoming> incoming;        // snapshot.cpp
  std::optional<SnapshotMeta> to_install;  // the log was reset to it, but that save is not durable yet

  const Configuration& configuration() const { return configurations.back().value; }
  bool is_voter() const { return configuration().is_voter(config.self); }
  bool is_alone() const { return is_voter() && configuration().voters() == 1; }
  // True for a voter of any configuration that may be in force. A server that an uncommitted entry removes
  // may be the only one that has this entry; then no other server can be elected (Raft thesis §4.2.2).
  bool may_stand() const;
  bool hard_state_durable() const { return saves.hard_state <= saves.durable; }
};

// raft.cpp
void set_hard_state(State&, HardState, Output&);
// Sends once this step's save, the present term and vote, and the log up to `upto` are durable.
void send_durably(State&, const ServerId& to, Message, Index upto, Output&);
void use_configuration(State&, Index, Configuration);
void cut_configurations(State&, Index from);
void set_commit(State&, Index, Output&);
void diverge(State&, Index, Output&);

// election.cpp
void arm_election(State&);
void arm_first_election(State&);
// For a server that was just bootstrapped: the cluster has no leader yet.
void arm_founding_election(State&);
// Starts or stops the election timer after a change of the configurations.
void rearm_election(State&);
void on_election_deadline(State&, Output&);
void start_election(State&, bool handed_over, Output&);
void count_own_vote(State&, Output&);
void become_follower(State&, Term, std::optional<ServerId> leader, Output&);
// Accepts the sender of a leader's message as the leader of this term. False if another server is that.
[[nodiscard]] bool hear_leader(State&, const ServerId& from, Output&);
bool leader_is_alive(const State&);
void on_input(State&, const Stalled&, Output&);
void on_unreachable(State&, const ServerId&, Output&);
void on_message(State&, const ServerId& from, const PreVoteRequest&, Output&);
void on_message(State&, const ServerId& from, const PreVoteReply&, Output&);
void on_message(State&, const ServerId& from, const VoteRequest&, Output&);
void on_message(State&, const ServerId& from, const VoteReply&, Output&);

// follower.cpp
void on_message(State&, const ServerId& from, const AppendRequest&, Output&);
void on_message(State&, const ServerId& from, const Heartbeat&, Output&);

// replication.cpp
EntryId append(State&, EntryKind, Proposal, Output&);
void on_input(State&, const Proposed&, Output&);
void on_input(State&, const LogRead&, Output&);
void replicate(State&, Output&);
void advance_commit(State&, Output&);
void on_acknowledged(State&, const ServerId& from, Index match, Output&);
void on_message(State&, const ServerId& from, const AppendReply&, Output&);
void on_message(State&, const ServerId& from, const AppendRefusal&, Output&);

// read_index.cpp
void beat(State&, Output&);
void on_heartbeat_deadline(State&, Output&);
void confirm_rounds(State&, Output&);
void drop_reads(State&, Output&);
void refuse_forwarded(State&, Output&);
void expire_forwarded(State&, Output&);
void on_input(State&, const ReadAsked&, Output&);
void on_message(State&, const ServerId& from, const HeartbeatReply&, Output&);
void on_message(State&, const ServerId& from, const ReadRequest&, Output&);
void on_message(State&, const ServerId& from, const ReadReply&, Output&);

// snapshot.cpp
void start_transfer(State&, const ServerId& to, Progress&, Output&);
void offer_again(State&, const ServerId& to, Progress&, Output&);
void finish_install(State&, Output&);
void on_input(State&, const SnapshotTaken&, Output&);
void on_input(State&, const SnapshotRead&, Output&);
void on_input(State&, const SnapshotStored&, Output&);
void on_message(State&, const ServerId& from, const InstallRequest&, Output&);
void on_message(State&, const ServerId& from, const InstallReply&, Output&);

// membership.cpp
void on_input(State&, const PeerChangeAsked&, Output&);
void on_input(State&, const BootstrapAsked&, Output&);
void on_configuration_committed(State&, Output&);
void check_catch_up(State&, const ServerId&, Output&);
void drive_catch_ups(State&, Output&);
void drop_changes(State&, Output&);

// transfer.cpp
void on_input(State&, const TransferAsked&, Output&);
void drive_transfer(State&, Output&);
void end_transfer(State&, Status, Output&);
std::optional<ServerId> best_successor(const State&);
void on_message(State&, const ServerId& from, const TimeoutNow&, Output&);

}  // namespace core::raft
