// SPDX-License-Identifier: MPL-2.0
// The acknowledged writes to each host volume, by the volume's name (I27, I28).
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/features/volumes/model/copies.h"
#include "tests/sim/fleet/services.h"
#include "tests/sim/fleet/writes.h"

namespace sim::fleet {

struct Fleet;
struct Machine;

inline bool has_host_volumes(Service service) {
  return service == Service::host || service == Service::shared || service == Service::backed ||
         service == Service::composed;
}

// What an image fills a volume with. It is before all writes of tasks.
inline constexpr std::uint64_t kImageFile = 0;
inline bool has_task_writes(const Store& data) { return data.upper_bound(kImageFile) != data.end(); }

class VolumeLedger {
 public:
  explicit VolumeLedger(Fleet& fleet) : fleet_(fleet) {}

  // Adds a write to each host volume of the running allocation. Fails the run unless these have the earlier
  // ones. Service::composed seldom makes a first write, unless `surely`.
  void write(Machine& machine, const core::model::Allocation& alloc, bool surely = false);
  // A command has said that only `kept` stays in the volume, and that the ancestors of its generation are
  // given up.
  void give_up(const core::model::DynamicHostVolume& volume, const Store& kept);
  // The same for the deletion of a volume, which leaves others of its name alone.
  void give_up(const core::model::DynamicHostVolume& volume);
  // The same for a machine that is removed by force: the writes that no other machine has.
  void give_up_lost(const std::string& name);
  // A failover has begun this generation, so no task writes to the last one again.
  void fence(const core::model::DynamicHostVolume& volume);
  // A command has said that this data may be destroyed.
  void waive(const Store& data) { waived_.insert(data.begin(), data.end()); }
  // Fails the run if that was the last copy of a write.
  void on_erased(const Machine& machine, const Store& data) const;
  // Whether a command has given up any of it.
  bool was_commanded(const std::string& name) const { return commanded_.contains(name); }

  // For a machine that is reported as removed, or as drained with its volumes.
  std::string check_left(const Machine& machine, const std::string& id) const;
  // Each write is in the live copy, or a command has named its loss.
  std::string check_converged() const;

 private:
  bool is_given_up(const core::model::VolumeMark& copy) const;
  bool is_in_a_volume(std::uint64_t write) const;
  bool is_elsewhere(std::uint64_t write, const Machine* except) const;

  Fleet& fleet_;
  std::map<std::string, std::map<std::uint64_t, std::string>> expected_;  // each write with the volume's id
  std::map<std::pair<std::string, std::string>, core::Index>
      given_up_;                                                        // by volume and generation: the epoch
  std::set<std::tuple<std::string, std::string, core::Index>> fenced_;  // volume, generation and epoch
  std::set<std::string> commanded_;
  Store waived_{kImageFile};
};

}  // namespace sim::fleet
