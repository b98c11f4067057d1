// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/revisions.h"

#include <catch2/catch.hpp>

#include "core/api/diff.h"
#include "core/base/limits/attachments.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/large_attachment.h"
#include "core/model/job/properties.h"
#include "core/sched/reconcile/changes.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

Job job_using(Attach use, std::string revision) {
  auto job = test::JobBuilder("shop").group("web").task("web").build();
  job.meta[kProjectMeta] = "shop";
  use.revision = std::move(revision);
  job.groups[0].tasks[0].attachments = {std::move(use)};
  return job;
}

std::string definition_in(const Job& job) {
  const auto alloc =
      test::AllocBuilder(std::make_shared<const Job>(job), test::NodeBuilder().share()).share();
  return kept_container_of(*alloc, job.groups[0].tasks[0]).value().definition;
}

}  // namespace

TEST_CASE("revisions in place keep their base and their own image", "[attachments]") {
  const auto image = [](char digit) { return "sha256:" + std::string(64, digit); };
  const auto base = test::uuid(1) + "@" + image('a');
  const auto second = revision_after(base, test::uuid(2)) + "@" + image('b');
  const auto third = revision_after(second, test::uuid(3)) + "@" + image('c');
  CHECK(base_revision(third) == base);
  CHECK(image_of_revision(third) == image('c'));
  CHECK(third.size() <= limits::kAttachmentNameBytesMax);
  CHECK_FALSE(is_in_place_revision(base));
}

TEST_CASE("only a read-only mount or a seed changes without a new container", "[attachments]") {
  const auto [use, in_place] =
      GENERATE(table<Attach, bool>({{Attach{.name = "site", .destination = "/site"}, true},
                                    {Attach{.name = "site", .destination = "/site", .writable = true}, false},
                                    {Attach{.name = "site", .destination = "local/site"}, false},
                                    {Attach{.name = "site", .env = "SITE"}, false}}));
  const auto first = job_using(use, "a"), second = job_using(use, revision_after("a", "b"));
  CHECK(sched::needs_replacement(first, second, "web") == !in_place);
  CHECK(sched::needs_replacement(second, first, "web") == !in_place);
  CHECK((definition_in(first) == definition_in(second)) == in_place);
  CHECK(sched::needs_replacement(second, job_using(use, "c"), "web"));
  CHECK(definition_in(second) != definition_in(job_using(use, "c")));
}

TEST_CASE("a plan calls a revision with the same base an update in place", "[attachments]") {
  const Attach use{.name = "site", .destination = "/site"};
  const auto effect = [first = job_using(use, "a")](const Job& next) {
    auto changes = diff(&first, next);
    annotate(changes, {});
    return changes.groups.at(0).tasks.at(0).annotations.at(0);
  };
  CHECK(effect(job_using(use, "b~a")) == "forces in-place update");
  CHECK(effect(job_using(use, "b")) == "forces create/destroy update");
  CHECK(effect(job_using({.name = "site", .destination = "/other"}, "b~a")) ==
        "forces create/destroy update");
}
