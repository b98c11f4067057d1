// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/counter.h"
#include "core/features/ingress/release/effects.h"
#include "core/features/ingress/server/release_duty.h"
#include "core/model/settings/cluster_level.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace test::ingress_scene;

namespace {

// A site with old instances from port 21000 on, and the deployment of its next version.
struct UpdateScene : IngressScene {
  server::ReleaseDuty duty;
  JobPtr job;
  std::vector<AllocPtr> old;
  std::vector<DeploymentStatusSet> failures;
  int evaluations = 0;

  explicit UpdateScene(int replicas, const Tags& tags = {}) {
    store(level_record(kLevel6));
    state.put(node = test::NodeBuilder(1).attribute(kLevelAttribute, "6").share());
    settle();
    run(state.job(ingress::job_key(ingress::kProxyJob)), 80);
    add_version({});
    for (int i = 0; i < replicas; ++i) old.push_back(start(21000 + i));
    add_version(tags);
    deploy();
  }
  void add_version(const Tags& tags) {
    auto next =
        site_job("default", {{.host = "shop.test", .path = "/api", .strip_path = true, .https = false}});
    next.version = job ? job->version + 1 : 0;
    next.groups[0].tasks[0].env["VERSION"] = std::to_string(next.version);
    next.groups[0].services[0].tags = tags;
    job = add(next);
  }
  void deploy() {
    Deployment deployment;
    deployment.id = DeploymentId{test::uuid(100 + job->version)};
    deployment.job_id = job->id;
    deployment.job_version = job->version;
    deployment.job_create_index = job->create_index;
    deployment.groups[job->groups[0].name].auto_revert = true;
    change(DeploymentChanged{std::make_shared<const Deployment>(deployment)});
    duty.rebuild(state, now);
  }
  AllocPtr start(std::int64_t port) {
    auto alloc = run(job, port, [&](Allocation& one) {
      one.create_index = state.index().next();
      one.health.healthy = true;
    });
    auto service = *state.services_of(alloc->id).at(0);
    service.meta[kIngressMeta] = "true";
    change(ServiceChanged{std::make_shared<const ServiceRegistration>(service)});
    return alloc;
  }
  void look() {
    for (int round = 0; round < 2; ++round) {
      auto context = setting();
      duty.agenda.set(key(*job), now);
      for (const auto& event : duty.advance(context, {}, now).events) {
        apply(event);
        if (const auto* set = event.get_if<DeploymentStatusSet>()) failures.push_back(*set);
        evaluations += event.get_if<EvalsUpdated>() != nullptr ? 1 : 0;
      }
    }
  }
  void report(ingress::InstanceSample sample, ingress::RequestCounts before = {}) {
    duty.note(node->id,
              {{key(*job), job->groups[0].name, job->job_modify_index}, before, {std::move(sample)}}, now);
    look();
  }
  void answers(const AllocPtr& alloc, std::int64_t status) {
    report({.alloc = alloc->id, .probes = {{.name = "shop.test/api", .status = status}}});
  }
  void keep_answering(const AllocPtr& fresh, std::int64_t status, std::int64_t of_old) {
    for (int second = 0; second < 12; ++second, now += 1s) answers(old[0], of_old), answers(fresh, status);
  }
  sched::UpdateHold hold() const { return sched::update_hold(state, *job, job->groups[0]); }
  bool serves(int port) {
    return config().find("192.168.0.100:" + std::to_string(port)) != std::string::npos;
  }
};

TEST_CASE("a new instance gets traffic once its probes pass, also before the leader has a record") {
  UpdateScene scene(1);
  const auto fresh = scene.start(22000);
  CHECK_FALSE(scene.serves(22000));
  CHECK(scene.hold().undecided);
  scene.look();
  CHECK_FALSE(scene.serves(22000));
  CHECK(scene.hold().keeps_one);
  const auto watches = ingress::watches_for(scene.state, scene.node->id);
  REQUIRE(watches.size() == 1);
  const auto& probe = watches[0].instances.at(1).probes.at(0);
  CHECK(probe.address == "192.168.0.100:22000");
  CHECK(probe.name() == "shop.test/api");
  CHECK(ingress::target_of(probe) == "/");

  scene.evaluations = 0;
  scene.answers(fresh, 200);
  CHECK(scene.serves(22000));
  CHECK_FALSE(scene.hold().undecided);
  CHECK_FALSE(scene.hold().keeps_one);
  CHECK(scene.evaluations == 1);
}

TEST_CASE("a single instance is asked before it may stop") {
  UpdateScene scene(1);
  scene.look();
  CHECK(scene.hold().keeps_one);
  SECTION("it answers") { scene.answers(scene.old[0], 200); }
  SECTION("the node is silent") {
    scene.now += 31s;
    scene.look();
  }
  CHECK_FALSE(scene.hold().keeps_one);
}

TEST_CASE("a release fails by what the old one does not do") {
  const auto [status, of_old, check, fails, warns] =
      GENERATE(table<int, int, std::string, bool, bool>({{500, 200, "on", true, false},
                                                         {500, 500, "strict", false, false},
                                                         {404, 200, "on", false, true},
                                                         {404, 404, "strict", false, false},
                                                         {404, 200, "strict", true, false}}));
  CAPTURE(status, of_old, check);
  UpdateScene scene(2, {"nomad.release.check=" + check});
  const auto fresh = scene.start(22000);
  scene.look();
  scene.keep_answering(fresh, status, of_old);
  CHECK(scene.failures.empty() == !fails);
  CHECK(scene.serves(22000) == !fails);
  CHECK(scene.hold().replaces_none == fails);
  CHECK(ingress::release_problems(scene.state, scene.wall).size() == (warns ? 1U : 0U));
}

TEST_CASE("visitors fail a release, whose instance then gets no traffic in later versions either") {
  UpdateScene scene(2);
  const auto fresh = scene.start(22000);
  scene.look();
  scene.report({scene.old[0]->id}, {.requests = 100});
  scene.answers(fresh, 200);
  CHECK(scene.serves(22000));
  CHECK(scene.hold().keeps_one);
  scene.report({scene.old[0]->id, {.requests = 6}}, {.requests = 100});
  scene.report({fresh->id, {.requests = 6, .failed = 6}}, {.requests = 100});
  REQUIRE_FALSE(scene.failures.empty());
  CHECK(scene.failures[0].revert);
  CHECK_THAT(scene.failures[0].description, Catch::Contains("6 of 6 requests"));
  CHECK_FALSE(scene.serves(22000));

  scene.add_version({});
  scene.deploy();
  const bool reverts = GENERATE(false, true);
  if (reverts) {
    auto before = *scene.job;
    --before.version;
    test::MemoryState earlier;
    earlier.apply(
        {Change{.index = Index{1}, .fact = JobChanged{std::make_shared<const Job>(before)}},
         Change{.index = Index{1}, .fact = RecordChanged{scene.state.record(ingress::kSettingsRecord)}}});
    scene.duty.expect_revert(*scene.job, earlier);
  }
  scene.look();
  scene.start(23000);
  CHECK_FALSE(scene.serves(22000));
  CHECK(scene.serves(23000) == reverts);
  CHECK(scene.hold().undecided == !reverts);
}

TEST_CASE("the successor of a failed single instance is compared with the last good one") {
  UpdateScene scene(1);
  const auto stop = [&](Allocation alloc) {
    alloc.desired_status = DesiredStatus::stop;
    alloc.client_status = ClientStatus::complete;
    scene.state.put(std::make_shared<const Allocation>(std::move(alloc)));
  };
  scene.look();
  scene.answers(scene.old[0], 200);
  stop(*scene.old[0]);
  for (const int port : {22000, 23000}) {
    const auto fresh = scene.start(port);
    scene.look();
    scene.failures.clear();
    for (int second = 0; second < 12; ++second, scene.now += 1s) scene.answers(fresh, 500);
    CHECK_FALSE(scene.failures.empty());
    scene.add_version({});
    scene.deploy();
    stop(*fresh);  // the scheduler is quicker than the leader's first record
  }
}

TEST_CASE("a release is not checked if that is off, or it has no old instance") {
  const auto [replicas, tag] =
      GENERATE(table<int, std::string>({{1, "nomad.release.check=off"}, {0, "other"}}));
  UpdateScene scene(replicas, {tag});
  scene.start(22000);
  scene.look();
  CHECK(scene.serves(22000));
  CHECK_FALSE(scene.hold().undecided);
  CHECK(ingress::releases_of(scene.state, key(*scene.job)).empty());
}

TEST_CASE("faulty tags of the release check are refused") {
  const auto tag =
      GENERATE(as<std::string>{}, "check=yes", "check", "chek=on", "paths=cart", "paths=/a,", "paths=/a b",
               "paths=http://other.test/", "paths=/a\r\nHost:x", "paths=/${NOMAD_DC}");
  auto job = site_job("default", {{.host = "shop.test"}});
  job.groups[0].services[0].tags = {"nomad.release.paths=/a, /b?x=1"};
  std::vector<std::string> warnings;
  CHECK(ingress::check_release_tags(job, warnings).ok());
  job.groups[0].services[0].tags.push_back("nomad.release." + tag);
  CHECK_FALSE(ingress::check_release_tags(job, warnings).ok());
  CHECK(ingress::release_policy(job.groups[0]).paths == std::set<std::string>{"/a", "/b?x=1"});
}

TEST_CASE("probes follow Traefik's tags, and go to no address of the author's choice") {
  IngressScene scene;
  auto job = site_job("default", {},
                      {"http.routers.r.rule=Host(`a.test`) && PathPrefix(`/api`)",
                       "http.routers.r.middlewares=s", "http.middlewares.s.stripprefix.prefixes=/api"});
  const bool foreign = GENERATE(false, true);
  if (foreign) job.groups[0].services[0].address = "192.0.2.9";
  const auto added = scene.add(job);
  scene.run(added, 21000);
  const auto all = ingress::instances_of(scene.state, key(*added));
  std::vector<std::string> sent;
  for (const auto& probe : ingress::probes_of(ingress::routes_of(all, added->groups[0], all), {"/api/cart"}))
    sent.push_back(probe.address + " " + probe.host + " " + ingress::target_of(probe));
  CHECK(sent ==
        (foreign ? Tags{} : Tags{"192.168.0.100:21000 a.test /", "192.168.0.100:21000 a.test /cart"}));
}

TEST_CASE("a probe follows a redirect only within its route") {
  const ingress::Probe probe{
      .address = "own", .https = true, .host = "a.test", .root = "/api", .path = "/api/x?q"};
  for (const char* location : {"/api/y", "y", "https://A.test/api/y#top", "//a.test/api/y"}) {
    const auto next = ingress::redirected(probe, location).value_or(ingress::Probe{});
    CHECK(next.address + next.path == "own/api/y");
  }
  for (const char* location : {"", "/login", "https://b.test/api", "//b.test/api", "http://a.test/api",
                               "https://a.test:8443/api", "https://a.test@b.test/api", "/api/a b"})
    CHECK_FALSE(ingress::redirected(probe, location));
}

TEST_CASE("the access log is counted by instance, without the failures that an old one shares") {
  std::string log;
  const auto add = [&](const char* address, const char* path, int status, const char* more = "") {
    log += std::string(R"({"RequestMethod":"GET","ServiceAddr":")") + address + R"(","RequestPath":")" +
           path + R"(","DownstreamStatus":)" + std::to_string(status) + more + "}\n";
  };
  add("old", "/broken?a", 500);
  add("old", "/broken", 500);
  add("new", "/broken?b", 500);
  add("new", "/", 502);
  add("new", "/", 200, R"(,"DownstreamContentSize":5,"downstream_Content-Length":"9")");
  add("new", "/", 499, R"(,"Duration":2000000000)");
  add("new", "/", 499);
  add("new", "/", 404);
  add("other", "/", 500);
  add("old", "/poll", 404);
  add("new", "/poll", 499, R"(,"Duration":2000000000)");
  add("new", "/poll", 200, R"(,"Duration":2000000000)");
  add("new", "/poll", 500, R"(,"Duration":2000000000)");
  const AllocId fresh{"n"};
  std::map<AllocId, ingress::InstanceSample> samples;
  ingress::ReleaseCounter().count({{}, {{AllocId{"o"}, true, {}, {"old"}}, {fresh, false, {}, {"new"}}}},
                                  ingress::read_ended_requests(log), samples);
  CHECK(samples.size() == 2);
  CHECK(samples[AllocId{"o"}].counts.failed == 1);
  CHECK(to_json(samples[fresh].counts) == to_json(ingress::RequestCounts{6, 4, 1, 2, 3}));
}

}  // namespace
