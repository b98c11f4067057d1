// SPDX-License-Identifier: MPL-2.0
// A client's machine: its disk, its processes and its network. It outlives its agents.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/client/csi/mount_steps.h"
#include "core/client/lease/watchdog.h"
#include "core/features/network/client/names/names.h"
#include "core/features/volumes/client/backups/io.h"
#include "core/features/volumes/client/reconcile.h"
#include "core/features/volumes/client/standby/primary.h"
#include "tests/sim/client/agent_life.h"
#include "tests/sim/client/processes.h"
#include "tests/sim/fleet/certificates.h"
#include "tests/sim/fleet/services.h"
#include "tests/sim/fleet/writes.h"
#include "tests/support/volume_disk.h"
#include "tests/support/volume_pool.h"

namespace sim::fleet {

class Agent;
struct Fleet;

struct Machine {
  Machine(Fleet& in, std::string called, core::model::Node as);
  Machine(Fleet& in, std::size_t number);
  ~Machine();
  // Another machine with a copy of this one's disk, switched off.
  std::unique_ptr<Machine> clone() const;
  // This machine after `cluster reset`, switched off: another node, with all that is beside the host volumes.
  std::unique_ptr<Machine> after_reset(std::size_t number) const;

  // Switches the machine on if need be, and starts an agent unless one runs.
  void start();
  void kill_agent();
  void switch_off();
  // The server that runs on this machine; null if there is none.
  Node* server() const;
  // Whether its agent would answer another machine now.
  bool answers() const;

  // Starts the process of a task, and fails the run if that breaks an invariant.
  void launch(const core::client::StartTask& order);
  // Gives the supervisor of the allocation's process an input; nothing happens if there is no process.
  void keep_lease(const core::AllocId& alloc, const core::client::LeaseWatchdog::Input& input);
  // The allocations that have a process.
  std::vector<core::model::AllocPtr> running() const;
  bool runs(Service service) const;
  bool runs_on(const std::string& volume_id) const;
  // Where the allocation's task writes; null if it has no storage here, or has host volumes
  // (volumes/ledger.h).
  Store* store_of(const core::model::Allocation& alloc);
  // Each running task adds one write to its storage.
  void write();
  // Puts `data` in the place of the allocation's, and fails the run if that destroys writes.
  void replace_data(const core::AllocId& alloc, std::optional<Store> data);

  Fleet& fleet;
  const std::string name;  // of the machine; its node's name may change
  core::model::Node node;
  Certificate certificate;
  core::client::Restored disk;
  // The directories of allocations. A directory has no data while its successor has taken that over.
  std::map<core::AllocId, std::optional<Store>> directories;
  std::vector<Store> set_aside;  // by a restore, for newer data
  test::MemoryVolumeDisk volumes;
  bool has_lost_disk = false;                                           // that one
  std::map<core::AllocId, std::map<std::string, std::string>> mounted;  // the ids of host volumes, by name
  core::client::volumes::Names closed;                                  // to the clients of their tasks
  test::MemoryPool pool{volumes};
  test::MemorySnapshots snapshots{volumes, pool};
  core::client::standby::LeasedVolumes leased_volumes;  // as Primary and Replica have saved them
  std::vector<core::model::StandbyOrder> standby_orders;
  struct Workplace {
    core::client::backups::Workplace::State state = {};
    Store data = {};
  };
  std::map<std::string, Workplace> workplaces;  // of restores, by run
  std::int64_t remembered_disk_mb = 0;
  std::map<core::AllocId, core::client::csi::MountRecord> mount_records;
  std::set<core::AllocId> mounts;
  core::client::names::Saved saved_names;
  std::map<core::AllocId, core::model::Ipv4> group_addresses;  // in the cluster network
  std::uint64_t leases_given = 0;
  client::Processes processes;
  std::map<core::AllocId, core::client::StartTask> launched;    // the last start of each
  std::map<core::AllocId, core::client::LeaseWatchdog> leases;  // of those
  using Runs = std::set<std::pair<core::AllocId, std::uint64_t>>;
  Runs lost_runs, lapsed_runs;  // ended by a power failure, and by their lease
  std::uint64_t boots = 0;
  std::uint64_t agents = 0;      // that have started
  bool rebooted = false;         // since an agent has last registered
  std::unique_ptr<Agent> agent;  // null while none runs
  struct Beat {
    core::Instant sent = core::Instant::min(), answered = {};
    core::Duration ttl = {};
  } last_beat;

  // Set for a clone.
  struct Origin {
    core::Instant cloned_at;
    bool was_silent = false;  // when a server called the node's holder
  };
  std::optional<Origin> origin;

  bool cut_off = false;            // from everything
  std::set<std::string> cut_from;  // names of servers
  bool shuns_standbys = false;     // they cannot reach it
  bool busy = false;               // the operator works on it
  bool kept_off = false;           // only the operator starts its agent
  bool is_lost = false;            // see Fleet::lost
  Machine* successor = nullptr;    // what a reset has made of it
  // The number of restores when a procedure reported that the machine is not needed. A restore takes that
  // back.
  std::optional<std::uint64_t> retired_in;
};

}  // namespace sim::fleet
