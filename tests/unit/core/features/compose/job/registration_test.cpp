// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/registration.h"

#include <catch2/catch.hpp>

#include "core/features/compose/decisions/shared_routes.h"
#include "core/features/compose/job/kept_meta.h"
#include "core/features/compose/job_notes.h"
#include "core/jobspec/decode.h"
#include "core/model/job/properties.h"
#include "core/model/settings/cluster_level.h"
#include "core/sched/reconcile/changes.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace core;
using Catch::Contains;

namespace {

using NoteTexts = std::vector<std::string>;

model::Job site_project(const std::string& name, const std::string& path = "",
                        const std::string& ns = "default") {
  auto job = test::ingress_scene::site_job(ns, {{.host = "shop.test", .path = path}});
  job.id.text = job.name = job.meta[model::kProjectMeta] = name;
  return job;
}

model::Job sent_by(FeatureLevel level, const std::string& origin, model::Job job = site_project("shop")) {
  compose::note_level(job, level);
  compose::set_notes(job, compose::kOriginNote, {origin});
  return job;
}

struct ProjectCluster : test::ingress_scene::IngressScene {
  ProjectCluster() { store(model::level_record(kLevel6)); }

  model::Job completed(model::Job job) const {
    compose::complete_project(job, state);
    return job;
  }
  model::JobPtr deploy(model::Job job) {
    auto stored = add(completed(std::move(job)));
    settle();
    return stored;
  }
  model::JobPtr take_down(model::Job job) {
    job.stop = true;
    auto stored = add(std::move(job));
    settle();
    return stored;
  }
  NoteTexts blamed() const {
    NoteTexts out;
    for (const auto& one : compose::shared_route_problems(state)) out.push_back(one.problem.name);
    return out;
  }
};

}  // namespace

TEST_CASE("a project's origin replaces no task, and alone makes no new version", "[compose]") {
  ProjectCluster cluster;
  const auto stored = cluster.deploy(GENERATE(site_project("shop"), sent_by(kLevel6, "laptop")));
  auto next = sent_by(kLevel6, "ci");
  CHECK(same_spec(*stored, cluster.completed(next)));

  next.groups[0].count = 7;
  next = cluster.completed(next);
  CHECK(compose::notes_of(next, compose::kOriginNote) == NoteTexts{"ci"});
  CHECK(compose::noted_level(next) == kLevel6);
  CHECK_FALSE(sched::needs_replacement(*stored, next, next.groups[0].name));
}

TEST_CASE("the note of stored values replaces no task, and lasts until a command withdraws it", "[compose]") {
  ProjectCluster cluster;
  auto sent = sent_by(kLevel6, "laptop");
  const auto first = cluster.deploy(sent);
  compose::note_stored_env(sent, false);
  CHECK(same_spec(*first, sent));

  compose::note_stored_env(sent, true);
  const auto noted = cluster.deploy(sent);
  CHECK(compose::uses_stored_env(*noted));
  CHECK_FALSE(sched::needs_replacement(*first, *noted, sent.groups[0].name));
  CHECK(same_spec(*noted, cluster.completed(GENERATE(site_project("shop"), sent_by(kLevel6, "ci")))));

  compose::note_stored_env(sent, false);
  CHECK_FALSE(compose::uses_stored_env(cluster.completed(sent)));
}

TEST_CASE("an older command keeps the notes and the keys that it does not know", "[compose]") {
  const auto [newer, older] =
      GENERATE(table<FeatureLevel, FeatureLevel>({{kLevel6, kLevel5}, {FeatureLevel{7}, kLevel6}}));
  auto first = sent_by(newer, "laptop");
  compose::set_notes(first, "compose_later", {"note"});
  auto& group = first.groups[0];
  for (auto* meta : {&first.meta, &group.meta, &group.tasks[0].meta, &group.services[0].meta})
    (*meta)["compose_later"] = "key";
  ProjectCluster cluster;
  const auto stored = cluster.deploy(first);
  auto sent = site_project("shop");
  compose::note_level(sent, older);
  CHECK(same_spec(*stored, cluster.completed(sent)));

  sent.groups[0].count = 7;
  auto wanted = *stored;
  wanted.groups[0].count = 7;
  CHECK(same_spec(wanted, cluster.completed(sent)));
  CHECK(cluster.completed(sent_by(newer, "laptop")).groups[0].meta.empty());
}

TEST_CASE("an older command still removes the keys that it knows, and those of users", "[compose]") {
  auto first = sent_by(kLevel6, "laptop");
  first.groups[0].meta = {{"compose_stopped", "1"}, {"owner", "ann"}};
  ProjectCluster cluster;
  cluster.deploy(first);
  CHECK(cluster.completed(site_project("shop")).groups[0].meta.empty());
}

TEST_CASE("a converted project does not pass for the job of an older command", "[compose]") {
  std::string text = "job \"shop\" {\n  group \"web\" {\n    task \"web\" { driver = \"docker\" }\n  }\n}\n";
  compose::print_kept_meta(sent_by(kLevel6, "laptop"), text);
  CHECK(compose::noted_level(jobspec::parse_job(text, "shop.nomad").value()) == kLevel6);
}

TEST_CASE("a project that takes another's route is a problem while both serve it", "[compose]") {
  ProjectCluster cluster;
  const auto production = cluster.deploy(site_project("shop", "/api"));
  const auto copy = site_project("staging", "/api/");
  CHECK_THAT(compose::sharing_warnings(nullptr, copy, *production).at(0),
             Contains("\"shop\" serves shop.test/api"));
  auto staging = cluster.deploy(copy);
  REQUIRE(cluster.blamed() == NoteTexts{"staging"});
  CHECK_THAT(compose::shared_route_problems(cluster.state)[0].problem.remedy, Contains("stop -p staging"));
  CHECK(compose::sharing_warnings(staging.get(), copy, *production).empty());

  SECTION("it gets a path of its own") { staging = cluster.deploy(site_project("staging", "/test")); }
  SECTION("it is taken down") { staging = cluster.take_down(*staging); }
  SECTION("its service is stopped") {
    auto stopped = *staging;
    stopped.groups[0].count = 0;
    staging = cluster.deploy(stopped);
  }
  CHECK(cluster.blamed().empty());
  CHECK(compose::sharing_warnings(staging.get(), copy, *production).size() == 1);
  cluster.deploy(copy);
  CHECK(cluster.blamed() == NoteTexts{"staging"});
}

TEST_CASE("a route that was taken from a stopped project is shared when that returns", "[compose]") {
  ProjectCluster cluster;
  const auto production = cluster.take_down(site_project("shop"));
  CHECK(compose::sharing_warnings(nullptr, site_project("staging"), *production).empty());
  const auto staging = cluster.deploy(site_project("staging"));
  CHECK(cluster.blamed().empty());
  CHECK(compose::sharing_warnings(production.get(), site_project("shop"), *staging).size() == 1);
  cluster.deploy(site_project("shop"));
  CHECK(cluster.blamed() == NoteTexts{"staging"});
}

TEST_CASE("projects that have shared a route before the upgrade go on, also after down", "[compose]") {
  ProjectCluster cluster;
  const auto blue = cluster.add(site_project("blue"));
  const auto green = cluster.take_down(site_project("green"));
  CHECK(compose::sharing_warnings(green.get(), site_project("green"), *blue).empty());
  cluster.deploy(sent_by(kLevel6, "laptop", site_project("green")));
  CHECK(cluster.blamed().empty());
}

TEST_CASE("other paths, other namespaces and job files take no route", "[compose]") {
  ProjectCluster cluster;
  auto first = site_project("shop"), second = site_project("other");
  SECTION("another path") { second = site_project("other", "/blog"); }
  SECTION("the first is a job file") { first.meta.clear(); }
  SECTION("the second is a job file") { second.meta.clear(); }
  CHECK(compose::sharing_warnings(nullptr, second, *cluster.deploy(first)).empty());
  CHECK_FALSE(cluster.deploy(second)->ui);
  CHECK_FALSE(cluster.completed(site_project("third", "", "team")).ui);
  CHECK(cluster.blamed().empty());
}
