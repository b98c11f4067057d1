// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/payload.h"

#include <catch2/catch.hpp>
#include <variant>

#include "tests/support/builders.h"

namespace {

using core::Errc;
using namespace core::model;

JobRegistered registration() {
  JobRegistered event;
  event.job = test::JobBuilder("web").build();
  event.job.groups.front().tasks.front().env["KEY"] = "value";
  return event;
}
const std::string* task_name_of(const Event& event) {
  return &event.as<JobRegistered>().job.groups.front().tasks.front().name;
}

}  // namespace

TEST_CASE("an event that is taken from its payload is the one it was made of, and later it is decoded",
          "[core][model]") {
  Event event = registration();
  const auto* const name = task_name_of(event);
  const auto payload = to_payload(std::move(event));
  const auto first = take_event(JobRegistered::kType, *payload.bytes, payload.decoded.get());
  REQUIRE(first.ok());
  CHECK(task_name_of(*first) == name);
  const auto second = take_event(JobRegistered::kType, *payload.bytes, payload.decoded.get());
  REQUIRE(second.ok());
  CHECK(task_name_of(*second) != name);
  CHECK(core::same_fields(first->as<JobRegistered>(), second->as<JobRegistered>()));
}

TEST_CASE("bytes that came from elsewhere are decoded", "[core][model]") {
  const Event event = registration();
  const auto bytes = encode_payload(event);
  const auto taken = take_event(JobRegistered::kType, bytes, nullptr);
  REQUIRE(taken.ok());
  CHECK(core::same_fields(taken->as<JobRegistered>(), event.as<JobRegistered>()));
  CHECK(take_event(JobRegistered::kType, "{", nullptr).error().code == Errc::corrupt);
}

TEST_CASE("an event is not given out as one of another type", "[core][model]") {
  const auto payload = to_payload(registration());
  const auto taken = take_event(NodeRegistered::kType, *payload.bytes, payload.decoded.get());
  CHECK((!taken.ok() || taken->is<NodeRegistered>()));
}

TEST_CASE("an event whose texts are not UTF-8 is taken as all servers read it", "[core][model]") {
  auto event = registration();
  event.job.groups.front().tasks.front().env["KEY"] = "a\xff z";
  const auto payload = to_payload(event);
  const auto taken = take_event(JobRegistered::kType, *payload.bytes, payload.decoded.get());
  REQUIRE(taken.ok());
  CHECK(taken->as<JobRegistered>().job.groups.front().tasks.front().env.at("KEY") == "a\uFFFD z");
}
