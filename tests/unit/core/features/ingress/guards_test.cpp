// SPDX-License-Identifier: MPL-2.0
// No failure of any part admits a request that the whole configuration refuses (I30).
#include "core/base/text/ascii.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace test::ingress_scene;

namespace {

// A visitor without a password, from an address that no guard allows.
struct Stranger {
  std::string path, entry;
  bool offloaded = false;  // a trusted proxy says that it came over HTTPS

  static bool skip(std::string_view& rule, std::string_view word) {
    if (!rule.starts_with(word)) return false;
    rule.remove_prefix(word.size());
    return true;
  }
  bool matches_term(std::string_view& rule) const {
    if (skip(rule, "!")) return !matches_term(rule);
    if (skip(rule, "(")) {
      const bool inner = matches(rule);
      return skip(rule, ")") && inner;
    }
    const auto call = rule.substr(0, rule.find("`)") + 2);
    rule.remove_prefix(call.size());
    const auto value = ascii::split(call, '`').at(1);
    if (call.starts_with("Path"))
      return call.starts_with("PathPrefix") ? path.starts_with(value) : path == value;
    return call.starts_with("Host") ? value == "shop" : offloaded;
  }
  bool matches(std::string_view& rule) const {
    bool all = matches_term(rule);
    while (skip(rule, " && ")) all &= matches_term(rule);
    return skip(rule, " || ") ? matches(rule) || all : all;
  }
};

struct WrittenRouter {
  std::string rule, priority, service;
  std::vector<std::string> entrypoints, middlewares;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("rule", &WrittenRouter::rule);
    visit("priority", &WrittenRouter::priority);
    visit("service", &WrittenRouter::service);
    visit("entrypoints", &WrittenRouter::entrypoints);
    visit("middlewares", &WrittenRouter::middlewares);
  }
  bool is_guarded() const {
    return std::ranges::any_of(middlewares, [](const auto& name) {
      return name.starts_with("allow") || name.find("guard") != name.npos;
    });
  }
};
struct WrittenSection {
  std::map<std::string, WrittenRouter> routers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("routers", &WrittenSection::routers);
  }
};

enum class Reception { none, refused, admitted };

// Of routers with the same priority, Traefik may take any. `rejects`: it drops those with guards.
Reception reception_of(const WrittenSection& http, const Stranger& visitor, bool rejects) {
  std::pair best{0L, Reception::none};
  for (const auto& [name, router] : http.routers)
    if (std::string_view rule = router.rule; router.entrypoints.at(0) == visitor.entry &&
                                             !(rejects && router.is_guarded()) && visitor.matches(rule))
      best = std::max(best, {std::stol(router.priority), router.is_guarded() || router.service == "_closed"
                                                             ? Reception::refused
                                                             : Reception::admitted});
  return best.second;
}

Job random_site(Rng& rng, bool misspelt) {
  const std::string path = std::array{"", "/a", "/a/b", "/c"}[rng.below(4)];
  const bool secure = rng.chance(500);
  const auto kind = rng.below(6);
  if (kind < 2)
    return site_job("default",
                    {{.host = "shop", .path = path, .https = secure, .allow = Tags(kind, "192.0.2.1")}});
  const auto router = "http.routers.r" + std::to_string(rng.next()) + ".";
  Tags tags{router + "rule=Host(`shop`)" + (path.empty() ? "" : " && PathPrefix(`" + path + "`)"),
            "http.middlewares.guard3.ipallowlist.sourcerange=192.0.2.1",
            "http.middlewares.guard4.forwardauth.address=http://login/"};
  if (secure) tags.push_back(router + "tls=true");
  if (kind > 2)
    tags.push_back(router + (misspelt ? "middlewares=gaurd" : "middlewares=guard") + std::to_string(kind));
  return site_job("default", {}, tags);
}

// The sites of a seed and a login service. `failures` is a mask of the parts that fail.
WrittenSection routers_of(std::uint64_t seed, std::uint64_t failures) {
  const auto fails = [&] { return (failures >>= 1) % 2 == 1; };
  IngressScene s;
  s.settings.proxy = {.trusted = {"198.51.100.1"}};
  s.store(ingress::record_of(s.settings));
  Rng rng(seed);
  std::vector jobs{site_job("default", {}, {"http.middlewares.guard5.ipallowlist.sourcerange=192.0.2.1"})};
  jobs[0].groups[0].services[0].name = "login";
  while (jobs.size() < 4) jobs.push_back(random_site(rng, fails()));
  for (auto& job : jobs) {
    job.id.text += std::to_string(&job - jobs.data());
    const auto stored = s.add(job);
    if (!fails())
      s.run(stored, 20000, [&](Allocation& alloc) {
        if (fails()) alloc.client_status = ClientStatus::pending;
      });
  }
  return from_json<std::map<std::string, WrittenSection>>(s.config()).value().at("http");
}

}  // namespace

TEST_CASE("no failure admits a request that the whole configuration refuses", "[ingress]") {
  int refused = 0, admitted = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const auto whole = routers_of(seed, 0), broken = routers_of(seed, Rng(~seed).next());
    for (const char* path : {"/", "/a", "/ab", "/a/b/c", "/c"})
      for (const auto& visitor : {Stranger{path, "web"}, {path, "websecure"}, {path, "web", true}}) {
        admitted += reception_of(whole, visitor, false) == Reception::admitted ? 1 : 0;
        if (reception_of(whole, visitor, false) != Reception::refused) continue;
        ++refused;
        CAPTURE(seed, path, visitor.entry, visitor.offloaded);
        for (const bool rejects : {false, true})
          REQUIRE(reception_of(broken, visitor, rejects) == Reception::refused);
      }
  }
  CHECK(std::min(refused, admitted) > 200);
}

TEST_CASE("a guard whose rule Traefik would reject closes its host", "[ingress]") {
  const std::string matcher =
      GENERATE("PathPrefix(`admin`)", "PathRegexp(`^/(?!public)`)", "ClientIP(`office`)", "Header(`X`)");
  IngressScene s;
  s.run(s.add(site_job("default", {{.host = "shop"}},
                       {"http.routers.r.rule=Host(`shop`) && " + matcher, "http.routers.r.middlewares=guard",
                        "http.middlewares.guard.ipallowlist.sourcerange=192.0.2.1"})),
        20000);
  CHECK_THAT(s.config(), !Catch::Contains(matcher));
  const auto sections = from_json<std::map<std::string, WrittenSection>>(s.config()).value();
  CHECK(reception_of(sections.at("http"), {"/admin", "websecure"}, false) == Reception::refused);
}

TEST_CASE("a guard that is faulty, or that an earlier release has dropped, is refused", "[ingress]") {
  IngressScene s;
  auto job = site_job("default", {{.host = "shop", .basic_auth = {"anna:$2y$" + std::string(56, 'a')}}});
  auto& block = job.groups[0].services[0].ingress[0];
  REQUIRE(s.submit(server::RegisterJob{job, false, {}}).ok());
  SECTION("dropped") { block.basic_auth.clear(); }
  SECTION("a password in clear") { block.basic_auth = {"anna:sesame"}; }
  SECTION("a character that YAML forbids") { block.basic_auth[0][1] = '\x7f'; }
  SECTION("no range") { block.allow = {"192.0.2.0/33"}; }
  CHECK_THAT(s.submit(server::RegisterJob{job, false, {}}).error().detail, Catch::Contains("ingress"));
}
