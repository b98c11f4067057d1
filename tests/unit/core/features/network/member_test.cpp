// SPDX-License-Identifier: MPL-2.0
// The names of the replicas of a Compose service.
#include "core/features/network/model/member.h"

#include <catch2/catch.hpp>

#include "core/base/limits/cluster_names.h"
#include "core/model/job/properties.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

// Without their scope, and without the group's own.
std::string names_of_replica(const Job& job, std::uint64_t index) {
  Allocation alloc;
  alloc.ns = job.ns;
  alloc.job_id = job.id;
  alloc.job = std::make_shared<const Job>(job);
  alloc.task_group = "web";
  alloc.name = alloc_name(job.id, "web", index);
  std::string out;
  for (const auto& name : member_of(alloc, {}, false).names)
    if (!name.key.ends_with("/web")) out += name.key.substr(name.key.rfind('/') + 1);
  return out;
}

}  // namespace

TEST_CASE("each replica of a Compose service has a name of its own", "[names]") {
  auto job = test::JobBuilder("shop").group("web", 3).task("web").build();
  job.meta[kProjectMeta] = "shop";
  auto& group = job.groups[0];
  group.tasks[0].meta[kImageMeta] = "unknown";
  auto& network = group.networks.emplace_back();
  network.mode = NetworkMode::cluster;
  network.segments = {{.name = "shop_default", .shared = true}};
  SECTION("also if the job was scaled with the alias of its single instance") {
    if (GENERATE(false, true)) network.segments[0].aliases = {"shop-web-1"};
    CHECK(names_of_replica(job, 0) == "shop-web-1");
    CHECK(names_of_replica(job, 2) == "shop-web-3");
    CHECK(names_of_replica(job, limits::kNamedReplicasMax).empty());
  }
  SECTION("but not in a service of release 0.4") {
    group.tasks[0].meta.clear();
    CHECK(names_of_replica(job, 1).empty());
  }
  SECTION("nor in another job") {
    job.meta.clear();
    CHECK(names_of_replica(job, 1).empty());
  }
}
