// SPDX-License-Identifier: MPL-2.0
// The ingress from a job's text to the proxies' configuration and the orders of certificates.
#include <catch2/catch.hpp>

#include "core/api/diff.h"
#include "core/features/ingress/orders.h"
#include "core/features/ingress/owners.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/server/queries.h"
#include "core/features/ingress/tags.h"
#include "core/model/access/workload.h"
#include "core/model/settings/trial.h"
#include "core/model/validation/warnings.h"
#include "core/procedures/adapters.h"
#include "core/server/cluster/backups.h"
#include "core/server/procedures/kinds.h"
#include "core/server/queries/view_answers.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;
using Catch::Contains;

using namespace test::ingress_scene;

namespace {

constexpr const char* kUnreachable =
    "2027/01/15 08:00:00 Could not obtain certificates:\n\terror: one or more domains had a problem:\n"
    "[shop.example.com] acme: error: 400 :: urn:ietf:params:acme:error:connection :: 203.0.113.9: Fetching "
    "http://shop.example.com/.well-known/acme-challenge/x: Timeout during connect\n";

}  // namespace

TEST_CASE("an ingress block is checked, and sets the defaults that it needs", "[ingress]") {
  const auto job = site_job("default", {{.host = "Shop.Example.com", .path = "/api/"}, {.tcp_port = 5432}});
  CHECK(validate(job).empty());
  CHECK(warnings(job).empty());
  CHECK(job.groups[0].shutdown_delay == Duration(5s));
  CHECK(ingress::urls_of(job) == Tags{"tcp://<any node>:5432", "https://shop.example.com/api"});
  CHECK(ingress::urls_of(job, {8080, 8443})[1] == "https://shop.example.com:8443/api");
  CHECK_THAT(to_json(site_job("default", {})), !Contains("Ingress"));
  for (const auto& wrong : std::vector<Ingress>{{},
                                                {.host = "https://a.example"},
                                                {.host = "a.example`) || Host(`b"},
                                                {.host = "*.com"},
                                                {.host = "a.example", .path = "/`"},
                                                {.host = "a.example", .strip_path = true},
                                                {.host = "a.example", .tcp_port = 1},
                                                {.tcp_port = 70000}})
    CHECK_THAT(multi_error(validate(site_job("default", {wrong}))), Contains("ingress"));
}

TEST_CASE("the refusal of a host names a cause that is easy to miss", "[ingress]") {
  const auto refusal = [](const Ingress& block) {
    return multi_error(validate(site_job("default", {block})));
  };
  CHECK_THAT(refusal({.host = "bücher.example"}), Contains("Punycode"));
  CHECK_THAT(refusal({.host = "a.example", .redirect = "bücher.example"}), Contains("Punycode"));
  CHECK_THAT(refusal({.host = "a.example b.example"}), Contains("give one name"));
  CHECK_THAT(refusal({.host = "a..example"}), Contains("is empty"));
  CHECK(validate(site_job("default", {{.host = "xn--bcher-kva.example"}})).empty());
  CHECK_THAT(ingress::parse_rule("Host(`bücher.example`)", ingress::Protocol::http).error().detail,
             Contains("Punycode"));
}

TEST_CASE("a rule is known by the hosts that it can match", "[ingress]") {
  const auto rule = [](const char* text) { return ingress::parse_rule(text, ingress::Protocol::http); };
  CHECK(rule("Host(`A.example`, \"b.example.\") && PathPrefix(`/x`)")->text ==
        "(Host(`a.example`) || Host(`b.example`)) && PathPrefix(`/x`)");
  CHECK(rule("PathPrefix(`/x`) && (Host(`a`) || Host(`b`))")->bounded);
  for (const char* open : {"Host(`a`) || Path(`/`)", "!Host(`a`)", "!!Host(`a`)", "HostRegexp(`.*`)",
                           "Host(`a`) && Path(`/`) || Method(`GET`)"})
    CHECK_FALSE(rule(open)->bounded);
  for (const char* wrong : {"", "Host(`a`))", "Host(`a`) ) || ( Path(`/`)", "Host(a)", "Host(`a", "Any(`a`)",
                            "Path(\"`) || Path(`/\")", "Host(`a:80`)", "!!!!!!!!!!!!!!!!!!!!Host(`a`)"})
    CHECK_FALSE(rule(wrong).ok());
}

TEST_CASE("only instances that run and pass their checks get requests", "[ingress]") {
  IngressScene scene;
  const auto job = scene.add(site_job("default", {{.host = "shop.example.com"}, {.tcp_port = 5432}}));
  scene.run(job, 20001);
  scene.run(job, 20002, [](Allocation& alloc) { alloc.client_status = ClientStatus::pending; });
  scene.run(job, 20003, [](Allocation& alloc) { alloc.desired_status = DesiredStatus::stop; });
  scene.run(job, 20004, [](Allocation& alloc) {
    TaskStates states;
    states["server"].checks.push_back({.service = "site", .check = "page", .pending = true, .output = ""});
    alloc.task_states = states;
  });
  CHECK_THAT(scene.config(), Contains(R"("servers":[{"url":"http://192.168.0.100:20001"}])"));
  CHECK_THAT(ingress::tcp_proxy_config(scene.state, ingress::Book::of(scene.state), 5432),
             Contains(R"("servers":[{"address":"192.168.0.100:20001"}])"));
  CHECK(scene.state.job(ingress::job_key("tcp-5432")));
}

TEST_CASE("a plan shows that a guard goes", "[ingress]") {
  const auto guarded = site_job("default", {{.host = "a.test", .allow = {"192.0.2.0/24"}}});
  CHECK_THAT(to_json(model::diff(&guarded, site_job("default", {{.host = "a.test"}}))),
             Contains("192.0.2.0/24"));
}

TEST_CASE("a redirect that leads to no page is warned of", "[ingress]") {
  const auto said = [](const Ingress& target) {
    const auto job = site_job("default", {{.host = "a.test", .redirect = "b.test"}, target});
    return to_json(ingress::check_job(job, IngressScene().state).value());
  };
  CHECK_THAT(said({.host = "b.test"}), !Contains("redirects"));
  CHECK_THAT(said({.host = "b.test", .redirect = "a.test"}), Contains("redirects again"));
  CHECK_THAT(said({.host = "b.test", .https = false}), Contains("https = false"));
}

TEST_CASE("a host belongs to one namespace", "[ingress]") {
  IngressScene scene;
  auto first = site_job("default", {{.host = "shop.example.com"}});
  scene.run(scene.add(first), 20001);
  const auto other = GENERATE(site_job("team", {{.host = "shop.example.com", .path = "/x"}}),
                              site_job("team", {{.host = "*.example.com"}}),
                              site_job("team", {}, {"http.routers.a.rule=Host(`SHOP.example.com.`)"}));
  CHECK_FALSE(ingress::check_job(other, scene.state).ok());  // even before the claim is stored
  scene.run(scene.add(other), 20002);
  CHECK_THAT(scene.config(), Contains("20001") && !Contains("20002"));
  REQUIRE(ingress::problems_of(scene.state, scene.wall).size() == 1);
  first.stop = true;
  scene.add(first);
  CHECK_THAT(scene.config(), !Contains("20001") && Contains("20002"));
}

TEST_CASE("a rule for any host is closed for those of other namespaces", "[ingress]") {
  IngressScene scene;
  scene.add(site_job("default", {{.host = "shop.example.com"}}));
  scene.run(scene.add(site_job("team", {}, {"http.routers.a.rule=Path(`/a`) || Path(`/{{b`)"})), 20002);
  CHECK_THAT(scene.config(),
             Contains(R"x("(Path(`/a`) || Path(`/{\u007bb`)) && !Host(`shop.example.com`)")x"));
}

TEST_CASE("a router stays closed if one of its tags is not accepted", "[ingress]") {
  IngressScene scene;
  Tags tags{"http.routers.a.rule=Host(`a.example`)", "http.routers.a.middlewares=guard@docker",
            "http.middlewares.guard.chain.middlewares=auth",
            "http.middlewares.auth.basicAuth.users=a:b, c:d"};
  const std::string more = GENERATE(
      "", "http.middlewares.auth.basicauth.usersfile=/etc/shadow",
      "http.middlewares.auth.basicauth.removeheader=maybe", "http.middlewares.guard.chain.middlewares=guard",
      "http.routers.a.middlewares=missing", "http.routers.a.service=api@internal",
      "http.routers.a.tls.options=strict@file", "http.routers.a.entrypoints=admin",
      "http.middlewares.auth.forwardauth.address=http://127.0.0.1:4646/v1/jobs",
      "http.services.s.loadbalancer.server.url=http://127.0.0.1:4646");
  if (!more.empty()) tags.push_back(more);
  scene.run(scene.add(site_job("default", {}, tags)), 20001);
  CAPTURE(more);
  const auto config = scene.config();
  CHECK((config.find("\"servers\"") != config.npos) == more.empty());
  if (more.empty()) CHECK_THAT(config, Contains(R"(_auth":{"basicauth":{"users":["a:b","c:d"]}})"));
}

TEST_CASE("a router whose guard is down or unknown keeps its requests from other routers", "[ingress]") {
  IngressScene scene;
  const std::string guard = GENERATE("middlewares=login", "middlewares=misspelt", "middlewares=login@file",
                                     "middleware=login", "tls.options=strict@file", "entrypoints=web,office");
  scene.run(scene.add(site_job("default", {},
                               {"http.routers.all.rule=Host(`a.example`)",
                                "http.routers.admin.rule=Host(`a.example`) && PathPrefix(`/admin`)",
                                "http.routers.admin." + guard,
                                "http.middlewares.login.forwardauth.address=http://auth/login"})),
            20001);
  CHECK_THAT(scene.config(), Contains(R"x(PathPrefix(`/admin`)","service":"_closed")x") &&
                                 Contains(R"("_closed":{"loadbalancer":{"serverstransport":"_usual"}})"));
}

TEST_CASE("a router that guards another service outlasts the instances with its tags", "[ingress]") {
  IngressScene scene;
  scene.add(site_job("default", {},
                     {"http.routers.admin.rule=Host(`a.example`) && PathPrefix(`/admin`)",
                      "http.routers.admin.middlewares=login", "http.routers.admin.service=shop"}));
  CHECK_THAT(scene.config(), Contains(R"x(PathPrefix(`/admin`)","service":"_closed")x"));
}

TEST_CASE("jobs that use the same names in their tags keep their own routes", "[ingress]") {
  IngressScene scene;
  for (const int number : {1, 2}) {
    const auto name = "site" + std::to_string(number);
    auto job = site_job("default", {},
                        {"http.routers.app.rule=Host(`" + name + ".example`)",
                         "http.services.app.loadbalancer.server.port=80"});
    job.id = JobId{name};
    scene.run(scene.add(job), 20000 + number);
  }
  CHECK_THAT(scene.config(), Contains("site1.example") && Contains("site2.example") &&
                                 Contains(R"([{"url":"http://192.168.0.100:20001"}])") &&
                                 Contains(R"([{"url":"http://192.168.0.100:20002"}])"));
}

TEST_CASE("a job cannot point the proxy at a port of the node", "[ingress]") {
  IngressScene scene;
  auto job = site_job("default", {}, {"http.routers.a.rule=Host(`a.example`)"});
  auto& service = job.groups[0].services[0];
  bool served = false;
  SECTION("by a tag") { service.tags.emplace_back("traefik.http.services.s.loadbalancer.server.port=4646"); }
  SECTION("by an address") { service.address = "127.0.0.1"; }
  SECTION("but it may name the port in its container") {
    service.tags.emplace_back("traefik.http.services.s.loadbalancer.server.port=80");
    served = true;
  }
  scene.run(scene.add(job), 20001);
  CHECK_THAT(scene.config(), Contains("a.example"));
  CHECK((scene.config().find(served ? "192.168.0.100:20001" : "\"servers\"") != std::string::npos) == served);
}

TEST_CASE("a certificate is ordered once, and renewed after two thirds of its life", "[ingress]") {
  IngressScene scene;
  scene.ask_for_shop();
  const auto job = ingress::job_key(scene.certificate().order.value().job.text);
  scene.end_order(ingress::Issued{{"shop.example.com"}, "CA", {kIngressNow}, {kIngressNow + 90 * 24h}});
  CHECK_FALSE(scene.state.job(job));
  CHECK(ingress::served_certificates(ingress::Book::of(scene.state)) ==
        ingress::certificate_variable("shop.example.com", false).path);
  scene.wall = kIngressNow + 59 * 24h;
  scene.settle();
  CHECK_FALSE(scene.certificate().order);
  scene.wall = kIngressNow + 60 * 24h;
  scene.settle();
  CHECK(scene.certificate().order);
}

TEST_CASE("a trial cluster drops the order of its backup, and begins none", "[ingress]") {
  IngressScene scene;
  scene.ask_for_shop();
  const auto job = ingress::job_key(scene.certificate().order.value().job.text);
  scene.store(server::cluster_record(kTrialRecord, "{}"));
  scene.wall = kIngressNow + 24h;
  scene.settle();
  CHECK_FALSE(scene.certificate().order);
  CHECK_FALSE(scene.state.job(job));
}

TEST_CASE("a failed order is a problem with its cause, and is repeated within the rate limits", "[ingress]") {
  IngressScene scene;
  scene.ask_for_shop();
  scene.end_order({}, kUnreachable);
  const auto problems = ingress::problems_of(scene.state, scene.wall);
  REQUIRE(problems.size() == 1);
  CHECK(problems[0].problem.detail.starts_with(
      "shop.example.com resolves to 203.0.113.9, which is no node of this cluster"));
  const bool impatient = GENERATE(false, true);
  int failures = 1;
  for (int minute = 0; minute < 59; ++minute) {
    scene.wall = scene.wall + 1min;
    if (impatient)
      (void)scene.submit(server::ChangeCertificate{server::CertificateVerb::retry, "shop.example.com"});
    scene.settle();
    if (scene.certificate().order) ++failures, scene.end_order({}, kUnreachable);
  }
  CHECK(failures == 4);
}

TEST_CASE("the time that a rate limit of the CA names is kept", "[ingress]") {
  IngressScene scene;
  scene.ask_for_shop();
  scene.end_order({},
                  "acme: error: 429 :: POST :: urn:ietf:params:acme:error:rateLimited :: too many "
                  "certificates, retry after 2027-01-17 12:00:00 UTC: see the manual");
  CHECK(scene.certificate().retry_at.at == *parse_rfc3339("2027-01-17T12:00:00Z"));
}

TEST_CASE("no certificate is ordered for a host that an own one covers", "[ingress]") {
  IngressScene scene;
  REQUIRE(scene
              .submit(server::ChangeCertificate{
                  .name = "*.example.com",
                  .files = {.issued =
                                ingress::Issued{{"*.example.com"}, "CA", {kIngressNow}, {kIngressNow + 72h}},
                            .sealed = {"key", "AAAA"}}})
              .ok());
  scene.ask_for_shop();
  CHECK_FALSE(scene.certificate().order);
  CHECK(ingress::problems_of(scene.state, kIngressNow).empty());
  CHECK(ingress::problems_of(scene.state, kIngressNow + 50h).size() == 1);
}

TEST_CASE("a certificate that is not valid yet replaces no working one", "[ingress]") {
  IngressScene scene;
  const auto valid_from = [](WallTime from) {
    return ingress::Issued{{"shop.example.com"}, "CA", {from}, {from + 90 * 24h}};
  };
  SECTION("an own one") {
    const auto add = [&](WallTime from) {
      return scene.submit(server::ChangeCertificate{
          .name = "shop.example.com", .files = {.issued = valid_from(from), .sealed = {"key", "AAAA"}}});
    };
    REQUIRE(add(kIngressNow).ok());
    const auto early = add(kIngressNow + 24h);
    REQUIRE_FALSE(early.ok());
    CHECK_THAT(early.error().detail, Contains("not valid before 2027-01-16T08:00:00"));
    CHECK(ingress::Book::of(scene.state).own.at("shop.example.com").issued == valid_from(kIngressNow));
  }
  SECTION("an ordered one, unless the clocks differ only a little") {
    scene.ask_for_shop();
    scene.end_order(valid_from(kIngressNow));
    scene.wall = kIngressNow + 60 * 24h;
    scene.settle();
    const bool early = GENERATE(false, true);
    const auto next = valid_from(scene.wall + (early ? Duration(24h) : Duration(5s)));
    scene.end_order(next);
    CHECK(scene.certificate().issued == (early ? valid_from(kIngressNow) : next));
    CHECK(scene.certificate().failure.contains("not valid before") == early);
  }
}

TEST_CASE("enabling the ingress again moves the proxies to the pinned Traefik", "[ingress]") {
  IngressScene scene;
  auto earlier = scene.settings;
  earlier.traefik.image = "traefik:v3.7.13";
  scene.add(ingress::proxy_job(earlier));
  const auto image = [&] {
    scene.settle();
    const auto job = scene.state.job(ingress::job_key(ingress::kProxyJob));
    return job->groups[0].tasks[0].config.at("image").text;
  };
  CHECK(image() == to_json(earlier.traefik.image));
  REQUIRE(
      scene.submit(server::ConfigureIngress{.settings = scene.settings, .sealed_account = {"key", "AAAA"}})
          .ok());
  CHECK(image() == to_json(std::string(ingress::kTraefikImage)));
  CHECK(ingress::kTraefikImage != earlier.traefik.image);
}

TEST_CASE("only the jobs of the ingress read its routes and keys", "[ingress]") {
  IngressScene scene;
  const std::string own(kIngressNamespace);
  const server::GetIngressPart routes{"routes"};
  CHECK(server::view_answer(scene.state, server::Query{.request = routes, .ns = own}).ok());
  CHECK_FALSE(server::view_answer(scene.state, server::Query{.request = routes}).ok());
  const auto key = ingress::certificate_variable("a.example", false).path;
  const auto order = ingress::order_id("a.example", "1").text;
  CHECK(Workload{own, ingress::kProxyJob, "", ""}.owns_variable(key));
  CHECK_FALSE(Workload{"default", ingress::kProxyJob, "", ""}.owns_variable(key));
  CHECK_FALSE(Workload{own, order, "", ""}.owns_variable(key));
  CHECK(Workload{own, order, "", ""}.owns_variable(ingress::account_variable().path));
  CHECK_FALSE(Workload{own, ingress::kProxyJob, "", ""}.owns_variable(ingress::account_variable().path));
}

TEST_CASE("a canceled order ends its job, and is repeated after a pause", "[ingress]") {
  IngressScene s;
  s.settings.dns_provider = "exec";
  s.store(ingress::record_of(s.settings));
  s.add(site_job("default", {{.host = "shop.example.com"}}));
  s.settle();
  const auto job = ingress::job_key(s.certificate().order.value().job.text);
  REQUIRE(s.state.job(job));
  const auto cancel = server::cancellation(procedures::all_procedures(s.state).at(0)).value();
  REQUIRE(s.submit(*cancel.get_if<server::ChangeCertificate>()).ok());
  s.settle();
  CHECK_FALSE(s.state.job(job));
  CHECK_FALSE(s.certificate().order);
  s.wall = s.wall + 1min;
  s.settle();
  CHECK(s.certificate().order);
}

TEST_CASE("a failed order tells a closed port from a wrong record", "[ingress]") {
  IngressScene s;
  const auto cause = [&](const std::string& problem, const Tags& reaching_proxy) {
    return ingress::failure_of(s.state, s.settings, "shop.example.com",
                               "urn:ietf:params:acme:error:" + problem, {}, reaching_proxy)
        .cause;
  };
  CHECK_THAT(cause("connection :: 198.51.100.7: Fetching", {"198.51.100.7"}),
             Contains("port 80 of 198.51.100.7 is closed"));
  CHECK_THAT(cause("connection :: 198.51.100.7: Fetching", {}),
             Contains("no node") && Contains("open port 80"));
  CHECK(ingress::address_tried_by_ca(kUnreachable) == "203.0.113.9");
  CHECK_THAT(cause("unauthorized :: 2001:db8::7: Invalid response", {"198.51.100.7"}),
             Contains("AAAA") && !Contains("open port"));
}
