// SPDX-License-Identifier: MPL-2.0
#include "core/client/host/program_trials.h"

#include <catch2/catch.hpp>

#include <map>

TEST_CASE("a program that is installed must also pass its trial") {
  std::map<std::string, core::client::ProgramTrial> trials;
  for (const auto& trial : core::client::program_trials(true)) trials.emplace(trial.command.front(), trial);
  CHECK(trials.at("restic").judge(0, "restic 0.14.0 compiled with go\n").ok());
  CHECK_THAT(trials.at("restic").judge(0, "restic 0.12.1 compiled with go\n").error().detail,
             Catch::Contains("need restic 0.14") && Catch::EndsWith("restic 0.12.1 compiled with go"));
  CHECK(trials.at("nft").judge(0, "").ok());
  CHECK_THAT(trials.at("nft").judge(1, "").error().detail, Catch::EndsWith("nft ends with code 1"));
  // nft 1.0.2 refuses numgen in a concatenation.
  CHECK_THAT(trials.at("nft").input, Catch::Contains("numgen") && !Catch::Contains(". numgen"));
}
