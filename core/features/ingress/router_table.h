// SPDX-License-Identifier: MPL-2.0
// Decides which of the routers of a namespace gets a request, and writes them.
//
// If an `ingress` block and a router from tags both match a request, a guarded one wins over an unguarded
// one. Otherwise the higher priority wins. At equal priority the guarded one wins, and then the block.
#pragma once

#include "core/features/ingress/config_tree.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/rule.h"

namespace core::ingress {

// The priority of the ingress's own routers, which is above that of all routers of jobs.
inline constexpr std::int64_t kOwnPriority = 100'000'000;
// A service without instances, so that Traefik answers 503.
inline constexpr const char* kClosedService = "_closed";
// The name suffix of an allow list's variant for requests that come through a trusted proxy.
inline constexpr const char* kFrontedEnding = "_fronted";

// A router on one entry point.
struct TableRow {
  std::string name = {};
  Protocol protocol = Protocol::http;
  Rule rule = {};
  std::int64_t priority = 0;  // as in Traefik
  bool secure = false, passthrough = false;
  bool of_block = false, guarded = false;
  std::string service = {};  // empty: it is closed
  std::vector<std::string> middlewares = {};
  std::string allow_list = {};  // the middleware that has a kFrontedEnding variant
  bool has_fallback = false;    // add a closed router below it, in case Traefik rejects one of its values
};

// Returns the names of the routers that it has written for `row`, which is one of `all`.
std::vector<std::string> write_routers(ConfigTree& tree, const TableRow& row,
                                       const std::vector<TableRow>& all, const ProxySettings& settings);

// Answers 403 to paths that do not match the guarded `row`, but that a service may normalize to one of its
// paths. Needs kClosedService.
void refuse_disguised_paths(ConfigTree& tree, const TableRow& row);

}  // namespace core::ingress
