// SPDX-License-Identifier: MPL-2.0
// Kept images from the start of a task to the state: orders, rights, the budget and collection.
#include <catch2/catch.hpp>

#include "core/features/images/server/answers.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/images/server/kept_upkeep.h"
#include "core/features/images/server/upkeep.h"
#include "core/model/settings/cluster_level.h"
#include "core/oci/manifest.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using namespace core::server;

namespace {

std::string pinned_name(const std::string& title) { return title + "@" + oci::digest_of(title); }

// Nodes 1 and 2 are alike, node 3 has another architecture, and node 4 another pool. Each image has 100
// bytes.
struct KeptScene : test::Fed {
  Rng rng{1};
  UuidSeries ids{1};
  ImageUpkeep copies;
  KeptImageUpkeep kept;
  Instant now{};
  std::uint64_t allocs = 0;
  int exports = 0;
  std::string failure, forged_digest;

  KeptScene() {
    write(RecordsChanged{.only_if = {}, .records = {level_record(kLevel6)}, .removed = {}});
    for (std::uint64_t n = 1; n <= 4; ++n)
      write(NodeRegistered{test::NodeBuilder(n)
                               .attribute(kLevelAttribute, "6")
                               .with([n](Node& made) {
                                 if (n == 4) made.node_pool = "other";
                               })
                               .attribute("cpu.arch", n == 3 ? "arm64" : "amd64")
                               .build(),
                           {}});
  }
  static NodeId node(std::uint64_t n) { return test::NodeBuilder(n).build().id; }
  Setting setting() {
    return {.view = view(), .rng = rng, .eval_ids = ids, .now = feed.time(), .region = "global"};
  }
  void write(const Event& event) {
    done(event);
    for (const auto& change : changes) {
      copies.on_change(change, now);
      kept.on_change(change, now);
    }
  }
  template <class Command>
  void submit(Command command) {
    auto s = setting();
    auto prepared = prepare(std::move(command), s);
    INFO((prepared.ok() ? "" : prepared.error().detail));
    REQUIRE(prepared.ok());
    if (auto* made = std::get_if<Write>(&*prepared)) write(made->event);
  }
  ImageExportResult result_of(const ImageExport& order) const {
    const auto title = order.name.substr(0, order.name.find('@'));
    return {order.id, order.attempt, oci::digest_of(title + forged_digest),
            ImageContent{{oci::digest_of("config " + title), 100}, {}}, failure};
  }
  // Lets the duties act, and the nodes do what they are told, for some minutes.
  void settle(int minutes = 5) {
    for (int round = 0; round < minutes; ++round) {
      now += 1min;
      feed.pass(1min);
      auto s = setting();
      for (const auto& event : kept.advance(s, now)) write(event);
      kept.agenda.close_batch()(true, now);
      for (const auto& event : copies.advance(view(), now)) write(event);
      copies.agenda.close_batch()(true, now);
      for (std::uint64_t n = 1; n <= 4; ++n) {
        const auto listed = images_on(view(), node(n));
        const auto secret = view().node(node(n))->secret_id;
        for (const auto& order : listed.exports) submit(ReportImageExport{result_of(order), node(n), secret});
        for (const auto& image : listed.images) submit(ReportImage{image.key, "", node(n), secret});
        exports += static_cast<int>(listed.exports.size());
      }
    }
  }
  JobPtr run(const std::string& id, const std::string& image) {
    auto job = test::JobBuilder(id).build();
    job.groups[0].tasks[0].driver = "docker";
    job.groups[0].tasks[0].config = {{"image", {to_json(image)}}};
    submit(RegisterJob{.job = std::move(job), .job_modify_index = {}});
    return view().job({"default", {id}});
  }
  AllocPtr start(const JobPtr& job, std::uint64_t n) {
    ++allocs;
    const auto made =
        test::AllocBuilder(job, view().node(node(n)), allocs).id(test::uuid(0xa000 + allocs)).share();
    write(PlansApplied{{test::plan_of(test::EvalBuilder(allocs, *job).build(), *job, {made})}, {}});
    AllocClientUpdate update{made->id, ClientStatus::running, "", {}};
    update.task_states[job->groups[0].tasks[0].name].started_at = {feed.time()};
    write(AllocsUpdatedByClient{{update}, {}});
    return view().alloc(made->id);
  }
  void end(const AllocPtr& alloc) {
    write(AllocsUpdatedByClient{{{alloc->id, ClientStatus::complete, "", alloc->task_states.unpack()}}, {}});
  }
  // "name: state" of each.
  std::vector<std::string> states() const {
    std::vector<std::string> out;
    view().each<KeptImage>([&](const KeptImage& image) {
      out.push_back(image.name.substr(0, image.name.find('@')) + ": " +
                    shown_kept_image(view(), image).state);
    });
    std::ranges::sort(out);
    return out;
  }
  Result<ImageKey> find(const AllocPtr& alloc, const std::string& name) const {
    return find_kept_image(view(), {alloc->id, name, alloc->node_id});
  }
};

using KeptStates = std::vector<std::string>;

}  // namespace

TEST_CASE("the images of the running and the last stable version are kept, and no others", "[images]") {
  KeptScene s;
  const auto first = s.run("shop", pinned_name("one"));
  s.settle();
  CHECK(s.states().empty());
  auto alloc = s.start(first, 1);
  s.write(JobStabilitySet{.job = key(*first), .version = first->version, .stable = true});
  s.settle();
  CHECK(s.states() == KeptStates{"one: kept"});
  CHECK(images_of(s.view(), "*").at(0).copies.size() == 2);
  CHECK(images_of(s.view(), "*").at(0).copy_on(s.node(4)) == nullptr);
  for (const char* title : {"two", "three"}) {
    const auto job = s.run("shop", pinned_name(title));
    s.end(std::exchange(alloc, s.start(job, 1)));
    s.settle();
  }
  CHECK(s.states() == KeptStates{"one: kept", "three: kept"});
  s.write(JobStabilitySet{.job = key(*first), .version = alloc->job->version, .stable = true});
  s.settle();
  CHECK(s.states() == KeptStates{"three: kept"});
  CHECK(s.exports == 3);
  const auto index = s.view().index();
  s.settle(60);
  CHECK(s.view().index() == index);
  s.write(JobDeregistered{key(*first), true, {}});
  s.settle();
  CHECK(s.states() == KeptStates{"three: kept"});
  s.end(alloc);
  s.settle();
  CHECK(s.states().empty());
  CHECK(images_of(s.view(), "*").empty());
}

TEST_CASE("a kept image goes only to nodes of its architecture whose tasks name it", "[images]") {
  KeptScene s;
  const auto name = pinned_name("one");
  const auto job = s.run("shop", name);
  const auto alloc = s.start(job, 1);
  s.settle();
  const auto key = s.find(alloc, name).value();
  CHECK_FALSE(s.find(s.start(job, 3), name).ok());
  CHECK_FALSE(s.find(s.start(s.run("other", "else:1"), 4), name).ok());
  CHECK_FALSE(find_kept_image(s.view(), {alloc->id, name, s.node(2)}).ok());
  CHECK_FALSE(locate_image(s.view(), key, s.node(4)).ok());
  s.start(job, 4);
  CHECK(locate_image(s.view(), key, s.node(4)).ok());
  CHECK(images_on(s.view(), s.node(4)).images.empty());
  // The content has no name that a job could use as that of a pushed image.
  CHECK(s.run("third", "one@" + key.digest)->groups[0].tasks[0].pushed_image.empty());
}

TEST_CASE("only the ordered node supplies a kept image, and only with the pinned digest", "[images]") {
  KeptScene s;
  s.start(s.run("shop", pinned_name("one")), 1);
  auto setting = s.setting();
  for (const auto& event : s.kept.advance(setting, s.now += 1s)) s.write(event);
  s.kept.agenda.close_batch()(true, s.now);
  const auto order = images_on(s.view(), s.node(1)).exports.at(0);
  s.submit(ReportImageExport{s.result_of(order), s.node(2), s.view().node(s.node(2))->secret_id});
  CHECK(s.states() == KeptStates{"one: pending"});
  s.forged_digest = "!";
  s.settle(1);
  CHECK(s.states() == KeptStates{"one: failed"});
  CHECK(images_of(s.view(), "*").empty());
}

TEST_CASE("a failed export is repeated at growing intervals", "[images]") {
  KeptScene s;
  s.failure = "status 429";
  s.start(s.run("shop", pinned_name("one")), 1);
  s.settle(80);
  CHECK(s.states() == KeptStates{"one: failed"});
  CHECK(s.exports == 5);
  s.failure.clear();
  s.settle(20);
  CHECK(s.states() == KeptStates{"one: kept"});
}

TEST_CASE("running versions come first within the budget", "[images]") {
  KeptScene s;
  s.submit(SetImageBudget{150});
  const auto first = s.run("shop", pinned_name("one"));
  const auto alloc = s.start(first, 1);
  s.write(JobStabilitySet{.job = key(*first), .version = first->version, .stable = true});
  s.settle();
  s.start(s.run("shop", pinned_name("two")), 1);
  s.settle();
  CHECK(s.states() == KeptStates{"one: kept", "two: over-budget"});
  s.end(alloc);
  s.settle();
  CHECK(s.states() == KeptStates{"one: over-budget", "two: kept"});
  CHECK(shown_image_budget(s.view()).used == 100);
  s.submit(SetImageBudget{0});
  s.settle();
  CHECK(s.states().empty());
  CHECK(images_of(s.view(), "*").empty());
}

TEST_CASE("the copy of a tag follows the task that has started last", "[images]") {
  KeptScene s;
  const auto job = s.run("shop", "app:latest");
  s.start(job, 1);
  s.settle();
  s.forged_digest = "moved";
  s.start(job, 2);
  s.settle();
  s.view().each<KeptImage>(
      [](const KeptImage& image) { CHECK(image.digest == oci::digest_of("app:latestmoved")); });
  CHECK(s.exports == 2);
}
