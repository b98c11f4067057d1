// SPDX-License-Identifier: MPL-2.0
// Routes that are judged against their own past: sites that break, and healthy ones that only look so.
#include <format>

#include "core/features/ingress/traffic/paths.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/properties.h"
#include "tests/unit/core/features/ingress/visited_site.h"

using namespace test::ingress_scene;

namespace {

using Catch::Contains;
using health::CauseKind;
using SeenCauses = std::set<CauseKind>;

const SeenCauses kNoProblem{CauseKind::none};

// Two visitors a second, at four pages that all answer like `answer`.
VisitedSite::EachSecond browsing(VisitedSite& site, const SiteVisit& answer = {}) {
  return [&site, answer](int second) {
    for (const auto* path : second % 2 == 0 ? std::array{"/", "/cart"} : std::array{"/about", "/items/17"}) {
      auto one = answer;
      one.path = path;
      site.visit(one);
    }
  };
}

VisitedSite::EachSecond browsing_and(VisitedSite& site, VisitedSite::EachSecond more) {
  return [usual = browsing(site), more = std::move(more)](int second) { usual(second), more(second); };
}

std::string scanned_path(int number) {
  return std::format("/{:c}{:c}.php", 'a' + number % 26, 'a' + number / 26 % 26);
}

}  // namespace

TEST_CASE("a release that changes the answers is a problem within a minute, until good ones return",
          "[ingress]") {
  using enum CauseKind;
  const auto [answer, cause, text] = GENERATE(table<SiteVisit, CauseKind, std::string>(
      {{{.status = 500}, requests_failing, "most requests get a status of 5xx"},
       {{.status = 404}, requests_not_found, "most requests get 404"},
       {{.status = 403}, requests_failing, "4xx"},
       {{.status = 302}, redirect_loop, "get a redirect"},
       {{.announced = 90000}, answers_broken, "ends before"},
       {{.bytes = 0, .announced = 0}, answers_broken, "empty"},
       {{.took = 7s}, requests_slow, "take over 2.5s instead of <25ms"},
       {{.status = 499, .took = 3s}, requests_hanging, "give up"}}));
  const bool new_leader = GENERATE(false, true);
  CAPTURE(text, new_leader);
  VisitedSite site;
  CHECK(site.pass(new_leader ? 3min : 20s, browsing(site)) == kNoProblem);
  if (new_leader) site.change_leader();
  site.pass(3s);
  site.release();
  site.pass(45s, browsing(site, answer));
  const auto problem = site.problem();
  REQUIRE(problem.cause == cause);
  CHECK_THAT(problem.detail, Contains(text) && Contains("began with version 1"));
  CHECK_THAT(problem.remedy, Catch::EndsWith("nomad job revert site 0"));

  if (new_leader) site.change_leader();
  CHECK(site.pass(4min, browsing(site, answer)) == SeenCauses{cause});
  site.release();
  site.jump(2h);
  CHECK(site.pass(30s) == SeenCauses{cause});
  site.pass(20s, browsing(site));
  CHECK(site.pass(1min, browsing(site)) == kNoProblem);
}

TEST_CASE("a fault long after a release is not blamed on it", "[ingress]") {
  VisitedSite site;
  site.pass(30s, browsing(site));
  site.release();
  site.pass(30s, browsing(site));
  site.jump(1h);
  site.pass(30s, browsing(site));
  site.pass(1min, browsing(site, {.status = 404}));
  CHECK(site.problem().cause == CauseKind::requests_not_found);
  CHECK(site.problem().severity == health::Severity::critical);
  CHECK_THAT(site.problem().detail + site.problem().remedy, !Contains("version"));
}

TEST_CASE("a fault that comes with the loss of a machine is not blamed on a release", "[ingress]") {
  VisitedSite site;
  site.pass(30s, browsing(site));
  site.release();
  site.pass(2min, browsing(site));
  site.pass(45s, browsing(site, {.status = 500}));
  const bool with_it = GENERATE(false, true);
  if (!with_it) site.pass(5min, browsing(site, {.status = 500}));
  auto lost = test::NodeBuilder(2).build();
  lost.status = NodeStatus::down;
  lost.status_updated_at = site.wall;
  site.state.put(std::make_shared<const Node>(lost));
  site.run(site.state.job(key(site.job)), 21001, [&](Allocation& alloc) {
    alloc.node_id = lost.id;
    alloc.client_status = ClientStatus::lost;
    alloc.modify_time = site.wall;
  });
  site.pass(10s, browsing(site, {.status = 500}));
  CHECK(site.problem().cause == CauseKind::requests_failing);
  CHECK((site.problem().detail + site.problem().remedy).contains("version") == !with_it);
}

TEST_CASE("redirects that a visitor follows in a circle are counted, and are a problem from the first day",
          "[ingress]") {
  VisitedSite site;
  site.pass(45s, [&](int second) {
    for (int step = 0; step < 20; ++step)
      site.visit({.path = step % 2 == 0 ? "/" : "/login",
                  .status = 302,
                  .visitor = std::format("192.0.2.{}", second),
                  .port = 80});
  });
  CHECK(site.problem().cause == CauseKind::redirect_loop);
  CHECK(site.problem().severity == health::Severity::critical);
  CHECK(site.counted.looped == site.counted.requests);
}

TEST_CASE("redirects that are too slow to show their circle do not end its problem", "[ingress]") {
  VisitedSite site;
  site.pass(3min, [&](int second) {
    for (int step = 0; step < 10; ++step)
      site.visit({.status = 302, .visitor = std::format("192.0.2.{}", second), .port = 80});
  });
  REQUIRE(site.problem().cause == CauseKind::redirect_loop);
  if (GENERATE(false, true)) site.change_leader();
  const auto redirected = [&](int) { site.visit({.status = 302}); };
  site.pass(3min, redirected);
  CHECK(site.problem().cause == CauseKind::redirect_loop);
  SECTION("a page ends it") { site.pass(2min, browsing(site)); }
  SECTION("so does time, for a site that only redirects") { site.pass(15min, redirected); }
  CHECK(site.problem().cause == CauseKind::none);
}

TEST_CASE("a path that always fails is named, and stays a problem until it answers", "[ingress]") {
  // The second is a load balancer that the ingress does not trust.
  const std::string visitor = GENERATE("", "10.0.0.1");
  VisitedSite site;
  const auto shopping = [&](int status) {
    return [&, status](int second) {
      browsing(site, {.visitor = visitor})(second);
      if (second % 7 == 0)
        site.visit({.path = "/checkout?card=1", .status = status, .visitor = visitor, .method = "POST"});
    };
  };
  site.pass(45s, shopping(500));
  CHECK(site.problem().detail == "requests for POST /checkout get a status of 5xx from the service");
  CHECK(site.problem().severity == health::Severity::warning);
  for (int round = 0; round < 2; ++round) {
    site.jump(2h);
    CHECK(site.pass(2min, browsing(site, {.visitor = visitor})) == SeenCauses{CauseKind::requests_failing});
    site.change_leader();
  }
  site.pass(30s, shopping(303));
  CHECK(site.problem().cause == CauseKind::none);
}

TEST_CASE("a few errors on all paths are a problem for a site that had none", "[ingress]") {
  VisitedSite site;
  const auto crowd = [&](int failing) {
    return [&, failing](int second) {
      for (int i = 0; i < 20; ++i)
        site.visit({.path = scanned_path(i), .status = failing > 0 && i == second % 20 ? 500 : 200});
    };
  };
  CHECK(site.pass(2min, crowd(0)) == kNoProblem);
  site.pass(45s, crowd(1));
  CHECK_THAT(site.problem().detail, Catch::StartsWith("some requests get a status of 5xx"));
}

TEST_CASE("an even mix of 500 and 502 does not keep changing the text of its problem", "[ingress]") {
  VisitedSite site;
  site.pass(30s, browsing(site));
  // Of ten requests, four or six get 502. That changes every half minute.
  const auto failing = [&](int second) {
    for (int i = 0; i < 10; ++i)
      site.visit({.path = scanned_path(i), .status = i < (second / 30 % 2 == 0 ? 4 : 6) ? 502 : 500});
  };
  site.pass(90s, failing);
  REQUIRE(site.problem().cause == CauseKind::requests_failing);
  const auto first = site.problem().detail;
  for (int round = 0; round < 8; ++round) {
    site.pass(15s, failing);
    CHECK(site.problem().detail == first);
  }
}

TEST_CASE("what is normal for a site is no problem", "[ingress]") {
  VisitedSite site;
  const auto many = [&](const SiteVisit& one) {
    for (int i = 0; i < 5; ++i) site.visit(one);
  };
  const std::map<std::string, VisitedSite::EachSecond> oddities{
      {"long polls whose visitors leave", [&](int) { many({.path = "/poll", .status = 499, .took = 20s}); }},
      {"long polls with news",
       [&](int second) {
         many(second % 20 < 3 ? SiteVisit{"/poll"} : SiteVisit{"/poll", second % 4 == 0 ? 200 : 499, 25s});
       }},
      {"a missing icon", [&](int) { many({.path = "/favicon.ico", .status = 404}); }},
      {"lookups that mostly find nothing",
       [&](int second) { many({.path = "/cache/42", .status = second % 12 == 0 ? 200 : 404}); }},
      {"scanners", [&](int second) { many({.path = scanned_path(second), .status = 404}); }},
      {"scanners with other hosts", [&](int second) { many({.host = scanned_path(second).substr(1)}); }},
      {"downloads that are cancelled",
       [&](int) { many({.path = "/film", .took = 9s, .bytes = 5'000'000, .announced = 900'000'000}); }},
      {"wrong passwords",
       [&](int second) { many({.path = "/login", .status = second < 9 ? 200 : 401, .method = "POST"}); }},
      {"short links", [&](int) { many({.path = "/go", .status = 302}); }},
      {"one visitor who provokes errors",
       [&](int) { many({.path = "/call-us-now", .status = 500, .visitor = "192.0.2.66"}); }}};
  const auto& [name, oddity] = *std::next(oddities.begin(), GENERATE(range(0, 10)));
  CAPTURE(name);
  CHECK(site.pass(2min, browsing_and(site, oddity)) == kNoProblem);
  site.release();
  CHECK(site.pass(1min, browsing_and(site, oddity)) == kNoProblem);
  site.change_leader();
  CHECK(site.pass(2min, oddity) == kNoProblem);
  // None of it hides a real fault.
  site.pass(1min,
            [&, &oddity = oddity](int second) { oddity(second), browsing(site, {.status = 500})(second); });
  CHECK(site.problem().cause == CauseKind::requests_failing);
}

TEST_CASE("a worker that starts afresh every minute is no problem", "[ingress]") {
  VisitedSite site;
  CHECK(site.pass(5min, [&](int second) {
    browsing(site, {.status = second % 60 == 59 ? 502 : 200})(second);
  }) == kNoProblem);
  CHECK(site.memories_written <= 8);
}

TEST_CASE("scanners do not choose the text of a problem", "[ingress]") {
  VisitedSite site;
  site.pass(3min, browsing_and(site, [&](int second) {
              if (second % 6 == 0) site.visit({.path = scanned_path(second / 6 % 5), .status = 500});
            }));
  CHECK_THAT(site.problem().detail, !Contains("php"));

  CHECK(ingress::path_name("GET", "/api/v2/users/42/?token=x") == "/api/v2/users/*");
  CHECK(ingress::path_name("GET", "/\x1b[2J/a b/`x`/<b>") == "/*/*/*/*");
  CHECK(ingress::path_name("GET", "/reset/" + std::string(25, 'a')) == "/reset/*");
  CHECK(ingress::path_name("PUT", "/a/b/c/d/e/f") == "PUT /a/b/c/d/*");
  CHECK(ingress::path_name("HELLO", "/").empty());
  const auto longest = ingress::path_name("GET", std::format("/{0}/{0}/{0}", std::string(22, 'a')));
  CHECK(longest.size() == 48);
  CHECK(ingress::is_path_name(longest));
  CHECK_FALSE(ingress::is_path_name("/a\nb"));
}

TEST_CASE("a host that a release has dropped is a problem while it has visitors", "[ingress]") {
  VisitedSite site;
  site.pass(10s, browsing(site));
  auto& host = site.job.groups[0].services[0].ingress[0].host;
  host = "shpo.example.com";
  site.release();
  CHECK(site.pass(1min) == kNoProblem);
  site.change_leader();
  site.pass(40s, browsing(site));
  REQUIRE(site.problem().cause == CauseKind::route_missing);
  CHECK_THAT(site.problem().detail, Contains("version 1") && Contains("http://shpo.example.com"));
  CHECK_THAT(site.problem().remedy, Catch::EndsWith("nomad job revert site 0"));
  CHECK(site.counted.unrouted == 80);
  site.change_leader();
  site.jump(3h);
  CHECK(site.pass(30s) == SeenCauses{CauseKind::route_missing});

  SECTION("the host returns") {
    host = "shop.example.com";
    site.release();
  }
  SECTION("the visitors stay away") { site.jump(25h); }
  SECTION("another job takes the host") {
    auto other = site_job("default", {{.host = "shop.example.com"}});
    other.id = {"other"};
    site.add(other);
    site.settle();
  }
  site.pass(6s);
  CHECK(site.problem().cause == CauseKind::none);
}

TEST_CASE("a job that is purged leaves no problem and no record", "[ingress]") {
  VisitedSite site;
  site.pass(10s, browsing(site));
  site.job.stop = true;
  site.release();
  site.pass(40s, browsing(site));
  CHECK_THAT(site.problem().detail, Contains("the job is stopped"));
  site.change(JobRemoved{key(site.job)});
  site.pass(6s, browsing(site));
  CHECK(site.problem().cause == CauseKind::none);
  site.state.each<ingress::RouteMemory>([](const auto& memory) { FAIL(memory.route.url); });
}

TEST_CASE("a failing route names a stopped service, but no migration that has ended", "[ingress]") {
  auto job = site_job("default", {{.host = "shop.example.com", .https = false}});
  job.meta[kProjectMeta] = "site";
  for (const std::string name : {"migrate", "db"}) {
    auto other = job.groups[0];
    other.name = name;
    other.services.clear();
    other.count = 0;
    other.meta[kStoppedMeta] = "1";
    other.tasks.at(0).may_complete = name == "migrate";
    job.groups.push_back(other);
  }
  VisitedSite site(job);
  site.pass(10s, browsing(site));
  site.pass(1min, browsing(site, {.status = 500}));
  CHECK_THAT(site.problem().detail, Catch::EndsWith("; service db is stopped"));
  CHECK_THAT(site.problem().remedy, Contains("`nomad compose start -p site db`"));
}

TEST_CASE("a stopped service is a problem while it has visitors", "[ingress]") {
  const bool by_tags = GENERATE(false, true);
  auto job =
      by_tags ? site_job("default", {},
                         {"http.routers.r.rule=Host(`shop.example.com`)", "http.routers.r.entrypoints=web"})
              : site_job("default", {{.host = "shop.example.com", .https = false}});
  job.meta[kProjectMeta] = "site";
  VisitedSite site(job);
  site.pass(10s, browsing(site));
  site.job.groups[0].count = 0;
  site.release();
  CHECK(site.pass(1min, [&](int second) {
    site.visit({.path = scanned_path(second), .visitor = "192.0.2.66"});
  }) == kNoProblem);
  site.pass(40s, browsing(site));
  CHECK(site.problem().cause == CauseKind::route_stopped);
  CHECK_THAT(site.problem().detail, Contains(by_tags ? "404" : "503"));
  CHECK(site.problem().remedy == "Start it: nomad compose start -p site " + job.groups[0].name);
  site.job.groups[0].count = 1;
  site.release();
  site.pass(6s);
  CHECK(site.pass(1min, browsing(site)) == kNoProblem);
}
