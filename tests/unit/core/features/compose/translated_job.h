// SPDX-License-Identifier: MPL-2.0
#pragma once

#include <catch2/catch.hpp>

#include "core/features/compose/job/translate.h"
#include "tests/unit/core/features/compose/read/memory_files.h"

namespace test {

// The job of a Compose file, as the servers would store it.
inline core::model::Job translated_job(const std::string& file, std::map<std::string, std::string> shell = {},
                                       const std::string& name = "shop") {
  const auto project = core::compose::read_project(
      {.working_directory = "/src", .environment = std::move(shell), .name = name},
      MemoryFiles{{"/src/compose.yaml", file}});
  INFO((project.ok() ? "" : project.error().detail));
  REQUIRE(project.ok());
  auto translation = core::compose::translate(*project, {});
  INFO((translation.ok() ? "" : translation.error().detail));
  REQUIRE(translation.ok());
  core::model::canonicalize(translation->job, "global");
  return std::move(translation->job);
}

}  // namespace test
