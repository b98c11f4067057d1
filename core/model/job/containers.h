// SPDX-License-Identifier: MPL-2.0
// Tasks that are containers, and which of them only a container engine can run.
#pragma once

#include <map>
#include <string>

#include "core/base/fields.h"

namespace core::model {

inline constexpr const char* kOciDriver = "oci";
// The value of the attribute "driver.<name>.engine" on a node that runs such tasks without an engine.
inline constexpr const char* kBuiltinEngine = "builtin";

inline bool is_container_driver(std::string_view driver) {
  return driver == "docker" || driver == "podman" || driver == kOciDriver;
}

// The first option in a task's `config` that needs an engine, as "logging type \"fluentd\""; empty if there
// is none. Values with ${...} pass.
std::string engine_only_option(const std::map<std::string, json::Raw>& config);

// The option `memory_hard_limit`, in MiB: -1 for no limit, 0 if it is not given as a number.
std::int64_t memory_hard_limit_mb(const std::map<std::string, json::Raw>& config);

}  // namespace core::model
