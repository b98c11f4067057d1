// SPDX-License-Identifier: MPL-2.0
// `git status`.
#include "cli/commands.h"
#include "cli/features/git/requests.h"

namespace cli::git {
namespace {

using core::git::SourceReport;

constexpr std::string_view kStatusFailing = "Error querying repositories";

std::string time_if_set(const Call& call, core::Timestamp time) {
  return time.at.set() ? call.time(time.at) : "";
}

Row branch_row(const Call& call, const core::git::BranchStatus& one) {
  return {one.branch, one.state, time_if_set(call, one.since), describe(one.commit),
          one.urls.empty() ? "" : one.urls.front()};
}

void list_repositories(const Call& call, const std::vector<SourceReport>& reports) {
  if (reports.empty())
    return call.out("The cluster follows no repository. Add one with `nomad git follow URL`.");
  std::vector<Row> rows{{"Name", "Branch", "State", "Since", "Commit", "URL"}};
  for (const auto& report : reports)
    for (const auto& branch : report.branches) {
      rows.push_back(branch_row(call, branch));
      rows.back().insert(rows.back().begin(), report.source.name);
    }
  call.out(call.table(std::move(rows), {"Since", "URL"}));
  for (const auto& report : reports) print_source_warnings(call, report);
}

std::string previews_in_words(const core::git::PreviewSettings& previews) {
  if (previews.domain.empty()) return "none";
  return "up to " + std::to_string(previews.most) + " of " + previews.branches + " at *." + previews.domain +
         (previews.is_public ? ", public" : ", with a password") +
         (previews.copies_data ? ", with production's data" : "");
}

void show_repository(const Call& call, const SourceReport& report) {
  const auto& source = report.source;
  call.out(call.key_values({{"Name", source.name},
                            {"Repository", source.settings.url},
                            {"Namespace", source.settings.ns},
                            {"Previews", previews_in_words(source.settings.previews)}}));
  std::vector<Row> branches{{"Branch", "State", "Since", "Commit", "URL"}};
  for (const auto& branch : report.branches) branches.push_back(branch_row(call, branch));
  call.out("\nBranches\n" + call.table(std::move(branches), {"Since"}));
  if (const auto* target = source.target(chosen_branch(call, source));
      target != nullptr && !target->runs.empty()) {
    std::vector<Row> runs{{"Run", "Began", "Outcome", "Commit"}};
    for (const auto& run : target->runs)
      runs.push_back({std::to_string(run.number), time_if_set(call, run.began),
                      std::string(core::to_word(run.outcome)), describe(run.commit)});
    call.out("\nRuns of " + target->branch + "\n" + call.table(std::move(runs)));
  }
  if (call.has("verbose") || !source.surveyed || !source.error.empty())
    print_access(call, source, call.has("verbose"));
  print_source_warnings(call, report);
}

core::Result<int> repository_status(Call& call) {
  if (call.words.empty() && call.has("branch")) return call.misused("-branch needs the name of a repository");
  TRY(const auto reply,
      call.get(kStatusFailing, call.words.empty() ? "/v1/git/repositories" : repository_path(call.word(0))));
  if (call.as_data()) return call.show_data(reply.body.root());
  if (call.words.empty()) {
    TRY(const auto reports, call.shown<std::vector<SourceReport>>(kStatusFailing, reply.body.root()));
    return list_repositories(call, reports), 0;
  }
  TRY(const auto report, call.shown<SourceReport>(kStatusFailing, reply.body.root()));
  return show_repository(call, report), 0;
}

}  // namespace

Commands status_commands() {
  return {
      {{.name = "git status",
        .synopsis = "Shows what each branch of the followed repositories is doing",
        .words = {"[name]"},
        .flags = {kBranchOption, kVerbose, kJson, kTemplate},
        .about =
            "With a name it also lists the runs of a branch. -verbose adds the deploy key and the webhook.",
        .flags_may_follow = true},
       repository_status}};
}

}  // namespace cli::git
