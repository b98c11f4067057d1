// SPDX-License-Identifier: MPL-2.0
// What is kept about a job besides its specification: the texts and tags of its versions, and how it was
// scaled.
#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/server/queries/view_answers.h"
#include "tests/unit/store/state/reading.h"

using namespace core::model;
using test::Json;
using test::Names;
using test::Reading;

namespace {

struct Beside : Reading {
  // Registers the job with another specification; returns its event.
  JobRegistered next(int n) const {
    JobRegistered event;
    event.job = test::JobBuilder("web")
                    .group("api", 3)
                    .with([&](Job& job) { job.meta["n"] = std::to_string(n); })
                    .build();
    return event;
  }
  void write(int n, const std::string& text) {
    auto event = next(n);
    event.submission = JobSubmission{
        .source = text, .format = "hcl2", .variable_flags = {{"a", "1"}}, .variables = "b = 2\n"};
    scene.done(event);
  }
  JobVersionTagged tag(const std::string& name, std::optional<std::uint64_t> version = {}) const {
    return {.job = scene.key, .name = name, .description = "as it was", .version = version, .removed = false};
  }
  JobVersionTagged untag(const std::string& name) const {
    return {.job = scene.key, .name = name, .description = {}, .version = {}, .removed = true};
  }
  store::state::Answer submission(int version) {
    return test::good(store::state::get_job_submission(reader, scene.key, version));
  }
  Names versions() {
    return test::parsed(store::state::list_job_versions(reader, scene.key)).column("Version");
  }
  Json scale() {
    const auto answer = core::server::view_answer(scene.view(), {core::server::GetJobScale{"web"}});
    REQUIRE(answer.ok());
    return Json(answer->json ? *answer->json : "null");
  }
};

GroupScaling scaled(std::int64_t from, std::optional<std::int64_t> to, const std::string& message) {
  GroupScaling out{.group = "api", .event = {}};
  out.event.previous_count = from;
  out.event.count = to;
  out.event.message = message;
  return out;
}

}  // namespace

TEST_CASE("each version of a job keeps the text that it was written in", "[state][submission]") {
  Beside r;
  CHECK_FALSE(r.submission(0).found);
  r.write(1, "job \"web\" {}");
  r.write(2, "job \"web\" { }");
  r.scene.done(r.next(3));
  const Json first(r.submission(1).json);
  CHECK(first.member("Source") == R"("job \"web\" {}")");
  CHECK(first.member("VariableFlags") == R"({"a":"1"})");
  CHECK(first.member("Variables") == R"("b = 2\n")");
  CHECK(first.member("Version") == "1");
  CHECK(first.member("JobID") == "\"web\"");
  CHECK(Json(r.submission(2).json).member("Source") == R"("job \"web\" { }")");
  CHECK_FALSE(r.submission(3).found);
  CHECK_FALSE(r.submission(99).found);

  // A change of the version's other members leaves it.
  r.scene.done(JobStabilitySet{r.scene.key, 1, true});
  CHECK(Json(r.submission(1).json).member("Format") == "\"hcl2\"");
  auto again = store::state::StateMachine::open(r.path);
  REQUIRE(again.ok());
  CHECK(again->digest().value() == r.scene.digest());
}

TEST_CASE("a version with a tag is kept however many follow", "[state][tags]") {
  Beside r;
  r.scene.done(r.tag("first", 0));
  for (int n = 1; n <= 8; ++n) r.scene.done(r.next(n));
  CHECK(r.versions() == Names{"8", "7", "6", "5", "4", "3", "0"});
  const auto listed = test::parsed(store::state::list_job_versions(r.reader, r.scene.key));
  CHECK(listed.member(6, "VersionTag").find(R"("Name":"first","Description":"as it was","TaggedTime":18)") !=
        std::string::npos);
  CHECK(listed.member(0, "VersionTag") == "null");

  SECTION("until the tag is taken away") {
    r.scene.done(r.untag("first"));
    r.scene.done(r.next(9));
    CHECK(r.versions() == Names{"9", "8", "7", "6", "5", "4"});
  }
  SECTION("or the job is purged") {
    r.scene.done(JobDeregistered{r.scene.key, true, {}});
    CHECK(r.reader.get_integer("SELECT count(*) FROM job_version").value() == 0);
  }
  SECTION("also after a restart") {
    auto again = store::state::StateMachine::open(r.path);
    REQUIRE(again.ok());
    CHECK(again->digest().value() == r.scene.digest());
  }
}

TEST_CASE("a tag names one version of a job", "[state][tags]") {
  Beside r;
  r.scene.done(r.next(1));
  r.scene.done(r.tag("good"));
  REQUIRE(r.scene.job()->version_tag);
  CHECK(r.scene.job()->version_tag->name == "good");
  CHECK(r.scene.refused(r.tag("good", 0)).detail ==
        "tag \"good\" already exists on a different version of job \"web\"");
  CHECK(r.scene.refused(r.tag("bad", 7)).detail == "job \"web\" has no version 7");
  CHECK(r.scene.refused(r.untag("bad")).detail == "tag \"bad\" not found on job \"web\"");
  r.scene.done(r.next(2));
  CHECK_FALSE(r.scene.job()->version_tag);
  r.scene.done(r.untag("good"));
  r.scene.done(r.tag("good", 0));
  CHECK_FALSE(r.scene.job()->version_tag);
}

TEST_CASE("the servers remember how a group was scaled, and what was said about it", "[state][scaling]") {
  Beside r;
  auto event = r.next(1);
  event.job.groups[0].count = 5;
  event.scaling = scaled(3, 5, "busy");
  r.scene.done(event);
  r.scene.done(JobScalingNoted{.job = r.scene.key, .scaling = scaled(0, std::nullopt, "too many errors")});
  const auto scale = r.scale();
  const auto group = scale.root().find("TaskGroups").value.find("api").value;
  CHECK(group.find("Desired").value.text() == "5");
  const auto events = group.find("Events").value;
  REQUIRE(events.size() == 2);
  CHECK(events.element(0).find("Message").value.string() == "too many errors");
  CHECK(events.element(0).find("Count").value.is_null());
  CHECK(events.element(0).find("PreviousCount").value.text() == "5");
  CHECK(events.element(1).find("Count").value.text() == "5");
  CHECK(events.element(1).find("PreviousCount").value.text() == "3");
  CHECK(
      r.scene.refused(JobScalingNoted{.job = r.scene.key, .scaling = {.group = "no", .event = {}}}).detail ==
      "task group \"no\" specified for scaling does not exist in job");

  for (std::size_t i = 0; i < 2 * core::limits::kScalingEventsKept; ++i)
    r.scene.done(JobScalingNoted{.job = r.scene.key, .scaling = scaled(0, std::nullopt, std::to_string(i))});
  CHECK(r.scale().root().find("TaskGroups").value.find("api").value.find("Events").value.size() ==
        core::limits::kScalingEventsKept);
  const std::string much(core::limits::kHttpBodyBytesMax / core::limits::kScalingEventsKept, 'x');
  for (std::size_t i = 0; i < core::limits::kScalingEventsKept; ++i)
    r.scene.done(JobScalingNoted{.job = r.scene.key, .scaling = scaled(0, std::nullopt, much)});
  const auto stored = r.scene.view().record(scaling_record("default", "web"));
  CHECK(scaling_history(stored).at("api").size() == core::limits::kScalingEventsKept);
  r.scene.done(JobDeregistered{r.scene.key, true, {}});
  CHECK(r.scene.view().record(scaling_record("default", "web")) == nullptr);
}

TEST_CASE("resources of running tasks can be kept when a job is registered again", "[state]") {
  Beside r;
  auto event = r.next(1);
  const auto before = r.scene.job()->groups[0].tasks[0].resources->cpu;
  event.job.groups[0].tasks[0].resources->cpu = before + 100;
  event.preserve_resources = true;
  r.scene.done(event);
  CHECK(r.scene.job()->groups[0].tasks[0].resources->cpu == before);
}

TEST_CASE("a database of the release before submissions opens as it was", "[state][submission]") {
  test::TempDir directory;
  const auto path = directory / "state.db";
  core::Digest before;
  {
    test::Scene scene(path);
    before = scene.digest();
  }
  {
    auto db = store::Connection::open(path, {});
    REQUIRE(db.ok());
    REQUIRE(db->execute("DROP VIEW services; ALTER TABLE service DROP COLUMN meta; "
                        "DROP VIEW host_volumes; ALTER TABLE variable DROP COLUMN lock; ALTER TABLE "
                        "job_version DROP COLUMN submission; "
                        "ALTER TABLE job_version DROP COLUMN tag; PRAGMA user_version = 11")
                .ok());
  }
  auto again = store::state::StateMachine::open(path);
  REQUIRE(again.ok());
  CHECK(again->digest().value() == before);
  CHECK(again->view()->job({"default", {"web"}})->version == 0);
}
