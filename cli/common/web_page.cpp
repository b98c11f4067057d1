// SPDX-License-Identifier: MPL-2.0
#include "cli/common/web_page.h"

#include "net/uv/address.h"
#include "net/uv/processes/child.h"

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
  auto browser = net::uv::Child::start({{"xdg-open", address}, {}, std::vector(3, net::uv::Child::kNull)});
  if (!browser.ok())
    return core::Error{core::Errc::not_found, "Cannot open a browser: xdg-open is not installed"};
  browser->let_run();
  return core::ok_status();
}

void offer_page(const Call& call, std::string_view path) {
  if (!call.has("ui")) return;
  const auto address = page_address(call.api, path);
  if (!address.ok()) return call.err(address.error().detail);
  if (const auto opened = open_browser(*address); !opened.ok())
    call.err(opened.error().detail + ": " + *address);
}

}  // namespace cli
