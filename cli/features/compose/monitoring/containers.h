// SPDX-License-Identifier: MPL-2.0
// The containers that `stats` and `top` ask their nodes about.
#pragma once

#include "cli/common/parallel_reads.h"
#include "cli/features/compose/stack.h"

namespace cli::compose {

// Those of the services that the command names, or of all; also those of `compose run` and of scheduled
// runs that are under way. Without `all`, only those that run.
core::Result<std::vector<Container>> watched_containers(const Call& call, const Stack& stack, bool all);

// Reads /v1/client/allocation/ID/`route` for each running container. The others get Errc::not_found.
template <class T>
std::vector<core::Result<T>> ask_nodes(const Call& call, const std::vector<Container>& containers,
                                       const char* route) {
  std::vector<ReadRequest> requests;
  for (const auto& one : containers)
    if (one.state() == Container::State::running)
      requests.push_back({"/v1/client/allocation/" + path_id(one.alloc.id.text) + "/" + route});
  auto out = read_all<T>(call.api, requests, {.timeout = std::chrono::seconds(10)});
  for (std::size_t i = 0; i < containers.size(); ++i)
    if (containers[i].state() != Container::State::running)
      out.insert(out.begin() + static_cast<std::ptrdiff_t>(i),
                 core::Error{core::Errc::not_found, "it is not running"});
  return out;
}

}  // namespace cli::compose
