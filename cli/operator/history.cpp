// SPDX-License-Identifier: MPL-2.0
// The commands about the past: `history`, `why`, `state at` and `state diff`.
#include "cli/common/history_answers.h"
#include "cli/common/job_health.h"
#include "cli/moment.h"
#include "core/base/json_members.h"

namespace cli {
namespace {

using core::history::HistoryEntry;
using ObjectKind = core::history::Kind;

std::string cause_of(const Call& call, const HistoryEntry& one) {
  if (!one.by.empty()) return asker_text(call, one.by);
  if (one.event == "AllocsUpdatedByClient" && one.kind == ObjectKind::alloc)
    return "node " + call.id(one.node);
  if (one.event == "PlansApplied" && one.kind == ObjectKind::alloc && !one.because.empty() &&
      !one.what.ends_with(one.because))
    return "plan of " + call.id(one.because);
  if (one.event == "Reaped") return "garbage collection";
  return one.event == "SnapshotRestored" ? "restored snapshot" : "";
}

std::string time_of(const Call& call, const HistoryEntry& one) {
  return call.has("verbose") ? core::format_rfc3339(one.time.at) : local_time(one.time.at);
}

core::Error nothing_known(const Call& call, const HistoryPage& page) {
  auto text = "The history has no record of " + core::quoted(call.word(0));
  if (page.begins.value > 0) text += " since it begins, after entry " + to_string(page.begins);
  return {core::Errc::not_found, text + ". Name a job, a node, or at least 8 characters of an id."};
}

core::Result<int> show_history_entries(Call& call) {
  Api::Parameters parameters;
  if (call.has("since")) {
    TRY(auto since, api_moment(call.text("since"), call.context.now()));
    parameters.emplace_back("since", std::move(since));
  }
  const bool whole = call.words.empty();
  parameters.emplace_back("per_page", std::to_string(call.number("per-page", whole ? 100 : 1000)));
  TRY(const auto reply,
      call.get(kHistoryFailing, "/v1/history/changes" + (whole ? "" : "/" + path_id(call.word(0))),
               parameters));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto page, call.shown<HistoryPage>(kHistoryFailing, reply.body.root()));
  if (page.changes.empty() && call.has("since")) return call.say("Nothing has happened since."), 0;
  if (page.changes.empty() && whole) return call.say("Nothing has happened yet."), 0;
  if (page.changes.empty()) return nothing_known(call, page);
  std::vector<Row> rows{{"Index", "Time", "Object", "By", "What"}};
  for (const auto& one : page.changes)
    rows.push_back(
        {to_string(one.index), time_of(call, one),
         object_text(call, one) + (whole && !one.ns.empty() && one.ns != "default" ? " in " + one.ns : ""),
         cause_of(call, one), one.what});
  call.out(call.table(std::move(rows), {"By"}, ""));
  if (page.older.value > 0) call.err("There is more before: -at " + to_string(page.older));
  return 0;
}

// Of the job that the user has named, or of the one to which the allocation belongs: then with the causes of
// that allocation alone.
std::optional<core::health::Verdict> present_state(const Call& call, const HistoryPage& chain) {
  const auto* head = chain.changes.empty() ? nullptr : &chain.changes.front();
  const auto typed = call.word(0);
  if (head == nullptr || head->job == typed)
    return health_of(call.api, {head != nullptr ? head->ns : call.api.name_space(), {typed}});
  if (head->kind != ObjectKind::alloc) return std::nullopt;
  auto verdict = health_of(call.api, {head->ns, {head->job}});
  if (verdict)
    std::erase_if(verdict->causes, [&](const auto& cause) { return cause.alloc.text != head->id; });
  return verdict && !verdict->causes.empty() ? verdict : std::nullopt;
}

core::Result<int> show_why(Call& call) {
  TRY(const auto reply, call.get(kHistoryFailing, "/v1/history/why/" + path_id(call.word(0))));
  TRY(auto chain, call.shown<HistoryPage>(kHistoryFailing, reply.body.root()));
  const auto present = present_state(call, chain);
  if (call.as_data()) {
    core::json::Writer w;
    core::JsonMembers(w, reply.body.root().text()).add("Health", present);
    TRY(const auto both, core::json::parse(w.view(), {.bytes = w.view().size()}));
    return call.show_data(both.root());
  }
  if (present) {
    auto headline = static_cast<core::model::JobHealth>(*present);
    headline.reason.clear();
    call.say("Job " + present->job_id.text + ": " + health_line(headline, call.context.now()));
    for (const auto& line : cause_lines(call.api, present->ns, present->causes)) call.out("  " + line);
    // What happened well before the trouble began does not explain it.
    const bool unrelated = needs_attention(present->health) && !chain.changes.empty() &&
                           present->since.at - chain.changes.front().time.at > std::chrono::minutes(1);
    if (chain.changes.empty() || unrelated) return 0;
    call.out("\nThe last change:");
  }
  if (chain.changes.empty()) return nothing_known(call, chain);
  for (const auto& link : chain.changes)
    call.say(std::string(&link == &chain.changes.front() ? "" : "  because ") + object_text(call, link) +
             " " + link.what + " (" + time_of(call, link) + ", entry " + to_string(link.index) + ")");
  if (const auto& last = chain.changes.back(); !last.by.empty())
    call.say("  as asked by " + asker_text(call, last.by));
  return 0;
}

core::Result<int> show_difference(Call& call) {
  TRY(auto from, api_moment(call.word(0), call.context.now()));
  if (call.words.size() > 1) {
    TRY(auto to, api_moment(call.word(1), call.context.now()));
    call.api.use_moment(std::move(to));
  }
  TRY(const auto reply, call.get(kHistoryFailing, "/v1/history/diff", {{"since", std::move(from)}}));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto page, call.shown<HistoryPage>(kHistoryFailing, reply.body.root()));
  if (page.changes.empty()) call.say("No job and no node differs.");
  std::string heading;
  for (const auto& one : page.changes) {
    const auto own = one.kind == ObjectKind::node
                         ? "Nodes"
                         : "Job " + one.job + (one.ns == "default" ? "" : " in namespace " + one.ns);
    if (std::exchange(heading, own) != own) call.out(own);
    call.say("  " + (one.kind == ObjectKind::job ? "" : object_text(call, one) + " ") + one.what);
  }
  if (page.truncated)
    call.err("There are more differences than are shown: compare moments that are closer together");
  return page.truncated ? 2 : 0;
}

core::Result<int> show_reach(Call& call) {
  TRY(const auto reach, call.read<HistoryReach>(kHistoryFailing, "/v1/history"));
  call.out(call.key_values({{"Index", to_string(reach.index)},
                            {"Oldest kept", to_string(reach.begins)},
                            {"Newest", to_string(reach.ends)}}));
  return 0;
}

// The command gets this one's flags, such as -address, before its own.
core::Result<int> run_at(Call& call) {
  TRY(auto moment, api_moment(call.word(0), call.context.now()));
  std::vector<std::string> flags{"-at=" + moment};
  call.api.use_moment(std::move(moment));
  if (call.words.size() == 1) return show_reach(call);
  for (const auto& flag : Api::flags())
    if (call.has(flag.name))
      flags.push_back("-" + std::string(flag.name) + (flag.value.empty() ? "" : "=" + call.text(flag.name)));
  std::vector<std::string> arguments(call.words.begin() + 1, call.words.end());
  std::string name;
  for (auto word = arguments.begin(); word != arguments.end(); ++word) {
    name += (name.empty() ? "" : " ") + *word;
    const auto reads = [&](const Spelling& one) {
      return one.name == name && reads_the_past(one.command->spec.name);
    };
    if (std::none_of(spellings().begin(), spellings().end(), reads)) continue;
    arguments.insert(word + 1, flags.begin(), flags.end());
    return dispatch(call.context, arguments);
  }
  return call.misused(core::quoted(name) + " is not a command that can read an earlier state");
}

}  // namespace

Commands history_commands() {
  return {{{"history",
            "Shows what happened in the cluster, or to one object",
            {"[object]"},
            {option("since", "moment", "Only changes after this moment."),
             number("per-page", "Show the newest n changes; default 1000, without an object 100."), kVerbose,
             kJson, kTemplate},
            "Lists the changes of an object in chronological order, each with its author or cause. The "
            "object is a job, the name of a node, "
            "the path of a variable, or at least 8 characters of an id. Deleted objects have a history too. "
            "Without an object, lists the changes of the whole cluster and its past alerts."},
           show_history_entries},
          {{"why",
            "Explains the state of an allocation or a job",
            {"object"},
            {kVerbose, kJson, kTemplate},
            "Explains the state of a job or an allocation. For a job, prints the health and its causes: the "
            "exit code and last lines of a task that fails, "
            "the output of a failing check, what changed a template, what a task waits for. Then prints the "
            "chain of causes, from the last decisive change back to a user's request or a node event."},
           show_why},
          {{"state at",
            "Runs a command against the state as it was",
            {"moment", "[command...]"},
            {},
            "Runs a command against the cluster's state at an earlier moment, like the command's -at flag. "
            "Example: nomad state at 14:05 job status web. Without a command, prints the index "
            "of the moment, and how far back the server's history reaches."},
           run_at},
          {{"state diff",
            "Shows how the jobs and nodes of two moments differ",
            {"from", "[to]"},
            {kVerbose, kJson, kTemplate},
            "Shows how jobs and nodes changed between two moments. A moment is an index, a time such as "
            "14:05, or a duration such as 10m for ten minutes ago. <to> defaults to the present. The exit "
            "code is 2 if the result was truncated."},
           show_difference}};
}

}  // namespace cli
