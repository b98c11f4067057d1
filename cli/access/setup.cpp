// SPDX-License-Identifier: MPL-2.0
// `setup consul` and `setup vault`: configure Consul and Vault so that tasks can log in with their workload
// identities.

#include <format>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "core/base/text/url_login.h"
#include "net/http/client/proxy.h"

namespace cli {
namespace {

using core::Result;
using net::http::Method;

std::string json_text(const std::string& text) { return core::to_json(text); }

// The member at `path` as text; empty if there is none.
std::string text_at(const std::string& json, std::initializer_list<std::string_view> path) {
  const auto document = core::json::parse(json);
  if (!document.ok()) return "";
  auto value = document->root();
  for (const auto name : path) {
    if (value.kind() != core::json::Kind::object) return "";
    const auto member = value.find(name);
    if (!member.present) return "";
    value = member.value;
  }
  return value.kind() == core::json::Kind::string ? std::string(value.string()) : "";
}

// The HTTP API of Consul or Vault, found by the variables that their own commands read.
class Remote {
 public:
  Remote(const Call& call, std::string name, const std::string& variables, std::string address)
      : name_(std::move(name)), address_(std::move(address)) {
    const auto env = [&](const char* rest) { return call.context.env((variables + rest).c_str()); };
    const bool consul = variables == "CONSUL_";
    if (const auto given = env(consul ? "HTTP_ADDR" : "ADDR"); !given.empty()) address_ = given;
    if (address_.find("://") == std::string::npos)
      address_.insert(0, env("HTTP_SSL") == "true" ? "https://" : "http://");
    headers_.set("X-" + name_ + "-Token", env(consul ? "HTTP_TOKEN" : "TOKEN"));
    if (!env("NAMESPACE").empty()) headers_.set("X-" + name_ + "-Namespace", env("NAMESPACE"));
    tls_.ca_file = env("CACERT");
    tls_.ca_path = env("CAPATH");
    tls_.cert_file = env("CLIENT_CERT");
    tls_.key_file = env("CLIENT_KEY");
  }

  std::string where() const { return name_ + " at " + core::with_origins_only(address_); }

  // The body of the answer; empty for status 404 to a GET.
  Result<std::string> send(Method method, const std::string& path, const std::string& body = "") const {
    TRY(const auto url, net::http::parse_url(address_, address_.starts_with("https") ? 443 : 80,
                                             net::http::Schemes::http_and_https));
    net::http::Outgoing request{.method = method, .target = "/v1/" + path, .headers = headers_, .body = body};
    if (url.https) {
      TRY(request.tls, net::tls::Context::of_client(tls_));
    }
    const auto answer = net::http::fetch_by_proxy(url, std::move(request));
    if (!answer.ok()) return core::within(where(), answer.error());
    if (answer->status == 404 && method == Method::get) return std::string();
    if (answer->status / 100 == 2) return answer->body.text();
    return core::invalid(
        std::format("{} answers {} to {}: {}", where(), answer->status, path, answer->body.text()));
  }

 private:
  std::string name_, address_;
  net::http::Headers headers_;
  net::tls::ClientOptions tls_;
};

struct Object {
  std::string what;
  std::string read, mark;  // it exists if the answer to this path contains the mark
  std::string write, body;
  std::string remove;  // empty: it goes with another object; with "/name/": Consul needs the ID instead
};

// Objects that exist are left as they are, so the command can be repeated after a failure.
core::Status create(const Call& call, const Remote& remote, const Object& object) {
  TRY(const auto found, remote.send(Method::get, object.read));
  const bool exists = found.find(object.mark) != std::string::npos;
  if (!exists) TRY(remote.send(Method::put, object.write, object.body));
  call.out((exists ? "Kept " : "Created ") + object.what);
  return core::ok_status();
}

Result<int> destroy(const Call& call, const Remote& remote, const std::vector<Object>& objects) {
  for (auto object = objects.rbegin(); object != objects.rend(); ++object) {
    if (object->remove.empty()) continue;
    TRY(const auto found, remote.send(Method::get, object->read));
    if (found.find(object->mark) == std::string::npos) continue;
    auto path = object->remove;
    if (const auto name = path.find("/name/"); name != std::string::npos) {
      TRY(const auto whole, remote.send(Method::get, path));
      path = path.substr(0, name + 1) + text_at(whole, {"ID"});
    }
    TRY(remote.send(Method::delete_, path));
    call.out("Deleted " + object->what);
  }
  return 0;
}

std::optional<int> unless_agreed(const Call& call, const Remote& remote, const std::vector<Object>& objects) {
  if (call.has("y")) return std::nullopt;
  for (const auto& object : objects) call.out("  " + object.what);
  return unless_confirmed(
      call.context, std::format("{} these in {}?", call.has("destroy") ? "Delete" : "Create", remote.where()),
      "Nothing was changed");
}

struct Keys {  // as JSON
  std::string url, authority;
};

Result<Keys> keys_of(const Call& call) {
  std::string authority;
  if (call.has("jwks-ca-file")) {
    TRY(authority, read_file(call.text("jwks-ca-file")));
  }
  return Keys{
      json_text(call.has("jwks-url") ? call.text("jwks-url") : "http://localhost:4646/.well-known/jwks.json"),
      json_text(authority)};
}

// Services may register themselves. Tasks of the namespace "default" may read keys and services.
std::vector<Object> consul_objects(const Keys& keys) {
  const auto rule = [](const char* who, const char* type, const std::string& name, const char* selector) {
    return Object{
        std::format("the binding rule for {}", who),
        "acl/binding-rules?authmethod=nomad-workloads",
        json_text(name),
        "acl/binding-rule",
        std::format(R"({{"AuthMethod":"nomad-workloads","BindType":"{}","BindName":"{}","Selector":{}}})",
                    type, name, json_text(selector)),
        ""};
  };
  return {
      {"the policy policy-nomad-tasks", "acl/policies", json_text("policy-nomad-tasks"), "acl/policy",
       R"({"Name":"policy-nomad-tasks","Rules":)" +
           json_text("key_prefix \"\" { policy = \"read\" }\nnode_prefix \"\" { policy = \"read\" }\n"
                     "service_prefix \"\" { policy = \"read\" }\n") +
           "}",
       "acl/policy/name/policy-nomad-tasks"},
      {"the role nomad-default-tasks", "acl/roles", json_text("nomad-default-tasks"), "acl/role",
       R"({"Name":"nomad-default-tasks","Policies":[{"Name":"policy-nomad-tasks"}]})",
       "acl/role/name/nomad-default-tasks"},
      {"the auth method nomad-workloads", "acl/auth-methods", json_text("nomad-workloads"), "acl/auth-method",
       std::format(R"({{"Name":"nomad-workloads","Type":"jwt","Config":{{"JWKSURL":{},"JWKSCACert":{},)"
                   R"("JWTSupportedAlgs":["RS256","EdDSA"],"BoundAudiences":["consul.io"],"ClaimMappings":{{)"
                   R"("nomad_namespace":"nomad_namespace","nomad_job_id":"nomad_job_id",)"
                   R"("nomad_task":"nomad_task","nomad_service":"nomad_service"}}}}}})",
                   keys.url, keys.authority),
       "acl/auth-method/nomad-workloads"},
      rule("services", "service", "${value.nomad_service}", R"("nomad_service" in value)"),
      rule("tasks", "role", "nomad-${value.nomad_namespace}-tasks", R"("nomad_service" not in value)")};
}

Result<int> set_up_consul(Call& call) {
  const Remote consul(call, "Consul", "CONSUL_", "127.0.0.1:8500");
  TRY(const auto keys, keys_of(call));
  const auto objects = consul_objects(keys);
  if (const auto code = unless_agreed(call, consul, objects)) return *code;
  if (call.has("destroy")) return destroy(call, consul, objects);
  for (const auto& object : objects) TRY(create(call, consul, object));
  call.out(R"(
Add this to the configuration of the servers:

consul {
  service_identity {
    aud = ["consul.io"]
    ttl = "1h"
  }
  task_identity {
    aud = ["consul.io"]
    ttl = "1h"
  }
})");
  return 0;
}

// A job may read the secrets at and below NAMESPACE/JOB. The subject names the entity, because the metadata
// of an entity is that of its latest login, and job ids are not unique across namespaces.
std::vector<Object> vault_objects(const Keys& keys, const std::string& engine, const std::string& accessor) {
  const auto claim = [&](const char* name) {
    return "{{identity.entity.aliases." + accessor + ".metadata." + name + "}}";
  };
  const auto own = claim("nomad_namespace") + "/" + claim("nomad_job_id");
  std::string rules;
  for (const auto& path : {"/data/" + own, "/data/" + own + "/*"})
    rules += std::format("path \"{}{}\" {{ capabilities = [\"read\"] }}\n", engine, path);
  rules += std::format("path \"{}/metadata/{}/*\" {{ capabilities = [\"list\"] }}\n", engine, own);
  return {{"the auth method jwt-nomad", "sys/auth", R"("jwt-nomad/")", "sys/auth/jwt-nomad",
           R"({"type":"jwt"})", "sys/auth/jwt-nomad"},
          {"the configuration of jwt-nomad", "auth/jwt-nomad/config", "jwks_url", "auth/jwt-nomad/config",
           std::format(R"({{"jwks_url":{},"jwks_ca_pem":{},"jwt_supported_algs":["RS256","EdDSA"],)"
                       R"("default_role":"nomad-workloads"}})",
                       keys.url, keys.authority),
           ""},
          {"the policy nomad-workloads", "sys/policies/acl/nomad-workloads", "policy",
           "sys/policies/acl/nomad-workloads", R"({"policy":)" + json_text(rules) + "}",
           "sys/policies/acl/nomad-workloads"},
          {"the role nomad-workloads", "auth/jwt-nomad/role/nomad-workloads", "role_type",
           "auth/jwt-nomad/role/nomad-workloads",
           R"({"role_type":"jwt","bound_audiences":["vault.io"],"user_claim":"sub","claim_mappings":{)"
           R"("nomad_namespace":"nomad_namespace","nomad_job_id":"nomad_job_id","nomad_task":"nomad_task"},)"
           R"("token_policies":["nomad-workloads"],"token_period":"30m"})",
           ""}};
}

Result<int> set_up_vault(Call& call) {
  const Remote vault(call, "Vault", "VAULT_", "https://127.0.0.1:8200");
  TRY(const auto keys, keys_of(call));
  const auto engine = call.has("kv-path") ? call.text("kv-path") : "secret";
  auto objects = vault_objects(keys, engine, "");
  if (const auto code = unless_agreed(call, vault, objects)) return *code;
  if (call.has("destroy")) return destroy(call, vault, objects);
  TRY(create(call, vault, objects.front()));
  TRY(const auto methods, vault.send(Method::get, "sys/auth"));
  objects = vault_objects(keys, engine, text_at(methods, {"data", "jwt-nomad/", "accessor"}));
  for (const auto& object : std::span(objects).subspan(1)) TRY(create(call, vault, object));
  call.out(R"(
Add this to the configuration of the servers, and without default_identity to that of the clients:

vault {
  enabled = true
  address = "<the address of Vault>"
  default_identity {
    aud = ["vault.io"]
    ttl = "1h"
  }
})");
  return 0;
}

}  // namespace

Commands setup_commands() {
  const std::vector<Flag> flags{
      option("jwks-url", "url",
             "The URL of the servers' public keys. Default: http://localhost:4646/.well-known/jwks.json."),
      option("jwks-ca-file", "path", "The CA certificate that verifies that URL."),
      flag("destroy", "Delete what this command creates."), flag("y", "Do not ask for confirmation.")};
  auto for_vault = flags;
  for_vault.push_back(option("kv-path", "path", "Where the KV v2 engine is mounted. Default: secret."));
  return {{{"setup consul",
            "Lets tasks and services log in to Consul",
            {},
            flags,
            "Creates an auth method for workload identities in the Consul that CONSUL_HTTP_ADDR and "
            "CONSUL_HTTP_TOKEN name. Services may then register themselves, and tasks of the namespace "
            "\"default\" may read all keys and services.",
            {},
            {},
            Asks::flags_only},
           set_up_consul},
          {{"setup vault",
            "Lets tasks log in to Vault",
            {},
            for_vault,
            "Creates an auth method for workload identities in the Vault that VAULT_ADDR and VAULT_TOKEN "
            "name. A job may then read the secrets at and below NAMESPACE/JOB.",
            {},
            {},
            Asks::flags_only},
           set_up_vault}};
}

}  // namespace cli
