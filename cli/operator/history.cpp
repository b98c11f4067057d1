// SPDX-License-Identifier: MPL-2.0
// The commands about the past: `history`, `state at` and `state diff`.
#include "cli/common/history_answers.h"
#include "cli/moment.h"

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
