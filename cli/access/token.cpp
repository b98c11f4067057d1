// SPDX-License-Identifier: MPL-2.0
#include "cli/access/acl_text.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "core/model/access/acl.h"

namespace cli {
namespace {

using core::model::AclToken;

core::Result<int> bootstrap(Call& call) {
  constexpr auto kFailing = "Error bootstrapping";
  std::string body;
  if (!call.words.empty()) {
    TRY(auto secret, read_file(call.word(0)));
    while (!secret.empty() && (secret.back() == '\n' || secret.back() == ' ')) secret.pop_back();
    body = "{\"BootstrapSecret\":" + core::to_json(secret) + "}";
  }
  TRY(const auto reply, call.put(kFailing, "/v1/acl/bootstrap", std::move(body)));
  return show_token(call, kFailing, reply.body.root());
}

std::vector<core::model::AclLink> roles_given(const Call& call) {
  std::vector<core::model::AclLink> out;
  for (const auto& id : call.all("role-id")) out.push_back({.id = id, .name = {}});
  for (const auto& name : call.all("role-name")) out.push_back({.id = {}, .name = name});
  return out;
}

core::Result<int> create_token(Call& call) {
  constexpr auto kFailing = "Error creating token";
  AclToken token;
  token.name = call.text("name");
  token.type = call.has("type") ? call.text("type") : std::string(core::model::kClientToken);
  token.global = call.has("global");
  token.policies = call.all("policy");
  token.expiration_ttl = call.text("ttl");
  token.accessor_id = call.text("accessor");
  token.roles = roles_given(call);
  TRY(const auto reply, call.put(kFailing, "/v1/acl/token", core::to_json(token)));
  return show_token(call, kFailing, reply.body.root());
}

core::Result<int> update_token(Call& call) {
  constexpr auto kFailing = "Error updating token";
  const auto path = "/v1/acl/token/" + path_id(call.word(0));
  TRY(const auto found, call.get(kFailing, path));
  AclToken token;
  TRY(core::decode(found.body.root(), token));
  if (call.has("name")) token.name = call.text("name");
  if (call.has("type")) token.type = call.text("type");
  if (call.given("global")) token.global = call.has("global");
  if (call.has("policy")) token.policies = call.all("policy");
  if (auto roles = roles_given(call); !roles.empty()) token.roles = std::move(roles);
  TRY(const auto reply, call.put(kFailing, path, core::to_json(token)));
  return show_token(call, kFailing, reply.body.root());
}

core::Result<int> list_tokens(Call& call) {
  constexpr auto kFailing = "Error listing ACL tokens";
  TRY(const auto reply, call.get(kFailing, "/v1/acl/tokens"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<ShownToken>>(kFailing, reply.body.root()));
  if (all.empty()) return call.out("No tokens found"), 0;
  std::vector<Row> rows{{"Name", "Type", "Global", "Accessor ID", "Expired"}};
  for (const auto& token : all) {
    const bool expired = token.expiration_time.at.set() && token.expiration_time.at <= call.context.now();
    rows.push_back({token.name, token.type, token.global ? "true" : "false", token.accessor_id,
                    expired ? "true" : "false"});
  }
  call.out(call.table(std::move(rows)));
  return 0;
}

core::Result<int> token_info(Call& call) {
  constexpr auto kFailing = "Error fetching token";
  TRY(const auto reply, call.get(kFailing, "/v1/acl/token/" + path_id(call.word(0))));
  return show_token(call, kFailing, reply.body.root());
}

core::Result<int> own_token(Call& call) {
  constexpr auto kFailing = "Error fetching self token";
  TRY(const auto reply, call.get(kFailing, "/v1/acl/token/self"));
  return show_token(call, kFailing, reply.body.root());
}

core::Result<int> delete_token(Call& call) {
  const auto deleted = call.api.remove("/v1/acl/token/" + path_id(call.word(0)));
  if (!deleted.ok()) return core::within("Error deleting token", deleted.error());
  call.out("Token " + call.word(0) + " successfully deleted");
  return 0;
}

}  // namespace

Commands acl_token_commands() {
  return {
      {{"acl bootstrap",
        "Creates the first token",
        {"[path]"},
        {kJson, kTemplate},
        "Creates the first management token of a cluster with ACLs, and shows its secret. To choose the "
        "secret, pass a file that contains a UUID ('-' reads standard input)."},
       bootstrap},
      {{"acl token create",
        "Creates a token",
        {},
        {option("name", "name", "The token's name."),
         option("type", "type", "The type: client (has policies) or management (has all rights)."),
         flag("global", "Make the token valid in all regions. The authoritative region creates it."),
         option("policy", "name", "A policy of the token; may be repeated."),
         option("role-id", "id", "The ID of a role of the token; may be repeated."),
         option("role-name", "name", "The name of a role of the token; may be repeated."),
         option("ttl", "duration",
                "How long the token is valid, from a minute to a day. By default it does not expire."),
         option("accessor", "uuid", "The token's accessor ID. Default: a random ID."), kJson, kTemplate}},
       create_token},
      {{"acl token delete", "Deletes a token", {"accessor"}, {}}, delete_token},
      {{"acl token info", "Shows a token", {"accessor"}, {kJson, kTemplate}}, token_info},
      {{"acl token list", "Lists tokens", {}, {kJson, kTemplate}}, list_tokens},
      {{"acl token self", "Shows the token in use", {}, {kJson, kTemplate}}, own_token},
      {{"acl token update",
        "Changes a token",
        {"accessor"},
        {option("name", "name", "The token's name."),
         option("type", "type", "The type: client or management."),
         flag("global", "Whether the token is valid in all regions. This cannot be changed."),
         option("policy", "name", "Replace the token's policies; may be repeated."),
         option("role-id", "id", "Replace the token's roles; may be repeated."),
         option("role-name", "name", "The name of a role of the token; may be repeated."), kJson, kTemplate}},
       update_token}};
}

}  // namespace cli
