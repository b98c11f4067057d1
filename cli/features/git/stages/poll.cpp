// SPDX-License-Identifier: MPL-2.0
// Tells the leader the newest commit of each branch that matters.
#include <sys/wait.h>

#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "cli/features/git/requests.h"
#include "cli/features/git/stages/remote.h"
#include "cli/features/git/stages/stages.h"
#include "core/base/limits/git.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/git/model/names.h"
#include "core/features/git/poll_timing.h"

namespace cli::git {
namespace {

using core::git::BranchReport;
using core::git::Head;
using core::git::PollTiming;
using core::git::Source;

constexpr core::Duration kGitPatience = std::chrono::minutes(1), kApiRetryDelay = std::chrono::seconds(1);

// Branches that the leader knows keep their place if there are too many.
void choose_heads(const Source& source, std::string_view listing, BranchReport& out) {
  constexpr std::string_view kPrefix = "refs/heads/";
  for (const auto line : core::ascii::fields(listing, "\n")) {
    const auto words = core::ascii::split(line, '\t');
    if (words.size() != 2 || !core::git::is_commit_id(words[0]) || !words[1].starts_with(kPrefix)) continue;
    const std::string branch(words[1].substr(kPrefix.size()));
    // JSON would change a name that is not UTF-8.
    const auto stored = core::from_json<std::string>(core::to_json(branch));
    if (stored.ok() && *stored == branch && core::git::is_branch_name(branch) &&
        (branch == source.settings.branch || core::git::may_get_preview(source.settings, branch)))
      out.heads.push_back({branch, {std::string(words[0])}});
  }
  std::ranges::stable_sort(out.heads, {}, [&](const Head& head) {
    return std::pair(head.branch != source.settings.branch, source.head(head.branch) == nullptr);
  });
  out.crowded = out.heads.size() > core::limits::kGitBranchesMax;
  if (out.crowded) out.heads.resize(core::limits::kGitBranchesMax);
  std::ranges::sort(out.heads, {}, &Head::branch);
}

// Fetches the new commits without their files. One that cannot be had goes without a subject.
void add_subjects(const Remote& remote, const Source& source, std::vector<Head>& heads) {
  const std::string folder = core::git::kCheckoutPath;
  std::vector<std::string> fetch{"fetch", "-q", "--no-tags", "--depth=1", "--filter=tree:0", "origin"};
  std::vector<Head*> fresh;
  for (auto& head : heads) {
    if (const auto* known = source.head(head.branch);
        known != nullptr && known->commit.id == head.commit.id) {
      head = *known;
      continue;
    }
    fresh.push_back(&head);
    fetch.push_back("refs/heads/" + head.branch);
  }
  if (fresh.empty() || !empty_folder(folder).ok()) return;
  for (auto words : {core::git::init_words(fresh.front()->commit),
                     {"remote", "add", "origin", source.settings.url},
                     fetch})
    if (!remote.git(folder, std::move(words), kGitPatience).ok()) return;
  for (auto* head : fresh) {
    const auto shown = remote.git(
        folder, {"log", "-1", "--no-show-signature", "--format=%ct %s", head->commit.id}, kGitPatience);
    const auto seconds =
        shown.ok() ? core::parse_integer<std::uint32_t>(shown->substr(0, shown->find(' '))) : std::nullopt;
    if (!seconds) continue;
    head->pushed = {core::WallTime{} + std::chrono::seconds(*seconds)};
    head->commit.subject =
        core::git::one_line(shown->substr(shown->find(' ') + 1), core::limits::kCommitSubjectBytesMax);
  }
  (void)empty_folder(folder);
}

// ssh's own advice names a file of the sandbox.
std::string with_advice(const std::string& output) {
  if (output.find("Host key verification failed") != std::string::npos)
    return "its host has another SSH key than before. If that is right, repeat `nomad git follow` with "
           "-known-hosts";
  if (output.find("terminal prompts disabled") != std::string::npos)
    return "it needs a login; repeat `nomad git follow` with -token-file";
  return output;
}

core::Result<BranchReport> look_at_repository(const Call& call, const Source& source) {
  const auto& url = source.settings.url;
  TRY(const auto remote, Remote::open(call.api, source.name, url, source.known_hosts, source.has_token));
  BranchReport out{.revision = source.revision};
  const auto listing = remote.git("/tmp", {"ls-remote", "--heads", url}, kGitPatience);
  if (listing.ok()) choose_heads(source, *listing, out);
  if (listing.ok() && std::ranges::count(out.heads, source.settings.branch, &Head::branch) == 0) {
    out.error = "it has no branch " + source.settings.branch +
                "; push that, or repeat `nomad git follow` with -branch";
  } else if (listing.ok()) {
    add_subjects(remote, source, out.heads);
  } else {
    out.error = core::git::one_line(with_advice(listing.error().detail), core::limits::kGitErrorBytesMax);
  }
  out.known_hosts = remote.known_hosts();
  while (::waitpid(-1, nullptr, WNOHANG) > 0)
    continue;  // this is the first process, which inherits all orphans
  return out;
}

bool is_news(const BranchReport& report, const Source& source) {
  return report.error != source.error || report.known_hosts != source.known_hosts ||
         (report.error.empty() &&
          (report.heads != source.heads || report.crowded != source.crowded || !source.surveyed));
}

// The task is restarted every few seconds during an outage, and the file keeps it from polling each time.
std::string timing_file() { return std::string(core::git::kCheckoutPath) + "/timing.json"; }

PollTiming saved_timing() {
  const auto text = read_file(timing_file());
  auto timing = core::from_json<PollTiming>(text.ok() ? *text : "{}");
  return timing.ok() ? *timing : PollTiming();
}

// Returns when the repository has long been unreadable, or with an error of the API.
core::Status poll_until_outage(const Call& call, const std::string& name, PollTiming& timing) {
  std::uint64_t index = 0;
  for (Api::Parameters blocking;;) {
    TRY(const auto stored, exact_report(call.api, name, std::exchange(blocking, {}), &index));
    const auto& source = stored.source;
    const auto now = call.context.now();
    if (timing.is_due(source, now)) {
      TRY(const auto report, look_at_repository(call, source));
      if (is_news(report, source))
        TRY(call.api.put(repository_path(name) + "/branches", core::to_json(report)));
      timing.note_poll(source, now, call.context.now(), !report.error.empty());
    } else if (timing.is_outage(source, now)) {
      call.err("Cannot read the repository: " + source.error);
      (void)write_whole(timing_file(), core::to_json(timing), 0600);
      return core::ok_status();
    } else {
      blocking = {{"index", std::to_string(index)},
                  {"wait", core::format_duration(std::min(timing.due.at - now, kGitPatience))}};
    }
  }
}

}  // namespace

// A task that keeps failing is a problem, of which the owner is told. So only an outage of the repository
// fails it. A new agent has a new socket, which only a new sandbox gets.
StageResult poll_stage(Call& call, const core::git::Order& order) {
  bool is_outage = false;
  auto timing = saved_timing();
  TRY(poll_progress(kApiRetryDelay, [&]() -> core::Result<bool> {
    const auto ended = poll_until_outage(call, order.source, timing);
    is_outage = ended.ok();
    return is_outage || ended.error().code == core::Errc::unavailable;
  }));
  return is_outage ? core::git::Outcome::interrupted : core::git::Outcome::deployed;
}

}  // namespace cli::git
