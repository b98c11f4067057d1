// SPDX-License-Identifier: MPL-2.0
// The inputs and the actions of AlertDuty (alert_duty.h).
#pragma once

#include <variant>

#include "core/features/alerts/alert_formats.h"

namespace core::server::alert {

// An `alert` block, or a stored receiver.
struct Rule {
  health::Sender sender = {};  // has the block's name
  health::AlertFormat format = health::AlertFormat::json;
  std::string pages = {};                     // the address for links, without "/ui/"; empty: none
  std::vector<std::string> namespaces = {};   // patterns, for jobs; empty: all
  std::vector<health::AlertKind> kinds = {};  // empty: all
  Duration hold{};                            // a problem is announced when it has lasted this long
  // Nodes that fail together are detected one by one, within this time. They are announced together.
  Duration gather{};
  bool heartbeat = false;
  friend bool operator==(const Rule&, const Rule&) = default;
};

// ---- out ----

// Answered by one Posted, as is Ping.
struct Post {
  std::uint64_t ticket = 0;
  std::string rule;
  health::Post request;
  std::vector<std::string> reached = {};  // the recipients that have this e-mail already
};
// Calls the rule's heartbeat URL.
struct Ping {
  std::uint64_t ticket = 0;
  std::string rule;
};
// Notes on this server's disk that the cluster worked at this time. Not set: removes the note.
struct Mark {
  WallTime at = {};
};

// ---- in ----

// The last Mark of an earlier run, if there is one. It comes before the first Configured.
struct Recalled {
  WallTime mark;
};
// Replaces all blocks.
struct Configured {
  std::vector<Rule> rules;
  Rule common = {};  // what the rules of stored receivers take from this server's configuration
};
struct Posted {
  std::uint64_t ticket = 0;
  int status = 0;          // of the answer; 0: there was none
  bool timed_out = false;  // without an answer
  std::string error = {};  // in words; with a status from 200 to 299, why a recipient was refused
  Duration retry_after{};  // from the response's Retry-After header
  std::vector<std::string> reached = {};  // the recipients that have got the e-mail in this attempt
};
inline bool is_accepted(const Posted& answer) { return answer.status / 100 == 2; }

struct Input {
  std::variant<Recalled, Configured, Posted> what;
};

}  // namespace core::server::alert
