// SPDX-License-Identifier: MPL-2.0
// `git follow` and `git unfollow`.
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/common/secret_input.h"
#include "cli/features/git/requests.h"
#include "core/base/text/ascii.h"
#include "core/features/git/model/names.h"

namespace cli::git {
namespace {

core::Status take_duration(const Call& call, const std::string& flag, core::Duration& out) {
  if (!call.has(flag)) return core::ok_status();
  const auto parsed = core::parse_duration(call.text(flag));
  if (!parsed.ok()) return call.misused("-" + flag + " takes a duration such as 30s or 72h");
  out = *parsed;
  return core::ok_status();
}

void take_number(const Call& call, const char* flag, std::uint64_t& out) {
  if (call.has(flag)) out = static_cast<std::uint64_t>(std::max<std::int64_t>(call.number(flag, 0), 0));
}

// A flag with an empty value empties the list.
void take_list(const Call& call, const char* flag, std::vector<std::string>& out) {
  if (!call.has(flag)) return;
  out = call.all(flag);
  std::erase(out, "");
}

core::Status take_preview_flags(const Call& call, const std::string& name, core::git::PreviewSettings& out) {
  if (const auto pattern = core::ascii::lower(call.text("previews")); call.has("previews")) {
    if (!pattern.empty() && (!pattern.starts_with("*.") || pattern.size() == 2))
      return call.misused("-previews takes a domain like '*.preview.example.com', or '' for no previews");
    out.domain = pattern.empty() ? "" : pattern.substr(2);
  }
  for (const std::string flag : {"preview-branches", "preview-max", "preview-memory", "preview-ttl",
                                 "preview-public", "new-password", "data-from"})
    if (out.domain.empty() && call.has(flag)) return call.misused("-" + flag + " needs -previews");
  if (call.has("preview-branches")) out.branches = call.text("preview-branches");
  take_number(call, "preview-max", out.most);
  take_number(call, "preview-memory", out.memory_mb);
  if (call.given("preview-public")) out.is_public = call.has("preview-public");
  if (const auto from = call.text("data-from"); call.has("data-from")) {
    if (!from.empty() && from != name)
      return call.misused("-data-from takes the project's own name, " + name + ", or ''");
    out.copies_data = !from.empty();
  }
  if (out.is_public && call.has("new-password")) return call.misused("public previews have no password");
  return take_duration(call, "preview-ttl", out.ttl);
}

core::Status take_login_flags(const Call& call, core::git::FollowRequest& out) {
  if (call.has("known-hosts")) {
    TRY(out.known_hosts, read_file(call.text("known-hosts")));
    if (out.known_hosts.empty()) return call.misused("the file of -known-hosts is empty");
  }
  if (!call.has("token-file"))
    return call.has("username") ? call.misused("-username needs -token-file") : core::ok_status();
  const auto path = call.text("token-file");
  TRY(const auto token,
      path == "-" ? core::Result<std::string>(ask_secret(call.context.ui, "Token:")) : read_file(path));
  out.token = core::ascii::trim(token, " \t\r\n");
  out.username = call.has("username") ? call.text("username") : "git";
  return out.token.empty() ? call.misused("the token is empty") : core::ok_status();
}

// A repository that is followed already keeps the settings that the command does not name.
core::Result<core::git::FollowRequest> follow_request(const Call& call, const std::string& name) {
  const auto stored = exact_report(call.api, name);
  if (!stored.ok() && stored.error().code != core::Errc::not_found) return stored.error();
  core::git::FollowRequest out{.settings = stored.ok() ? stored->source.settings : core::git::Settings(),
                               .new_password = call.has("new-password")};
  auto& settings = out.settings;
  if (stored.ok() && settings.url != call.word(0) && !call.has("name"))
    return core::Error{core::Errc::conflict,
                       "The cluster follows " + settings.url + " as " + name +
                           ". Choose another name with -name. To deploy that project from the "
                           "new URL, add -name " +
                           name + "."};
  settings.url = call.word(0);
  if (call.has("namespace")) settings.ns = call.text("namespace");
  if (call.has("branch")) settings.branch = call.text("branch");
  take_list(call, "file", settings.files);
  take_list(call, "volume", settings.volumes);
  take_number(call, "build-memory", settings.build_memory_mb);
  TRY(take_duration(call, "poll", settings.poll));
  TRY(take_duration(call, "build-time", settings.build_time));
  TRY(take_preview_flags(call, name, settings.previews));
  TRY(take_login_flags(call, out));
  TRY(core::git::check_settings(settings));
  return out;
}

core::Result<int> follow_repository(Call& call) {
  TRY(core::git::transport_of(call.word(0)));
  const auto name = call.has("name") ? call.text("name") : core::git::name_after_url(call.word(0));
  TRY(core::git::check_name(name));
  TRY(const auto request, follow_request(call, name));
  constexpr std::string_view kFailing = "Error following the repository";
  TRY(const auto reply, call.put(kFailing, repository_path(name), core::to_json(request)));
  TRY(const auto report, call.shown<core::git::SourceReport>(kFailing, reply.body.root()));
  const auto& settings = report.source.settings;
  call.say("Each push to " + settings.branch + " now deploys the project " + name + " in the namespace " +
           settings.ns + ".");
  print_access(call, report.source, true);
  if (!settings.previews.domain.empty()) call.out("\nPreviews are at BRANCH." + settings.previews.domain);
  if (!report.password.empty())
    call.out("Their login, which is shown only now:\n" +
             key_values({{"User", core::git::kPreviewUser}, {"Password", report.password}}, 0));
  call.out("\nSee how it goes: nomad git status " + name);
  print_source_warnings(call, report);
  if (settings.previews.copies_data && !settings.previews.domain.empty())
    call.err(std::string("Warning: whoever can push a branch") +
             (settings.previews.is_public ? ", or visits a preview," : "") + " can read production's data.");
  return 0;
}

core::Result<int> unfollow_repository(Call& call) {
  const auto name = call.word(0);
  TRY(const auto before, exact_report(call.api, name));
  if (!before.source.ending)
    if (const auto removed = call.api.remove(repository_path(name)); !removed.ok())
      return core::within("Error removing the repository", removed.error());
  const auto until = call.context.now() + std::chrono::seconds(30);
  bool is_gone = false;
  TRY(poll_eagerly(std::chrono::milliseconds(250), [&]() -> core::Result<bool> {
    const auto report = exact_report(call.api, name);
    is_gone = !report.ok() && report.error().code == core::Errc::not_found;
    return is_gone || until < call.context.now();
  }));
  call.say("The cluster no longer follows " + name +
           ", and has deleted its login. The project keeps running in the namespace " +
           before.source.settings.ns + "." + (is_gone ? "" : " Its previews are still being removed."));
  return 0;
}

}  // namespace

Commands follow_commands() {
  return {
      {{.name = "git follow",
        .synopsis = "Deploys each push to a repository's branch, or changes how",
        .words = {"url"},
        .flags =
            {option("name", "name",
                    "Of the project, and by default of its namespace. Default: the repository's."),
             option("branch", "name", "The branch of production. Default: main."),
             option("file", "path", "A Compose file in the repository; may be repeated."),
             option("volume", "pattern", "A volume besides NAME_* that it may mount; may be repeated."),
             option("token-file", "path", "The token for HTTPS; - reads a line of the standard input."),
             option("username", "name", "The user of that token. Default: git."),
             option("known-hosts", "path",
                    "The SSH keys of the host. Default: those of the first connection."),
             option("poll", "duration", "The time between polls. Default: 30s."),
             number("build-memory", "The most memory of a build, in MB. Default: 2048."),
             option("build-time", "duration", "The longest build. Default: 30m."),
             option("previews", "domain", "Run other branches at a domain like '*.preview.example.com'."),
             option("preview-branches", "patterns", "Only these, such as 'feature/*,fix/*'. Default: all."),
             number("preview-max", "The most previews at a time. Default: 5."),
             number("preview-memory", "The most memory of a preview's container, in MB. Default: 1024."),
             option("preview-ttl", "duration", "A preview ends so long after its last push. Default: 168h."),
             flag("preview-public", "Previews ask for no password."),
             flag("new-password", "Replace the password of previews, which then begin anew."),
             option("data-from", "project", "Previews begin with a copy of production's volumes.")},
        .about = "Needs a management token. Run it again to change a setting; the others stay.",
        .flags_may_follow = true},
       follow_repository},
      {{"git unfollow",
        "Stops following a repository, and removes its previews but not production",
        {"name"},
        {}},
       unfollow_repository}};
}

}  // namespace cli::git
