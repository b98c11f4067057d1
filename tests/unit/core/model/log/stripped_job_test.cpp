// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/stripped_job.h"

#include <catch2/catch.hpp>

#include "core/model/job/properties.h"
#include "tests/support/builders.h"

namespace {

// A job as a program of that level passes it on.
core::model::Job job_known_at(core::FeatureLevel level) {
  core::model::Job job = test::JobBuilder("web").group("api", 1).task("server").build();
  job.job_modify_index = {7};
  auto& group = job.groups.front();
  group.networks.emplace_back().mode = core::model::NetworkMode::cluster;
  auto& service = group.services.emplace_back();
  if (level >= core::kLevel4) service.ingress.emplace_back().grpc = level >= core::kLevel5;
  return job;
}

}  // namespace

TEST_CASE("only a sender that knows a member of a job can remove it") {
  const auto stored = job_known_at(core::kLevel5), sent = job_known_at(core::kLevel4);
  CHECK_THAT(check_not_stripped(stored, sent, {}).error().detail,
             Catch::Contains("would lose its field GRPC, which needs release 0.5"));
  CHECK_FALSE(check_not_stripped(stored, sent, {.level = core::kLevel4}).ok());
  CHECK(check_not_stripped(stored, sent, {.level = core::kLevel5}).ok());
  CHECK(check_not_stripped(stored, stored, {}).ok());
}

TEST_CASE("a sender without a level removes members of release 0.4, but not by starting or scaling") {
  auto stored = job_known_at(core::kLevel4), sent = job_known_at(core::kLevel3);
  CHECK(check_not_stripped(stored, sent, {.enforces_index = true}).ok());
  CHECK_FALSE(check_not_stripped(stored, sent, {.enforces_index = true, .scales = true}).ok());
  stored.stop = true;
  CHECK_FALSE(check_not_stripped(stored, sent, {.enforces_index = true}).ok());
  CHECK(check_not_stripped(stored, job_known_at(core::kLevel4), {.enforces_index = true}).ok());
  sent.job_modify_index = {};  // from a file
  CHECK(check_not_stripped(stored, sent, {.enforces_index = true}).ok());
}

TEST_CASE("release 0.4 cannot replace a Compose service that has a pinned image") {
  auto legacy = job_known_at(core::kLevel4);
  legacy.meta[core::model::kProjectMeta] = "web";
  auto pinned = legacy;
  pinned.groups[0].tasks[0].meta[core::model::kImageMeta] = "unknown";
  CHECK_THAT(check_not_stripped(pinned, legacy, {}).error().detail,
             Catch::Contains("upgrade the nomad command"));
  CHECK(check_not_stripped(pinned, legacy, {.level = core::kLevel5}).ok());
  CHECK(check_not_stripped(pinned, pinned, {}).ok());
  CHECK(check_not_stripped(legacy, legacy, {}).ok());
}
