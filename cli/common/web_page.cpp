// SPDX-License-Identifier: MPL-2.0
#include "cli/common/web_page.h"

#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

#include "net/uv/address.h"

namespace cli {

core::Result<std::string> page_address(const Api& api, std::string_view path) {
  TRY(const auto url, api.url());
  return (url.https ? "https://" : "http://") + net::uv::join_host_port(url.server.host, url.server.port) +
         url.base_path + "/ui/" + std::string(path);
}

std::string job_page(std::string_view id, std::string_view ns) {
  return "jobs/" + path_id(id) + "@" + path_id(ns.empty() ? "default" : ns);
}

// The paths of variables need no escaping.
std::string variable_page(std::string_view path, std::string_view ns) {
  return "variables/var/" + std::string(path) + "@" + path_id(ns.empty() ? "default" : ns);
}

core::Status open_browser(const std::string& address) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  for (const int file : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::posix_spawn_file_actions_addopen(&files, file, "/dev/null", O_RDWR, 0);
  std::string program = "xdg-open", argument = address;
  char* arguments[] = {program.data(), argument.data(), nullptr};
  pid_t browser = 0;
  const int failed = ::posix_spawnp(&browser, program.c_str(), &files, nullptr, arguments, environ);
  ::posix_spawn_file_actions_destroy(&files);
  if (failed == 0) return core::ok_status();
  return core::Error{core::Errc::not_found, "Cannot open a browser: xdg-open is not installed"};
}

void offer_page(const Call& call, std::string_view path) {
  if (!call.has("ui")) return;
  const auto address = page_address(call.api, path);
  if (!address.ok()) return call.err(address.error().detail);
  if (const auto opened = open_browser(*address); !opened.ok())
    call.err(opened.error().detail + ": " + *address);
}

}  // namespace cli
