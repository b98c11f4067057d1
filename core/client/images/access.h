// SPDX-License-Identifier: MPL-2.0
// Which namespaces may run the images that a node has, without asking the registry. It outlasts the agent.
#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"

namespace core::client::images {

enum class Origin {
  unknown,  // it was there: built or pulled by hand in an engine, or left by an earlier release
  open,     // pulled without a login, or with the node's
  login     // pulled with the login of a task or a namespace
};
constexpr std::array<std::string_view, 3> words(Origin) { return {"unknown", "open", "login"}; }

struct Access {
  Origin origin = Origin::unknown;
  std::vector<std::string> namespaces = {};  // that have rightly used it; not kept for an open image
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Origin", &Access::origin);
    visit("Namespaces", &Access::namespaces);
  }
  friend bool operator==(const Access&, const Access&) = default;
};
// By the image's id in the back end, since one image has many names.
using AccessList = std::map<std::string, Access>;

}  // namespace core::client::images
