// SPDX-License-Identifier: MPL-2.0
// The options of a run, drawn from its seed: the size of the cluster, delays, and which faults occur. The
// ranges are wider than in any real cluster.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/rng.h"
#include "core/base/time.h"

namespace sim {

struct Timings {  // each operation takes a random time from [0, this)
  core::Duration sync{};
  core::Duration apply{};
  core::Duration store{};  // to write the state to the database
  core::Duration schedule{};
};

struct NetworkOptions {
  core::Duration delay{};  // one way, drawn uniformly from [0, this)
  std::uint32_t lost_per_mille = 0;
  std::uint32_t doubled_per_mille = 0;
  std::uint32_t damaged_per_mille = 0;         // a bit of an entry is flipped
  std::uint32_t damaged_pieces_per_mille = 0;  // the same for pieces of snapshots
  std::uint32_t stray_per_mille = 0;           // a message arrives seconds late, perhaps under another leader
};

// Which kinds of faults occur in this run, and how often.
struct FaultOptions {
  core::Duration pause{};   // until the next fault is drawn from [0, this)
  bool power = true;        // power failures at a change on disk
  bool blackouts = false;   // power failures on all servers at once
  bool errors = false;      // a read, write or sync fails
  bool full = false;        // the disk is full for a while
  bool clock = false;       // wall clocks are set to be wrong by up to an hour
  bool partitions = false;  // network partitions
  bool pauses = false;      // a process is suspended for a while
  bool rot = false;         // a bit in a log, snapshot or database flips while the server is down
  bool members = false;     // membership changes and leadership transfers
  bool hunts = false;       // attacks on the leader, and soon after on its successor
  bool stalls = false;      // a follower falls behind while a write to its database stalls
  core::Duration load{};    // a restarted server loads its state for up to this long; 0: before it starts
};

struct Options {
  std::size_t servers = 1;
  std::size_t founders = 1;  // servers that begin the cluster; the others join it
  std::size_t clients = 1;
  std::size_t late_clients = 0;  // those of them that start up to half a minute later
  std::size_t jobs = 1;
  std::size_t residents = 0;     // further services, which are registered once and never changed
  std::int64_t node_cpu = 2000;  // of each client
  core::Duration user_pause{};   // between two writes, drawn uniformly from [0, this)
  bool spread = false;           // the scheduler's algorithm; otherwise it packs
  core::Duration rebalance{};    // the interval at which the leader rebalances; 0: never
  Timings timings;
  NetworkOptions network;
  FaultOptions faults;
  std::size_t segment_bytes = 0;
  std::uint64_t snapshot_every = 0;
  std::uint64_t trailing = 0;
  core::Duration election = std::chrono::milliseconds(300);  // election timeout without network delay
  bool lease_reads = false;
  std::size_t append_bytes = 0;  // size limit for entries in a message; 0: the default
  // The clock of each server is too fast or too slow by at most this. The difference between two servers
  // stays below what Raft's lease allows for.
  std::int64_t drift_per_mille = 0;

  core::Duration election_timeout() const { return election + (servers == 1 ? 0 : 4) * network.delay; }
  core::Duration heartbeat_interval() const { return election_timeout() / 6; }
};

// If `servers` is 0, their number is drawn, too.
Options draw_options(core::Rng& rng, std::size_t servers);
// Adds slow loads to some runs. They are drawn from the seed itself, so that no other draw depends on them.
Options with_slow_loads(Options options, std::uint64_t seed);
std::string to_string(const Options& options);

}  // namespace sim
