// SPDX-License-Identifier: MPL-2.0
// Attachments from a submission to the state: revisions, old versions, collection, and who gets them.
#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/base/limits/attachments.h"
#include "core/base/text/base64.h"
#include "core/model/job/derived/revisions.h"
#include "core/model/job/validation.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/commands/commands.h"
#include "core/server/rpc/attachment_grant.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using namespace core::server;

namespace {

// The task "web" gets `password`, and the task "cron" gets `site`.
Job attaching_job(const std::string& id = "shop") {
  auto job = test::JobBuilder(id).group("all").task("web").task("cron").build();
  job.groups[0].tasks[0].attachments = {{.name = "password", .env = "PASSWORD"}};
  job.groups[0].tasks[1].attachments = {{.name = "site", .destination = "local/site"}};
  return job;
}

AttachmentContents with_password(const std::string& password) {
  return {{"password", attached_value(password)},
          {"site", {{.folder = true, .mode = 0755}, {.path = "index", .data = std::string("a\0b", 3)}}}};
}

struct AttachmentScene : test::Fed {
  Rng rng{1};
  UuidSeries ids{1};
  AttachmentKeys keys{
      .open = [](const Variable& stored) -> Result<Bytes> { return *from_base64(stored.sealed.bytes); },
      .seal = [](const VariableKey&, ByteView clear) -> Result<SealedItems> {
        return SealedItems{"key", to_base64(clear)};
      },
      .draw_revision = [this] { return make_uuid(rng); }};

  AttachmentScene() {
    done(RecordsChanged{.only_if = {}, .records = {level_record(kLevel4)}, .removed = {}});
    for (std::uint64_t n = 1; n <= 2; ++n) done(NodeRegistered{test::NodeBuilder(n).build(), {}});
  }
  template <class Command>
  Status submit(Command command) {
    Setting setting{.view = view(), .rng = rng, .eval_ids = ids, .now = {}, .region = "global"};
    TRY(auto prepared, prepare(std::move(command), setting));
    const auto* made = std::get_if<Write>(&prepared);
    if (made == nullptr) return ok_status();
    const auto applied = apply(made->event);
    return applied.outcome.ok() ? ok_status() : Status(applied.outcome.error());
  }
  Status run(const AttachmentContents& contents, Job submitted = attaching_job()) {
    TRY(auto settled, settle_attachments(std::move(submitted), contents, view(), keys, true));
    return submit(RegisterJob{
        .job = std::move(settled.job), .job_modify_index = {}, .attachments = std::move(settled.added)});
  }
  JobPtr job() const { return view().job({"default", {"shop"}}); }
  static std::string revision(const Job& of, std::size_t task = 0) {
    return of.groups[0].tasks[task].attachments[0].revision;
  }
  bool stores(const Job& of, std::size_t task = 0) const {
    return view().variable(attachment_key(key(of), revision(of, task))) != nullptr;
  }
  NodePtr node(std::uint64_t n) const { return view().node(NodeId{test::uuid(n)}); }
};

}  // namespace

TEST_CASE("only a changed attachment gets a new revision", "[attachments]") {
  AttachmentScene s;
  REQUIRE(s.run(with_password("one")).ok());
  const auto first = s.job();
  REQUIRE(s.run(with_password("one")).ok());
  REQUIRE(s.run({}).ok());
  CHECK(s.job()->version == first->version);
  REQUIRE(s.run(with_password("two")).ok());
  CHECK(s.job()->version == first->version + 1);
  CHECK(s.revision(*s.job()) != s.revision(*first));
  CHECK(s.revision(*s.job(), 1) == s.revision(*first, 1));
}

TEST_CASE("neither a revision nor a size says anything about a password", "[attachments]") {
  AttachmentScene s;
  REQUIRE(s.run(with_password("one")).ok());
  const auto guessed = settle_attachments(attaching_job(), with_password("one"), s.view(), s.keys, false);
  CHECK(s.revision(guessed.value().job) != s.revision(*s.job()));
  REQUIRE(s.run(with_password("one"), attaching_job("other")).ok());
  CHECK(s.revision(*s.view().job({"default", {"other"}})) != s.revision(*s.job()));
  CHECK(pack_attachment(attached_value("a")).size() ==
        pack_attachment(attached_value(std::string(64, 'a'))).size());
}

TEST_CASE("a job cannot use the attachments of another one", "[attachments]") {
  AttachmentScene s;
  CHECK_FALSE(s.run({}).ok());
  REQUIRE(s.run(with_password("one")).ok());
  auto copy = *s.job();
  copy.id = {"other"};
  if (GENERATE(false, true)) copy.parent_id = "shop";
  CHECK_FALSE(s.run({}, copy).ok());
  CHECK(s.view().job(key(copy)) == nullptr);
}

TEST_CASE("an attachment is kept as long as a version names it", "[attachments]") {
  AttachmentScene s;
  REQUIRE(s.run(with_password("0")).ok());
  const auto first = s.job();
  REQUIRE(s.run(with_password("1")).ok());
  const auto second = s.job();
  REQUIRE(s.submit(RegisterJob{.job = *first, .job_modify_index = {}, .reverts = true}).ok());
  CHECK(s.revision(*s.job()) == s.revision(*first));
  for (std::size_t more = 1; more < limits::kJobVersionsKept; ++more) {
    CHECK(s.stores(*second));
    REQUIRE(s.run(with_password("more " + std::to_string(more))).ok());
  }
  CHECK_FALSE(s.stores(*second));
  CHECK(s.stores(*first));
  const auto last = s.job();
  REQUIRE(s.submit(DeregisterJob{.job = key(*last), .purge = true}).ok());
  CHECK_FALSE((s.stores(*first) || s.stores(*last) || s.stores(*last, 1)));
  CHECK(s.view().record(attachment_ledger_key(key(*last))) == nullptr);
}

TEST_CASE("a node gets the attachments of its own tasks, in the version that they run", "[attachments]") {
  AttachmentScene s;
  REQUIRE(s.run(with_password("one")).ok());
  const auto alloc = test::AllocBuilder(s.job(), s.node(1)).id(test::uuid(0xa001)).share();
  PlansApplied placed;
  placed.plans = {test::plan_of(test::EvalBuilder(1, *s.job()).build(), *s.job(), {alloc})};
  s.done(placed);
  REQUIRE(s.run(with_password("two")).ok());
  const auto fetch = [&](std::uint64_t node, const std::string& task) {
    return attachments_for({s.node(node)->id, s.node(node)->secret_id, alloc->id, task}, s.view(), s.keys);
  };
  CHECK((fetch(1, "web").value() == AttachmentContents{{"password", attached_value("one")}}));
  CHECK((fetch(1, "cron").value() == AttachmentContents{{"site", with_password("").at("site")}}));
  CHECK_FALSE(fetch(2, "web").ok());
  CHECK_FALSE(attachments_for({s.node(1)->id, "guess", alloc->id, "web"}, s.view(), s.keys).ok());
}

TEST_CASE("unfit contents are refused", "[attachments]") {
  auto contents = with_password("one");
  REQUIRE(check_attachments(attaching_job(), contents).ok());
  auto& site = contents["site"];
  SECTION("a path outside") { site.push_back({.path = GENERATE("..", "../x", "/x", "index/x", "a/b")}); }
  SECTION("a path twice") { site.push_back({.path = "index"}); }
  SECTION("a setuid file") { site.back().mode = 04755; }
  SECTION("too much") { site.back().data.resize(limits::kAttachedBytesMax); }
  SECTION("a folder as a variable") { contents["password"] = site; }
  SECTION("one that no task uses") { contents["spare"] = attached_value("x"); }
  CHECK_FALSE(check_attachments(attaching_job(), contents).ok());
}

TEST_CASE("unfit attach blocks are refused", "[attachments]") {
  auto job = attaching_job();
  REQUIRE(validate(job).empty());
  auto& use = job.groups[0].tasks[1].attachments[0];
  SECTION("a destination outside") { use.destination = GENERATE("../x", "/a/../b", "local/", "/"); }
  SECTION("a variable too") { use.env = "SITE"; }
  SECTION("a setuid file") { use.perms = "4755"; }
  SECTION("a mount without a root") {
    job.groups[0].tasks[1].driver = "raw_exec";
    use.destination = "/etc/site";
  }
  CHECK(validate(job).size() == 1);
}

TEST_CASE("a revision in place keeps the base, unless the mount cannot take the content", "[attachments]") {
  AttachmentScene s;
  REQUIRE(s.run(with_password("one")).ok());
  const auto base = s.revision(*s.job(), 1);
  auto asking = attaching_job();
  asking.groups[0].tasks[1].attachments[0].revision = kInPlaceRevision;
  auto contents = with_password("one");
  const auto settled = [&] {
    return s.revision(settle_attachments(asking, contents, s.view(), s.keys, true).value().job, 1);
  };
  CHECK(settled() == base);
  contents["site"].back().data = "edited";
  CHECK((settled() != base && base_revision(settled()) == base));
  contents["site"] = attached_value("a file");
  CHECK_FALSE(is_in_place_revision(settled()));
}
