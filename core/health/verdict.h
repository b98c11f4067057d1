// SPDX-License-Identifier: MPL-2.0
// The one function that says whether a job does its work. Everything that shows a job's health shows this.
#pragma once

#include "core/health/instance.h"
#include "core/model/alloc/job_health.h"
#include "core/model/view.h"

namespace core::health {

// A cause of a job's health: a fault, or something that the job waits for.
struct Cause {
  std::string text;
  AllocId alloc = {};  // empty: it is about the job
  std::string alloc_name = {}, node_name = {}, task = {};
  NodeId node = {};
  std::int64_t restarts = 0;
  bool check_fails = false;
  std::optional<model::TemplateChange> template_change = {};  // a change shortly before the problem
  CauseKind kind = CauseKind::none;                           // none: it is no fault
  std::string progress = {};                                  // as Instance::progress
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Text", &Cause::text);
    visit("AllocID", &Cause::alloc);
    visit("AllocName", &Cause::alloc_name);
    visit("NodeID", &Cause::node);
    visit("NodeName", &Cause::node_name);
    visit("Task", &Cause::task);
    visit("Restarts", &Cause::restarts);
    visit("CheckFails", &Cause::check_fails);
    visit("TemplateChange", &Cause::template_change);
    visit("Kind", &Cause::kind);
    visit("Progress", &Cause::progress);
  }
};

// One step beyond the causes: core/health/leads.h. Leads are listed in this order.
enum class LeadKind : std::uint8_t { dependency, change, last_crash, next_attempt, connection };
constexpr std::array<std::string_view, 5> words(LeadKind) {
  return {"dependency", "change", "last_crash", "next_attempt", "connection"};
}
struct Lead {
  LeadKind kind = LeadKind::dependency;
  std::string text;
  Timestamp time = {};   // by the leader's clock; may be unset
  std::string job = {};  // whose history says who has done it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &Lead::kind);
    visit("Text", &Lead::text);
    visit("Time", &Lead::time);
    visit("JobID", &Lead::job);
  }
};

struct Verdict : model::JobHealth {
  std::vector<Cause> causes;           // the worst first; a few at most
  std::optional<Problem> problem;      // also of a job that does its work, such as a canary that waits
  std::vector<Lead> leads;             // judge() leaves them out
  std::optional<WallTime> changes_at;  // by the mere passing of time
  std::size_t work = 1;                // the number of objects that were read
  template <class Visit>
  static void fields(Visit&& visit) {
    JobHealth::fields(visit);
    visit("Causes", &Verdict::causes);
    visit("Problem", &Verdict::problem);
    visit("Leads", &Verdict::leads);
  }
};

// `since` is that of the stored verdict while the health stays the same.
Verdict judge(const model::StateView& view, const model::Job& job, WallTime now);

Cause cause_of(const model::Allocation& alloc, const Instance& instance);
// "allocation 1a2b3c4d (web.g[0]) on c1: task web failed: Exit Code: 1"
std::string cause_text(const Cause& cause);

}  // namespace core::health
