// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/reachable_routes.h"

#include <algorithm>

#include "core/base/text/ascii.h"

namespace core::client::hooks {
namespace {

// `server` is {"url":"SCHEME://IP:PORT"} or {"address":"IP:PORT"}.
bool is_silent_server(std::string_view server, const std::vector<model::Ipv4Range>& silent) {
  server = server.substr(0, server.rfind(':'));
  const auto address = model::ipv4_from_text(server.substr(server.find_last_of("/\"") + 1));
  return address &&
         std::ranges::any_of(silent, [&](const auto& subnet) { return subnet.contains(*address); });
}

}  // namespace

// The rest must stay byte for byte, since its escapes keep Traefik from executing a job's text as a template.
// Such text cannot pass for the beginning of a list, because its quotes are escaped.
std::string reachable_routes(std::string_view routes, const std::vector<model::Ipv4Range>& silent) {
  constexpr std::string_view kList = R"("servers":[{)";
  std::string out;
  for (auto at = routes.find(kList); at != routes.npos; at = routes.find(kList)) {
    const auto first = at + kList.size() - 1, last = routes.find("}]", first);
    if (last == routes.npos) break;
    const auto all = routes.substr(first, last + 1 - first);
    std::string kept;
    for (const auto server : ascii::split(all, ','))
      if (!is_silent_server(server, silent)) kept.append(kept.empty() ? "" : ",").append(server);
    out.append(routes.substr(0, first)).append(kept.empty() ? all : std::string_view(kept));
    routes.remove_prefix(last + 1);
  }
  out += routes;
  return out;
}

}  // namespace core::client::hooks
