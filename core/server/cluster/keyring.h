// SPDX-License-Identifier: MPL-2.0
// The keys that encrypt gossip: operations that an operator runs on all servers, and the messages between
// servers for them, across regions. Bodies are the JSON of the field lists; keys are base64.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::server {

enum class KeyringOp : std::uint8_t { list, install, use, remove };
constexpr std::array<std::string_view, 4> words(KeyringOp) { return {"list", "install", "use", "remove"}; }

// Names the server it is for and that server's present run, so that nobody who recorded a question can send
// it to another server, or again after a restart.
struct KeyringQuestion {
  KeyringOp op = KeyringOp::list;
  std::string key;
  std::string to;
  std::uint64_t life = 0;  // KeyringAnswer::life of that server, from its answer to `list`; `list` needs none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Op", &KeyringQuestion::op);
    visit("Key", &KeyringQuestion::key);
    visit("To", &KeyringQuestion::to);
    visit("Life", &KeyringQuestion::life);
  }
};

struct KeyringAnswer {
  std::string refused;            // why; empty: done
  std::vector<std::string> keys;  // answer to `list`: primary first
  std::uint64_t life = 0;         // changes with each start of the server
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Refused", &KeyringAnswer::refused);
    visit("Keys", &KeyringAnswer::keys);
    visit("Life", &KeyringAnswer::life);
  }
};

// The result on all live servers.
struct KeyringReport {
  std::map<std::string, std::uint64_t> keys;  // after `list`: each key, and how many servers have it
  std::uint64_t servers = 0;
};

}  // namespace core::server
