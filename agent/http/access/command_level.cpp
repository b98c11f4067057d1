// SPDX-License-Identifier: MPL-2.0
#include "agent/http/access/command_level.h"

#include <format>

#include "core/base/text/integer.h"
#include "core/model/log/stripped_job.h"

namespace agent::http {

core::Result<std::optional<core::FeatureLevel>> command_level(const net::http::Request& request) {
  const auto announced = request.headers.find(core::model::kLevelHeader);
  if (!announced) return std::optional<core::FeatureLevel>();
  const auto number = core::parse_integer<std::uint64_t>(*announced);
  if (!number) return core::invalid(std::string(core::model::kLevelHeader) + " must be a whole number");
  const core::FeatureLevel level{*number};
  if (level < core::kOldestLevel)
    return core::invalid(
        std::format("a command of release {} cannot work with an agent of {}: upgrade the nomad command",
                    core::release_of(level), core::release_of(core::kNewestLevel)));
  return std::optional(level);
}

}  // namespace agent::http
