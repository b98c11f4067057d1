// SPDX-License-Identifier: MPL-2.0
// A message as a webhook's request or an e-mail's text, within the limits of its receiver. Names and causes
// come from the authors of jobs, so no receiver may take them for markup, mentions or headers.
#pragma once

#include <span>

#include "core/features/alerts/alerts.h"

namespace core::health {

struct Post {
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;
  std::string message = {}, subject = {};  // its id and its title, for mail_of()
};

struct Sender {
  std::string region, rule;
  std::string label = {};  // of the cluster
  friend bool operator==(const Sender&, const Sender&) = default;
};

// How many of the alerts, from the first, one message can name. At least one.
std::size_t alerts_that_fit(std::span<const Alert> alerts, AlertFormat format);
Post post_of(const Message& message, AlertFormat format, const Sender& sender, WallTime now);

}  // namespace core::health
