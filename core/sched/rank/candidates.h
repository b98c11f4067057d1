// SPDX-License-Identifier: MPL-2.0
// The hosts that are feasible for one task group, with their room and scores. Feasibility does not change
// while a plan is made; room and scores are computed again only for hosts whose use changed.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/alloc/eval.h"
#include "core/model/job/job.h"
#include "core/sched/feasible/feasible.h"
#include "core/sched/fleet/fleet.h"
#include "core/sched/fleet/occupancy.h"
#include "core/sched/fleet/peers.h"
#include "core/sched/rank/rank.h"
#include "core/sched/rank/score_board.h"

namespace core::sched {

// Resources of one task group as a plan states them. `memory_max`: whether its tasks may use more memory than
// is counted.
model::PlanGroup plan_group(const model::TaskGroup& group, bool memory_max = true);

enum class Room : std::uint8_t { fits, cores, cpu, memory, disk };  // the first dimension that is short
inline constexpr const char* kDimensions[] = {"", "cores", "cpu", "memory", "disk"};  // by Room
Room room(const model::Amount& used, const model::Amount& ask, const model::Amount& capacity);

// Small, because each placement with a spread reads all of them.
struct Candidate {
  double sum = 0;  // of the scores for fit, anti-affinity and affinity; kOut if it will not do
  HostIndex host = 0;
  std::uint32_t port_fault = 0;  // index of the reason why it lacks ports or devices; 0: none known
  std::uint8_t said = 1;         // how many of these scores apply
  Room room = Room::fits;

  bool will_do() const { return room == Room::fits && port_fault == 0; }
  Mean mean() const { return {sum, said}; }
};

// Counts of the candidates without room, ports or devices.
struct Exhausted {
  std::int64_t nodes = 0;
  std::array<std::int64_t, 5> short_of{};             // by Room
  std::map<std::uint32_t, std::int64_t> port_faults;  // by Candidate::port_fault
  std::vector<std::int64_t> by_class;                 // by node class
  // REQUIRES: !candidate.will_do().
  void count(const Candidate& candidate, std::uint32_t node_class, std::int64_t delta);
};

class Candidates {
 public:
  struct Around {  // all must outlive the candidates
    const Fleet& fleet;
    const Occupancy& occupancy;
    const Peers& peers;
  };
  // `rotation` says where in the ring of hosts the list begins.
  Candidates(Around around, const model::Job& job, model::PlanGroup asked, Peers::GroupIndex group,
             Algorithm algorithm, std::uint64_t rotation, std::string_view instance = {});

  const model::PlanGroup& asked() const { return asked_; }
  // What the group uses on that host: reserved cores count with that host's clock rate.
  model::Amount amount(HostIndex host) const;
  bool holds() const { return holds_; }  // the group asks for reserved cores or devices
  const Networks& networks() const { return networks_; }
  Peers::GroupIndex group() const { return group_; }
  Feasibility& feasibility() { return feasibility_; }

  // Judges again what changed since the last call. To be called before the following are read.
  void refresh();
  const std::vector<Candidate>& list() const { return list_; }
  const ScoreBoard& means() const { return means_; }  // kOut for those that will not do
  const Exhausted& exhausted() const { return exhausted_; }
  // The host's position in the list, if it is a candidate.
  std::optional<std::size_t> find(HostIndex host) const;

  // Records that the candidate lacks ports or devices. This holds until the use of its host changes.
  void port_fault(std::size_t i, const std::string& why);
  const std::string& port_fault_text(std::uint32_t fault) const { return port_faults_[fault]; }

  // These hold for any host, candidate or not, as it is used now.
  Room room_on(HostIndex host) const;
  // Fit, anti-affinity and affinity.
  Scores scores(HostIndex host) const;

  // Counts of the nodes evaluated, by datacenter, and of those that are infeasible whatever runs there.
  const model::AllocMetric& filtered() const { return filtered_; }

 private:
  void collect(std::uint64_t rotation);
  void judge_all();
  // True only if the hosts have the same room and scores, as most idle ones do.
  bool score_alike(HostIndex a, HostIndex b) const;
  // These return its score for means_.
  double judge(Candidate& candidate);
  double rule_out(Candidate& candidate);
  double fit(HostIndex host) const;
  double affinity(HostIndex host) const;
  std::uint32_t node_class(const Candidate& candidate) const {
    return fleet_.hosts()[candidate.host].node_class;
  }

  const Fleet& fleet_;
  const Occupancy& occupancy_;
  const Peers& peers_;
  const model::Job& job_;
  Peers::GroupIndex group_;
  Algorithm algorithm_;
  // Compose services reserve so little that the fit alone would put a whole project on the largest node.
  bool spreads_groups_;
  model::PlanGroup asked_;
  model::Amount amount_;
  bool holds_;
  Networks networks_;
  Feasibility feasibility_;
  Affinities affinities_;
  mutable std::vector<std::optional<double>> affinity_by_class_;
  std::vector<Candidate> list_;
  ScoreBoard means_;
  std::vector<std::int32_t> by_host_;  // into list_; -1 for none
  Exhausted exhausted_;
  std::optional<std::size_t> seen_;  // how many of Occupancy::changes()
  std::vector<std::string> port_faults_{""};
  model::AllocMetric filtered_;
  struct Fit {
    model::Amount used, capacity;
    double score;
  };
  mutable std::optional<Fit> last_fit_;  // a score takes two powers, and idle hosts are often alike
};

}  // namespace core::sched
