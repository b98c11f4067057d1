// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/stripped_job.h"

#include <catch2/catch.hpp>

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
  CHECK_THAT(check_not_stripped(stored, sent, {.level = core::kLevel4}).error().detail,
             Catch::Contains("would lose its field GRPC, which needs release 0.5"));
  CHECK(check_not_stripped(stored, sent, {.level = core::kLevel5}).ok());
  CHECK(check_not_stripped(stored, stored, {.level = core::kLevel4}).ok());
  CHECK(check_not_stripped(stored, sent, {}).ok());
}
