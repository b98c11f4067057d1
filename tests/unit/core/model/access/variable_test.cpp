// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/access/variable.h"

using namespace core::model;

TEST_CASE("variables stand under plain paths, and below nomad/ only where it means something",
          "[model][variables]") {
  const auto good =
      GENERATE(as<std::string>{}, "a", "app/db", "A-1_~/b", "nomad/jobs", "nomad/jobs/web/group/task",
               "nomad/job-templates/x", "nomad/volumes/x", "nomad/auth-methods/x", "nomadic");
  CHECK(check_variable_path(good).ok());
  const auto bad = GENERATE(as<std::string>{}, "", "a b", "a.b", "é", "nomad", "nomad/", "nomad/other",
                            "nomad/jobsx", "nomad/job-templates/", "nomad/job-templates/a/b");
  CAPTURE(bad);
  CHECK(check_variable_path(bad).error().code == core::Errc::invalid);
  CHECK(check_variable_path(std::string(128, 'a')).ok());
  CHECK_FALSE(check_variable_path(std::string(129, 'a')).ok());
}

TEST_CASE("a variable holds something, and no more than 64 KiB", "[model][variables]") {
  CHECK(check_variable_items({}).error().detail ==
        "empty variables are invalid: a variable needs at least one item");
  CHECK(check_variable_items({{"k", std::string(65535, 'x')}}).ok());
  CHECK(check_variable_items({{"k", std::string(65536, 'x')}}).error().detail ==
        "variables are limited to 64KiB in total size");
}

TEST_CASE("the youngest root key that is published seals", "[model][variables]") {
  const auto key = [](std::string id, std::int64_t at) {
    RootKey out;
    out.id = std::move(id);
    out.publish_time = {at};
    return std::make_shared<const RootKey>(out);
  };
  CHECK(active_key({}, {10}) == nullptr);
  const std::vector<RootKeyPtr> keys{key("old", 1), key("next", 20), key("now", 5)};
  CHECK(active_key(keys, {10})->id == "now");
  CHECK(active_key(keys, {20})->id == "next");
  CHECK(active_key({key("ahead", 20)}, {10})->id == "ahead");
}
