// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/compose/job/translate.h"
#include "core/features/git/jobs.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/check.h"
#include "core/features/git/previews/choice.h"
#include "core/features/git/previews/project.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/requested_routes.h"
#include "core/features/network/model/isolation.h"
#include "core/model/settings/name_space.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/unit/core/features/compose/read/memory_files.h"

using namespace core;

namespace {

const git::PreviewRules kRules{.label = "fix",
                               .domain = "p.example.com",
                               .login = "preview:$apr1$abcdefgh$0123456789012345678901",
                               .memory_mb = 512};

// The job of a branch whose service `web` has these keys.
Result<model::Job> branch_job(const std::string& keys, const std::string& rest,
                              const git::PreviewRules* rules) {
  const test::MemoryFiles files{
      {"/src/compose.yaml", "services:\n  web: {image: app, " + keys + "}\n" + rest}};
  compose::ReadOptions options{.working_directory = "/src", .name = "shop--fix"};
  if (rules != nullptr)
    options.adapt = [&](compose::Project& project) { git::make_preview(project, "shop", *rules); };
  TRY(const auto project, compose::read_project(options, files));
  TRY(auto translation, compose::translate(project, {}));
  git::make_preview(translation.job);
  model::canonicalize(translation.job, "global");
  return std::move(translation.job);
}

std::string preview_refusal(const Result<model::Job>& job) {
  INFO((job.ok() ? "" : job.error().detail));
  REQUIRE(job.ok());
  const auto checked = git::check_preview_job(*job, "shop--fix", kRules);
  return checked.ok() ? "" : checked.error().detail;
}

struct PreviewScene {
  void store(model::Record record) {
    state.apply({model::Change{.index = state.index().next(),
                               .fact = model::RecordChanged{server::stored_record(std::move(record))}}});
  }
  void push(const std::string& branch, Duration ago) { source.heads.push_back({branch, {}, {now + -ago}}); }
  std::vector<std::string> labels() {
    git::choose_previews(source, state, rng, now);
    std::vector<std::string> out;
    for (const auto& one : source.previews)
      if (!one.ending) out.push_back(one.label);
    return out;
  }

  test::MemoryState state;
  git::Source source{.name = "shop",
                     .settings = {.previews = {.domain = "p.example.com", .most = 2}},
                     .production = {.branch = "main", .ns = "default", .project = "shop"}};
  Rng rng{1};
  WallTime now = WallTime{} + 24h * 1000;
};

}  // namespace

TEST_CASE("what a preview may not have is taken from its project, and else refused by the servers", "[git]") {
  const auto [keys, rest] = GENERATE(table<std::string, std::string>(
      {{"privileged: true", ""},
       {"cap_add: [NET_ADMIN]", ""},
       {"pid: host", ""},
       {"ipc: host", ""},
       {"uts: host", ""},
       {"userns_mode: host", ""},
       {"cgroup: host", ""},
       {"runtime: other", ""},
       {"devices: [/dev/sda]", ""},
       {"gpus: all", ""},
       {"network_mode: host", ""},
       {"ports: ['80:80', '81']", ""},
       {"security_opt: ['seccomp=unconfined']", ""},
       {"logging: {driver: syslog}", ""},
       {"volumes: ['/etc:/node:ro']", ""},
       {"volumes: [{type: bind, source: /etc, target: /node}]", ""},
       {"deploy: {mode: global}", ""},
       {"deploy: {replicas: 3}", ""},
       {"x-ingress: shop.example.com", ""},
       {"x-ingress: fix.p.example.com", ""},
       {"x-ingress: {tcp_port: 5432}", ""},
       {"labels: [traefik.enable=true, 'traefik.http.routers.a.rule=Host(`shop.example.com`)']", ""},
       {"volumes: ['data:/data']", "volumes: {data: {name: shop_data}}"},
       {"volumes: ['data:/data']", "volumes: {data: {external: true}}"},
       {"volumes: ['data:/data']", "volumes: {data: {driver_opts: {type: none, o: bind, device: /}}}"},
       {"volumes: ['data:/data']", "volumes: {data: {x-backup: {every: 24h, to: 's3://a/b'}}}"},
       {"volumes: ['data:/data']", "volumes: {data: {x-standby: {every: 1m}}}"}}));
  INFO(keys << " " << rest);
  CHECK(
      preview_refusal(branch_job("mem_limit: 100m, " + keys, rest, nullptr)).find("a preview cannot have") !=
      std::string::npos);
  CHECK(preview_refusal(branch_job(keys, rest, &kRules)).empty());
}

TEST_CASE("a preview's container has a limit of memory, and keeps harmless settings", "[git]") {
  const std::string keys =
      "read_only: true, tmpfs: [/tmp], security_opt: [no-new-privileges], cap_drop: [ALL], "
      "volumes: [{type: tmpfs, target: /x}, /anonymous], healthcheck: {test: [CMD, 'true']}";
  CHECK(preview_refusal(branch_job("mem_limit: 100m, " + keys, "", nullptr)).empty());
  CHECK_FALSE(preview_refusal(branch_job(keys, "", nullptr)).empty());
  const auto job =
      branch_job("deploy: {resources: {limits: {memory: 4g}, reservations: {memory: 2g}}}", "", &kRules);
  CHECK(job->groups[0].tasks[0].config.at("memory_hard_limit").text == "512");
  CHECK(job->groups[0].tasks[0].resources->memory_mb == 64);
}

TEST_CASE("a preview runs only on nodes that isolate it, and has no exempt port", "[git]") {
  auto job = branch_job("", "", &kRules);
  CHECK(model::is_isolated(job.value()));
  CHECK(std::ranges::count(job->constraints, model::node_level_constraint(kLevel7)) == 1);
  job->meta[GENERATE(model::kExemptPortMeta, model::kReachesNodesMeta)] = "6379";
  CHECK_THAT(preview_refusal(job), Catch::Contains("a port of the nodes"));
}

TEST_CASE("of the nodes' ports, the run of a preview reaches only the git host's own port for SSH", "[git]") {
  const auto [url, port] = GENERATE(table<std::string, int>({{"ssh://git@example.com:2222/shop.git", 2222},
                                                             {"ssh://git@example.com:22/shop.git", 0},
                                                             {"ssh://git@example.com:443/shop.git", 0},
                                                             {"ssh://git@example.com/shop.git", 0},
                                                             {"git@example.com:6379", 0},
                                                             {"https://example.com:8443/shop.git", 0}}));
  git::Source source;
  source.settings.url = url;
  const auto job = git::run_job(source, {.label = "fix", .runs = {{}}});
  CHECK_FALSE(model::reaches_nodes(job));
  CHECK(model::exempt_port(job) == port);
  for (const auto& trusted : {git::poll_job(source), git::run_job(source, {.runs = {{}}})})
    CHECK((model::is_isolated(trusted) && model::reaches_nodes(trusted)));
}

TEST_CASE("each domain of production gets one of the preview, the shortest the branch's own", "[git]") {
  const auto job = branch_job(
      "x-ingress: [api.example.com, {host: www.example.com, redirect: example.com}]",
      "  site: {image: app, x-ingress: [example.com, {host: api.example.com, path: /doc}]}\n", &kRules);
  CHECK(preview_refusal(job).empty());
  CHECK(ingress::urls_of(*job) == std::vector<std::string>{"https://fix--2.p.example.com",
                                                           "https://fix--2.p.example.com/doc",
                                                           "https://fix.p.example.com"});
}

TEST_CASE("a public preview has no route whose middleware it has lost", "[git]") {
  auto rules = kRules;
  rules.login.clear();
  const auto job = branch_job(
      "labels: [traefik.enable=true, 'traefik.http.routers.a.rule=Host(`a.example.com`)', "
      "traefik.http.routers.a.middlewares=login]",
      "", &rules);
  CHECK(ingress::urls_of(*job).empty());
}

TEST_CASE("the newest pushes get the previews, which then keep their places", "[git]") {
  PreviewScene scene;
  for (const auto& [branch, ago] : {std::pair{"main", 0h}, {"idle", 200h}, {"old", 3h}, {"a", 2h}, {"b", 1h}})
    scene.push(branch, ago);
  CHECK(scene.labels() == std::vector<std::string>{"b", "a"});
  scene.push("new", 0h);
  CHECK(scene.labels() == std::vector<std::string>{"b", "a"});
  scene.now = scene.now + 166h;
  CHECK(scene.labels() == std::vector<std::string>{"b", "new"});
}

TEST_CASE("a preview never takes over a namespace", "[git]") {
  PreviewScene scene;
  model::Namespace ns;
  ns.name = "shop--live";
  scene.store(model::to_record(ns));
  scene.push("live", 0h);
  CHECK(scene.labels() == std::vector{git::label_of("live", true)});
}

TEST_CASE("a preview waits while its domain has had many certificates in the last week", "[git]") {
  PreviewScene scene;
  scene.store(ingress::record_of(ingress::Settings{}));
  for (int i = 0; i < 25; ++i)
    scene.store(ingress::record_of(ingress::Certificate{.name = std::to_string(i) + ".p.example.com",
                                                        .ordered = {{scene.now + -160h}}}));
  scene.push("fix", 0h);
  CHECK(scene.labels().empty());
  scene.now = scene.now + 9h;
  CHECK(scene.labels() == std::vector<std::string>{"fix"});
}
