// SPDX-License-Identifier: MPL-2.0
// The body and the answer of the routes that change a node.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/http/api.h"
#include "core/model/node/node.h"

namespace agent::http {

struct DrainBody {
  std::optional<core::model::DrainStrategy> drain;
  bool mark_eligible = false;
  std::map<std::string, std::string> meta;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DrainSpec", &DrainBody::drain);
    visit("Meta", &DrainBody::meta);
    visit("MarkEligible", &DrainBody::mark_eligible);
  }
};

std::string node_answer(const cs::Answer& answer);

}  // namespace agent::http
