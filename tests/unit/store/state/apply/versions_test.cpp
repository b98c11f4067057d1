// SPDX-License-Identifier: MPL-2.0
// Versions of jobs: the newest six are listed, and bodies live as long as an allocation needs them.
#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/properties.h"
#include "core/model/settings/cluster_level.h"
#include "tests/unit/store/state/reading.h"

using namespace core;
using namespace core::model;
using namespace store::state;
using test::Names;
using test::parsed;
using test::Reading;

namespace {

void change_spec(test::Scene& s, int n, std::size_t kept = 0) {
  JobRegistered event;
  event.versions_kept = kept;
  event.job =
      test::JobBuilder("web").group("api", 3).with([&](Job& j) { j.meta["n"] = std::to_string(n); }).build();
  s.done(event);
}

void raise_level(test::Scene& s, FeatureLevel level) {
  s.done(RecordsChanged{.only_if = {}, .records = {level_record(level)}, .removed = {}});
}

// As `compose up` of a release whose one-time service is started for the nth time.
void start_release(test::Scene& s, int release, int starts) {
  JobRegistered event;
  event.job = test::JobBuilder("web").group("api", 1).build();
  event.job.meta = {{kProjectMeta, "web"}, {"release", std::to_string(release)}};
  event.job.groups[0].meta[kStartedMeta] = std::to_string(starts);
  s.done(event);
}

std::int64_t bodies(store::Connection& reader) {
  return reader.get_integer("SELECT count(*) FROM job_version").value().value();
}

}  // namespace

TEST_CASE("versions are listed newest first, each as it stood last", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1));
  REQUIRE(s.job()->status == JobStatus::running);
  const auto ran_at = s.job()->modify_index;
  change_spec(s, 1);
  const auto versions = parsed(list_job_versions(r.reader, s.key));
  REQUIRE(versions.size() == 2);
  CHECK(versions.column("Version") == Names{"1", "0"});
  CHECK(versions.column("Status") == Names{"\"running\"", "\"running\""});
  CHECK(versions.member(1, "ModifyIndex") == to_string(ran_at));
  CHECK(versions.member(0, "Meta") == R"({"n":"1"})");
  CHECK(versions.member(1, "Meta") == "null");
}

TEST_CASE("the newest six versions are kept", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  for (int n = 1; n <= 8; ++n) change_spec(s, n);
  CHECK(parsed(list_job_versions(r.reader, s.key)).column("Version") == Names{"8", "7", "6", "5", "4", "3"});
  CHECK(bodies(r.reader) == static_cast<std::int64_t>(limits::kJobVersionsKept));
}

TEST_CASE("the newest stable version outlasts any number of others", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  const auto listed = [&] { return parsed(list_job_versions(r.reader, s.key)).column("Version"); };
  const auto mark_stable = [&](std::uint64_t version) {
    s.done(JobStabilitySet{.job = s.key, .version = version, .stable = true});
  };
  change_spec(s, 1);
  mark_stable(0);
  mark_stable(1);
  SECTION("unless a server of release 0.5 would drop it") {
    raise_level(s, kLevel5);
    for (int n = 2; n <= 9; ++n) change_spec(s, n);
    CHECK(listed() == Names{"9", "8", "7", "6", "5", "4"});
  }
  SECTION("until a later one is stable") {
    raise_level(s, kLevel6);
    for (int n = 2; n <= 9; ++n) change_spec(s, n);
    CHECK(listed() == Names{"9", "8", "7", "6", "5", "1"});
    mark_stable(9);
    change_spec(s, 10);
    CHECK(listed() == Names{"10", "9", "8", "7", "6", "5"});
    change_spec(s, 11, 1);
    CHECK(listed() == Names{"11", "9"});
  }
}

TEST_CASE("versions that only start a project's containers again push out no release", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  raise_level(s, kLevel6);
  for (int release = 1; release <= 6; ++release) start_release(s, release, 0);
  for (int starts = 1; starts <= 9; ++starts) start_release(s, 6, starts);
  CHECK(parsed(list_job_versions(r.reader, s.key)).column("Version") ==
        Names{"15", "14", "13", "12", "11", "10", "6", "5", "4", "3", "2", "1"});
  for (int release = 7; release <= 18; ++release) start_release(s, release, 9);
  CHECK(parsed(list_job_versions(r.reader, s.key)).column("Version") ==
        Names{"27", "26", "25", "24", "23", "22"});
}

TEST_CASE("as many versions are kept as the registration says", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  for (int n = 1; n <= 8; ++n) change_spec(s, n, 8);
  CHECK(parsed(list_job_versions(r.reader, s.key)).size() == 8);
  change_spec(s, 9, 2);
  CHECK(parsed(list_job_versions(r.reader, s.key)).column("Version") == Names{"9", "8"});
}

TEST_CASE("an older version is kept for the allocations that were placed from it", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1));
  for (int n = 1; n <= 8; ++n) change_spec(s, n);
  CHECK(parsed(list_job_versions(r.reader, s.key)).size() == limits::kJobVersionsKept);
  CHECK(bodies(r.reader) == static_cast<std::int64_t>(limits::kJobVersionsKept) + 1);
  auto again = StateMachine::open(r.path);
  REQUIRE(again.ok());
  CHECK(again->view()->alloc(s.alloc(1)->id)->job->version == 0);

  SECTION("until the allocation is forgotten") {
    s.done(s.stopping(1));
    s.done(Reaped{"eval-gc", {}, {s.alloc(1)->id}, {}});
    CHECK(bodies(r.reader) == static_cast<std::int64_t>(limits::kJobVersionsKept));
  }
  SECTION("or updated in place") {
    s.done(s.placing(1));
    CHECK(s.alloc(1)->job_version == 8);
    CHECK(bodies(r.reader) == static_cast<std::int64_t>(limits::kJobVersionsKept));
  }
}

TEST_CASE("a purged job leaves behind only what its allocations need", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1));
  for (int n = 1; n <= 3; ++n) change_spec(s, n);
  const auto stop = s.stopping(1);
  s.done(JobDeregistered{s.key, true, {}});
  CHECK(bodies(r.reader) == 1);
  CHECK_FALSE(test::good(list_job_versions(r.reader, s.key)).found);
  s.done(stop);
  s.done(Reaped{"job-gc", {}, {s.alloc(1)->id}, {}});
  CHECK(bodies(r.reader) == 0);
}

TEST_CASE("a late plan brings back a body that only the file still had", "[state][versions]") {
  Reading r;
  auto& s = r.scene;
  auto late = s.placing(1);
  for (int n = 1; n <= 3; ++n) change_spec(s, n);
  s.done(late);
  REQUIRE(s.alloc(1));
  CHECK(s.alloc(1)->job->version == 0);
  CHECK(s.alloc(1)->job->meta.empty());
}
