// SPDX-License-Identifier: MPL-2.0
// The operations of a project on the real state machine. Every step is taken by a newly elected leader.
#include <catch2/catch.hpp>

#include "core/features/compose/server/lock.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/model/settings/cluster_level.h"
#include "core/sched/scheduler.h"
#include "core/server/feature_table.h"
#include "tests/support/printers.h"
#include "tests/support/procedures.h"
#include "tests/support/project_scene.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
namespace project = test::project;
using project::kShop;

struct Shop {
  test::Fed fed;
  Rng rng{1};
  UuidSeries ids{0};
  const Node node = project::node();

  explicit Shop(FeatureLevel level = kLevel6) {
    fed.done(RecordsChanged{.only_if = {}, .records = {level_record(level)}, .removed = {}});
    fed.done(NodeRegistered{.node = node, .evals = {}});
  }
  const StateView& view() const { return fed.view(); }
  server::Setting setting() {
    return {.view = view(), .rng = rng, .eval_ids = ids, .now = fed.feed.time(), .region = "global"};
  }
  template <class Command>
  Result<Event> event_of(Command command) {
    auto s = setting();
    TRY(auto prepared, server::prepare(std::move(command), s));
    return std::get<server::Write>(prepared).event;
  }
  // The error; empty if there is none.
  template <class Command>
  std::string ask(Command command) {
    const auto event = event_of(std::move(command));
    if (!event.ok()) return event.error().detail;
    if (const auto* plain = event->template get_if<JobRegistered>())
      if (const auto free = server::check_project_unlocked(*plain, view()); !free.ok())
        return free.error().detail;
    const auto applied = fed.apply(*event);
    return applied.outcome.ok() ? "" : applied.outcome.error().detail;
  }
  std::string run(Job job) { return ask(server::RegisterJob{std::move(job), false, {}}); }

  void schedule() {
    auto s = setting();
    const auto job = view().job(kShop);
    if (!job) return;
    PlansApplied event;
    event.plans = {
        sched::schedule(server::make_eval(*job, trigger::kJobRegister, s), view(), rng, s.now, {}).plan};
    for (const auto& eval : view().evals_of(kShop))
      event.evals.emplace_back(*eval).status = EvalStatus::complete;
    fed.done(event);
  }
  void report(const std::string& group, ClientStatus status) {
    AllocsUpdatedByClient event;
    for (const auto& alloc : view().allocs_of(kShop))
      if (alloc->task_group == group && !alloc->terminal())
        event.allocs.push_back(project::report(*alloc, status, fed.feed.time()));
    REQUIRE_FALSE(event.allocs.empty());
    fed.done(event);
  }
  void end_stopped() {
    AllocsUpdatedByClient event;
    for (const auto& alloc : view().allocs_of(kShop))
      if (alloc->server_terminal() && !alloc->client_terminal())
        event.allocs.push_back(project::report(*alloc, ClientStatus::complete, fed.feed.time()));
    fed.done(event);
  }
  void serve_volumes(const std::string& error = "") {
    for (const auto& [volume, change] : server::orders_for(view(), node.id).volumes)
      if (volume.state != DynamicHostVolumeState::ready)
        REQUIRE(ask(server::ReportHostVolume{node.id, node.secret_id, volume.ns, volume.id, change, error,
                                             "/volumes/" + volume.id}) == "");
  }
  void lead() {
    for (int turn = 0; turn < 5; ++turn)
      for (const auto& step : test::first_steps(setting())) fed.done(step);
  }
  void start_db() {
    schedule();
    serve_volumes();
    schedule();
    report("db", ClientStatus::running);
  }
  void reach_migration() {
    REQUIRE(ask(project::up(view(), "first", 1)) == "");
    start_db();
    schedule();
    report("migrate", ClientStatus::running);
    lead();
  }
  void deploy() {
    reach_migration();
    report("migrate", ClientStatus::complete);
    schedule();
    report("web", ClientStatus::running);
    lead();
    REQUIRE(last().stage == ProjectStage::done);
  }
  void stop_containers() {
    schedule();
    end_stopped();
    lead();
  }
  ProjectOperation last() const { return view().get<ProjectOperations>("default/shop")->operations.at(0); }
  bool locked() const { return server::project_lock(view(), kShop).has_value(); }
};

TEST_CASE("an update waits for a running migration, and learns for whom", "[compose]") {
  Shop shop;
  shop.reach_migration();
  CHECK_THAT(shop.ask(project::up(shop.view(), "second", 2)),
             Catch::Contains("ada@laptop") && Catch::Contains("service migrate") &&
                 Catch::Contains("nomad procedure cancel first"));
  SECTION("until it has completed") { shop.report("migrate", ClientStatus::complete); }
  SECTION("until it has failed") { shop.report("migrate", ClientStatus::failed); }
  SECTION("until the procedure is cancelled") {
    REQUIRE(shop.ask(server::CancelProjectOperation{kShop, "first"}) == "");
  }
  SECTION("until it waits for a restart") {
    auto update = project::report(
        *shop.view()
             .pick_of(kShop, [](const AllocBrief& one) { return one.read().task_group == "migrate"; })
             .at(0),
        ClientStatus::pending, shop.fed.feed.time());
    update.task_states["migrate"].state = TaskStatus::pending;
    update.task_states["migrate"].restarts = 1;
    shop.fed.done(AllocsUpdatedByClient{{update}, {}});
  }
  CHECK(shop.ask(project::up(shop.view(), "second", 2)) == "");
}

TEST_CASE("a migration holds the lock once it can start, and not while it waits for a dependency",
          "[compose]") {
  Shop shop;
  REQUIRE(shop.ask(project::up(shop.view(), "first", 1)) == "");
  CHECK(shop.locked());  // the scheduler may be placing it
  shop.schedule();
  shop.lead();
  CHECK_FALSE(shop.locked());
  shop.start_db();
  shop.schedule();
  CHECK(shop.locked());
}

TEST_CASE("the log decides between commands that have passed the leader together", "[compose]") {
  Shop shop;
  REQUIRE(shop.ask(project::up(shop.view(), "first", 1)) == "");
  shop.start_db();
  const auto second = shop.event_of(project::up(shop.view(), "second", 2)).value();
  SECTION("another update") { shop.fed.done(shop.event_of(project::up(shop.view(), "third", 3)).value()); }
  SECTION("the placement of the migration") { shop.schedule(); }
  CHECK(shop.fed.refused(second).code == Errc::in_use);
}

TEST_CASE("a plain registration is refused only if it would kill the migration", "[compose]") {
  Shop shop;
  shop.reach_migration();
  auto next = project::job(1);
  auto &db = next.groups[0], &migrate = next.groups[1], &web = next.groups[2];
  bool refused = true;
  SECTION("a new release") { migrate.tasks[0].env["RELEASE"] = "2"; }
  SECTION("a new database") { db.tasks[0].env["RELEASE"] = "2"; }
  SECTION("scaling it to 0") { migrate.count = 0; }
  SECTION("a job file of the same name") { next = test::JobBuilder("shop").build(); }
  SECTION("`up -V` of release 0.5") {
    migrate.count = 0;
    migrate.meta = {{kStoppedMeta, "1"}, {compose::kRenewingMeta, ""}};
  }
  SECTION("`compose stop`") {
    migrate.count = 0;
    migrate.meta[kStoppedMeta] = "1";
    refused = false;
  }
  SECTION("scaling another service") {
    web.count = 3;
    refused = false;
  }
  CHECK(shop.run(next).starts_with("The project is locked") == refused);
  CHECK(shop.last().id == "first");
}

TEST_CASE("the migration of a plain registration holds the lock from level 6 on", "[compose]") {
  const auto level = GENERATE(kLevel5, kLevel6);
  Shop shop(level);
  REQUIRE(shop.run(project::job(1)) == "");
  shop.start_db();
  shop.schedule();
  CHECK(shop.run(project::job(2)).empty() == (level == kLevel5));
}

TEST_CASE("removing another service keeps the lock of a running migration", "[compose]") {
  Shop shop;
  shop.reach_migration();
  auto command = project::command(shop.view(), "removal");
  command.verb = ProjectVerb::down;
  command.work.ending_services = {"web"};
  REQUIRE(shop.ask(command) == "");
  shop.lead();
  CHECK(shop.last().finished);
  CHECK(shop.locked());
}

TEST_CASE("the servers finish `down -v`, and refuse an update until then", "[compose]") {
  Shop shop;
  shop.deploy();
  REQUIRE(shop.ask(project::down(shop.view(), "down")) == "");
  shop.schedule();
  shop.lead();
  CHECK(shop.last().stage == ProjectStage::stopping);
  CHECK_THAT(shop.ask(project::up(shop.view(), "up", 2)), Catch::Contains("shutdown of project"));
  CHECK_THAT(shop.run(project::job(2)), Catch::Contains("shutdown of project"));
  bool deleted = false;
  SECTION("to its end") {
    shop.stop_containers();
    shop.serve_volumes();
    deleted = true;
  }
  SECTION("a volume that its node cannot delete keeps the job") {
    shop.stop_containers();
    shop.serve_volumes("read-only file system");
    shop.lead();
    CHECK_THAT(shop.last().error, Catch::Contains("read-only file system"));
  }
  SECTION("a cancellation keeps the data") {
    REQUIRE(shop.ask(server::CancelProjectOperation{kShop, "down"}) == "");
    shop.stop_containers();
  }
  SECTION("so does a version that was in the log already") {
    shop.fed.done(shop.event_of(server::RegisterJob{project::job(2), false, {}}).value());
    shop.stop_containers();
    CHECK(shop.last().stage == ProjectStage::failed);
  }
  shop.lead();
  CHECK_FALSE(shop.locked());
  CHECK(project::volume_ids(shop.view()).empty() == deleted);
  CHECK((shop.view().job(kShop) == nullptr) == deleted);
}

TEST_CASE("`up -V` starts its services only after their volumes are gone", "[compose]") {
  Shop shop;
  shop.deploy();
  REQUIRE(shop.ask(project::renew(shop.view(), "renewal", 2)) == "");
  shop.stop_containers();
  CHECK(shop.last().stage == ProjectStage::deleting);
  CHECK(shop.view().job(kShop)->groups[0].count == 0);
  shop.serve_volumes();
  shop.lead();
  const auto job = shop.view().job(kShop);
  CHECK(job->groups[0].count == 1);
  CHECK(job->groups[2].tasks[0].env.at("RELEASE") == "2");
  CHECK(shop.view().eval(shop.last().evaluation)->job_modify_index == job->job_modify_index);
  CHECK(shop.locked());
}

TEST_CASE("a schedule is removed with its runs", "[compose]") {
  Shop shop;
  auto nightly = test::JobBuilder("shop.schedule.nightly").type("batch").build();
  nightly.meta = {{kProjectMeta, "shop"}, {kOneOffMeta, "nightly"}};
  nightly.periodic.emplace().spec = "0 3 * * *";
  nightly.periodic->enabled = true;
  REQUIRE(shop.run(nightly) == "");
  REQUIRE(shop.ask(server::ForcePeriodic{key(nightly)}) == "");
  auto with_run = project::command(shop.view(), "run");
  shop.view().each_child(key(nightly), [&](const JobPtr& run) {
    with_run.jobs.push_back({*run, false, {}});
  });
  CHECK_THAT(shop.ask(with_run), Catch::Contains("is a run of another job"));
  auto command = project::command(shop.view(), "up");
  command.work.removed_jobs = {"wiki"};
  CHECK_THAT(shop.ask(command), Catch::Contains("does not belong to project"));
  command.work.removed_jobs = {nightly.id.text};
  REQUIRE(shop.ask(command) == "");
  shop.lead();
  shop.view().each_job([](const JobPtr& job) { FAIL(job->id.text); });
  CHECK(shop.last().stage == ProjectStage::done);
}

TEST_CASE("an update with a stale schedule changes nothing", "[compose]") {
  Shop shop;
  auto command = project::up(shop.view(), "up", 1);
  auto nightly = test::JobBuilder("shop.schedule.nightly").build();
  nightly.meta = {{kProjectMeta, "shop"}, {kOneOffMeta, "nightly"}};
  command.jobs.push_back({nightly, true, Index{7}});
  CHECK(shop.fed.refused(shop.event_of(command).value()).code == Errc::in_use);
}

TEST_CASE("a restore does not resume the deletion of volumes", "[compose]") {
  Shop shop;
  shop.deploy();
  REQUIRE(shop.ask(project::down(shop.view(), "down")) == "");
  server::RecordChanges changes;
  call_hooks(&Feature::server, &server::FeatureTable::outlast_restore, shop.view(), shop.view(), changes);
  CHECK(changes.at(ProjectOperations::kPlace.key("default/shop")) == nullptr);
}
