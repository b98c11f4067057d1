// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/seeding.h"

#include <catch2/catch.hpp>

using namespace core::model;

namespace {

ReadSeeded only_file(const std::string& content) {
  return [content](const std::string& path) { return path == "./a/file" ? content : ""; };
}

}  // namespace

TEST_CASE("seeding overwrites no write of a task, and drops no change in silence", "[compose][volume]") {
  const auto states = {"", "one", "two", "three", SeedEntry::kFolder};
  for (const std::string before : states)
    for (const std::string wanted : states)
      for (const std::string present : states) {
        CAPTURE(before, wanted, present);
        SeedEntries base{{"./a/file", {before}}, {"./ab", {"of another mount"}}};
        Seed seed{"data", "a"};
        if (!wanted.empty()) seed.entries["./a/file"] = {wanted};
        const auto plan = plan_seeding(base, seed, only_file(present));
        const auto after = !plan.write.empty() ? wanted : !plan.remove.empty() ? "" : present;
        CHECK((present == before || after == present));
        CHECK((wanted == before || after == wanted || !plan.conflicts.empty() ||
               (wanted.empty() && present != before)));
        CHECK(base.contains("./ab"));

        const auto again = plan_seeding(base, seed, only_file(after));
        CHECK((again.write.empty() && again.remove.empty() && again.conflicts == plan.conflicts));
      }
}
