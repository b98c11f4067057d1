// SPDX-License-Identifier: MPL-2.0
// The schedulers of a server. Its configuration sets them; an operator may change them while it runs.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "agent/config/server.h"
#include "core/base/result.h"

namespace agent::config {

struct Schedulers {
  std::int64_t workers = 2;
  std::vector<std::string> enabled;  // types of jobs; none: all
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("num_schedulers", &Schedulers::workers);
    visit("enabled_schedulers", &Schedulers::enabled);
  }

  static Schedulers of(const Server& server);
  core::Status check() const;
  // The types of jobs for which the server has no scheduler.
  std::set<std::string> off() const;
  // The others, after "_core", which is always on.
  std::vector<std::string> on() const;
  // A leader without schedulers of its own still works for those of the other servers.
  std::uint32_t threads() const;
};

}  // namespace agent::config
