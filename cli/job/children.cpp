// SPDX-License-Identifier: MPL-2.0
// Jobs that start other jobs: dispatches a parameterized one, and runs a periodic one now.
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/web_page.h"
#include "core/base/text/base64.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

core::Result<std::string> dispatch_body(const Call& call) {
  core::json::Writer w;
  w.begin_object();
  w.key("Meta");
  TRY(const auto meta, call.pairs("meta"));
  core::encode(w, meta);
  w.key("Payload");
  if (call.words.size() > 1) {
    TRY(const auto payload, read_file(call.word(1)));
    w.string(core::to_base64(payload));
  } else {
    w.null();
  }
  w.key("Priority");
  w.int64(call.number("priority", 0));
  w.key("IdPrefixTemplate");
  w.string(call.text("id-prefix-template"));
  w.end_object();
  return w.take();
}

struct Dispatched {
  std::string job, eval;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DispatchedJobID", &Dispatched::job);
    visit("EvalID", &Dispatched::eval);
  }
};

struct EndedAlloc {
  core::AllocId id;
  std::string next, client_status;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &EndedAlloc::id);
    visit("NextAllocation", &EndedAlloc::next);
    visit("ClientStatus", &EndedAlloc::client_status);
  }
};

// Follows a job until it is over. Returns 1 if one of its allocations did not end well and was not replaced.
core::Result<int> wait_for_end(const Call& call, const std::string& id) {
  constexpr auto kFailing = "Error reading the dispatched job";
  const auto path = "/v1/job/" + path_id(id);
  std::uint64_t index = 0;
  for (bool over = false; !over;) {
    TRY(const auto reply,
        call.get(kFailing, path,
                 index > 0 ? Api::Parameters{{"index", std::to_string(index)}} : Api::Parameters{}));
    index = reply.index;
    TRY(const auto job, call.shown<core::model::Job>(kFailing, reply.body.root()));
    over = job.status == core::model::JobStatus::dead;
  }
  TRY(const auto allocs, call.read<std::vector<EndedAlloc>>(kFailing, path + "/allocations"));
  int code = 0;
  for (const auto& alloc : allocs) {
    if (!alloc.next.empty()) continue;
    call.out("Allocation " + core::quoted(call.id(alloc.id.text)) + " ended: " + alloc.client_status);
    if (alloc.client_status != "complete") code = 1;
  }
  return code;
}

core::Result<int> dispatch_job(Call& call) {
  constexpr auto kFailing = "Failed to dispatch job";
  if (call.has("detach") && call.has("wait")) return call.misused("-detach and -wait exclude each other");
  TRY(const auto id, call.resolve(kFailing, kJobs));
  TRY(auto body, dispatch_body(call));
  Api::Parameters parameters;
  if (call.has("idempotency-token"))
    parameters.emplace_back("idempotency_token", call.text("idempotency-token"));
  TRY(const auto reply,
      call.put(kFailing, "/v1/job/" + path_id(id) + "/dispatch", std::move(body), parameters));
  TRY(const auto dispatched, call.shown<Dispatched>(kFailing, reply.body.root()));
  std::vector<std::pair<std::string, std::string>> lines{{"Dispatched Job ID", dispatched.job}};
  if (!dispatched.eval.empty()) lines.emplace_back("Evaluation ID", call.id(dispatched.eval));
  call.out(call.key_values(lines));
  offer_page(call, job_page(dispatched.job, call.text("namespace")));
  if (call.has("detach") || dispatched.eval.empty()) return 0;
  call.out("");
  TRY(const int code, call.follow(dispatched.eval));
  return code == 0 && call.has("wait") ? wait_for_end(call, dispatched.job) : code;
}

core::Result<int> force_periodic(Call& call) {
  constexpr auto kFailing = "Error forcing periodic job";
  TRY(const auto id, call.resolve(kFailing, kJobs));
  TRY(const auto reply, call.put(kFailing, "/v1/job/" + path_id(id) + "/periodic/force", ""));
  TRY(const auto eval, call.evaluation(kFailing, reply));
  if (!call.has("detach")) return call.follow(eval);
  call.out("Force periodic successful\nEvaluation ID: " + eval);
  return 0;
}

}  // namespace

Commands job_children_commands() {
  return {
      {{"job dispatch",
        "Starts an instance of a parameterized job",
        {"job", "[input]"},
        {option("meta", "key=value", "A metadata value for the job; may be repeated."),
         option("idempotency-token", "token",
                "Start nothing if an instance was started with the same token."),
         number("priority", "The instance's priority. Default: the job's priority."),
         option("id-prefix-template", "text",
                "A text that is inserted into the instance's ID, before the timestamp."),
         flag("detach", "Return as soon as the instance exists."),
         flag("wait", "Wait until the dispatched job ends; the exit code is 1 if it failed."), kVerbose, kUi},
        "Starts an instance of a parameterized job and follows its placement. The input file becomes the "
        "payload, which tasks get through dispatch_payload. \"-\" reads standard input."},
       dispatch_job},
      {{"job periodic force",
        "Starts an instance of a periodic job now",
        {"job"},
        {flag("detach", "Print the evaluation's id and return."), kVerbose},
        "Starts an instance of a periodic job now, and follows its placement. The instance starts even "
        "if another one still runs. The schedule stays as it is."},
       force_periodic}};
}

}  // namespace cli
