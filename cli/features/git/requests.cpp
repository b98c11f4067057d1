// SPDX-License-Identifier: MPL-2.0
#include "cli/features/git/requests.h"

#include "cli/text/plain_text.h"
#include "core/features/git/model/names.h"

namespace cli::git {

std::string repository_path(const std::string& name) { return "/v1/git/repository/" + path_id(name); }

core::Result<core::git::SourceReport> exact_report(const Api& api, const std::string& name,
                                                   Api::Parameters parameters, std::uint64_t* index) {
  const auto reply = api.get(repository_path(name), std::move(parameters));
  if (!reply.ok()) return core::within("Error querying the repository", reply.error());
  if (index != nullptr) *index = reply->index;
  core::git::SourceReport out;
  TRY(core::decode(reply->body.root(), out));
  return out;
}

std::string chosen_branch(const Call& call, const core::git::Source& source) {
  if (!call.has("branch")) return source.settings.branch;
  auto typed = call.text("branch");
  const auto labelled = std::ranges::find(source.previews, typed, &core::git::Target::label);
  return source.head(typed) != nullptr || labelled == source.previews.end() ? typed : labelled->branch;
}

void print_source_warnings(const Call& call, const core::git::SourceReport& report) {
  for (const auto& warning : report.warnings)
    call.err("Warning: " + report.source.name + ": " + plain_word(warning));
}

void print_access(const Call& call, const core::git::Source& source, bool with_webhook) {
  if (const auto transport = core::git::transport_of(source.settings.url);
      transport.ok() && *transport == core::git::Transport::ssh)
    call.out("\nDeploy key, which needs only the right to read:\n" + source.public_key);
  if (!with_webhook || source.webhook_secret.empty()) return;
  call.out("\nWebhook, if a push is not to wait for the next poll:");
  call.out(key_values(
      {{"URL", call.api.address() + "/v1/git/webhook/" + source.name}, {"Secret", source.webhook_secret}},
      0));
}

}  // namespace cli::git
