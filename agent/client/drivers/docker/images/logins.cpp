// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/logins.h"

#include <algorithm>

#include "agent/client/posix.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "net/uv/lifetime.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"
#include "net/uv/timer.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Result;

constexpr const char* kDockerHub = "https://index.docker.io/v1/";

struct StoredAuth {
  std::string auth, username, password, identity_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("auth", &StoredAuth::auth);
    visit("username", &StoredAuth::username);
    visit("password", &StoredAuth::password);
    visit("identitytoken", &StoredAuth::identity_token);
  }
};

struct StoredLogins {
  std::map<std::string, StoredAuth> auths;
  std::map<std::string, std::string> helpers;
  std::string store;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("auths", &StoredLogins::auths);
    visit("credHelpers", &StoredLogins::helpers);
    visit("credsStore", &StoredLogins::store);
  }
};

struct HelperAnswer {
  std::string user, secret;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Username", &HelperAnswer::user);
    visit("Secret", &HelperAnswer::secret);
  }
};

// Keys may be URLs: "https://registry.example/v2/" means the registry "registry.example". Docker Hub has a
// special name.
std::string host_of(std::string_view key) {
  if (const auto scheme = key.find("://"); scheme != std::string_view::npos) key.remove_prefix(scheme + 3);
  const std::string host(key.substr(0, key.find('/')));
  return host == "index.docker.io" || host == "registry-1.docker.io" ? "docker.io" : host;
}

Result<Login> login_of(const StoredAuth& stored) {
  Login out{.user = stored.username,
            .password = stored.password,
            .server = "",
            .identity_token = stored.identity_token};
  if (stored.auth.empty()) return out;
  const auto both = core::from_base64(stored.auth);
  const auto colon = both ? both->find(':') : std::string::npos;
  if (colon == std::string::npos)
    return Error{Errc::invalid, "holds an \"auth\" that is not base64 of \"user:password\""};
  out.user = both->substr(0, colon);
  out.password = both->substr(colon + 1);
  out.password.erase(std::find(out.password.begin(), out.password.end(), '\0'), out.password.end());
  return out;
}

}  // namespace

Result<KnownLogin> login_in(const std::string& config_json, const std::string& registry) {
  TRY(const auto stored, core::from_json<StoredLogins>(config_json));
  KnownLogin out;
  out.server = registry == "docker.io" ? kDockerHub : registry;
  for (const auto& [key, auth] : stored.auths) {
    if (host_of(key) != registry) continue;
    TRY(auto login, login_of(auth));
    if (!login.user.empty() || !login.identity_token.empty()) {
      out.login = std::move(login);
      return out;
    }
  }
  for (const auto& [key, helper] : stored.helpers)
    if (host_of(key) == registry) out.helper = helper;
  if (out.helper.empty()) out.helper = stored.store;
  return out;
}

std::string registry_auth(const Login& login) {
  core::json::Writer w;
  w.begin_object();
  const auto say = [&](const char* name, const std::string& value) {
    if (value.empty()) return;
    w.key(name);
    w.string(value);
  };
  say("username", login.user);
  say("password", login.password);
  say("serveraddress", login.server);
  say("identitytoken", login.identity_token);
  w.end_object();
  auto text = core::to_base64(w.take());
  std::replace(text.begin(), text.end(), '+', '-');
  std::replace(text.begin(), text.end(), '/', '_');
  return text;
}

struct Logins::Asking {
  std::string helper;
  net::uv::Done<std::optional<Login>> done;
  core::Bytes said;
  std::optional<net::uv::ProcessExit> exit;
  bool closed = false;
  std::optional<net::uv::Stream> in, out;
  std::optional<net::uv::Timer> limit;
  std::optional<net::uv::Process> process;

  Result<std::optional<Login>> result() const {
    const auto name = "credential helper docker-credential-" + helper;
    if (exit->status != 0 || exit->signal != 0) {
      if (said.find("credentials not found") != core::Bytes::npos) return std::optional<Login>();
      return Error{Errc::denied,
                   name + " failed" + (said.empty() ? "" : ": " + said.substr(0, said.find('\n')))};
    }
    const auto answer = core::from_json<HelperAnswer>(said);
    if (!answer.ok()) return Error{Errc::denied, name + " returned no credentials"};
    if (answer->user == "<token>")
      return std::optional(Login{.user = "", .password = "", .server = "", .identity_token = answer->secret});
    return std::optional(
        Login{.user = answer->user, .password = answer->secret, .server = "", .identity_token = ""});
  }
};

Logins::Logins(net::uv::Loop& loop, const config::DockerSettings& settings)
    : loop_(loop), settings_(settings) {}
Logins::~Logins() = default;

void Logins::find(const std::string& registry, const std::optional<Login>& own,
                  net::uv::Done<std::optional<Login>> done) {
  const auto later = [&](Result<std::optional<Login>> result) {
    loop_.defer([done = std::move(done), result = std::move(result)]() mutable { done(result); });
  };
  if (own && (!own->user.empty() || !own->password.empty() || !own->server.empty())) return later(own);
  auto helper = settings_.auth_helper, server = registry == "docker.io" ? std::string(kDockerHub) : registry;
  if (!settings_.auth_config.empty()) {
    const auto text = posix::read_file(settings_.auth_config);
    if (!text.ok()) return later(text.error());
    const auto known = login_in(*text, registry);
    if (!known.ok()) return later(core::within(settings_.auth_config, known.error()));
    if (known->login) return later(known->login);
    if (!known->helper.empty()) helper = known->helper;
  }
  if (helper.empty()) return later(std::optional<Login>());
  ask_helper(helper, server, std::move(done));
}

void Logins::ask_helper(const std::string& helper, const std::string& server,
                        net::uv::Done<std::optional<Login>> done) {
  const auto id = ++last_asking_;
  auto& asking = *(asking_[id] = std::make_unique<Asking>());
  asking.helper = helper;
  asking.done = std::move(done);
  const auto finish = [this, id](std::optional<Error> error) {
    const auto it = asking_.find(id);
    if (it == asking_.end()) return;
    if (!error && !(it->second->exit && it->second->closed)) return;
    auto over = std::move(it->second);  // it may be executing this callback
    asking_.erase(it);
    loop_.defer([over = std::move(over), error] {
      over->done(error ? Result<std::optional<Login>>(*error) : over->result());
    });
  };
  auto to = net::uv::pipe_to_child(loop_);
  auto from = net::uv::pipe_from_child(loop_);
  if (!to.ok() || !from.ok()) return finish(to.ok() ? from.error() : to.error());
  const auto program = "docker-credential-" + helper;
  auto process = net::uv::Process::spawn(
      loop_,
      {.file = program, .args = {program, "get"}, .stdio = {to->theirs.number(), from->theirs.number(), -1}},
      [&asking, finish](net::uv::ProcessExit exit) {
        asking.exit = exit;
        finish({});
      });
  if (!process.ok()) return finish(core::within("credential helper " + program, process.error()));
  asking.process.emplace(std::move(*process));
  asking.in.emplace(std::move(to->ours));
  asking.out.emplace(std::move(from->ours));
  asking.in->write(server + "\n");
  asking.in->shutdown();
  asking.out->read(
      [&asking](core::ByteView piece) {
        if (asking.said.size() < core::limits::kCredentialHelperBytesMax) asking.said += piece;
      },
      [&asking, finish](const core::Status&) {
        asking.closed = true;
        finish({});
      });
  asking.limit.emplace(loop_, [&asking, finish, program] {
    if (asking.process) (void)asking.process->kill(9);
    finish(Error{Errc::timeout, "credential helper " + program + " does not answer"});
  });
  asking.limit->arm(loop_.now() + core::limits::kCredentialHelperTimeMax);
}

}  // namespace agent::client::docker
