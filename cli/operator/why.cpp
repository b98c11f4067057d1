// SPDX-License-Identifier: MPL-2.0
// `why`: the problems of the cluster, or the state of one object with its causes.
#include "cli/common/alloc_files.h"
#include "cli/common/history_answers.h"
#include "cli/common/job_health.h"
#include "cli/common/problems.h"
#include "cli/moment.h"
#include "cli/text/plain_text.h"
#include "core/base/json_members.h"
#include "core/health/routes.h"
#include "core/server/cluster/peer_api.h"

namespace cli {
namespace explaining {
namespace {

using core::health::Lead;
using core::health::LeadKind;
using core::health::Problem;
using core::health::Verdict;
using core::history::HistoryEntry;

// The list gives so many problems their last lines. Each costs requests, and a dozen lines.
constexpr std::size_t kProblemsFollowed = 5;

std::string moment_text(const Call& call, core::WallTime at) {
  return call.has("verbose") ? core::format_rfc3339(at) : local_time(at);
}

std::string span_text(core::Duration span) {
  return core::format_duration(std::chrono::floor<std::chrono::seconds>(span));
}

void show_problem(const Call& call, const Problem& problem, const std::vector<std::string>& evidence = {}) {
  const auto since = problem.since.at;
  const auto now = call.context.now();
  call.say(std::string(core::to_word(problem.severity)) + ": " + problem.summary +
           (since.set() && since <= now ? ", for " + span_text(now - since) : ""));
  if (!problem.detail.empty()) call.say("  " + problem.detail);
  for (const auto& line : evidence) call.out(line);
  call.say("  -> " + problem.remedy);
}

// The job's verdict with the causes of this allocation alone; nothing if it has none.
std::optional<Verdict> state_of_alloc(const Call& call, const core::model::JobKey& job,
                                      const std::string& id) {
  auto verdict = health_of(call.api, job);
  if (verdict) std::erase_if(verdict->causes, [&](const auto& cause) { return cause.alloc.text != id; });
  return verdict && !verdict->causes.empty() ? verdict : std::nullopt;
}

// Of the job or the allocation that the user has named. It may be older than the server's history.
std::optional<Verdict> present_state(const Call& call, const HistoryPage& chain) {
  const auto typed = call.word(0);
  if (chain.changes.empty()) {
    if (auto verdict = health_of(call.api, {call.api.name_space(), {typed}})) return verdict;
    if (typed.size() < 8) return std::nullopt;
    const auto alloc = find_alloc(call.api, typed, false);
    return alloc.ok() ? state_of_alloc(call, alloc->job_key(), alloc->id.text) : std::nullopt;
  }
  const auto& head = chain.changes.front();
  if (head.job == typed) return health_of(call.api, {head.ns, {typed}});
  if (head.kind != core::history::Kind::alloc) return std::nullopt;
  return state_of_alloc(call, {head.ns, {head.job}}, head.id);
}

// Servers have their region after their name.
bool names(const std::string& typed, const std::string& name, const std::string& id) {
  return name == typed || name.substr(0, name.rfind('.')) == typed ||
         (typed.size() >= 8 && id.starts_with(typed));
}

std::vector<Problem> problems_of_machine(const Call& call) {
  auto problems = read_problems(call.api);
  if (!problems.ok()) return {};
  std::erase_if(*problems, [&](const Problem& one) {
    return one.kind == core::health::ObjectKind::job ||
           (one.cause != core::health::CauseKind::no_leader && !names(call.word(0), one.name, one.object_id));
  });
  return std::move(*problems);
}

// Empty if the word names no server, or the token may not know.
std::string server_line(const Call& call) {
  // The status is 429 while a server is unhealthy.
  const auto response = call.api.raw(net::http::Method::get, "/v1/operator/autopilot/health", "", {});
  if (!response.ok()) return "";
  const auto health = core::from_json<core::server::ClusterHealth>(response->body.text());
  if (!health.ok()) return "";
  for (const auto& server : health->servers)
    if (names(call.word(0), server.name, server.id.text))
      return "Server " + plain_word(server.name) + ": " + (server.healthy ? "healthy" : "not healthy") +
             ", " +
             (server.leader  ? "the leader"
              : server.voter ? "a voter"
                             : "without a vote") +
             "; " + std::to_string(health->failure_tolerance) + " of the servers may fail";
  return "";
}

// The job's last change by a person: " (stopped at 14:05 by token 1a2b3c4d)".
std::string author_text(const Call& call, const std::string& ns, const std::string& job) {
  auto api = call.api;
  api.use_namespace(ns);
  const auto reply = api.get("/v1/history/changes/" + path_id(job), {{"per_page", "500"}});
  HistoryPage page;
  if (!reply.ok() || !decode_shown(reply->body.root(), page).ok()) return "";
  for (auto one = page.changes.rbegin(); one != page.changes.rend(); ++one) {
    if (one->kind == core::history::Kind::job && one->id == job && !one->by.empty())
      return " (" + one->what + "; " + moment_text(call, one->time.at) + ", by " + asker_text(call, one->by) +
             ")";
  }
  return "";
}

std::string lead_line(const Call& call, const std::string& ns, const Lead& lead) {
  const auto at = lead.time.at;
  const auto author = lead.job.empty() ? "" : author_text(call, ns, lead.job);
  const auto when = !author.empty() ? author : at.set() ? " (" + moment_text(call, at) + ")" : "";
  switch (lead.kind) {
    case LeadKind::dependency:
      return "Dependency: " + lead.text + when;
    case LeadKind::connection:
      return "Refused connection: " + lead.text + when;
    case LeadKind::change:
      return "Just before: " + lead.text + when;
    case LeadKind::last_crash:
      return "Last crash: " + lead.text + when;
    case LeadKind::next_attempt:
      return "Next attempt: " + lead.text + (at.set() ? " at " + moment_text(call, at) : "") +
             (at > call.context.now() ? ", in " + span_text(at - call.context.now()) : "");
  }
  return std::string(core::to_word(lead.kind)) + ": " + lead.text + when;
}

// Whether the output of a task may tell the cause.
bool shows_in_output(const Problem& problem) {
  using enum core::health::CauseKind;
  constexpr core::health::CauseKind kOfTasks[] = {
      task_failed, crash_loop, recurring_crash, prestart_stuck, check_failing,
      port_closed, run_failed, run_stuck,       update_failed,  update_outage};
  return problem.kind == core::health::ObjectKind::route || std::ranges::count(kOfTasks, problem.cause) > 0;
}

// The last lines of the instance behind a problem. The detail of a job's own problem names its release
// already.
std::vector<std::string> evidence_of(const Call& call, const Problem& problem, LastLines& logs) {
  const auto verdict = health_of(call.api, {problem.ns, {problem.name}});
  if (!verdict) return {};
  const bool of_route = problem.kind == core::health::ObjectKind::route;
  const auto cause = std::ranges::find_if(verdict->causes, [&](const core::health::Cause& one) {
    return !one.task.empty() && (!of_route || one.text == core::health::route_cause_text(problem));
  });
  auto out = cause == verdict->causes.end() ? std::vector<std::string>() : logs.of(problem.ns, *cause);
  for (const auto& lead : verdict->leads)
    if (lead.kind == LeadKind::dependency || (of_route && lead.kind == LeadKind::change))
      out.push_back("  " + lead_line(call, problem.ns, lead));
  return out;
}

core::Result<int> show_all(Call& call) {
  constexpr auto kFailing = "Error querying the problems";
  if (call.given("at"))
    return call.misused("-at needs an object. `nomad history` lists the alerts of the past");
  if (!call.given("namespace")) call.api.use_namespace("*");
  TRY(const auto reply, call.get(kFailing, "/v1/problems"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto problems, call.shown<std::vector<Problem>>(kFailing, reply.body.root()));
  if (problems.empty()) call.say("No problems.");
  LastLines logs(call.api);
  std::size_t followed = 0;
  for (const auto& problem : problems) {
    const bool follows = shows_in_output(problem) && ++followed <= kProblemsFollowed;
    show_problem(call, problem, follows ? evidence_of(call, problem, logs) : std::vector<std::string>());
  }
  return 0;
}

void show_verdict(const Call& call, const Verdict& verdict) {
  auto headline = static_cast<const core::model::JobHealth&>(verdict);
  headline.reason.clear();
  call.say("Job " + verdict.job_id.text + ": " + health_line(headline, call.context.now()));
  for (const auto& line : cause_lines(call.api, verdict.ns, verdict.causes)) call.out("  " + line);
  for (const auto& lead : verdict.leads) call.out("  " + lead_line(call, verdict.ns, lead));
  if (verdict.problem) call.say("  -> " + verdict.problem->remedy);
  if (verdict.problem || verdict.causes.empty()) return;
  // A route that degrades the job has the remedy.
  if (const auto listed = read_problems(call.api, verdict.ns); listed.ok())
    for (const auto& one : *listed)
      if (one.name == verdict.job_id.text &&
          core::health::route_cause_text(one) == verdict.causes.front().text)
        call.say("  -> " + one.remedy);
}

void show_chain(const Call& call, const std::vector<HistoryEntry>& chain) {
  for (const auto& link : chain)
    call.say(std::string(&link == &chain.front() ? "" : "  because ") + object_text(call, link) + " " +
             link.what + " (" + moment_text(call, link.time.at) + ", entry " + to_string(link.index) + ")");
  if (!chain.back().by.empty()) call.say("  as asked by " + asker_text(call, chain.back().by));
}

core::Result<int> show_why(Call& call) {
  if (call.words.empty()) return show_all(call);
  const auto reply = call.get(kHistoryFailing, "/v1/history/why/" + path_id(call.word(0)));
  HistoryPage chain;
  if (reply.ok()) {
    TRY(chain, call.shown<HistoryPage>(kHistoryFailing, reply->body.root()));
  }
  const auto present = present_state(call, chain);
  const bool machine =
      !present && (chain.changes.empty() || chain.changes.front().kind == core::history::Kind::node);
  const auto problems = machine ? problems_of_machine(call) : std::vector<Problem>();
  const auto server = machine ? server_line(call) : "";
  const bool known = present || !problems.empty() || !server.empty();
  if (!reply.ok() && !known) return reply.error();
  if (call.as_data()) {
    core::json::Writer w;
    core::JsonMembers(w, reply.ok() ? reply->body.root().text() : R"({"Changes":[]})")
        .add("Health", present)
        .add("Problems", problems);
    TRY(const auto both, core::json::parse(w.view(), {.bytes = w.view().size()}));
    return call.show_data(both.root());
  }
  if (!known && chain.changes.empty()) return nothing_known(call, chain);
  if (present) show_verdict(call, *present);
  if (!server.empty()) call.say(server);
  for (const auto& problem : problems) show_problem(call, problem);
  if (!reply.ok()) call.err(reply.error().detail);
  // What happened well before the trouble began does not explain it.
  if (chain.changes.empty() || (present && needs_attention(present->health) &&
                                present->since.at - chain.changes.front().time.at > std::chrono::minutes(1)))
    return 0;
  if (known) call.out("\nThe last change:");
  show_chain(call, chain.changes);
  return 0;
}

}  // namespace
}  // namespace explaining

Commands why_commands() {
  return {
      {{"why",
        "Lists the cluster's problems, or explains the state of one object",
        {"[object]"},
        {kVerbose, kJson, kTemplate},
        "Without an object, lists all problems that the token may read, each with its cause, the last lines "
        "of the task behind it, and its "
        "remedy.\n\nFor a "
        "job or an allocation, prints the health and its causes: the exit code and last lines of a task that "
        "fails, the output of a failing check, what changed a template, what a task waits for. Adds a job "
        "that it "
        "needs and that is stopped or broken, the version that came just before, the last crash, and the "
        "time of "
        "the next attempt. For a node or a server, prints its problems. Then prints the chain of causes, "
        "from the "
        "last decisive change back to a user's request or a node event."},
       explaining::show_why}};
}

}  // namespace cli
