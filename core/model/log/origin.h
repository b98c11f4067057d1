// SPDX-License-Identifier: MPL-2.0
// The caller who asked for a change. Empty for changes that the cluster and its nodes make by themselves.
#pragma once

#include <string>

namespace core::model {

struct Origin {
  std::string accessor = {};  // of the token; empty: the request had none
  std::string address = {};   // where the request came from, without the port
  bool empty() const { return accessor.empty() && address.empty(); }
  friend bool operator==(const Origin&, const Origin&) = default;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessorID", &Origin::accessor);
    visit("Address", &Origin::address);
  }
};

}  // namespace core::model
