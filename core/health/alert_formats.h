// SPDX-License-Identifier: MPL-2.0
// A message as the body of a webhook's request. Names and causes come from the authors of jobs, so no
// receiver may take them for markup, mentions or headers.
#pragma once

#include "core/health/alerts.h"

namespace core::health {

struct Post {
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;
};

struct Sender {
  std::string region, rule;
};

Post post_of(const Message& message, AlertFormat format, const Sender& sender);

}  // namespace core::health
