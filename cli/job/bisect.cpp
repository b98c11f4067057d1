// SPDX-License-Identifier: MPL-2.0
// Finds the first version of a job, or the first moment of its history, at which a command fails.
#include <unistd.h>

#include "cli/common/history_answers.h"
#include "cli/moment.h"
#include "core/base/text/integer.h"
#include "core/history/bisection.h"
#include "net/uv/processes/process.h"

namespace cli {
namespace {

using core::history::HistoryEntry;
using core::history::Verdict;

// As git bisect has it.
constexpr int kCannotTell = 125, kBadMax = 127;

core::Result<std::vector<HistoryEntry>> whole_history(const Call& call, const std::string& job) {
  std::vector<HistoryEntry> out;
  for (Api::Parameters page;;) {
    TRY(const auto some,
        call.read<HistoryPage>(kHistoryFailing, "/v1/history/changes/" + path_id(job), page));
    out.insert(out.begin(), some.changes.begin(), some.changes.end());
    if (some.older.value == 0) break;
    page = {{"at", to_string(some.older)}};
  }
  std::erase_if(out, [&](const HistoryEntry& one) { return one.job != job; });
  return out;
}

// A job that was purged and submitted again has had each number twice: the newest counts.
core::Result<core::Index> bisect_end(const Call& call, const std::string& end,
                                     const std::vector<HistoryEntry>& history) {
  if (call.has(end + "-at")) {
    TRY(auto moment, api_moment(call.text(end + "-at"), call.context.now()));
    TRY(const auto reach,
        call.read<HistoryReach>(kHistoryFailing, "/v1/history", {{"at", std::move(moment)}}));
    return reach.index;
  }
  if (!call.has(end)) return history.back().index;
  const auto version = core::parse_integer<std::uint64_t>(call.text(end));
  if (!version) return call.misused("-" + end + " needs the number of a version");
  const auto found = std::find_if(history.rbegin(), history.rend(),
                                  [&](const HistoryEntry& one) { return one.version == version; });
  if (found == history.rend())
    return core::invalid("The history has no submission of version " + call.text(end));
  return found->index;
}

std::string step_text(const core::history::Step& step) {
  return "entry " + to_string(step.index) +
         (step.version ? " (version " + std::to_string(*step.version) + ")" : "");
}

core::Result<Verdict> judge(const Call& call, const std::vector<std::string>& command,
                            const core::history::Step& step) {
  std::vector<std::string> env{"NOMAD_AT=" + to_string(step.index), "NOMAD_JOB_ID=" + call.word(0),
                               "NOMAD_JOB_VERSION=" + (step.version ? std::to_string(*step.version) : "")};
  for (auto** entry = environ; *entry != nullptr; ++entry) {
    const auto name = std::string_view(*entry).substr(0, std::string_view(*entry).find('='));
    if (name != "NOMAD_AT" && name != "NOMAD_JOB_ID" && name != "NOMAD_JOB_VERSION") env.emplace_back(*entry);
  }
  net::uv::Loop loop;
  net::uv::ProcessExit exit;
  const auto process = net::uv::Process::spawn(
      loop, {.file = command.front(), .args = command, .env = std::move(env), .stdio = {0, 1, 2}},
      [&](net::uv::ProcessExit ended) {
        exit = ended;
        loop.stop();
      });
  if (!process.ok()) return core::within("cannot run " + core::quoted(command.front()), process.error());
  loop.run();
  if (exit.signal != 0 || exit.status > kBadMax)
    return core::invalid("The command was interrupted at " + step_text(step) + ": the search stops");
  const auto verdict = exit.status == 0             ? Verdict::good
                       : exit.status == kCannotTell ? Verdict::unknown
                                                    : Verdict::bad;
  call.say("==> " + step_text(step) +
           (verdict == Verdict::good  ? " is good"
            : verdict == Verdict::bad ? " is bad"
                                      : " is skipped"));
  return verdict;
}

core::Result<int> bisect_job(Call& call) {
  if (call.has("good") == call.has("good-at") || (call.has("bad") && call.has("bad-at")))
    return call.misused("Give either -good or -good-at, and at most one of -bad and -bad-at");
  const std::vector<std::string> command(call.words.begin() + (call.word(1) == "--" ? 2 : 1),
                                         call.words.end());
  if (command.empty())
    return call.misused("A test command is required: its exit code marks a step as good or bad");
  TRY(const auto history, whole_history(call, call.word(0)));
  if (history.empty())
    return core::Error{core::Errc::not_found, "The history has no job " + core::quoted(call.word(0))};
  TRY(const auto good, bisect_end(call, "good", history));
  TRY(const auto bad, bisect_end(call, "bad", history));
  const auto steps =
      core::history::steps_between(history, good, bad, !call.has("good-at") && !call.has("bad-at"));
  if (steps.empty()) return core::invalid("The job has not changed between the good and the bad end");
  TRY(const auto suspects,
      core::history::bisect(steps, [&](const auto& step) { return judge(call, command, step); }));
  if (suspects.empty())
    return core::invalid(
        "The command succeeds for the version or moment given as bad: there is nothing to find");
  call.say(suspects.size() == 1 ? "The first bad one is:" : "Some were skipped; the first bad one is among:");
  for (const auto& step : suspects)
    for (const auto& one : history)
      if (one.index == step.index)
        call.say("  " + step_text(step) + ", " + local_time(one.time.at) + ": " +
                 std::string(core::to_word(one.kind)) + " " +
                 (one.kind == core::history::Kind::job ? one.id : call.id(one.id)) + " " + one.what);
  return suspects.size() == 1 ? 0 : 2;
}

}  // namespace

Commands job_bisect_commands() {
  return {{{"job bisect",
            "Finds the first bad version of a job by binary search",
            {"job", "command..."},
            {option("good", "version", "A version that was good."),
             option("bad", "version", "A version that is bad. Default: the newest."),
             option("good-at", "moment",
                    "A moment at which the job was good. With this flag, every change of the job and its "
                    "allocations is "
                    "a step."),
             option("bad-at", "moment", "A moment at which the job was bad.")},
            "Finds the first bad version of a job by binary search between a good and a bad version or "
            "moment. Runs the test command at each step, with NOMAD_JOB_ID, NOMAD_JOB_VERSION and NOMAD_AT "
            "(an index for -at) in its environment. The command's exit code 0 means good, 125 means "
            "skip, and any other up to 127 means bad. The search itself changes nothing in the cluster. The "
            "exit code is 2 if skipped steps leave several suspects."},
           bisect_job}};
}

}  // namespace cli
