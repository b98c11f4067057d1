// SPDX-License-Identifier: MPL-2.0
// The history of repositories, and of the commits that were deployed from them.
#include <algorithm>

#include "core/features/git/model/source.h"
#include "core/history/feature_table.h"
#include "core/model/stored_record.h"

namespace core::history {
namespace {

const git::Source* source_in(const model::Record* record) {
  return record == nullptr ? nullptr : model::contents_of<git::Source>(*record);
}

bool is_git_source(const model::Record& record) { return source_in(&record) != nullptr; }

void say_git_runs(const git::Target* was, const git::Target& now, HistoryEntries& out) {
  using enum git::Outcome;
  for (auto run = now.runs.rbegin(); run != now.runs.rend(); ++run) {
    const auto is_said = [&](const git::Run& old) {
      return old.number == run->number && old.attempt == run->attempt && old.outcome == run->outcome;
    };
    if (was != nullptr && std::ranges::any_of(was->runs, is_said)) continue;
    auto& one = out.emplace_back();
    one.kind = Kind::job;
    one.turn = run->outcome == running || run->outcome == deployed || run->outcome == superseded
                   ? Turn::detail
                   : Turn::failed;
    one.ns = now.ns;
    one.id = one.job = now.project;
    one.what = "commit " + git::describe(run->commit) + ": " +
               (run->outcome == running ? "building" : std::string(to_word(run->outcome)));
  }
}

void say_git_source(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  const auto *before = source_in(was), *after = source_in(now);
  if (before == nullptr || after == nullptr || before->revision != after->revision)
    say_setting("repository " + (before != nullptr ? before : after)->name, was, now, out);
  if (before == nullptr || after == nullptr) return;
  say_git_runs(&before->production, after->production, out);
  for (const auto& preview : after->previews) {
    const auto old = std::ranges::find(before->previews, preview.cache, &git::Target::cache);
    say_git_runs(old == before->previews.end() ? nullptr : &*old, preview, out);
  }
}

constexpr RecordHistory kGitRecordHistory[] = {{is_git_source, say_git_source}};

}  // namespace

extern const FeatureTable kGitTable{kGitRecordHistory};

}  // namespace core::history
