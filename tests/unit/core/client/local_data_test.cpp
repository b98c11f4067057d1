// SPDX-License-Identifier: MPL-2.0
#include "core/client/disks/local_data.h"

#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;

namespace {

enum class Known { yes, dropped };

LocalAlloc ended_here(const std::string& id, std::uint64_t created, const std::string& previous,
                      Known known) {
  Spec spec;
  spec.group().ephemeral_disk.emplace().migrate = true;
  const auto alloc = place(spec, id, known == Known::yes ? created : 0);
  alloc->create_index = Index{created};
  alloc->previous_allocation = AllocId{previous};
  alloc->desired_status = core::model::DesiredStatus::stop;
  return {alloc, true, {}};
}

std::string holders_for(const std::vector<LocalAlloc>& here) {
  const auto ids = holders_of_data(*here[0].alloc, here);
  if (!ids) return "wait";
  std::string out;
  for (const auto& id : *ids) out += id.text;
  return out;
}

}  // namespace

TEST_CASE("another node copies from the newest allocation that a restore has dropped", "[client][restore]") {
  std::vector here{ended_here("b", 20, "a", Known::yes), ended_here("a", 10, "", Known::dropped),
                   ended_here("c", 30, "b", Known::dropped), ended_here("e", 50, "d", Known::dropped)};
  CHECK(holders_for(here) == "ecb");
  here[2].done = false;
  CHECK(holders_for(here) == "wait");
}

TEST_CASE("an older stray has the data of an allocation that never ran", "[client][restore]") {
  const std::vector here{ended_here("c", 30, "a", Known::yes), ended_here("a", 10, "", Known::yes),
                         ended_here("b", 20, "a", Known::dropped)};
  CHECK(holders_for(here) == "bc");
}

TEST_CASE("a copy does not wait for the allocation that asks for it", "[client]") {
  std::vector here{ended_here("a", 10, "", Known::yes), ended_here("c", 30, "b", Known::yes)};
  here[1].done = false;
  CHECK(holders_for(here) == "a");
}

TEST_CASE("a predecessor is copied from only if it ran last", "[client][restore]") {
  std::vector here{ended_here("b", 20, "a", Known::yes), ended_here("a", 10, "", Known::yes)};
  const auto ran_until = [](LocalAlloc& one, std::int64_t end) {
    one.tasks["main"].started_at.at = core::WallTime{1};
    one.tasks["main"].finished_at.at = core::WallTime{end};
  };
  ran_until(here[0], 20);
  ran_until(here[1], 10);
  CHECK(holders_for(here) == "b");
  ran_until(here[1], 30);
  CHECK(holders_for(here) == "ab");
}
