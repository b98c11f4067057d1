// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/confinement.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "agent/client/artifacts/authorities.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/network_files.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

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
  // The mount points depend on the host's links, which may change, so each process makes its own.
  if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
      ::mount("tmpfs", isolation.root.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "mode=755,size=1m") != 0)
    return posix::failure("mount " + isolation.root);
  const std::vector<std::string> system = {
      "/bin", "/etc", "/lib", "/lib32", "/lib64", "/run/resolvconf", "/run/systemd/resolve", "/sbin", "/usr"};
  std::vector<std::string> named;
  for (const char* variable : {kAuthorityDirectory, kAuthorityFile})
    if (const char* list = ::getenv(variable))
      for (const auto path : core::ascii::fields(list, ":"))
        if (path.starts_with('/')) named.emplace_back(path);
  for (const auto& shown : {system, paths::network_files_outside(system, named)})
    for (const auto& path : shown) isolation.binds.push_back({path, path, true});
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
