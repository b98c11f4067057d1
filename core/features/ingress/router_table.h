// SPDX-License-Identifier: MPL-2.0
// Decides which of the routers of a namespace gets a request, and writes them.
//
// Of a block and a router from tags that both match, one with a guard wins over one without. Otherwise the
// higher priority wins, then the guard, then the block.
#pragma once

#include "core/features/ingress/config_tree.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/rule.h"

namespace core::ingress {

// Above all routers of jobs.
inline constexpr std::int64_t kOwnPriority = 100'000'000;
// Without instances, so it answers 503.
inline constexpr const char* kClosedService = "_closed";
// The ending of a middleware's twin for requests from a trusted proxy.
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
  std::string allow_list = {};  // the one of them that has such a twin
  bool has_fallback = false;    // Traefik may reject one of its values
};

// Returns the names of the routers that it has written for `row`, which is one of `all`.
std::vector<std::string> write_routers(ConfigTree& tree, const TableRow& row,
                                       const std::vector<TableRow>& all, const ProxySettings& settings);

// Answers 403 to the paths that pass a guarded `row` by, but that a service may read as one of its paths.
// Needs kClosedService.
void refuse_disguised_paths(ConfigTree& tree, const TableRow& row);

}  // namespace core::ingress
