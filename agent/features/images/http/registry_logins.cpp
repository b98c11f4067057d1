// SPDX-License-Identifier: MPL-2.0
// /v1/registry/logins and /login: the logins of a namespace. They are variables, so they are encrypted; no
// answer has a password.
#include "agent/features/images/http/images.h"
#include "agent/http/request_body.h"
#include "core/features/images/model/names.h"
#include "core/features/images/model/node_api.h"
#include "core/features/images/model/user_api.h"
#include "core/model/view.h"

namespace agent::http {
namespace {

core::Result<core::model::VariableKey> registry_variable(const Call& call) {
  TRY(auto ns, one_namespace(call));
  TRY(const auto registry, core::model::registry_name(call.request().query.get("registry").value_or("")));
  core::model::VariableKey key{std::move(ns), core::model::registry_login_path(registry)};
  if (key.path.size() > core::limits::kVariablePathBytesMax)
    return core::invalid("the name of the registry is too long");
  return key;
}

std::string registry_write_answer(const cs::Answer& answer) {
  return "{\"Index\":" + core::to_string(answer.index) + "}";
}

}  // namespace

void list_registry_logins(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    std::vector<core::model::ShownRegistryLogin> out;
    (*view)->each_variable([&, ns = call.ns()](const core::model::VariablePtr& variable) {
      const auto& key = variable->key;
      if (key.path.starts_with(core::model::kRegistryLogins) && (ns == "*" || ns == key.ns) &&
          may(call.asker(), call.right(), key.ns))
        out.push_back({key.ns, core::model::registry_in_path(key.path), {variable->modify_time}});
    });
    call.ok(out.empty() ? "[]" : core::to_json(out), (*view)->index());
  });
}

core::Status store_registry_login(const Call& call) {
  cs::SetVariable command;
  TRY(command.variable, registry_variable(call));
  TRY(const auto login, body_as<core::model::RegistryLogin>(call));
  if (login.user.empty() || login.password.empty())
    return core::invalid("a login needs a Username and a Password");
  command.items = {{"username", login.user}, {"password", login.password}};
  TRY(core::model::check_variable_items(command.items));
  call.write(std::move(command), registry_write_answer);
  return core::ok_status();
}

core::Status delete_registry_login(const Call& call) {
  TRY(const auto key, registry_variable(call));
  call.api().gateway.current_state([call, key](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    if (!(*view)->variable(key))
      return call.fail(404, "namespace " + core::quoted(key.ns) + " has no login for " +
                                core::model::registry_in_path(key.path));
    call.write(cs::DeleteVariable{{.variable = key, .check_index = {}, .lock_id = {}}},
               registry_write_answer);
  });
  return core::ok_status();
}

}  // namespace agent::http
