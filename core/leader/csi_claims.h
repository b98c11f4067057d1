// SPDX-License-Identifier: MPL-2.0
// Finds claims of CSI volumes that no client will release: the allocation has ended or is gone, and its node
// is down, gone, or has not reported the unmounting within `threshold`. The claim of a volume's only writer
// is not released because its node is away: the task may still write. It waits for the node's return or
// removal, or for an operator.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::leader {

class CsiClaims {
 public:
  explicit CsiClaims(Duration threshold = 5min) : threshold_(threshold) {}

  void rebuild(const model::StateView& view, Instant now);
  // True if a volume may now be free for an evaluation that waits for it.
  bool on_change(const model::Change& change, Instant now);
  // The claims to release now.
  std::vector<model::CsiVolumesChanged::Key> take_due(const model::StateView& view, Instant now,
                                                      WallTime wall);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  Agenda<std::string> agenda;  // volumes, by record

 private:
  void note(const model::CsiVolume& volume, const std::string& record, Instant now);
  void forget(const std::string& record);
  // How long until the claim is to be released; unset while the allocation runs.
  std::optional<Duration> left(const model::StateView& view, const AllocId& alloc,
                               const model::CsiClaim& claim, WallTime wall);

  Duration threshold_;
  std::map<AllocId, std::set<std::string>> by_alloc_;  // -> names of volumes' records
  std::map<std::string, std::set<AllocId>> claims_;    // by_alloc_ the other way round
  std::map<NodeId, std::set<std::string>> by_node_;
  std::map<std::string, std::set<AllocId>> holders_;  // as claims_, with those that wait for a controller
  std::map<AllocId, WallTime> ended_;  // a node that reports an end again does not prolong the claim
};

}  // namespace core::leader
