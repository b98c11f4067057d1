// SPDX-License-Identifier: MPL-2.0
#include "core/history/why.h"

#include <algorithm>
#include <map>

#include "core/base/limits.h"
#include "core/model/access/acl.h"
#include "core/model/stored_record.h"

namespace core::history {
namespace {

using Found = Result<std::optional<HistoryEntry>>;
using Chain = std::vector<HistoryEntry>;

Found newest(const Walk& walk, std::string_view id, Index up_to, const Visitor& wanted) {
  std::optional<HistoryEntry> found;
  TRY(walk(id, up_to, [&](const HistoryEntry& one) {
    if (wanted(one)) found = one;
    return !found;
  }));
  return found;
}

bool is_a(const HistoryEntry& one, Kind kind, Turn turn) { return one.kind == kind && one.turn == turn; }
bool same_job(const HistoryEntry& a, const HistoryEntry& b) { return a.job == b.job && a.ns == b.ns; }

// The entries from which the present state of an object can be traced.
bool is_decisive(const HistoryEntry& one) {
  if (one.kind == Kind::eval || one.kind == Kind::deployment) return one.turn == Turn::failed;
  if (one.event == "Reaped") return false;  // forgetting changes nothing
  return one.turn != Turn::detail && !is_a(one, Kind::alloc, Turn::moved);
}

// How well something of the same entry explains an evaluation; 0: not at all.
int weight(const HistoryEntry& one, const Chain& chain) {
  if (one.kind == Kind::eval) return 0;
  if (one.kind == Kind::node) return 5;
  if (one.turn == Turn::detail) return 1;
  if (one.kind != Kind::alloc) return one.kind == Kind::job ? 5 : 4;
  const auto concerns = [&](const HistoryEntry& link) {
    return link.id == one.id || link.what.ends_with(key_of(one.id));  // "instead of"
  };
  return std::any_of(chain.begin(), chain.end(), concerns) ? 3 : 2;
}

// An evaluation is created by the same entry as the change that it is to deal with.
Found occasion_of(const Walk& walk, const Chain& chain) {
  const auto& eval = chain.back();
  std::optional<HistoryEntry> best;
  const auto weigh = [&](const HistoryEntry& one) {
    if (one.index != eval.index) return false;
    const bool related = one.kind == Kind::node ? one.id == eval.node : same_job(one, eval);
    if (related && weight(one, chain) > (best ? weight(*best, chain) : 0)) best = one;
    return true;
  };
  if (!eval.node.empty()) TRY(walk(eval.node, eval.index, weigh));
  TRY(walk(eval.job, eval.index, weigh));
  return best;
}

// An evaluation follows another because of what that could not place.
Found named_by(const Walk& walk, const HistoryEntry& effect) {
  const bool follows = is_a(effect, Kind::eval, Turn::begun);
  return newest(walk, effect.because, effect.index, [&](const HistoryEntry& one) {
    return one.id == effect.because &&
           (one.turn == Turn::begun || (follows && is_a(one, Kind::eval, Turn::failed)));
  });
}

// An evaluation that a plan brings follows the plan's own, unless the plan preempted its job.
Found cause_of_eval(const Walk& walk, const Chain& chain) {
  const auto& eval = chain.back();
  if (eval.event != "PlansApplied" || eval.because.empty() || eval.what.ends_with("preemption")) {
    TRY(auto occasion, occasion_of(walk, chain));
    if (occasion || eval.because.empty()) return occasion;
  }
  return named_by(walk, eval);
}

// The allocation's own failure, or the drain of its node if one was under way.
Found reason_to_move(const Walk& walk, const HistoryEntry& alloc) {
  const auto own_failure = [&](const HistoryEntry& one) {
    return one.id == alloc.id && one.turn == Turn::failed;
  };
  TRY(auto failure, newest(walk, alloc.id, alloc.index, own_failure));
  if (failure) return failure;
  const auto of_drain = [&](const HistoryEntry& one) {
    return one.id == alloc.node && (one.turn == Turn::moved || one.turn == Turn::ended);
  };
  TRY(auto found, newest(walk, alloc.node, alloc.index, of_drain));
  if (found && found->turn != Turn::moved) found.reset();
  return found;
}

Found cause_of(const Walk& walk, const Chain& chain) {
  const auto& effect = chain.back();
  if (is_a(effect, Kind::eval, Turn::begun)) return cause_of_eval(walk, chain);
  if (!effect.because.empty()) return named_by(walk, effect);
  if (!effect.by.empty()) return std::optional<HistoryEntry>();
  if (is_a(effect, Kind::alloc, Turn::moved)) return reason_to_move(walk, effect);
  if (is_a(effect, Kind::deployment, Turn::failed)) {
    const auto failure = [&](const HistoryEntry& one) {
      return same_job(one, effect) &&
             (is_a(one, Kind::alloc, Turn::failed) || (one.id == effect.id && one.turn == Turn::begun));
    };
    return newest(walk, effect.job, effect.index, failure);
  }
  if (is_a(effect, Kind::deployment, Turn::begun))
    return newest(walk, effect.job, effect.index, [&](const HistoryEntry& one) {
      return same_job(one, effect) && is_a(one, Kind::job, Turn::begun);
    });
  if (is_a(effect, Kind::job, Turn::begun) && effect.event == "DeploymentStatusSet")  // reverted
    return newest(walk, effect.job, effect.index, [&](const HistoryEntry& one) {
      return same_job(one, effect) && is_a(one, Kind::deployment, Turn::failed);
    });
  return std::optional<HistoryEntry>();
}

}  // namespace

Result<Page> history_entries_of(const Walk& walk, const Inquiry& inquiry) {
  Page page;
  auto& found = page.history_entries;
  const auto key = inquiry.subject.id.empty() ? kClusterKey : std::string_view(inquiry.subject.id);
  TRY(walk(key, inquiry.up_to, [&](const HistoryEntry& one) {
    if (!inquiry.subject.has(one) || !inquiry.sight.sees(one)) return true;
    if (!found.empty() && found.size() >= inquiry.count && one.index != found.back().index) {
      page.older = one.index;
      return false;
    }
    found.push_back(inquiry.sight.shown(one));
    return true;
  }));
  std::reverse(found.begin(), found.end());
  return page;
}

Result<std::vector<HistoryEntry>> why(const Walk& walk, const Inquiry& inquiry) {
  const auto& subject = inquiry.subject;
  const auto& sight = inquiry.sight;
  const auto explains = [&](const HistoryEntry& one) {
    if (!sight.sees(one)) return false;
    if (subject.is(one)) return one.turn == Turn::begun || is_decisive(one);
    return one.job == subject.id && subject.has(one) && is_decisive(one);
  };
  TRY(auto next, newest(walk, subject.id, inquiry.up_to, explains));
  Chain chain;
  while (next && sight.sees(*next) && chain.size() < limits::kCauseLinksMax &&
         std::find(chain.begin(), chain.end(), *next) == chain.end()) {
    chain.push_back(std::move(*next));
    TRY(next, cause_of(walk, chain));
  }
  for (auto& link : chain) link = sight.shown(std::move(link));
  return chain;
}

Status name_askers(std::vector<HistoryEntry>& history_entries, const Walk& walk, Index last,
                   const model::StateView& now) {
  std::map<std::string, Chain> changes;  // of each token, newest first
  for (auto& one : history_entries) {
    auto& by = one.by;
    if (by.accessor.empty()) continue;
    const bool first = !changes.contains(by.accessor);
    auto& own = changes[by.accessor];
    const auto collect = [&](const HistoryEntry& change) {
      if (change.kind != Kind::token || change.id != by.accessor) return true;
      own.push_back(change);
      return change.turn != Turn::begun;
    };
    if (first) TRY(walk(by.accessor, last, collect));
    const auto record = now.record({model::RecordKind::acl_token, by.accessor});
    if (const auto* token = record ? model::contents_of<model::AclToken>(*record) : nullptr)
      by.name = token->name;
    else if (!own.empty())
      by.name = own.front().name;
    for (const auto& change : own) {
      if (change.index >= one.index) by.name = change.name;
      if (change.turn == Turn::begun) by.user = change.by.user;
    }
  }
  return ok_status();
}

}  // namespace core::history
