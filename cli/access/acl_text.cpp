// SPDX-License-Identifier: MPL-2.0
#include "cli/access/acl_text.h"

#include <utility>
#include <vector>

namespace cli {
namespace {

std::string policies_text(const ShownToken& token) {
  if (token.type == core::model::kManagementToken) return "n/a";
  std::string out;
  for (const auto& policy : token.policies) out += (out.empty() ? "" : " ") + policy;
  return "[" + out + "]";
}

void show_token_block(const Call& call, const ShownToken& token) {
  std::vector<std::pair<std::string, std::string>> lines{{"Accessor ID", token.accessor_id}};
  // Servers store only a digest of the secret. Responses contain the secret only if they create the token, or
  // if the request was made with it.
  if (!token.secret_id.empty()) lines.emplace_back("Secret ID", token.secret_id);
  const std::vector<std::pair<std::string, std::string>> more{
      {"Name", token.name},
      {"Type", token.type},
      {"Global", token.global ? "true" : "false"},
      {"Create Time", go_time(token.create_time)},
      {"Expiry Time", go_time(token.expiration_time)},
      {"Create Index", std::to_string(token.create_index)},
      {"Modify Index", std::to_string(token.modify_index)},
      {"Policies", policies_text(token)}};
  lines.insert(lines.end(), more.begin(), more.end());
  call.out(call.key_values(lines));
  std::vector<Row> roles{{"ID", "Name"}};
  for (const auto& role : token.roles) roles.push_back({role.id, role.name});
  if (token.type != core::model::kManagementToken)
    call.out("\nRoles\n" + (token.roles.empty() ? "<none>" : call.table(std::move(roles))));
}

}  // namespace

std::string go_time(const core::Timestamp& time) {
  if (!time.at.set()) return "<none>";
  auto text = core::format_rfc3339(time.at);
  text[text.find('T')] = ' ';
  text.pop_back();
  return text + " +0000 UTC";
}

core::Result<int> show_token(const Call& call, std::string_view failing, const core::json::Value& answer) {
  if (call.as_data()) return call.show_data(answer);
  TRY(const auto token, call.shown<ShownToken>(failing, answer));
  show_token_block(call, token);
  return 0;
}

}  // namespace cli
