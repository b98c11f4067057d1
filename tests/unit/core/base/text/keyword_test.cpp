// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/keyword.h"

#include <catch2/catch.hpp>

#include "core/model/job/keywords.h"

using core::model::JobType;
using Type = core::Keyword<JobType>;

TEST_CASE("a keyword keeps its text, whether it is known, unknown or empty", "[base][keyword]") {
  const std::string json = GENERATE(R"("batch")", R"("Batch")", R"("")");
  const auto type = core::from_json<Type>(json).value();
  CHECK(core::to_json(type) == json);
  CHECK(type.is(JobType::service, JobType::batch) == (json == R"("batch")"));
  CHECK(type.empty() == (json == R"("")"));
}

TEST_CASE("unknown keywords are equal only if their texts are", "[base][keyword]") {
  CHECK(Type("a") == Type("a"));
  CHECK(Type("a") != Type("b"));
  CHECK(Type("a") != Type());
  CHECK(Type("system") == Type(JobType::system));
}
