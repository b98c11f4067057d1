// SPDX-License-Identifier: MPL-2.0
// The caller who asked for a change. Empty for changes that the cluster and its nodes make by themselves.
#pragma once

#include <string>

namespace core::model {

struct Origin {
  std::string accessor = {};  // of the token; empty: the request had none
  std::string address = {};   // where the request came from, without the port
  // Who signed in to get the token. The log has it only in the entry that made the token.
  std::string user = {};
  std::string name = {};  // of the token. Never in the log: the history looks it up
  bool empty() const { return accessor.empty() && address.empty(); }
  friend bool operator==(const Origin&, const Origin&) = default;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessorID", &Origin::accessor);
    visit("Address", &Origin::address);
    visit("User", &Origin::user);
    visit("Name", &Origin::name);
  }
};

// Keys in the details of a task event that a user's request caused.
inline constexpr const char *kAskedByToken = "asked_by_token", *kAskedFrom = "asked_from";

}  // namespace core::model
