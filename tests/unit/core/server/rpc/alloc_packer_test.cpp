// SPDX-License-Identifier: MPL-2.0
// What a client makes of the allocations that a server has written for it.
#include "core/server/rpc/alloc_packer.h"

#include <catch2/catch.hpp>

#include "core/server/rpc/client_api.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

server::FetchedAllocs fetched(server::AllocPacker& packer, const std::vector<AllocPtr>& allocs) {
  json::Writer w(true);
  w.begin_object();
  packer.write_members(w, allocs);
  w.end_object();
  return from_json<server::FetchedAllocs>(w.view()).value();
}

AllocPtr placed(const JobPtr& job, const std::string& group = "api") {
  return test::AllocBuilder(job, test::NodeBuilder(1).share()).group(group).share();
}

JobPtr job_with(const std::string& task) { return test::JobBuilder("web").group("api").task(task).share(); }

std::vector<std::string> tasks_of(server::FetchedAllocs allocs) {
  std::vector<std::string> out;
  for (const auto& alloc : server::unpack(std::move(allocs)).value())
    out.push_back(alloc->job->groups.at(0).tasks.at(0).name);
  return out;
}
using Names = std::vector<std::string>;

}  // namespace

TEST_CASE("each group of a job is sent once, without the other groups", "[server][packer]") {
  const auto job = test::JobBuilder("web").group("api").task("serve").group("db").task("store").share();
  server::AllocPacker packer;
  const auto allocs = fetched(packer, {placed(job, "db"), placed(job), placed(job, "db")});
  REQUIRE(allocs.jobs.size() == 2);
  CHECK(allocs.jobs[0]->groups.size() == 1);
  CHECK(tasks_of(allocs) == Names{"store", "serve", "store"});
  CHECK(fetched(packer, {}).allocs.empty());
}

TEST_CASE("a purged job and the next of its name stay apart, though both are version 0", "[server][packer]") {
  server::AllocPacker packer;
  CHECK(tasks_of(fetched(packer, {placed(job_with("old")), placed(job_with("new"))})) == Names{"old", "new"});
}

TEST_CASE("the text of a job is made once for all clients", "[server][packer]") {
  const auto alloc = placed(job_with("serve"));
  server::AllocPacker packer;
  fetched(packer, {alloc});
  const auto bytes = packer.bytes();
  CHECK(tasks_of(fetched(packer, {alloc})) == Names{"serve"});
  CHECK(packer.bytes() == bytes);
}

TEST_CASE("a job is not taken for an earlier one at the same address", "[server][packer]") {
  Job place;
  server::AllocPacker packer;
  for (const std::string task : {"old", "new"}) {
    place = *job_with(task);
    const JobPtr job(std::make_shared<int>(), &place);
    CHECK(tasks_of(fetched(packer, {placed(job)})) == Names{task});
  }
}

TEST_CASE("the texts that are kept have a limit", "[server][packer]") {
  constexpr std::size_t kLimit = 10'000;
  server::AllocPacker packer(kLimit);
  std::vector<AllocPtr> allocs;
  Names names;
  for (int i = 0; i < 50; ++i)
    allocs.push_back(placed(job_with(names.emplace_back("t" + std::to_string(i)))));
  CHECK(tasks_of(fetched(packer, allocs)) == names);
  CHECK(packer.bytes() < 2 * kLimit);
}
