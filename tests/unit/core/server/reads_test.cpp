// SPDX-License-Identifier: MPL-2.0
#include "core/server/reads.h"

#include <catch2/catch.hpp>

#include "core/model/job/job_records.h"

using namespace std::chrono_literals;
using core::Instant;
using core::server::Reads;
using core::server::Topic;

namespace {

constexpr Instant kStart{};

std::vector<core::model::Change> node_change(const std::string& id) {
  auto node = std::make_shared<core::model::Node>();
  node->id = core::NodeId{id};
  return {{core::Index{1}, core::model::NodeChanged{node}}};
}

}  // namespace

TEST_CASE("a watch fires once, at the first change of what it watches", "[server][reads]") {
  Reads reads;
  reads.watch(1, {Topic::node, "a"}, kStart + 10s);
  reads.watch(2, {Topic::nodes, ""}, kStart + 10s);
  reads.watch(3, {Topic::jobs, ""}, kStart + 10s);
  CHECK(reads.take_woken(node_change("b")) == std::vector<core::server::Ticket>{2});
  CHECK(reads.take_woken(node_change("a")) == std::vector<core::server::Ticket>{1});
  CHECK(reads.take_woken(node_change("a")).empty());
  CHECK(reads.watching() == 1);
}

TEST_CASE("who waits for a job's scale hears of its counts and of notes about them", "[server][reads]") {
  Reads reads;
  const core::model::JobKey key{"default", core::JobId{"a/b"}};
  const auto watch = [&] { reads.watch(1, {Topic::job_allocs, core::server::watch_id(key)}, kStart + 10s); };
  auto job = std::make_shared<core::model::Job>();
  job->ns = key.ns;
  job->id = key.id;
  watch();
  CHECK(reads.take_woken({{core::Index{1}, core::model::JobChanged{job}}}).size() == 1);
  const auto note = core::model::with_event(core::model::scaling_record(key.ns, key.id.text), nullptr, {});
  watch();
  CHECK(reads
            .take_woken({{core::Index{2},
                          core::model::RecordChanged{std::make_shared<const core::model::Record>(note)}}})
            .size() == 1);
}

TEST_CASE("a watch that nothing touches ends at its deadline", "[server][reads]") {
  Reads reads;
  reads.watch(1, {Topic::nodes, ""}, kStart + 10s);
  CHECK(reads.next_deadline() == kStart + 10s);
  CHECK(reads.take_expired(kStart + 9s).empty());
  CHECK(reads.take_expired(kStart + 10s) == std::vector<core::server::Ticket>{1});
  CHECK(reads.take_woken(node_change("a")).empty());
}

TEST_CASE("a barrier is answered once its index is applied", "[server][reads]") {
  Reads reads;
  reads.wait_applied(7, core::Index{5});
  reads.wait_applied(8, core::Index{3});
  CHECK(reads.take_applied(core::Index{4}) == std::vector<core::server::Ticket>{8});
  CHECK(reads.take_applied(core::Index{5}) == std::vector<core::server::Ticket>{7});
}

TEST_CASE("a dropped watch never fires", "[server][reads]") {
  Reads reads;
  reads.watch(1, {Topic::nodes, ""}, kStart + 10s);
  reads.drop(1);
  CHECK(reads.take_woken(node_change("a")).empty());
  CHECK(reads.take_expired(kStart + 1h).empty());
}

TEST_CASE("a client hears of what the servers decide for its node, not of its own reports",
          "[server][reads]") {
  auto alloc = std::make_shared<core::model::Allocation>();
  alloc->node_id = core::NodeId{"a"};
  Reads reads;
  reads.watch(1, {Topic::assignment, "a"}, kStart + 10s);
  reads.watch(2, {Topic::assignment, "b"}, kStart + 10s);
  CHECK(reads.take_woken({{core::Index{1}, core::model::AllocChanged{alloc, false}}}).empty());
  const std::vector<core::server::Ticket> own{1};
  SECTION("a decision") {
    CHECK(reads.take_woken({{core::Index{2}, core::model::AllocChanged{alloc, true}}}) == own);
  }
  SECTION("a removal") {
    CHECK(reads.take_woken({{core::Index{2}, core::model::AllocRemoved{{}, alloc->node_id, {}}}}) == own);
  }
}
