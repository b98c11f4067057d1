// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/server/commands.h"

#include <algorithm>

#include "core/base/limits/git.h"
#include "core/features/compose/stored_env.h"
#include "core/features/git/model/event.h"
#include "core/features/git/model/names.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/name_space.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::server {
namespace {

Result<git::Source> followed(const model::StateView& view, const std::string& name) {
  const auto* source = view.get<git::Source>(name);
  if (source == nullptr)
    return Error{Errc::not_found, "the cluster follows no repository as " + quoted(name)};
  if (source->ending) return Error{Errc::conflict, "the repository " + quoted(name) + " is being removed"};
  return *source;
}

// A namespace of its own would give a project that runs elsewhere empty volumes.
Status check_project_is_free(const model::StateView& view, const std::string& name) {
  std::string other;
  view.each_job([&](const model::JobPtr& job) {
    if (job->id.text == name && job->ns != name) other = job->ns;
  });
  if (other.empty()) return ok_status();
  return Error{Errc::conflict, "the namespace " + other + " has a job " + quoted(name) +
                                   ". To deploy that one with its data, name its namespace; the repository's "
                                   "authors then reach all that is in there. Otherwise choose another name"};
}

// The owner may have stored the project's values before following its repository.
bool has_only_stored_values(const model::StateView& view, const std::string& name) {
  bool has_values = false, has_more = false;
  view.each_variable([&](const model::VariablePtr& variable) {
    const auto& [ns, path] = variable->key;
    if (ns != name || model::is_internal(variable->key)) return;
    (path == compose::env_variable(name) || path == compose::preview_env_variable(name) ? has_values
                                                                                        : has_more) = true;
  });
  view.each_job([&](const model::JobPtr& job) { has_more |= job->ns == name; });
  view.each<model::DynamicHostVolume>(
      [&](const model::DynamicHostVolume& volume) { has_more |= volume.ns == name; });
  return has_values && !has_more;
}

// Whoever has named the repository must not thereby choose a namespace that others use.
Status check_namespace_is_free(const model::StateView& view, const std::string& name) {
  const bool exists = name == "default" || view.record({model::RecordKind::name_space, name});
  if (!exists || has_only_stored_values(view, name)) return ok_status();
  return Error{Errc::conflict, "the namespace " + name +
                                   " exists. Choose another -name for the project. Or give it with "
                                   "-namespace, if the repository's authors may reach all that is in there"};
}

Result<git::Source> new_source(const FollowRepository& command, Setting& s) {
  std::size_t count = 0;
  s.view.each<git::Source>([&](const git::Source&) { ++count; });
  if (count >= limits::kGitSourcesMax)
    return invalid("the cluster follows at most " + std::to_string(limits::kGitSourcesMax) + " repositories");
  auto ns = command.request.settings.ns;
  if (ns.empty()) {
    ns = command.name;
    TRY(check_project_is_free(s.view, ns));
    TRY(check_namespace_is_free(s.view, ns));
  }
  if (ns.starts_with("nomad-") || ns.find("--") != std::string::npos)
    return invalid("a namespace that begins with nomad- or has two hyphens in a row is kept for the cluster");
  model::Namespace named;
  named.name = ns;
  TRY(model::validate(named));
  return git::Source{.name = command.name,
                     .cache = make_uuid(s.rng),
                     .public_key = command.public_key,
                     .webhook_secret = command.webhook_secret,
                     .production = {.cache = make_uuid(s.rng), .ns = ns, .project = command.name}};
}

Status check_preview_domain(const model::StateView& view, const git::Source& source) {
  const auto& domain = source.settings.previews.domain;
  Status out = ok_status();
  view.each<git::Source>([&](const git::Source& other) {
    if (other.name != source.name && !domain.empty() && other.settings.previews.domain == domain)
      out = Error{Errc::conflict, "the previews of " + other.name + " have the domain *." + domain};
  });
  return out;
}

// The owner may just have pushed. The commit before that must not be deployed first, since it may be one that
// was reverted. The report of a poll that is under way has the old revision, and is dropped.
void await_new_poll(git::Source& source) {
  ++source.revision;
  source.surveyed = false;
  source.error.clear();
  source.failing_since = {};
}

void take_settings(FollowRepository& command, git::Source& source) {
  auto& request = command.request;
  request.settings.ns = source.production.ns;
  const auto before = std::exchange(source.settings, request.settings);
  const auto& now = source.settings;
  if (git::host_of(now.url) != git::host_of(before.url)) {
    source.known_hosts.clear();
    source.has_token = false;
  }
  // No commit of the earlier repository or branch must be deployed before the next poll.
  if (now.url != before.url || now.branch != before.branch) {
    std::erase_if(source.heads,
                  [&](const git::Head& head) { return now.url != before.url || head.branch == now.branch; });
  }
  if (!request.known_hosts.empty()) source.known_hosts = request.known_hosts;
  source.has_token |= !command.sealed_token.key_id.empty();
  const bool gets_password = !now.previews.domain.empty() && !now.previews.is_public &&
                             (request.new_password || source.preview_login.empty());
  if (gets_password) source.preview_login = command.preview_login;
  source.production.branch = now.branch;
  const auto& runs = source.production.runs;
  const bool was_refused = !runs.empty() && runs.front().outcome == git::Outcome::refused;
  source.production.again |=
      (source.revision > 0 && now.files != before.files) || (was_refused && now.volumes != before.volumes);
  // A preview that was public, or has another password, must not wait for a build that may fail.
  const bool closes = gets_password || (before.previews.is_public && !now.previews.is_public) ||
                      (before.previews.copies_data && !now.previews.copies_data);
  for (auto& preview : source.previews) {
    preview.ending |= closes;
    preview.again |= now.previews != before.previews || now.files != before.files;
  }
  await_new_poll(source);
}

Status check_confirmation(const git::Source& source, const std::string& branch, const std::string& commit,
                          const model::StateView& view) {
  if (model::cluster_level(view) < kLevel7)
    return Error{Errc::rejected, "a confirmation needs release " + release_of(kLevel7) + " on all servers"};
  const auto& runs = source.production.runs;
  if (branch != source.settings.branch) return invalid("a preview needs no confirmation");
  if (commit.size() < git::kShortCommitDigits || runs.empty() || !runs.front().commit.id.starts_with(commit))
    return invalid("only the commit of the newest run can be confirmed, by at least " +
                   std::to_string(git::kShortCommitDigits) + " digits; see `nomad git logs " + source.name +
                   "`");
  return ok_status();
}

Status ask_for_run(git::Source& source, const ChangeRepository& command, const Setting& s) {
  const auto branch = command.branch.empty() ? source.settings.branch : command.branch;
  const auto head = std::ranges::find(source.heads, branch, &git::Head::branch);
  if (head == source.heads.end() && branch != source.settings.branch)
    return Error{Errc::not_found, git::may_get_preview(source.settings, branch)
                                      ? "the cluster has not seen the branch " + quoted(branch) +
                                            "; `nomad git status " + source.name + "` says why"
                                      : "the branch " + quoted(branch) + " gets no preview"};
  if (!command.confirmed.empty()) TRY(check_confirmation(source, branch, command.confirmed, s.view));
  if (head != source.heads.end()) head->pushed = {s.now};
  if (auto* target = source.target(branch)) {
    target->again = true;
    target->confirmed = command.confirmed;
  }
  await_new_poll(source);
  return ok_status();
}

Status take_heads(git::BranchReport& report, git::Source& source, WallTime now) {
  if (report.heads.size() > limits::kGitBranchesMax + 1) return invalid("the report has too many branches");
  for (auto& head : report.heads) {
    if (!git::is_branch_name(head.branch) || !git::is_commit_id(head.commit.id))
      return invalid("the report has a wrong branch or commit");
    head.commit.subject = git::one_line(head.commit.subject, limits::kCommitSubjectBytesMax);
    const auto* known = source.head(head.branch);
    if (known != nullptr && known->commit.id == head.commit.id)
      head = *known;
    else if (source.surveyed || known != nullptr || !head.pushed.at.set() || now < head.pushed.at)
      head.pushed = {now};
  }
  source.heads = std::move(report.heads);
  source.crowded = report.crowded;
  source.surveyed = true;
  return ok_status();
}

}  // namespace

model::RecordsChanged storing_source(const git::Source& source, const model::StateView& view) {
  const auto key = git::Source::kPlace.key(source.name);
  const auto stored = view.record(key);
  return {.only_if = {{key, stored ? stored->modify_index : Index{}}},
          .records = {git::record_of(source)},
          .removed = {}};
}

void add_git_namespace(const std::string& name, std::string description, model::RecordsChanged& out) {
  model::Namespace ns;
  ns.name = name;
  ns.description = std::move(description);
  out.only_if.push_back({{model::RecordKind::name_space, name}, Index{}});
  out.records.push_back(model::to_record(std::move(ns)));
}

Result<Prepared> prepare(FollowRepository&& command, Setting& s) {
  const auto& request = command.request;
  TRY(git::check_name(command.name));
  TRY(git::check_settings(request.settings));
  if (command.sealed_key.key_id.empty()) return invalid("the login must be encrypted before it is stored");
  TRY(const auto transport, git::transport_of(request.settings.url));
  const bool has_token = !command.sealed_token.key_id.empty();
  if (has_token && transport != git::Transport::https)
    return invalid("a token is sent only to an https:// URL");
  if (!request.known_hosts.empty() &&
      (transport != git::Transport::ssh || request.known_hosts.size() > limits::kGitSettingBytesMax))
    return invalid("known hosts are only for SSH, and must have only the keys of this repository's host");
  const bool is_new = !s.view.record(git::Source::kPlace.key(command.name));
  TRY(auto source, is_new ? new_source(command, s) : followed(s.view, command.name));
  if (!request.settings.ns.empty() && request.settings.ns != source.production.ns)
    return Error{Errc::conflict, "the project " + command.name + " and its data are in the namespace " +
                                     source.production.ns + ", and cannot be moved"};
  take_settings(command, source);
  TRY(check_preview_domain(s.view, source));
  model::GitSourceStored event{storing_source(source, s.view), {}};
  if (!s.view.record({model::RecordKind::name_space, git::kNamespace}))
    add_git_namespace(git::kNamespace, "The jobs that poll, build and deploy repositories", event.records);
  if (!s.view.record({model::RecordKind::name_space, source.production.ns}))
    add_git_namespace(source.production.ns, "Deployed from " + source.name, event.records);
  if (is_new) event.logins.push_back({git::key_variable(source.name), std::move(command.sealed_key), {}});
  if (has_token)
    event.logins.push_back({git::token_variable(source.name), std::move(command.sealed_token), {}});
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> prepare(ChangeRepository&& command, Setting& s) {
  TRY(auto source, followed(s.view, command.name));
  // After a poke the job polls twice, so it also sees what the webhooks of the next second announce.
  const auto since = s.now - source.poked.at;
  if (command.verb == GitVerb::poll && since >= Duration::zero() && since < 1s) return Prepared(Answer{});
  if (command.verb == GitVerb::deploy) TRY(ask_for_run(source, command, s));
  source.ending = command.verb == GitVerb::unfollow;
  source.poked = {s.now};
  return Prepared(Write{storing_source(source, s.view), Answer{}});
}

Result<Prepared> prepare(ReportBranches&& command, Setting& s) {
  TRY(const auto stored, followed(s.view, command.name));
  auto source = stored;
  auto& report = command.report;
  if (report.revision != source.revision) return Prepared(Answer{});
  if (report.error.empty()) TRY(take_heads(report, source, s.now));
  if (source.known_hosts.empty() && report.known_hosts.size() <= limits::kGitSettingBytesMax)
    source.known_hosts = report.known_hosts;
  source.error = git::one_line(report.error, limits::kGitErrorBytesMax);
  if (source.error.empty() != stored.error.empty())
    source.failing_since = {source.error.empty() ? WallTime{} : s.now};
  if (source == stored) return Prepared(Answer{});
  return Prepared(Write{storing_source(source, s.view), Answer{}});
}

std::vector<std::string> build_caches_in_use(const model::StateView& view) {
  std::vector<std::string> out;
  view.each<git::Source>([&](const git::Source& source) {
    out.insert(out.end(), {source.cache, source.production.cache});
    for (const auto& preview : source.previews) out.push_back(preview.cache);
  });
  return out;
}

}  // namespace core::server
