// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/kept_answers.h"

#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/test_loop.h"

using Catch::Contains;
using core::model::ClientStatus;
using core::model::Job;

TEST_CASE("a job and its allocation are encoded again only after a change of either", "[agent][server]") {
  support::TestLoop loop;
  agent::server::KeptAnswers kept(loop.loop);
  const auto web = [](std::uint64_t index, bool stable) {
    return test::JobBuilder("web")
        .group("api", 1)
        .task("server")
        .with([=](Job& job) {
          job.job_modify_index = core::Index{index};
          job.stable = stable;
        })
        .share();
  };
  auto alloc = test::AllocBuilder(web(5, false), test::NodeBuilder(1).share());
  test::MemoryState state;
  state.put(web(5, false)).put(alloc.share());
  const core::server::Query of_job{core::server::GetJob{"web"}};
  const core::server::Query of_alloc{core::server::GetAlloc{alloc.build().id.text}};
  const auto json = [&](const core::server::Query& query) { return kept.object(state, query).value().json; };

  const auto first = json(of_alloc);
  CHECK(json(of_alloc) == first);
  CHECK_THAT(*first, Contains(*json(of_job)));

  state.put(web(5, true));
  CHECK_THAT(*json(of_job), Contains(R"("Stable":true)"));
  CHECK_THAT(*json(of_alloc), Contains(R"("Stable":true)"));
  state.put(alloc.client(ClientStatus::failed).share());
  CHECK_THAT(*json(of_alloc), Contains(R"("ClientStatus":"failed")"));

  state.put(web(6, false));
  CHECK_FALSE(kept.object(state, of_alloc));  // the database has the earlier version
  CHECK_FALSE(kept.object(state, {core::server::GetJob{"other"}}));
}
