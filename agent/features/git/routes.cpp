// SPDX-License-Identifier: MPL-2.0
// /v1/git: followed repositories, their webhooks, and what their jobs ask of the cluster.
#include <algorithm>

#include "agent/features/volumes/http/transfers.h"
#include "agent/http/feature_table.h"
#include "agent/http/request_body.h"
#include "agent/http/streams.h"
#include "core/features/git/credentials.h"
#include "core/features/git/model/names.h"
#include "core/features/git/server/commands.h"
#include "net/secure/keys.h"
#include "net/tls/certificates.h"

namespace agent::http {
namespace {

using SourceReports = std::vector<core::git::SourceReport>;

// The leader attaches a policy to one job, so its name identifies that job.
bool has_git_policy(const Asker& asker, const std::string& policy) {
  return asker.free() || std::ranges::count(asker.identity->policies, policy) > 0;
}

std::string random_hex(std::size_t bytes) { return core::hex(net::secure::random_bytes(bytes)); }

// `name` empty: all.
template <class Then>
core::Status with_reports(const Call& call, const std::string& name, Then then) {
  TRY(auto query, call.query(cs::GetRepositories{name, call.api().streams.loop.wall()}));
  call.gateway().query(std::move(query), [call, then](const core::Result<cs::QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    if (!found->json) return then(SourceReports{}, *found);
    auto reports = core::from_json<SourceReports>(*found->json, {.bytes = found->json->size()});
    reports.ok() ? then(std::move(*reports), *found) : call.fail(reports.error());
  });
  return core::ok_status();
}

void hide_from(const Asker& asker, SourceReports& reports) {
  std::erase_if(reports, [&](const core::git::SourceReport& one) {
    return !may(asker, Right::read_job, one.source.settings.ns) &&
           !has_git_policy(asker, core::git::poll_policy_name(one.source.name));
  });
  for (auto& one : reports) {
    auto& source = one.source;
    if (!asker.free()) source.webhook_secret.clear();
    source.preview_login.clear();
    source.production.order.clear();
    for (auto& preview : source.previews) preview.order.clear();
  }
}

core::Error no_such_source(const Call& call) {
  return {core::Errc::not_found, "the cluster follows no repository as " + core::quoted(call.id())};
}

core::Status list_sources(const Call& call) {
  return with_reports(call, "", [call](SourceReports reports, const cs::QueryAnswer& read) {
    hide_from(call.asker(), reports);
    call.ok(reports.empty() ? "[]" : core::to_json(reports), read);
  });
}

// `login`: the line for `password`. That is shown only if the repository has taken it.
core::Status answer_source(const Call& call, const std::string& password, const std::string& login) {
  return with_reports(call, call.id(), [=](SourceReports reports, const cs::QueryAnswer& read) {
    if (!reports.empty() && reports.front().source.preview_login == login)
      reports.front().password = password;
    hide_from(call.asker(), reports);
    reports.empty() ? call.fail(no_such_source(call)) : call.ok(core::to_json(reports.front()), read);
  });
}

core::Status read_source(const Call& call) { return answer_source(call, "", ""); }

core::Status follow_source(const Call& call) {
  // Without ACLs, a build could ask the port of any agent for everything.
  if (!call.api().enforces_acl())
    return core::invalid(
        "a build must not reach the API, so this needs ACLs; `nomad cluster init` enables them");
  if (const auto& self = call.api().self; !self.authority.empty() && self.authority != self.region)
    return core::invalid("this region copies its namespaces and policies from " + self.authority +
                         ", so only that one can follow a repository");
  TRY(core::git::check_name(call.id()));
  cs::FollowRepository command{
      .name = call.id(), .private_key = net::tls::make_sec1_key(), .webhook_secret = random_hex(20)};
  TRY(command.request, body_as<core::git::FollowRequest>(call));
  TRY(command.public_key, core::git::ssh_public_key(command.private_key, "nomad-" + call.id()));
  const auto password = random_hex(12);
  const auto login = core::git::kPreviewUser + (":" + core::git::apr1_hash(password, random_hex(4)));
  command.preview_login = login;
  call.submit(std::move(command), [=](const core::Result<cs::Answer>& done) {
    const auto answered = done.ok() ? answer_source(call, password, login) : done.error();
    if (!answered.ok()) call.fail(answered.error());
  });
  return core::ok_status();
}

void change_source(const Call& call, cs::Command command) {
  call.write(std::move(command),
             [](const cs::Answer& answer) { return "{\"Index\":" + to_string(answer.index) + "}"; });
}

void unfollow_source(const Call& call) {
  change_source(call, cs::ChangeRepository{call.id(), cs::GitVerb::unfollow});
}

core::Status deploy_source(const Call& call) {
  return with_reports(call, call.id(), [call](SourceReports reports, const cs::QueryAnswer&) {
    hide_from(call.asker(), reports);
    if (reports.empty()) return call.fail(no_such_source(call));
    if (const auto& ns = reports.front().source.settings.ns; !may(call.asker(), Right::submit_job, ns))
      return call.fail(permission_denied(call.asker(), describe(Right::submit_job, ns)));
    const auto& query = call.request().query;
    const std::string branch(query.get("branch").value_or("")), confirmed(query.get("confirm").value_or(""));
    change_source(call, cs::ChangeRepository{call.id(), cs::GitVerb::deploy, branch, confirmed});
  });
}

core::Status report_branches(const Call& call) {
  if (!has_git_policy(call.asker(), core::git::poll_policy_name(call.id())))
    return permission_denied(call.asker(), "the identity of the job that polls this repository");
  TRY(auto report, body_as<core::git::BranchReport>(call));
  change_source(call, cs::ReportBranches{call.id(), std::move(report)});
  return core::ok_status();
}

bool is_signed_webhook(const Request& request, const std::string& secret) {
  const auto has = [&](const char* header, const std::string& value) {
    return net::secure::same_secret(request.headers.find(header).value_or(""), value);
  };
  const auto signature = core::git::webhook_signature(secret, request.body);
  return has("X-Hub-Signature-256", "sha256=" + signature) || has("X-Hub-Signature", "sha256=" + signature) ||
         has("X-Gitea-Signature", signature) || has("X-Gitlab-Token", secret);
}

// The answer does not tell a stranger which repositories exist.
core::Status take_webhook(const Call& call) {
  return with_reports(call, call.id(), [call](const SourceReports& reports, const cs::QueryAnswer&) {
    if (reports.empty() || !is_signed_webhook(call.request(), reports.front().source.webhook_secret))
      return call.fail(403, "the webhook is not signed with the secret of this repository");
    change_source(call, cs::ChangeRepository{call.id(), cs::GitVerb::poll});
  });
}

// The job of a preview may copy production's volumes into its own namespace, and has no other way to read
// them. It has the right to see them only if the owner has asked for copies.
core::Status copy_for_preview(const Call& asked) {
  const auto& query = asked.request().query;
  const std::string into(query.get("into").value_or("")), name(query.get("name").value_or(""));
  if (into.find("--") == std::string::npos || asked.ns() == "*" ||
      !has_git_policy(asked.asker(), core::git::run_policy_name(into)))
    return permission_denied(asked.asker(), "the identity of the job that deploys that preview");
  TRY(auto body, body_as<core::client::snapshots::StageRequest>(asked));
  if (body.target.name.empty()) return core::invalid("the copy needs a name");
  stage_at_node(asked, {{asked.ns(), name, into}, std::move(body), false});
  return core::ok_status();
}

constexpr Route kGitRoutes[] = {
    {"/v1/git/repositories", kGet, Right::token, list_sources, "", For::server},
    {"/v1/git/repository/:repository/deploy", kWrite, Right::token, deploy_source, "branch confirm",
     For::server},
    {"/v1/git/repository/:repository/branches", kWrite, Right::token, report_branches, "", For::server},
    {"/v1/git/repository/:repository", kGet, Right::token, read_source, "", For::server},
    {"/v1/git/repository/:repository", kWrite, Right::management, follow_source, "", For::server},
    {"/v1/git/repository/:repository", kDelete, Right::management, unfollow_source, "", For::server},
    {"/v1/git/webhook/:repository", kWrite, Right::none, take_webhook, "", For::server},
    {"/v1/client/git/copy", kWrite, Right::host_volume_read, copy_for_preview, "node_id name into",
     For::node},
};

}  // namespace

extern const FeatureTable kGitHttpTable{.routes = kGitRoutes};

}  // namespace agent::http
