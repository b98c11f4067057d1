// SPDX-License-Identifier: MPL-2.0
// How the input and the output of `compose run` reach its container.
#pragma once

#include <optional>

#include "core/model/job/properties.h"

namespace core::container {

struct RunInput {
  enum class Kind : std::uint8_t { terminal, open, empty_and_closed };
  Kind standard_input = Kind::open;
  bool detach = false;
  std::optional<bool> interactive = {};  // the flag
};
// Whether the command runs in a session beside an idle container, which is the only way to give it input.
inline bool runs_in_session(const RunInput& given) {
  return !given.detach &&
         given.interactive.value_or(given.standard_input != RunInput::Kind::empty_and_closed);
}

// Whether the service's `logging` gives way to the default, from which the output can be read. A driver that
// sends the log elsewhere stays.
inline bool needs_default_log(std::string_view driver, bool detach) {
  return !detach && (driver.empty() || driver == "none" || driver == "json-file" || driver == "local");
}

// Whether a node attaches to the container instead of reading the engine's log. The output may be a dump,
// which Docker's log would damage. But attaching misses output while the agent restarts, and nobody redirects
// that of a scheduled run.
inline bool attaches_to_output(const model::Job& job, bool podman) {
  return !podman && properties_of(job).attaches_to_output;
}

}  // namespace core::container
