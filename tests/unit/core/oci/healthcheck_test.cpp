// SPDX-License-Identifier: MPL-2.0
#include "core/oci/healthcheck.h"

#include <catch2/catch.hpp>

using core::oci::command_of;
using Words = std::vector<std::string>;

TEST_CASE("an image's HEALTHCHECK is a command, or a script for its shell", "[oci]") {
  CHECK(*command_of({{"CMD", "pg_isready", "-q"}}, {"/bin/bash", "-c"}) == Words{"pg_isready", "-q"});
  CHECK(*command_of({{"CMD-SHELL", "a || b"}}, {}) == Words{"/bin/sh", "-c", "a || b"});
  CHECK(*command_of({{"CMD-SHELL", "a"}}, {"/bin/bash", "-ec"}) == Words{"/bin/bash", "-ec", "a"});
  for (const auto& none : {Words{}, Words{"NONE"}, Words{"CMD"}, Words{"OTHER", "a"}})
    CHECK_FALSE(command_of({none}, {}).ok());
}
