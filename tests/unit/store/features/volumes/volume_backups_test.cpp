// SPDX-License-Identifier: MPL-2.0
// Backups of volumes: the policy, the leader's decisions, the node's steps, and what restic says. The cluster
// simulator has crashes and races.
#include <catch2/catch.hpp>

#include <deque>

#include "core/features/volumes/backups/problems.h"
#include "core/features/volumes/backups/schedule.h"
#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/client/backups/restic.h"
#include "core/features/volumes/client/backups/runner.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/model/log/event_backups.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/procedures/adapters.h"
#include "core/server/procedures/kinds.h"
#include "core/server/procedures/stuck.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/procedures.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using core::server::BackupOperation;
namespace steps = core::client::backups;

namespace {

DynamicHostVolume backed_volume() {
  auto volume = test::on(NodeId{test::uuid(1)}, test::dynamic_host_volume(1));
  volume.backup = BackupPolicy{.every = 1h, .keep = 2, .to = "/backups"};
  return volume;
}

// Two nodes and a leader. The first node has the volume.
struct BackupScene : test::Fed {
  Rng rng{1};
  UuidSeries ids{1};
  server::BackupSchedule schedule;
  Instant now{};
  std::vector<VolumeBackup> repository;
  std::vector<std::string> warnings;  // of the last command

  explicit BackupScene(FeatureLevel level = kLevel6) {
    for (std::uint64_t n = 1; n <= 2; ++n)
      write(NodeRegistered{test::NodeBuilder(n)
                               .attribute(kLevelAttribute, to_string(level))
                               .attribute("plugins.host_volume.mkdir.version", "1")
                               .build(),
                           {}});
    write(RecordsChanged{
        .only_if = {}, .records = {level_record(level), to_record(backed_volume())}, .removed = {}});
    pass(1s);
    REQUIRE(stage() == BackupStage::listing);
    report({});
  }
  server::Setting setting() {
    return {.view = view(), .rng = rng, .eval_ids = ids, .now = feed.time(), .region = "global"};
  }
  void write(const Event& event) {
    done(event);
    for (const auto& change : changes) schedule.on_change(change, now);
  }
  void pass(Duration time) {
    feed.pass(time);
    now += time;
    for (int round = 0; round < 3; ++round) {
      auto s = setting();
      test::apply_proposals(schedule.advance(s, now), schedule.agenda, now,
                            [&](const Event& event) { write(event); });
      for (const auto& step : test::first_steps(setting()))
        if (step.is<VolumeBackupsChanged>()) write(step);
    }
  }
  template <class Command>
  Status submit(Command command) {
    auto s = setting();
    TRY(auto prepared, server::prepare(std::move(command), s));
    if (auto* made = std::get_if<server::Write>(&prepared)) {
      warnings = made->answer.warnings;
      write(made->event);
    }
    return ok_status();
  }
  Status ask(BackupOperation operation, const std::string& node = "") {
    return submit(server::RunVolumeBackup{operation, "default", volume().id, make_uuid(rng), "", node});
  }
  Status report_by(const NodeId& node, BackupReport said) {
    said.ns = "default";
    said.volume = volume().id;
    said.run = all().run->id;
    said.stage = all().run->stage;
    return submit(server::ReportVolumeBackup{node, view().node(node)->secret_id, std::move(said)});
  }
  void report(BackupReport said) {
    REQUIRE(all().run);
    const auto reported = report_by(all().run->node, std::move(said));
    REQUIRE(reported.ok());
  }
  // The node does the backup that has begun, up to the removal of old ones.
  void save(std::uint64_t bytes = 1) {
    REQUIRE(stage() == BackupStage::saving);
    const auto run = *all().run;
    repository.push_back({.id = hex(sha256(run.id)),
                          .time = run.started,
                          .bytes = bytes,
                          .volume = volume().id,
                          .run = run.id});
    report({.snapshots = {repository.back()}});
    repository.back().complete = true;
    report({.snapshots = repository});
  }
  // Asks for a restore, whose node lists the repository.
  void begin_fetching(const std::string& node = "") {
    REQUIRE(ask(BackupOperation::restore, node).ok());
    report({.snapshots = repository});
    REQUIRE(stage() == BackupStage::fetching);
  }
  DynamicHostVolume volume() const {
    return *find_dynamic_host_volume(view(), "default", backed_volume().id);
  }
  VolumeBackups all() const {
    return decode_record<VolumeBackups>(*view().record(volume_backups_key("default", volume().id))).value();
  }
  std::optional<BackupStage> stage() const {
    return all().run ? std::optional(all().run->stage) : std::nullopt;
  }
  std::string problem() const {
    const auto found = server::volume_backup_problems(view(), feed.time()).found;
    return found.empty() ? "" : found.front().problem.summary;
  }
};

// A node with one task, and one order.
struct BackupNode {
  steps::BackupRunner runner;
  BackupOrder order{.run = {.id = test::uuid(7), .stage = BackupStage::saving},
                    .volume = backed_volume(),
                    .passwords = {"password"}};
  steps::User user{.task = {{test::uuid(8)}, "db"}, .running = true};
  std::optional<steps::Step> failing;
  std::vector<steps::Step> taken;
  steps::Snapshots listed{{.id = "12345678"}};
  std::vector<std::string> forgotten;
  steps::Repository repository{true};
  steps::Workplace workplace;
  bool released = false, stalls = false, pooled = false;
  int pauses_needed = 1;
  Instant now;

  Result<steps::Response> take(steps::Step step) {
    using enum steps::Step;
    taken.push_back(step);
    if (step == failing) return Error{Errc::io, "it fails"};
    if (step == snapshot && !pooled) return Error{Errc::unsupported, "it is a plain directory"};
    if (step == pause) user.frozen = --pauses_needed <= 0;
    if (step == stop) user.running = false;
    if (step == probe) return steps::Response(repository);
    if (step == find_users) return steps::Response(steps::Users{user});
    if (step == look) return steps::Response(workplace);
    if (step == keep) return steps::Response(steps::Switched{"", "/trash/entry"});
    if (step == list) return steps::Response(listed);
    if (step == first_pass || step == last_pass || step == dump)
      return steps::Response(steps::Snapshots{{.id = "12345678"}});
    return steps::Response();
  }
  BackupReport work() {
    std::deque<steps::Input> inputs{steps::Listed{{order}}};
    for (; !inputs.empty() || runner.next_deadline(); inputs.pop_front()) {
      if (inputs.empty()) now = *runner.next_deadline(), inputs.emplace_back(steps::Wake{});
      const auto out = runner.step(inputs.front(), {now, {}});
      released = released || !out.released.empty();
      for (const auto& call : out.calls.started) {
        if (const auto* sent = std::get_if<steps::SendReport>(&call.request)) return sent->report;
        const auto* asked = std::get_if<steps::Work>(&call.request);
        if (asked != nullptr && asked->step == steps::Step::forget) forgotten = asked->snapshots;
        if (asked != nullptr && asked->step == steps::Step::last_pass && stalls) continue;
        inputs.emplace_back(steps::Replied{
            call.id, asked != nullptr ? take(asked->step) : steps::Response(steps::Progress{})});
      }
    }
    FAIL("the node does not report");
    return {};
  }
  bool took(std::initializer_list<steps::Step> in_order) const {
    auto at = taken.begin();
    return std::ranges::all_of(
        in_order, [&](auto step) { return (at = std::find(at, taken.end(), step)) != taken.end(); });
  }
};

}  // namespace

TEST_CASE("a backup goes to a directory or to S3, and nowhere else", "[backups]") {
  const auto address = [](const char* to) {
    return steps::repository_address(parse_backup_place(to).value(), backed_volume(), "");
  };
  CHECK(address("/var/backups/") == "/var/backups/default/data");
  CHECK(address("s3://bucket/a") == "s3:https://s3.us-east-1.amazonaws.com/bucket/a/default/data");
  CHECK(address("s3:http://127.0.0.1:9000/bucket") == "s3:http://127.0.0.1:9000/bucket/default/data");
  for (const char* to : {"", "/", "backups", "/a/../b", "s3://", "s3://bucket/../b", "s3:https://host",
                         "s3:https://me:secret@host/bucket", "s3://bucket?x", "sftp:host:/a", "rclone:a:b"})
    CHECK_FALSE(parse_backup_place(to).ok());
  CHECK(steps::place_at_endpoint("s3://bucket", "http://minio:9000/").value().endpoint ==
        "http://minio:9000");
  CHECK(steps::place_at_endpoint("s3:https://host/bucket", "http://minio").value().endpoint ==
        "https://host");
  CHECK_FALSE(steps::place_at_endpoint("s3://bucket", "http://minio/other").ok());
  CHECK(repository_name("a", "../b").find("/../") == std::string::npos);
}

TEST_CASE("a job's policy names no other variable and no operator", "[backups]") {
  BackupPolicy policy{.to = "s3://bucket", .credentials = "volume-backups/s3"};
  REQUIRE(validate(policy, true).ok());
  SECTION("a variable") { policy.credentials = GENERATE("nomad/jobs/shop", "volume-backups-2"); }
  SECTION("an operator") { policy.by_operator = true; }
  SECTION("nothing to keep") { policy.keep = 0; }
  CHECK_FALSE(validate(policy, true).ok());
}

TEST_CASE("backups follow the schedule, and old ones are withdrawn before they are removed", "[backups]") {
  BackupScene s;
  for (int made = 0; made < 2; ++made) {
    s.pass(5min);
    CHECK_FALSE(s.stage());
    s.pass(1h);
    s.save();
  }
  CHECK_FALSE(s.stage());
  s.schedule.rebuild(s.view(), s.now);
  s.pass(1h);
  s.save();
  REQUIRE(s.stage() == BackupStage::tidying);
  CHECK(s.all().run->expired == std::vector{s.repository.front().id});
  REQUIRE(s.all().backups.size() == 2);
  CHECK(s.all().backups.front().id == s.repository.back().id);
  CHECK(s.problem().empty());
}

TEST_CASE("a backup that fails or does not end is a problem until one succeeds", "[backups]") {
  BackupScene s;
  s.pass(10min);
  CHECK(s.problem().empty());
  s.pass(2h);
  CHECK(s.problem() == "volume data: backups are missing");
  CHECK_FALSE(s.report_by(NodeId{test::uuid(2)}, {.error = "not my run"}).ok());
  s.report({.error = "the disk is full"});
  CHECK(s.problem() == "volume data: backups fail");
  CHECK(s.all().backups.empty());
  s.pass(3min);
  s.save();
  CHECK(s.problem().empty());
}

TEST_CASE("a restore holds the volume only when the whole backup is there", "[backups]") {
  BackupScene s;
  CHECK_FALSE(s.ask(BackupOperation::restore).ok());
  REQUIRE(s.ask(BackupOperation::backup).ok());
  s.save();
  s.begin_fetching();
  s.pass(1min);
  CHECK_FALSE(s.volume().is_held());
  CHECK_FALSE(s.ask(BackupOperation::backup).ok());
  SECTION("it cannot be fetched") {
    s.report({.error = "a pack is damaged"});
    CHECK(s.all().outcomes.back().error == "a pack is damaged");
  }
  SECTION("the switch fails halfway, and is repeated") {
    s.report({});
    s.pass(1s);
    REQUIRE(s.stage() == BackupStage::switching);
    s.report({.error = "the disk is full", .touched = true});
    CHECK(s.volume().is_held());
    CHECK_FALSE(s.ask(BackupOperation::cancel).ok());
    CHECK(s.problem() == "volume data: its restore is stuck");
    s.report({.replaced = "/old"});
    CHECK(s.all().outcomes.back().replaced.ends_with(":/old"));
  }
  CHECK_FALSE(s.stage());
  CHECK_FALSE(s.volume().is_held());
  CHECK(s.problem().empty());
}

TEST_CASE("a restore on another node takes the volume there", "[backups]") {
  BackupScene s;
  REQUIRE(s.ask(BackupOperation::backup).ok());
  s.save();
  s.begin_fetching(test::uuid(2));
  s.report({});
  s.pass(1s);
  CHECK(s.volume().node.text == test::uuid(1));
  s.report({.host_path = "/there"});
  CHECK(s.stage() == BackupStage::placing);
  CHECK(s.volume().node.text == test::uuid(2));
  CHECK(s.volume().is_held());
}

TEST_CASE("a move never deletes the directory that a restore fills", "[backups][moves]") {
  BackupScene s;
  REQUIRE(s.ask(BackupOperation::backup).ok());
  s.save();
  VolumeMove move;
  move.id = test::uuid(0xc000);
  move.ns = "default";
  move.volumes = {s.volume()};
  move.source = NodeId{test::uuid(2)};
  move.target = s.volume().node;
  const auto enter = [&](MoveStage stage) {
    move.stage = stage;
    s.write(RecordsChanged{.only_if = {}, .records = {to_record(move)}, .removed = {}});
  };
  const auto next_stage = [&] {
    for (const auto& step : test::first_steps(s.setting())) s.write(step);
    return find_volume_move(s.view(), move.ns, move.id).value().stage;
  };
  enter(MoveStage::starting);
  SECTION("the deletion comes first") {
    REQUIRE(next_stage() == MoveStage::cleaning);
    CHECK_THAT(s.ask(BackupOperation::restore, move.source.text).error().detail,
               Catch::Contains("is under way (cleaning)"));
  }
  SECTION("both are proposed at once") {
    s.begin_fetching(move.source.text);
    enter(MoveStage::cleaning);
    s.report({});
    CHECK_THAT(s.all().outcomes.back().error, Catch::Contains("is under way (cleaning)"));
    CHECK(s.volume().node == move.target);
  }
  SECTION("the restore comes first") {
    s.begin_fetching(move.source.text);
    CHECK(next_stage() == MoveStage::starting);
    s.report({});
    s.pass(1s);
    s.report({.host_path = "/there", .replaced = "/copy"});
    CHECK(s.all().run->replaced.ends_with(":/copy"));
    CHECK(next_stage() == MoveStage::done);
  }
}

TEST_CASE("the task is paused only for the last pass, and always goes on", "[backups]") {
  using enum steps::Step;
  BackupNode node;
  node.failing = GENERATE(std::optional<steps::Step>(), steps::Step::pause, steps::Step::last_pass);
  const auto report = node.work();
  CHECK(node.took({store_key, first_pass, hold, node.failing == pause ? stop : pause, last_pass}));
  CHECK(node.released);
  CHECK(report.snapshots.size() == (node.failing == last_pass ? 0U : 1U));
}

TEST_CASE("a volume in the Btrfs pool is saved from a snapshot, without a pause", "[backups]") {
  BackupNode node;
  node.pooled = true;
  CHECK(node.work().snapshots.size() == 1);
  CHECK(node.took({steps::Step::snapshot, steps::Step::last_pass}));
  CHECK_FALSE(node.took({steps::Step::hold}));
}

TEST_CASE("a pause that does not take hold is repeated, for some seconds", "[backups]") {
  const int needed = GENERATE(3, 1000000);
  BackupNode node;
  node.pauses_needed = needed;
  CHECK(node.work().error.empty() == (needed == 3));
  CHECK(node.took({steps::Step::last_pass}) == (needed == 3));
  CHECK(node.released);
  CHECK(node.now < Instant(10s));
}

TEST_CASE("a dump counts only if its command has succeeded", "[backups]") {
  BackupNode node;
  node.order.volume.backup->command = {"pg_dump"};
  node.failing = GENERATE(std::optional<steps::Step>(), steps::Step::dump, steps::Step::check);
  const auto report = node.work();
  CHECK(node.took({steps::Step::dump}));
  CHECK_FALSE(node.took({steps::Step::hold}));
  CHECK(report.error.empty() == !node.failing);
  CHECK(report.snapshots.empty() == node.failing.has_value());
}

TEST_CASE("a dump is fed only when the trash has the present data", "[backups]") {
  using enum steps::Step;
  BackupNode node;
  node.order.run.stage = BackupStage::feeding;
  node.order.volume.backup->quiesce = GENERATE(Quiesce::pause, Quiesce::none);
  node.workplace.state = steps::Workplace::State::fetched;
  node.user.checks = steps::User::Checks::passing;
  node.failing = GENERATE(std::optional<steps::Step>(), keep, feed);
  const auto report = node.work();
  CHECK(node.took({hold, pause, keep}));
  CHECK(node.released);
  CHECK(node.took({feed}) == (node.failing != keep));
  CHECK(node.took({keep, feed}) == (node.failing != keep));
  CHECK(report.replaced == (node.failing == keep ? "" : "/trash/entry"));
  CHECK(report.touched == (node.failing == feed));
}

TEST_CASE("a dump that was not fed leaves the backups going on", "[backups]") {
  BackupScene s(kLevel7);
  auto setting = s.setting();
  auto step = server::BackupStep::of(setting, "default", s.volume().id).value();
  step.begin(test::uuid(77), BackupStage::fetching, s.volume().node, false);
  step.begin_feeding();
  s.write(std::move(step).take());
  const bool touched = GENERATE(false, true);
  s.report({.error = "it fails", .replaced = touched ? "/trash/entry" : "", .touched = touched});
  CHECK(s.all().incomplete == touched);
  CHECK(s.all().outcomes.back().replaced.ends_with(":/trash/entry") == touched);
}

TEST_CASE("what failed backups have left is removed before the next one", "[backups]") {
  BackupNode node;
  const auto own = node.order.volume.id;
  node.order.run.started = {test::kEpoch};
  node.listed = {{.id = "good", .volume = own, .complete = true},
                 {.id = "of a twin", .volume = test::uuid(9)},
                 {.id = "left", .volume = own},
                 {.id = "the parent of the next pass", .volume = own}};
  node.failing = GENERATE(std::optional<steps::Step>(), steps::Step::forget);
  CHECK(node.work().error.empty());
  CHECK(node.forgotten == std::vector<std::string>{"left"});
  CHECK(node.took({steps::Step::forget, steps::Step::first_pass}));
}

TEST_CASE("a backup that was fetched in part is thrown away", "[backups]") {
  BackupNode node;
  node.order.run.stage = BackupStage::fetching;
  node.order.run.backup.id = "12345678";
  node.failing = steps::Step::fetch;
  CHECK(node.work().error == "it fails");
  CHECK(node.took({steps::Step::fetch, steps::Step::discard}));
  CHECK_FALSE(node.took({steps::Step::seal}));
}

TEST_CASE("restic's answers are read as each release gives them", "[backups]") {
  const auto result = [](steps::Step step, const steps::ResticEnd& end) {
    return steps::restic_result({step, std::make_shared<const BackupOrder>()}, end);
  };
  const steps::ResticEnd missed{3, R"({"message_type":"summary","snapshot_id":"12345678"})",
                                "a file is gone"};
  CHECK(result(steps::Step::first_pass, missed).ok());
  CHECK_FALSE(result(steps::Step::last_pass, missed).ok());
  CHECK(result(steps::Step::list, {1, "", "Fatal: wrong password or no key found"}).error().code ==
        Errc::denied);
  CHECK(result(steps::Step::list, {12}).error().code == Errc::denied);
  const auto listed =
      result(steps::Step::list, {0, R"([{"id":"a","tags":["complete","kind=dump"]},{"id":"b"}])"});
  const auto& snapshots = std::get<steps::Snapshots>(listed.value());
  CHECK((snapshots.at(0).complete && snapshots.at(0).kind == BackupKind::dump && !snapshots.at(1).complete));
  CHECK_FALSE(steps::restic_has_sparse("restic 0.13.1 compiled with go").ok());
  CHECK_FALSE(steps::restic_has_sparse("restic 0.14.0 compiled with go").value());
  CHECK(steps::restic_has_sparse("restic 0.18.1 compiled with go").value());
}

TEST_CASE("a restore takes the newest backup that the repository has", "[backups]") {
  BackupScene s;
  REQUIRE(s.ask(BackupOperation::backup).ok());
  s.save();
  s.pass(1min);
  REQUIRE(s.ask(BackupOperation::restore, test::uuid(2)).ok());
  REQUIRE(s.stage() == BackupStage::listing);
  auto other = s.repository.back();
  other.id = hex(sha256("other"));
  SECTION("the servers did not know it") {
    other.time = {s.feed.time()};
    s.report({.snapshots = {s.repository.back(), other}});
    CHECK(s.all().run->backup.id == other.id);
  }
  SECTION("the node's own directory has only an older one") {
    other.time.at.ns -= 1'000'000'000;
    s.report({.snapshots = {other}});
    CHECK_THAT(s.all().outcomes.back().error, Catch::Contains("the newest backup"));
    CHECK(s.all().backups.at(0).id == s.repository.back().id);
  }
}

TEST_CASE("backups without data neither push out nor hide the others", "[backups]") {
  BackupScene s;
  for (const unsigned bytes : {5U, 5U, 0U, 0U}) {
    s.pass(1h);
    s.save(bytes);
  }
  CHECK(s.all().run->expired == std::vector{s.repository[2].id});
  REQUIRE(s.ask(BackupOperation::restore).ok());
  s.report({.snapshots = s.repository});
  CHECK(s.all().run->backup.id == s.repository[1].id);
}

TEST_CASE("the last backup before a great shrink stays until the backups have grown again", "[backups]") {
  using Sizes = std::vector<std::uint64_t>;
  BackupScene s;
  const auto kept_after = [&](const Sizes& saved) {
    for (const auto bytes : saved) {
      s.pass(1h);
      s.save(bytes);
      const auto run = s.all().run;
      if (!run) continue;
      for (const auto& id : run->expired)
        std::erase_if(s.repository, [&](const auto& one) { return one.id == id; });
      s.report({});
    }
    Sizes out;
    const auto all = s.all();
    for (const auto& one : all.backups) out.push_back(one.bytes);
    return out;
  };
  CHECK(kept_after({9000, 8000, 700, 701, 702}) == Sizes{702, 701, 8000});
  CHECK(kept_after({10, 11, 12}) == Sizes{12, 11, 702, 8000});
  CHECK(kept_after({4000}) == Sizes{4000, 12});
}

TEST_CASE("a restore takes a backup that has shrunk drastically only by its ID", "[backups]") {
  BackupScene s;
  const auto save = [&](std::initializer_list<std::uint64_t> sizes) {
    for (const auto bytes : sizes) {
      s.pass(1h);
      s.save(bytes);
      if (s.stage()) s.report({});
    }
  };
  // The ID of the backup that a restore chooses, or its error.
  const auto restore = [&] {
    REQUIRE(s.ask(BackupOperation::restore).ok());
    const auto warned = s.warnings;
    s.report({.snapshots = s.repository});
    s.warnings = warned;
    return s.stage() ? s.all().run->backup.id : s.all().outcomes.back().error;
  };
  const auto id = [&](std::size_t n) { return s.repository.at(n).id.substr(0, 8); };
  save({251'904});
  const auto check_names_both = [&](const std::string& text, std::size_t hollow) {
    CHECK_THAT(text, Catch::Contains(id(hollow) + " has only 52 B, but backup " + id(0)) &&
                         Catch::Contains("246 KiB"));
  };
  SECTION("a hollow one") {
    save({52, 52, 52, 0});
    const auto copy = health::newest_copy(s.view(), s.volume()).value();
    check_names_both(copy.text(), 3);
    CHECK_THAT(copy.command, Catch::EndsWith("BACKUP NODE"));
    check_names_both(restore(), 3);
    CHECK(s.problem() == "volume data: its backups may lack its data");
    REQUIRE(s.submit(server::RunVolumeBackup{BackupOperation::restore, "default", s.volume().id,
                                             test::uuid(77), id(3), ""})
                .ok());
    CHECK(s.all().run->backup.bytes == 52);
  }
  SECTION("of an earlier volume") {
    save({52});
    const bool has_own = GENERATE(false, true);
    if (has_own) {
      auto anew = s.volume();
      anew.create_time = s.feed.time();
      s.write(RecordsChanged{.only_if = {}, .records = {to_record(anew)}, .removed = {}});
      save({60});
    }
    for (std::size_t n = 0; n < 2; ++n) s.repository[n].volume = test::uuid(88);
    check_names_both(restore(), 1);
  }
  SECTION("smaller steps only warn") {
    save({26'000, 9000, 3000});
    CHECK_THAT(restore(), Catch::StartsWith(id(3)));
    CHECK_THAT(s.warnings.at(0), Catch::Contains("has only 2.9 KiB, but backup " + id(2)));
  }
  SECTION("so does a change of the kind") {
    save({52});
    s.repository[0].kind = BackupKind::dump;
    CHECK_THAT(restore(), Catch::StartsWith(id(1)));
  }
  SECTION("backups that have grown again") {
    save({52, 130'000});
    CHECK_THAT(restore(), Catch::StartsWith(id(2)));
    CHECK(s.warnings.empty());
  }
}

TEST_CASE("a trial cluster makes no backups", "[backups]") {
  BackupScene s;
  s.write(RecordsChanged{
      .only_if = {}, .records = {{kTrialRecord.kind, kTrialRecord.name, {"{}"}, {}, {}}}, .removed = {}});
  s.pass(48h);
  CHECK_FALSE(s.stage());
  CHECK(s.problem().empty());
  CHECK_FALSE(s.ask(BackupOperation::take_over).ok());
}

TEST_CASE("a procedure locks its volume, gets stuck, and can be canceled", "[backups][procedures]") {
  BackupScene s;
  REQUIRE(s.ask(BackupOperation::backup).ok());
  s.save();
  s.pass(1s);
  REQUIRE(s.ask(BackupOperation::restore).ok());
  const server::ChangeHostVolume deletion{server::HostVolumeOperation::remove, s.volume()};
  CHECK_THAT(s.submit(deletion).error().detail,
             Catch::Contains("nomad procedure cancel " + s.all().run->id.substr(0, 8)));
  CHECK(server::stuck_procedures(s.view(), s.feed.time() + 1min).empty());
  CHECK(server::stuck_procedures(s.view(), s.feed.time() + 1h).at(0).problem.summary ==
        R"(the restore of volume "data" is stuck)");
  REQUIRE(s.submit(server::cancellation(procedures::all_procedures(s.view()).at(0))
                       .value()
                       .as<server::RunVolumeBackup>())
              .ok());
  CHECK(procedures::all_procedures(s.view()).at(0).stage == "failed");
  CHECK(s.submit(deletion).ok());
}

TEST_CASE("a node writes only to the repository that its cluster owns", "[backups]") {
  BackupNode node;
  node.repository.owner = node.order.owner = {"repository", "cluster", Index{5}};
  node.order.has_backups = true;
  node.order.run.takes_over = GENERATE(false, true);
  SECTION("it is another cluster's") { node.repository.owner->cluster = "other"; }
  SECTION("a restored cluster has taken it") { node.repository.owner->epoch = Index{6}; }
  SECTION("it was replaced") { node.repository.owner->id = "other"; }
  SECTION("it has vanished") { node.repository = {}; }
  CHECK(node.work().error.empty() == node.order.run.takes_over);
  CHECK(node.took({steps::Step::store_key}) == node.order.run.takes_over);
}

TEST_CASE("a repository that stalls pauses a task for seconds", "[backups]") {
  BackupNode node;
  node.stalls = true;
  CHECK_THAT(node.work().error, Catch::Contains("has stopped taking data"));
  CHECK(node.released);
  CHECK(node.now - Instant{} < 10s);
}
