// SPDX-License-Identifier: MPL-2.0
// Tries the decoding and validation of a body in a child process before the event loop does the same.
#include <algorithm>
#include <utility>

#include "agent/driver_faults.h"
#include "agent/http/computations.h"
#include "agent/http/streams.h"
#include "core/acl/policy.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"
#include "core/model/access/acl.h"
#include "core/model/job/derived/children.h"
#include "core/model/job/later.h"
#include "core/sched/rules/rule_faults.h"
#include "core/server/queries/simulation.h"

namespace agent::http {
namespace {

using net::isolate::Arguments;
using net::isolate::Output;

constexpr core::Duration kTrialElapsed = std::chrono::minutes(1);
// Below these sizes, even work that is quadratic in the body takes less time than starting a process.
constexpr std::size_t kCheapBodyBytes = 64 * core::limits::kKiB;
constexpr std::ptrdiff_t kCheapBodyCommas = 1500;

// A short regular expression can take milliseconds to compile. Its operand may be spelt with escapes.
bool is_cheap_job(std::string_view body) {
  const auto has = [&](std::string_view text) { return body.find(text) != body.npos; };
  return body.size() <= kCheapBodyBytes && std::count(body.begin(), body.end(), ',') <= kCheapBodyCommas &&
         !has("\"regexp\"") && !has("\\u006") && !has("\\u007");
}

// Parses the body as Call::body() does.
core::Result<core::json::Document> tried_document(const Arguments& arguments) {
  return core::json::parse(core::utf8::repaired(core::utf8::without_mark(arguments.at(0))),
                           {.bytes = 3 * core::limits::kHttpBodyBytesMax, .allow_trailing = true});
}

// Only the cost of these functions matters: the handler reports what is wrong with a body.
Output try_job(const Arguments& arguments) {
  const auto document = tried_document(arguments);
  if (!document.ok() || document->root().kind() != core::json::Kind::object) return std::string();
  const auto found = document->root().find("Job");
  if (!found.present) return std::string();
  auto job = core::model::job_from_api(found.value);
  if (!job.ok()) return std::string();
  core::model::judge_members(found.value);
  job_warnings(*job);
  start_faults(*job);
  core::model::canonicalize(*job, "global");
  if (core::sched::job_faults(*job).empty()) core::model::next_launch(*job, {});
  core::sched::affinity_faults(*job);
  core::to_compact_json(*job);
  return std::string();
}

// The jobs in the request are validated by the simulation, which has limits of its own.
Output try_simulation(const Arguments& arguments) {
  core::server::Simulate request;
  if (const auto document = tried_document(arguments);
      document.ok() && core::decode(document->root(), request).ok())
    core::to_compact_json(request);
  return std::string();
}

Output try_policy(const Arguments& arguments) {
  core::model::AclPolicy policy;
  if (const auto document = tried_document(arguments);
      document.ok() && core::decode(document->root(), policy).ok())
    static_cast<void>(core::acl::parse_policy(policy.rules));
  return std::string();
}

struct Trial {
  const net::isolate::Function* function = nullptr;  // null: none is needed
  const char* what = "";
  core::Duration processor_time = core::limits::kValidationTimeMax;
};

// The shortest policy can call costly functions, and it is parsed again whenever a token is looked up.
Trial trial_for(const Call& call, std::string_view route) {
  constexpr std::string_view kJobRoutes[] = {"/v1/jobs", "/v1/job/:job", "/v1/job/:job/plan",
                                             "/v1/validate/job"};
  if (!call.writes()) return {};
  if (route == "/v1/acl/policy/:policy")
    return {&kTryPolicy, "parsing the policy", core::limits::kPolicyParseTimeMax};
  const bool simulation = route == "/v1/operator/simulate";
  if (!simulation && std::find(std::begin(kJobRoutes), std::end(kJobRoutes), route) == std::end(kJobRoutes))
    return {};
  if (is_cheap_job(call.request().body)) return {};
  return simulation ? Trial{&kTrySimulation, "decoding the simulation"}
                    : Trial{&kTryJob, "validating the job"};
}

}  // namespace

const net::isolate::Function kTryJob{"try-job", try_job}, kTrySimulation{"try-simulation", try_simulation},
    kTryPolicy{"try-policy", try_policy};

void screen_body(const Call& call, std::string_view route, std::function<void(const Call&)> then) {
  const auto trial = trial_for(call, route);
  if (trial.function == nullptr) return then(call);
  auto& streams = call.api().streams;
  streams.checkers.spawn({.what = trial.what,
                          .processor_time = trial.processor_time,
                          .elapsed_time = kTrialElapsed,
                          .memory_bytes = core::limits::kValidationBytesMax},
                         streams.program, *trial.function, {call.request().body},
                         [call, then = std::move(then)](const Output& tried) {
                           tried.ok() ? then(call) : call.fail(tried.error());
                         });
}

}  // namespace agent::http
