// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/alerts.h"

#include "core/model/stored_record.h"
#include "core/sched/rules/text.h"

namespace core::health {

Alert alert_of(const Problem& problem) {
  return {.kind = from_word<AlertKind>(to_word(problem.kind))
                      .value_or(problem.kind == ObjectKind::route ? AlertKind::job
                                : problem.ns.empty()              ? AlertKind::server
                                                                  : AlertKind::backup),
          .ns = problem.ns,
          .name = problem.name,
          .summary = problem.summary,
          .since = problem.since,
          .problem = problem.id,
          .severity = problem.severity,
          .cause = problem.cause,
          .groups = problem.groups};
}

bool Silence::covers(const Alert& problem, WallTime now) const {
  return now < until.at && sched::glob_match(name, problem.name) && (ns.empty() || ns == problem.ns) &&
         (kind.empty() || kind == to_word(problem.kind));
}

const Ledger* stored_ledger(const model::StateView& view, const std::string& rule) {
  const auto record = view.record({model::RecordKind::cluster, std::string(kLedgerRecords) + rule});
  return record ? model::contents_of<Ledger>(*record) : nullptr;
}

std::vector<Silence> stored_silences(const model::StateView& view) {
  std::vector<Silence> out;
  view.each<Silence>([&](const Silence& silence) { out.push_back(silence); });
  return out;
}

}  // namespace core::health
