// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <algorithm>

#include "core/server/queries/view_answers.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using test::JobBuilder;

namespace {

using Texts = std::vector<std::string>;

struct Listing {
  void add(const std::string& ns, const std::string& id, std::uint64_t changed) {
    state.put(JobBuilder(id).index(changed, changed).with([&](model::Job& job) { job.ns = ns; }).share());
  }
  // This member of each job, through all pages.
  Texts all(const char* member) {
    Texts out;
    do {
      const auto answer = server::view_answer(state, query);
      REQUIRE(answer.ok());
      const auto page = json::parse(*answer->json);
      REQUIRE(page.ok());
      for (std::size_t i = 0; i < page->root().size(); ++i)
        out.push_back(page->root().element(i).find(member).value.text());
      query.next_token = answer->next_token;
    } while (!query.next_token.empty() && out.size() < 10);
    return out;
  }

  test::MemoryState state;
  server::Query query{server::ListJobStatuses{}};
};

}  // namespace

TEST_CASE("pages of job statuses have each job once, the most recently changed first", "[server][statuses]") {
  Listing listing;
  listing.add("prod", "old", 1);
  listing.add("prod", "web", 2);
  listing.add("prod-eu", "api", 2);
  listing.add("prod-eu", "new", 3);
  listing.query.ns = "*";
  listing.query.per_page = GENERATE(0U, 1U, 2U, 3U);
  listing.query.reverse = GENERATE(false, true);
  Texts expected{R"("new")", R"("web")", R"("api")", R"("old")"};
  if (listing.query.reverse) std::reverse(expected.begin(), expected.end());
  CHECK(listing.all("ID") == expected);
}

TEST_CASE("a filter chooses among job statuses", "[server][statuses]") {
  Listing listing;
  listing.add("default", "web", 1);
  listing.add("default", "api", 2);
  listing.query.filter = R"(ID == "web")";
  CHECK(listing.all("ID") == Texts{R"("web")"});
}

TEST_CASE("a job's status has those of its children, also when it is asked for by name",
          "[server][statuses]") {
  Listing listing;
  listing.state.put(JobBuilder("cron").with([](model::Job& job) { job.periodic.emplace(); }).share());
  listing.state.put(JobBuilder("cron/periodic-1")
                        .with([](model::Job& job) {
                          job.parent_id = "cron";
                          job.status = model::JobStatus::running;
                        })
                        .share());
  if (GENERATE(false, true)) listing.query.request = server::ListJobStatuses{.jobs = {{"default", {"cron"}}}};
  CHECK(listing.all("ChildStatuses") == Texts{R"(["running"])"});
}
