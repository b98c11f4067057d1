// SPDX-License-Identifier: MPL-2.0
// The step function that judges the update of one group.
//
// 1. It stores how an old instance answers the probes. Only then may a single instance stop.
// 2. It admits each new instance whose probes are no worse. A fault must last, since an instance may still
//    be starting, and a database may be down for both.
// 3. If the site has visitors, it watches their requests for some seconds, and for longer while they look
//    bad. It goes on comparing until the deployment ends.
//
// A request that hangs is in no log. So if new instances end far fewer requests than old ones that get as
// many, their traffic is paused until the open requests have had time to end.
//
// Each wait is bounded, so that silent nodes cannot stall a deployment.
#pragma once

#include <map>
#include <set>

#include "core/features/ingress/release/evidence.h"

namespace core::ingress {

class ReleaseJudge {
 public:
  struct Candidate {
    AllocId alloc = {};
    bool ready = false, healthy = false;
    bool has_probes = true;
    std::vector<std::string> addresses = {};
  };
  struct Facts {
    std::vector<Candidate> candidates = {};
    std::set<AllocId> references = {};  // the ready instances with which they are compared
    bool references_have_probes = true;
    bool any_outgoing = true;  // a reference is yet to be replaced
    bool in_turns = false;     // the proxies give each instance the same share of the requests
    bool strict = false;
    bool near_deadline = false;  // a longer watch would miss the deployment's progress deadline
  };

  // Ignores instances that the last step did not know.
  void note(const NodeId& node, const ReleaseSample& sample, Instant now);
  // The record as it should be. REQUIRES: it is at the stage `judging`.
  [[nodiscard]] Release step(Release release, Facts facts, Instant now);
  // Reports call for a step too.
  std::optional<Instant> next_deadline() const { return next_step_; }

 private:
  struct Trial {
    std::optional<Instant> awaited = {};  // since when its probes are
    ProbeResults results = {};
    Instant first_results = {};
    int rounds = 0;
  };
  // The requests that have ended since the proxies have known of the last admission.
  struct Turns {
    Instant from = {};
    std::uint64_t fresh = 0, old = 0;
  };

  void take_baseline(Release& release, Instant now) const;
  void try_candidate(Release& release, const Candidate& candidate, Instant now);
  void begin_window();
  void judge_counts(Release& release, Instant now);
  void judge_turns(Release& release, Instant now);
  void decide_watch(Release& release, Instant now) const;
  bool lags_by(double requests) const;
  ReleaseFinding counted_finding(FindingKind kind, CountedEvidence::Part part, std::string text) const;
  void find(Release& release, ReleaseFinding finding) const;
  CountedEvidence evidence() const;

  Facts facts_;
  std::set<AllocId> admitted_;
  std::optional<Instant> began_, next_step_;
  std::map<AllocId, Trial> trials_;
  ProbeResults reference_results_;
  Instant reference_results_at_ = {};

  std::map<NodeId, RequestCounts> before_by_node_;
  RequestCounts earlier_, beside_, before_;
  std::map<AllocId, RequestCounts> fresh_;
  std::optional<Instant> serving_since_, paused_at_;
  Turns turns_;
};

}  // namespace core::ingress
