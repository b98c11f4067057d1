// SPDX-License-Identifier: MPL-2.0
// The logins that a namespace has for container registries.
#include <unistd.h>

#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/secret_input.h"
#include "core/features/images/model/names.h"
#include "core/features/images/model/node_api.h"
#include "core/features/images/model/user_api.h"

namespace cli {
namespace {

core::Result<std::string> registry_asked(const Call& call) {
  return core::model::registry_name(call.words.empty() ? "docker.io" : call.word(0));
}

// Reads all of stdin, since the password may be a service account's key with several lines.
std::string read_registry_password(const Call& call) {
  std::string out;
  while (const auto line = call.context.ui.ask("")) out += *line + "\n";
  return out.erase(out.find_last_not_of("\r\n") + 1);
}

core::Result<int> registry_login(Call& call) {
  TRY(const auto registry, registry_asked(call));
  core::model::RegistryLogin login{call.text(call.has("u") ? "u" : "username"),
                                   call.text(call.has("p") ? "p" : "password")};
  const bool piped = call.has("password-stdin");
  if (piped && (login.user.empty() || !login.password.empty()))
    return call.misused("-password-stdin needs -username, and excludes -password");
  if (login.user.empty() && ::isatty(STDIN_FILENO) != 0)
    login.user = call.context.ui.ask("Username:").value_or("");
  if (login.user.empty()) return call.misused("the login needs -username");
  if (login.password.empty())
    login.password = piped ? read_registry_password(call) : ask_secret(call.context.ui, "Password:");
  if (login.password.empty()) return call.misused("the password is empty");
  TRY(call.put("Error storing the login", "/v1/registry/login", core::to_json(login),
               {{"registry", registry}}));
  call.out("Stored the login for " + registry + " in namespace " + core::quoted(call.api.name_space()));
  return 0;
}

core::Result<int> registry_logout(Call& call) {
  TRY(const auto registry, registry_asked(call));
  const auto reply = call.api.remove("/v1/registry/login", {{"registry", registry}});
  if (!reply.ok()) return core::within("Error removing the login", reply.error());
  call.out("Removed the login for " + registry + " from namespace " + core::quoted(call.api.name_space()));
  return 0;
}

core::Result<int> registry_list(Call& call) {
  constexpr const char* kFailing = "Error listing logins";
  TRY(const auto reply, call.get(kFailing, "/v1/registry/logins"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto logins,
      call.shown<std::vector<core::model::ShownRegistryLogin>>(kFailing, reply.body.root()));
  std::vector<Row> rows{{"Namespace", "Registry", "Stored"}};
  for (const auto& login : logins) rows.push_back({login.ns, login.registry, call.time(login.stored.at)});
  call.out(logins.empty() ? "No logins" : call.table(std::move(rows)));
  return 0;
}

}  // namespace

Commands registry_commands() {
  return {
      {{.name = "registry login",
        .synopsis = "Stores a login for a container registry in a namespace",
        .words = {"[registry]"},
        .flags = {option("username", "name", "The user."), option("u", "name", "Short for -username."),
                  flag("password-stdin", "Read the password or token from the standard input."),
                  option("password", "text", "The password. Other users of this machine can see it."),
                  option("p", "text", "Short for -password.")},
        .about =
            "The login is stored encrypted. Nodes use it for the images that the namespace's tasks get from "
            "that registry, unless a task has an auth block. The default registry is Docker Hub. The login "
            "is not tried before the first pull.",
        .flags_may_follow = true},
       registry_login},
      {{.name = "registry logout",
        .synopsis = "Removes the login for a container registry from a namespace",
        .words = {"[registry]"},
        .flags = {},
        .flags_may_follow = true},
       registry_logout},
      {{"registry list",
        "Lists the registries for which a namespace has a login",
        {},
        {kVerbose, kJson, kTemplate}},
       registry_list}};
}

}  // namespace cli
