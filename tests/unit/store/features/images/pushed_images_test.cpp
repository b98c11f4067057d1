// SPDX-License-Identifier: MPL-2.0
// Pushed images from the commands to the state: names, pins, copies and collection. The cluster simulator
// checks the nodes' part.
#include <catch2/catch.hpp>

#include "core/features/images/model/names.h"
#include "core/features/images/server/answers.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/images/server/placing.h"
#include "core/features/images/server/upkeep.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/commands/commands.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using namespace core::server;

namespace {

ImageContent image_edition(int edition) {
  const auto blob = [](const std::string& text) { return ImageBlob{"sha256:" + hex(sha256(text)), 10}; };
  return {blob("config " + std::to_string(edition)), {blob("base"), blob(std::to_string(edition))}};
}

// Three nodes and a leader.
struct ImageScene : test::Fed {
  Rng rng{1};
  UuidSeries ids{1};
  ImageUpkeep upkeep;
  Instant now{};

  ImageScene() {
    write(RecordsChanged{.only_if = {}, .records = {level_record(kLevel6)}, .removed = {}});
    for (std::uint64_t n = 1; n <= 3; ++n)
      write(NodeRegistered{test::NodeBuilder(n).attribute(kLevelAttribute, "6").build(), {}});
  }
  void write(const Event& event) {
    done(event);
    for (const auto& change : changes) upkeep.on_change(change, now);
  }
  template <class Command>
  Status submit(Command command) {
    Setting setting{.view = view(), .rng = rng, .eval_ids = ids, .now = {}, .region = "global"};
    TRY(auto prepared, prepare(std::move(command), setting));
    if (auto* made = std::get_if<Write>(&prepared)) write(made->event);
    return ok_status();
  }
  // Lets the duty act and the nodes make their copies, until nothing changes.
  void settle() {
    for (int round = 0; round < 5; ++round) {
      now += std::chrono::minutes(1);
      for (const auto& event : upkeep.advance(view(), now)) write(event);
      upkeep.agenda.close_batch()(true, now);
      for (const auto& image : images_of(view(), "*"))
        for (const auto& copy : image.copies)
          REQUIRE(submit(ReportImage{image.key, "", copy.node, view().node(copy.node)->secret_id}).ok());
    }
  }
  void push(const std::string& name, int edition) {
    ImagePush asked{name, image_edition(edition)};
    asked.node = plan_push(view(), "default", asked).value().node;
    REQUIRE(submit(PushImage{"default", asked}).ok());
    settle();
  }
  void run(const std::string& image, const std::string& note = "") {
    auto job = test::JobBuilder("shop").build();
    job.meta["note"] = note;
    auto& task = job.groups[0].tasks[0];
    task.driver = "docker";
    task.config = {{"image", {to_json(image)}}};
    task.pushed_image = image_edition(99).digest();
    const auto registered = submit(RegisterJob{.job = std::move(job), .job_modify_index = {}});
    REQUIRE(registered.ok());
    settle();
  }
  JobPtr job() const { return view().job({"default", {"shop"}}); }
  std::string pinned() const { return job()->groups[0].tasks[0].pushed_image; }
  std::optional<PushedImage> image(int edition) const {
    return image_in(view().record(image_key({"default", image_edition(edition).digest()})));
  }
};

}  // namespace

TEST_CASE("an image has one name, however it is spelled", "[images]") {
  for (const char* text :
       {"web", "web:latest", "localhost/web", "docker.io/library/web", "docker://library/web"})
    CHECK(pushed_name(text).value() == "web:latest");
  CHECK(pushed_name("Reg.example:5000/team/web:V1").value() == "reg.example:5000/team/web:V1");
  for (const char* text :
       {"", "Web", "web:", "web@sha256:00", "a//b", "-web", "web:a/b c", "${image}", "a/../b"})
    CHECK_FALSE(pushed_name(text).ok());
  CHECK(registry_name("https://index.docker.io/v1/").value() == "docker.io");
  CHECK_FALSE(registry_name("nginx").ok());
  for (const char* host : {"docker.io", "my_reg.example:5000", "[::1]:5000"}) {
    CHECK(check_variable_path(registry_login_path(host)).ok());
    CHECK(registry_in_path(registry_login_path(host)) == host);
  }
}

TEST_CASE("a job is tied to the pushed content when it is registered", "[images]") {
  ImageScene s;
  s.run("web");
  CHECK(s.pinned().empty());
  s.push("web", 1);
  s.run("web");
  CHECK(s.pinned() == image_edition(1).digest());
  const auto first = s.job();
  s.run("web");
  CHECK(s.job()->version == first->version);
  s.push("web", 2);
  SECTION("a new push is an update, and a revert takes the old content") {
    s.run("web");
    CHECK(s.pinned() == image_edition(2).digest());
    REQUIRE(s.submit(RegisterJob{.job = *first, .job_modify_index = {}, .reverts = true}).ok());
    CHECK(s.pinned() == image_edition(1).digest());
    CHECK(s.image(1));
  }
  SECTION("the stored job keeps its content when it is sent back") {
    REQUIRE(s.submit(RegisterJob{.job = *first, .job_modify_index = {}}).ok());
    CHECK(s.pinned() == image_edition(1).digest());
  }
  SECTION("the old content goes with the last version that has it") {
    for (std::size_t i = 1; i < limits::kJobVersionsKept; ++i) s.run("web", std::to_string(i));
    CHECK(s.image(1));
    s.run("web", "one more");
    CHECK_FALSE(s.image(1));
    CHECK(s.image(2));
  }
  SECTION("the content of the last stable version stays") {
    s.write(JobStabilitySet{.job = key(*first), .version = first->version, .stable = true});
    for (std::size_t i = 0; i <= limits::kJobVersionsKept; ++i) s.run("web", std::to_string(i));
    CHECK(s.image(1));
  }
  SECTION("the name cannot be deleted while the job uses it") {
    CHECK(s.submit(DeleteImage{"default", "web"}).error().code == Errc::conflict);
    REQUIRE(s.submit(DeleteImage{"default", "web", true}).ok());
    s.settle();
    CHECK(s.image(1));
    CHECK_FALSE(s.image(2));
  }
}

TEST_CASE("an image gets another copy when a node goes, and only its nodes learn of it", "[images]") {
  ImageScene s;
  s.push("web", 1);
  const auto before = s.image(1)->copies;
  REQUIRE(before.size() == 2);
  NodeId third;
  s.view().each_node([&](const NodePtr& node) {
    if (s.image(1)->copy_on(node->id) == nullptr) third = node->id;
  });
  CHECK(node_images_stamp(s.view(), third).empty());
  CHECK(locate_image(s.view(), s.image(1)->key, third).error().code == Errc::not_found);
  CHECK(locate_image(s.view(), s.image(1)->key, before[0].node).value().sources.at(0).node == before[1].node);

  s.write(NodeStatusChanged{{{before[0].node, NodeStatus::down, "", ""}}, {}});
  s.settle();
  CHECK(s.image(1)->copy_on(third) != nullptr);
  CHECK(s.image(1)->copy_on(before[0].node) == nullptr);
  CHECK(node_images_stamp(s.view(), before[0].node).empty());

  // With no node left to take it, the copy on a node that is down stays listed.
  s.write(NodeStatusChanged{{{third, NodeStatus::down, "", ""}}, {}});
  s.settle();
  CHECK(s.image(1)->copies.size() == 2);
}

TEST_CASE("a push that changes nothing is not written, and a faulty one is refused", "[images]") {
  ImageScene s;
  s.push("web", 1);
  const auto index = s.view().index();
  s.push("web", 1);
  CHECK(s.view().index() == index);
  auto content = image_edition(1);
  CHECK(plan_push(s.view(), "absent", {"web", content}).error().code == Errc::not_found);
  content.layers[0].digest = "sha256:../../etc/passwd";
  CHECK(plan_push(s.view(), "default", {"web", content}).error().code == Errc::invalid);
}
