// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/confinement.h"

#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "agent/client/artifacts/authorities.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"

namespace agent::client {

std::vector<std::string> fetching_environment() {
  std::vector<std::string> out;
  for (const char* name : {"PATH", "LD_LIBRARY_PATH", "LD_PRELOAD", "SSL_CERT_FILE", "SSL_CERT_DIR",
                           "http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"})
    if (const char* value = ::getenv(name)) out.push_back(std::string(name) + "=" + value);
  return out;
}

core::Status enter_fetching_root(const std::string& isolated_root, const std::vector<Bind>& more) {
  Isolation isolation;
  TRY(posix::make_directories(isolated_root, 0755));
  TRY(isolation.root, paths::exact_path({isolated_root, ""}));
  for (const char* each : {"/bin", "/etc", "/lib", "/lib32", "/lib64", "/run/resolvconf",
                           "/run/systemd/resolve", "/sbin", "/usr"})
    isolation.binds.push_back({each, each, true});
  for (const char* variable : {kAuthorityDirectory, kAuthorityFile}) {
    const auto path = authorities(variable);
    const auto has_it = [&](const Bind& bind) { return (path + "/").starts_with(bind.to + "/"); };
    const auto real = paths::exact_path({path, ""});
    if (std::ranges::none_of(isolation.binds, has_it) && real.ok())
      isolation.binds.push_back({*real, path, true});
  }
  isolation.binds.insert(isolation.binds.end(), more.begin(), more.end());
  return enter_root(isolation);
}

core::Status give_up_rights(const std::optional<Identity>& user, int parent, core::Duration time,
                            std::uint64_t capabilities) {
  if (::geteuid() == 0) TRY(bound_capabilities(capabilities));
  if (user) TRY(become_with_capabilities(*user, capabilities));
  TRY(forbid_new_privileges());
  ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  if (::getppid() != parent) return core::Error{core::Errc::unavailable, "the download was cancelled"};
  ::alarm(static_cast<unsigned>(std::chrono::ceil<std::chrono::seconds>(time).count()));
  return core::ok_status();
}

}  // namespace agent::client
