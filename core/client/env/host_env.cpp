// SPDX-License-Identifier: MPL-2.0
#include "core/client/env/host_env.h"

#include <algorithm>
#include <array>

#include "core/base/text/url_login.h"

namespace core::client {
namespace {

using std::string_view;

// systemd.exec(5) "Environment variables in spawned processes", sd_notify(3), sd_listen_fds(3), and what
// shells set.
constexpr string_view kAgentsOwn[] = {"NOTIFY_SOCKET",
                                      "INVOCATION_ID",
                                      "JOURNAL_STREAM",
                                      "MAINPID",
                                      "MANAGERPID",
                                      "PIDFILE",
                                      "FDSTORE",
                                      "REMOTE_ADDR",
                                      "REMOTE_PORT",
                                      "SERVICE_RESULT",
                                      "EXIT_CODE",
                                      "EXIT_STATUS",
                                      "RUNTIME_DIRECTORY",
                                      "STATE_DIRECTORY",
                                      "CACHE_DIRECTORY",
                                      "LOGS_DIRECTORY",
                                      "CONFIGURATION_DIRECTORY",
                                      "CREDENTIALS_DIRECTORY",
                                      "PWD",
                                      "OLDPWD",
                                      "SHLVL",
                                      "_"};
constexpr string_view kAgentsFamilies[] = {"NOMAD_",           "SYSTEMD_", "LISTEN_",
                                           "WATCHDOG_",        "MONITOR_", "TRIGGER_",
                                           "MEMORY_PRESSURE_", "UPSTART_", "SUPERVISOR_"};

// A name with one of these words between underscores is a credential.
constexpr string_view kCredentialWords[] = {
    "TOKEN",       "TOKENS", "SECRET", "SECRETS", "PASSWORD", "PASSWD", "PASS",    "PASSPHRASE", "CREDENTIAL",
    "CREDENTIALS", "CREDS",  "AUTH",   "KEY",     "KEYS",     "APIKEY", "KEYFILE", "PWD"};
// Credentials without such a word: sockets and files that give access as the agent's user, and
// PostgreSQL's.
constexpr string_view kCredentials[] = {
    "PGPASSWORD", "PGPASSFILE", "KRB5CCNAME", "XAUTHORITY", "DBUS_SESSION_BUS_ADDRESS", "GPG_AGENT_INFO"};

// The agent's own tokens, which no list of an operator lets through.
constexpr string_view kAgentsTokens[] = {"CONSUL_HTTP_TOKEN", "CONSUL_HTTP_TOKEN_FILE",
                                         "CONSUL_HTTP_AUTH",  "CONSUL_TOKEN",
                                         "VAULT_TOKEN",       "ATLAS_TOKEN"};

template <std::size_t N>
bool among(const string_view (&list)[N], string_view word) {
  return std::find(std::begin(list), std::end(list), word) != std::end(list);
}

}  // namespace

bool concerns_the_agent(string_view name) {
  return among(kAgentsOwn, name) || std::any_of(std::begin(kAgentsFamilies), std::end(kAgentsFamilies),
                                                [&](string_view family) { return name.starts_with(family); });
}

bool names_a_credential(string_view name) {
  std::string upper(name);
  for (auto& c : upper)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 32);
  if (among(kCredentials, upper) || upper.ends_with("_CONNECTION_STRING")) return true;
  for (string_view rest = upper; !rest.empty();) {
    const auto word = rest.substr(0, rest.find('_'));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    if (among(kCredentialWords, word)) return true;
  }
  return false;
}

std::map<std::string, std::string> host_env(const char* const* environment,
                                            const std::optional<std::set<std::string>>& denied) {
  std::map<std::string, std::string> out;
  for (; *environment != nullptr; ++environment) {
    const string_view entry(*environment);
    const auto equals = entry.find('=');
    if (equals == string_view::npos) continue;
    const auto name = entry.substr(0, equals);
    const auto value = entry.substr(equals + 1);
    const bool withheld = denied ? denied->contains(std::string(name))
                                 : names_a_credential(name) || without_logins(value) != value;
    if (!withheld && !concerns_the_agent(name) && !among(kAgentsTokens, name)) out.emplace(name, value);
  }
  return out;
}

}  // namespace core::client
