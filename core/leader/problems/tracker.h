// SPDX-License-Identifier: MPL-2.0
// Keeps the list of problems (core/health/problem.h), and its records. It watches the nodes
// itself. HealthTracker reports the jobs, and core/server the servers, backups and certificates. Nothing is
// written while nothing changes.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "core/base/containers/deadlines.h"
#include "core/health/machines.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"

namespace core::leader {

class ProblemTracker {
 public:
  // By id. A new leader begins with the stored list.
  const std::map<std::string, health::Problem>& current() const { return current_; }
  // The ids of the problems that began, changed or ended since the last call. For one caller.
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }
  // Whether this leader has looked at everything once. Before that, a problem that is absent may still exist.
  bool complete() const { return unseen_.empty(); }
  // The problems of the kind `webhook`. Replaces the last list at the next advance().
  void set_receiver_problems(std::vector<health::Problem> problems);

  void rebuild(const model::StateView& view, Instant now, WallTime wall);
  void on_change(const model::Change& change, Instant now, WallTime wall);

  // The parts of the list that others find. Each report replaces the last of its part.
  enum class Part : std::uint8_t { jobs, nodes, servers, certificates, webhooks, volumes, routes };
  void report(const model::JobKey& job, std::optional<health::Problem> problem, Instant now, WallTime wall);
  void note_all_seen(Part part) { unseen_.erase(part); }
  bool is_due(Part part, Instant now) const;
  void report(Part part, std::vector<health::Suspicion> found, Duration next, Instant now, WallTime wall);
  void look_at(Part part, Instant at);

  // The records to write and to remove; mostly none.
  model::RecordsChanged advance(const model::StateView& view, Instant now, WallTime wall);
  std::optional<Instant> next_deadline() const;

  Agenda<std::string> agenda;  // the ids whose records are being written

 private:
  using Subject = std::pair<Part, std::string>;  // what is looked at as a whole
  struct Machine {
    std::vector<model::NodePtr> nodes;
    health::NodePast past;
  };

  static Subject subject_of(const health::Problem& problem);
  // Returns when the next of the suspicions becomes a problem.
  std::optional<Instant> replace(const Subject& subject, std::vector<health::Suspicion> found, Instant now,
                                 WallTime wall);
  void note_changed(const std::string& id);
  void forget_node(const NodeId& id, Instant now);
  void touch_node(const std::string& name, Instant at);
  void look_at_nodes(const model::StateView& view, Instant now, WallTime wall);
  void look_at_webhooks(Instant now, WallTime wall);

  std::map<std::string, health::Problem> current_;
  std::map<Subject, std::map<std::string, Instant>> suspected_;  // by id, since when; with those in current_
  std::set<std::string> changed_;
  std::set<Part> unseen_{Part::jobs, Part::nodes, Part::servers, Part::certificates};
  std::map<Part, Instant> parts_due_;
  std::map<std::string, Machine> machines_;  // by name
  std::map<NodeId, std::string> names_;
  Deadlines<std::string> nodes_due_;
  std::set<std::string> node_round_;  // due, and looked at in slices
  std::vector<health::Problem> of_receivers_;
  bool receivers_changed_ = false;
  std::set<std::string> unstored_;   // ids whose records may differ from current_
  std::optional<Instant> go_on_at_;  // with node_round_ and unstored_
};

}  // namespace core::leader
