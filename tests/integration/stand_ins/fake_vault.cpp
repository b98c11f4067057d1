// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/stand_ins/fake_vault.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <map>
#include <set>

#include "core/base/json.h"
#include "core/base/json_text.h"
#include "core/base/text/integer.h"
#include "net/http/client/client.h"
#include "net/http/server/server.h"
#include "net/tls/certificates.h"

namespace integration {
namespace {

using net::http::Method;
using net::http::Request;
using net::http::Response;

class FakeVaultSecrets {
 public:
  Response answer(const Request& request) {
    const auto& path = request.path;
    if (path == "/last")
      return Response::text(200, last_[std::string(request.query.get("what").value_or(""))]);
    if (path == "/put")
      return data_[std::string(request.query.get("path").value_or(""))] = request.body, Response::empty(200);
    if (path == "/revoke-all") {
      lease_ = core::parse_integer<int>(request.query.get("lease").value_or("")).value_or(3600);
      tokens_.clear();
      return Response::empty(200);
    }
    if (path == "/v1/sys/health")
      return said(
          R"({"initialized":true,"sealed":false,"version":"1.15.0","cluster_name":"fake","cluster_id":"c1"})");
    if (path.starts_with("/v1/auth/jwt-nomad/login") && member(request.body, "jwt").empty())
      return refused(400, "missing token");
    if (path.starts_with("/v1/auth/jwt-nomad/login"))
      return last_["login"] = member(request.body, "jwt"), last_["role"] = member(request.body, "role"),
             fresh();
    const auto token = std::string(request.headers.find("X-Vault-Token").value_or(""));
    if (token == FakeVault::kServerToken && path.starts_with("/v1/auth/token/create"))
      return last_["create"] = path + " " + request.body, fresh();
    if (token == FakeVault::kServerToken && path == "/v1/auth/token/renew-self") return auth(token);
    if (!tokens_.contains(token)) return refused(403, "permission denied");
    if (path == "/v1/auth/token/renew-self") return auth(token);
    if (path == "/v1/auth/token/lookup-self")
      return said(R"({"data":{"renewable":true,"ttl":)" + std::to_string(lease_) + "}}");
    if (path == "/v1/auth/token/revoke-self")
      return tokens_.erase(token), last_["revoked"] = token, Response::empty(204);
    if (path == "/v1/sys/leases/renew" && member(request.body, "lease_id").empty())
      return refused(400, "missing lease ID");
    if (path == "/v1/sys/leases/renew")
      return ++renewals_, last_["renewals"] = std::to_string(renewals_),
                          said(R"({"lease_id":"l","lease_duration":2,"renewable":true})");
    return request.query.has("list") ? names(path.substr(4)) : secret(path.substr(4));
  }

 private:
  static Response said(const std::string& json) { return Response::json(core::Bytes(json)); }
  static Response refused(int status, const std::string& words) {
    auto out = said("{\"errors\":[\"" + words + "\"]}");
    out.status = status;
    return out;
  }
  static std::string member(const std::string& json, const char* name) {
    const auto document = core::json::parse(json);
    const auto found = document.ok() ? document->root().find(name) : core::json::Value::Found{};
    return found.present && found.value.kind() == core::json::Kind::string ? std::string(found.value.string())
                                                                           : "";
  }
  Response auth(const std::string& token) const {
    return said("{\"auth\":{\"client_token\":\"" + token + "\",\"lease_duration\":" + std::to_string(lease_) +
                ",\"renewable\":true}}");
  }
  Response fresh() {
    const auto token = "s.token-" + std::to_string(++made_);
    tokens_.insert(token);
    return auth(token);
  }
  Response names(const std::string& path) const {
    const auto folder = (path.starts_with("secret/metadata/") ? "secret/" + path.substr(16) : path) + "/";
    std::string keys;
    for (const auto& [name, _] : data_)
      if (name.starts_with(folder))
        keys += (keys.empty() ? "" : ",") + core::json::quoted(name.substr(folder.size()));
    return keys.empty() ? refused(404, "") : said(R"({"data":{"keys":[)" + keys + "]}}");
  }
  Response secret(const std::string& path) {
    const std::string mounts = "sys/internal/ui/mounts/";
    if (path.starts_with(mounts + "secret/"))
      return said(R"({"data":{"path":"secret/","type":"kv","options":{"version":"2"}}})");
    if (path.starts_with(mounts)) return said(R"({"data":{"path":"kv/","type":"kv","options":null}})");
    if (path.starts_with("database/creds/")) {
      const auto number = std::to_string(++made_);
      return said(R"({"request_id":"r","lease_id":"database/creds/x/)" + number +
                  R"(","lease_duration":2,"renewable":true,"data":{"username":"user-)" + number + "\"}}");
    }
    const bool versioned = path.starts_with("secret/data/");
    const auto found = data_.find(versioned ? "secret/" + path.substr(12) : path);
    if (found == data_.end() || (path.starts_with("secret/") && !versioned)) return refused(404, "");
    return said(
        "{\"request_id\":\"r\",\"lease_duration\":0,\"data\":" +
        (versioned ? "{\"data\":" + found->second + ",\"metadata\":{\"version\":1}}" : found->second) + "}");
  }

  std::map<std::string, std::string> data_, last_;
  std::set<std::string> tokens_;
  int made_ = 0, lease_ = 3600, renewals_ = 0;
};

[[noreturn]] void serve_vault(int port, const std::string& files) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  net::uv::Loop loop;
  FakeVaultSecrets vault_secrets;
  const auto answer = [&](const Request& request, const net::http::Responder& responder) {
    responder.send(vault_secrets.answer(request));
  };
  const auto tls = net::tls::Context::of_server(
      {.cert_file = files + "/vault.pem", .key_file = files + "/vault-key.pem", .ca_file = {}});
  if (!tls.ok()) ::_exit(1);
  net::http::Server server(loop, answer), encrypted(loop, answer, {.tls = *tls});
  if (!encrypted.listen({"127.0.0.1", static_cast<std::uint16_t>(port + 1)}).ok()) ::_exit(1);
  if (!server.listen({"127.0.0.1", static_cast<std::uint16_t>(port)}).ok()) ::_exit(1);
  loop.run();
  ::_exit(0);
}

std::string ask_vault(int port, const std::string& target, const std::string& body = "") {
  const auto answer =
      net::http::fetch({.server = {"127.0.0.1", static_cast<std::uint16_t>(port)}, .base_path = ""},
                       {.method = Method::put, .target = target, .body = core::Bytes(body)});
  return answer.ok() ? answer->body.text() : "";
}

}  // namespace

FakeVault::FakeVault() : port_(free_ports().http) {
  const auto authority = net::tls::make_authority({.name = "Vault CA", .days = 2});
  const auto own =
      net::tls::make_certificate({.name = "vault", .names = {"vault.example"}, .days = 2}, *authority);
  files_.file("ca.pem", authority->certificate);
  files_.file("vault.pem", own->certificate);
  files_.file("vault-key.pem", own->key);
}

void FakeVault::start() {
  stop();
  pid_ = ::fork();
  if (pid_ == 0) serve_vault(port_, files_.path());
  await([this] { return !ask_vault(port_, "/v1/sys/health").empty(); });
}

void FakeVault::stop() {
  if (pid_ < 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(std::exchange(pid_, -1), nullptr, 0);
}

std::string FakeVault::config(const std::string& more) const {
  return "vault {\n  enabled = true\n  address = \"http://127.0.0.1:" + std::to_string(port_) + "\"\n" +
         more + "}\n";
}
std::string FakeVault::https_config(const std::string& more) const {
  return "vault {\n  enabled = true\n  address = \"https://127.0.0.1:" + std::to_string(port_ + 1) +
         "\"\n  ca_file = \"" + files_.path() + "/ca.pem\"\n" + more + "}\n";
}
void FakeVault::put(const std::string& path, const std::string& data) const {
  ask_vault(port_, "/put?path=" + path, data);
}
void FakeVault::revoke_all(int lease_seconds) const {
  ask_vault(port_, "/revoke-all?lease=" + std::to_string(lease_seconds));
}
std::string FakeVault::last(const std::string& what) const { return ask_vault(port_, "/last?what=" + what); }

}  // namespace integration
