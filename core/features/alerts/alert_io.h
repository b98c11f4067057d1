// SPDX-License-Identifier: MPL-2.0
// The inputs and the actions of AlertDuty (alert_duty.h).
#pragma once

#include <variant>

#include "core/features/alerts/alert_formats.h"

namespace core::server::alert {

// An `alert` block.
struct Rule {
  health::Sender sender = {};  // has the block's name
  health::AlertFormat format = health::AlertFormat::json;
  std::string pages = {};                     // the address for links, without "/ui/"; empty: none
  std::vector<std::string> namespaces = {};   // patterns, for jobs; empty: all
  std::vector<health::AlertKind> kinds = {};  // empty: all
  Duration hold{};                            // a problem is announced when it has lasted this long
  // Nodes that fail together are detected one by one, within this time. They are announced together.
  Duration gather{};
  friend bool operator==(const Rule&, const Rule&) = default;
};

// ---- out: each is answered by one Posted ----

struct Post {
  std::uint64_t ticket = 0;
  std::string rule;
  health::Post request;
};

// ---- in ----

// Replaces all rules.
struct Configured {
  std::vector<Rule> rules;
};
struct Posted {
  std::uint64_t ticket = 0;
  int status = 0;          // of the answer; 0: there was none
  bool timed_out = false;  // without an answer
  std::string error = {};  // in words, unless the status is from 200 to 299
  Duration retry_after{};  // from the response's Retry-After header
};
struct Input {
  std::variant<Configured, Posted> what;
};

}  // namespace core::server::alert
