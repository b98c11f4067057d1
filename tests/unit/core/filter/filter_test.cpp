// SPDX-License-Identifier: MPL-2.0
#include "core/filter/filter.h"

#include <catch2/catch.hpp>

#include <fstream>

#include "tests/unit/core/filter/things.h"

using core::filter::Filter;

namespace {

std::string why_not(const std::string& text) {
  const auto filter = Filter::parse(text);
  if (!filter.ok()) return filter.error().detail;
  for (const auto& thing : test::things())
    if (const auto matches = filter->matches(thing); !matches.ok()) return matches.error().detail;
  return "";
}

}  // namespace

TEST_CASE("a filter chooses what Nomad's would") {
  struct Case {
    const char* filter;
    const char* chosen;  // ids
  };
  const Case cases[] = {
      {R"F(Status == "running")F", "a1"},
      {R"F(Status == running)F", "a1"},
      {R"F(Status != "running")F", "b2 c3"},
      {R"F(Status == "Running")F", ""},
      {R"F(Status == `running`)F", "a1"},
      {R"F(Name == "web back")F", "c3"},
      {R"F(Priority == 50)F", "a1"},
      {R"F(Priority == "50")F", "a1"},
      {R"F(Priority != 50)F", "b2 c3"},
      {R"F(Priority == -1)F", ""},
      {R"F(Weight == 1.5)F", "a1"},
      {R"F(Weight == 0)F", "b2"},
      {R"F(Weight == -2.25)F", "c3"},
      {R"F(Periodic == true)F", "b2"},
      {R"F(Periodic == false)F", "a1 c3"},
      {R"F(Periodic == "true")F", "b2"},
      {R"F(Periodic == 1)F", "b2"},
      {R"F(not Periodic == true)F", "a1 c3"},
      {R"F(not not Periodic == true)F", "b2"},
      {R"F(Status == running and Priority == 50)F", "a1"},
      {R"F(Status == running or Status == dead)F", "a1 b2"},
      {R"F(Status == running or Status == dead and Priority == 99)F", "a1"},
      {R"F(Status == running and not Periodic == true)F", "a1"},
      {R"F(( Status == running ))F", "a1"},
      {R"F(((Status == running)))F", "a1"},
      {R"F( Status == running )F", "a1"},
      {R"F(Name contains web)F", "a1 c3"},
      {R"F(Name contains "web")F", "a1 c3"},
      {R"F(Name not contains web)F", "b2"},
      {R"F(Name matches "^web")F", "a1 c3"},
      {R"F(Name matches "web-.*")F", "a1"},
      {R"F(Name not matches "^web")F", "b2"},
      {R"F(Name matches "")F", "a1 b2 c3"},
      {R"F("web" in Name)F", "a1 c3"},
      {R"F("web" not in Name)F", "b2"},
      {R"F("eb b" in Name)F", "c3"},
      {R"F("dc1" in Datacenters)F", "a1"},
      {R"F("dc1" not in Datacenters)F", "b2 c3"},
      {R"F(Datacenters contains dc2)F", "a1 b2"},
      {R"F(Datacenters is empty)F", "c3"},
      {R"F(Datacenters is not empty)F", "a1 b2"},
      {R"F(80 in Ports)F", "a1"},
      {R"F(Ports contains 8080)F", "c3"},
      {R"F(Ports is empty)F", "b2"},
      {R"F(Meta is not empty)F", "a1 c3"},
      {R"F(team in Meta)F", "a1 c3"},
      {R"F("team" in Meta)F", "a1 c3"},
      {R"F(Meta contains team)F", "a1 c3"},
      {R"F("/Name" == "web-front")F", "a1"},
      {R"F(exec in Drivers)F", "b2"},
      {R"F(docker in Drivers and Drivers.docker.Healthy == true)F", "a1"},
      {R"F(Count.Running == 3)F", "a1"},
      {R"F(Count.Running != 0)F", "a1 c3"},
      {R"F(Count.Queued == 1 and Count.Running == 0)F", "b2"},
      {R"F(Tasks is empty)F", "b2"},
      {R"F(Tasks is not empty)F", "a1 c3"},
      {R"F(Status is empty)F", ""},
      {R"F(Status is not empty)F", "a1 b2 c3"},
      {R"F(Name is empty)F", ""},
      {R"F(Status != "")F", "a1 b2 c3"},
      {R"F(running in Status)F", "a1"},
      {R"F(Status == running and (Priority == 50 or Priority == 20) and Periodic == false)F", "a1"},
      {R"F(Status == running and Priority == 50 or Status == pending and Priority == 80)F", "a1 c3"},
      {R"F(ID != a1 and ID != b2)F", "c3"},
      {R"F(not ID == a1 and not ID == b2)F", "c3"},
      {R"F(Name == "batch-night" or Name == "web back")F", "b2 c3"},
      {R"F(Status == true)F", ""},
      {R"F(Datacenters is  not  empty)F", "a1 b2"},
      {"Status\t==\trunning", "a1"},
      {R"F(Name matches "[0-9]")F", ""},
      {R"F(Index != 0)F", "a1 b2"},
      {R"F(Weight != 0 and Index != 0)F", "a1"},
      {R"F(Status == running or not Status == running)F", "a1 b2 c3"},
      {"Status\n== running", "a1"},
      {R"F(Meta.team == core)F", "a1"},
      {R"F(Meta.none == x)F", ""},
      {R"F(Meta.none != x)F", "a1 b2 c3"},
      {R"F(Meta.none is empty)F", "a1 b2 c3"},
      {R"F(Meta.none matches "^c")F", ""},
      {R"F(Count is not nil)F", "a1 b2 c3"},
      {R"F(Tags.tier == gold)F", "a1"},
      {R"F(Tags["tier"] == "iron")F", "b2"},
      {R"F(Tags["env.name"] == live)F", "a1 c3"},
      {R"F(Tags[`x-y`] == 1)F", "a1"},
      {R"F(Tags.tier is empty)F", "c3"},
      {R"F(Tags.tier is not empty)F", "a1 b2"},
      {R"F(Tags.tier matches "^(gold|iron)$")F", "a1 b2"},
      {R"F("/Tags/tier" == gold)F", "a1"},
      {R"F("/Tags/env.name" == live)F", "a1 c3"},
      {R"F("/Tags/x-y" == "1")F", "a1"},
      {R"F(tier in Tags)F", "a1 b2 c3"},
      {R"F(o in Tags.tier)F", "a1 b2"},
      {R"F("ol" not in Tags.tier)F", "b2 c3"},
      {R"F(team not in Meta or Meta.team != core)F", "b2 c3"},
      {R"F(exec in Drivers and Drivers.exec.Healthy == true)F", "b2"},
      {R"F(Tags.tier == gold or Tags.tier == iron)F", "a1 b2"},
  };
  for (const auto& c : cases) {
    INFO(c.filter);
    CHECK(test::chosen_by(c.filter) == c.chosen);
  }
}

// refusals.json: filters with the errors that go-bexpr gives for them.
TEST_CASE("a filter is refused where Nomad refuses it, in the same words") {
  std::ifstream file("tests/unit/core/filter/refusals.json");
  const auto cases = core::from_json<std::vector<std::vector<std::string>>>(
      std::string{std::istreambuf_iterator<char>(file), {}});
  REQUIRE(cases.ok());
  for (const auto& one : *cases) {
    INFO(one[0]);
    // Nomad's words, and the explanation that we append to a syntax error.
    CHECK(why_not(one[0]) == one[1] + (one.size() > 2 ? one[2] : ""));
  }
  CHECK(why_not("ID == a1 and\n  Name = x").starts_with("2:8 (20): no match found"));
}

TEST_CASE("a filter nested without end is refused, not followed") {
  CHECK(test::chosen_by(std::string(50'000, '(') + "ID == a1" + std::string(50'000, ')')) == "error");
  std::string nots;
  for (int i = 0; i < 50'000; ++i) nots += "not ";
  CHECK(test::chosen_by(nots + "ID == a1") == "error");
}

TEST_CASE("values in quotes have Go's escapes, and numbers their bases") {
  CHECK(test::chosen_by(R"(Name == "web\x2dfront")") == "a1");
  CHECK(test::chosen_by(R"(Name == "web\u002dfront")") == "a1");
  CHECK(test::chosen_by(R"(Name == "web\qfront")") == "error");
  CHECK(test::chosen_by(R"(Priority == "0x32")") == "a1");
  CHECK(test::chosen_by(R"(Priority == "99999999999999999999")") == "error");
}

TEST_CASE("a filter that would take long is refused before it searches", "[filter]") {
  auto thing = test::things().front();
  thing.name = std::string(4'000'000, 'a');
  const auto costly = Filter::parse("Name matches `[ab]*a[ab]{1000}c`");
  REQUIRE(costly.ok());
  const auto refused = costly->matches(thing);
  REQUIRE(!refused.ok());
  CHECK_THAT(refused.error().detail, Catch::Contains("limit of work"));
  CHECK(Filter::parse("Name matches `^a`")->matches(thing).value());
}

TEST_CASE("the length of a list alone does not use up a filter's budget", "[filter]") {
  const auto thing = test::things().front();
  const auto filter = Filter::parse("Status == dead or Name matches `^web-[a-z]+$`", 2'000'000);
  REQUIRE(filter.ok());
  int matched = 0;
  for (int i = 0; i < 20'000; ++i) matched += filter->matches(thing).ok() ? 1 : 0;
  CHECK(matched == 20'000);
}

TEST_CASE("patterns beyond the first few are compiled when they are used, within the budget", "[filter]") {
  const auto terms = [](int count) {
    std::string out;
    for (int i = 0; i < count; ++i) out += "Name matches `^x" + std::to_string(i) + "` or ";
    return out;
  };
  CHECK(test::chosen_by(terms(100) + "Name matches `night`") == "b2");
  CHECK(Filter::parse(terms(100) + "Name matches `(`").ok());
  CHECK_THAT(why_not(terms(100) + "Name matches `(`"), Catch::Contains("missing closing )"));
  CHECK_THAT(why_not(terms(2000) + "Name == x"), Catch::Contains("limit of work"));
}
