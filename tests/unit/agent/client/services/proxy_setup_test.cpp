// SPDX-License-Identifier: MPL-2.0
// The program `consul` is played by scripts that say what it would.
#include "agent/client/services/proxy_setup.h"

#include <catch2/catch.hpp>

#include <sys/stat.h>

#include "agent/client/posix.h"
#include "agent/discovery/consul_options.h"
#include "core/model/job/connect/connect.h"
#include "net/http/server/server.h"
#include "tests/support/builders.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using namespace agent::client;
using test::TempDir;
using namespace std::chrono_literals;

namespace {

struct Proxy {
  support::TestLoop t;
  TempDir dir;
  core::model::Node node;
  std::optional<SetupFailure> failure;
  std::string image, told;
  services::ProxySetupOptions options;

  Proxy() {
    node.attributes = core::model::StringMap(std::map<std::string, std::string>{{"consul.envoy", "1.29.4"}});
    options.environment = {"PATH=/usr/bin:/bin"};
    options.address = "127.0.0.1:8500";
    options.between = 10ms;
  }

  void consul(const std::string& script) {
    options.program = dir / "consul";
    REQUIRE(posix::replace_file(dir.path(), "consul", "#!/bin/sh\n" + script, false).ok());
    REQUIRE(::chmod(options.program.c_str(), 0755) == 0);
  }

  // Until the step is over.
  void set_up() {
    auto job = test::JobBuilder("shop").group("web").task("main").build();
    job.groups[0].networks.emplace_back().mode = "bridge";
    auto& service = job.groups[0].services.emplace_back();
    service.name = "page";
    service.port_label = "80";
    service.connect = {R"({"SidecarService":{}})"};
    canonicalize(job, "europe");
    const auto shared = std::make_shared<const core::model::Job>(std::move(job));
    const auto alloc = std::make_shared<const core::model::Allocation>(
        test::AllocBuilder(shared, test::NodeBuilder(1).share()).id("a1").build());
    const auto& task = shared->groups[0].tasks.back();
    core::client::TaskEnv env({.alloc = *alloc,
                               .task = task,
                               .node = node,
                               .region = "europe",
                               .alloc_dir = "/alloc",
                               .task_dir = "/local",
                               .secrets_dir = "/secrets"});
    TaskSpec spec{.id = {alloc->id, task.name},
                  .run = 1,
                  .alloc = alloc,
                  .task = &task,
                  .resources = {},
                  .env = std::move(env),
                  .dirs = {}};
    spec.dirs.task = dir / "task";
    spec.dirs.secrets = dir.path();
    const auto make = services::set_up_proxies(t.loop, options);
    const auto step =
        make(spec, {.tell = [this](const std::string&, const std::string& text) { told += text; },
                    .done =
                        [&](std::optional<SetupFailure> over) {
                          failure = std::move(over);
                          t.stop();
                        }});
    REQUIRE(step);
    t.run();
    image = spec.env.replace(
        "${meta.connect.sidecar_image} ${meta.connect.log_level} ${meta.connect.proxy_concurrency}");
  }
  std::string file(const std::string& name) const {
    const auto text = posix::read_file(dir / name);
    return text.ok() ? *text : "(" + text.error().detail + ")";
  }
};

}  // namespace

TEST_CASE("a proxy gets the configuration that consul makes for it, and the Envoy that Consul speaks to",
          "[services][mesh]") {
  Proxy proxy;
  proxy.consul("echo warned >&2\necho \"$CONSUL_HTTP_TOKEN $*\"\n");
  proxy.set_up();
  REQUIRE_FALSE(proxy.failure);
  CHECK(proxy.file("envoy_bootstrap.json") ==
        " connect envoy -bootstrap -proxy-id _nomad-task-a1-group-web-page-80-sidecar-proxy -grpc-addr "
        "unix:///alloc/tmp/consul_grpc.sock "
        "-http-addr 127.0.0.1:8500 -admin-bind 127.0.0.2:19001 -address 127.0.0.1:19101\n");
  CHECK(proxy.image == "docker.io/envoyproxy/envoy:v1.29.4 info 1");
}

TEST_CASE("consul is asked until it knows the service", "[services][mesh]") {
  Proxy proxy;
  proxy.consul(
      "cd ${0%/*}\nif [ -e asked ]; then echo '{}'; else touch asked; echo No proxy registered >&2; exit 1; "
      "fi\n");
  proxy.set_up();
  CHECK_FALSE(proxy.failure);
  CHECK(proxy.file("envoy_bootstrap.json") == "{}\n");
}

TEST_CASE("a proxy without a configuration does not start, and says why", "[services][mesh]") {
  Proxy proxy;
  SECTION("consul never has one") {
    proxy.options.timeout = 50ms;
    proxy.consul("echo first >&2\necho No proxy registered >&2\nexit 1\n");
    proxy.set_up();
    REQUIRE(proxy.failure);
    CHECK(proxy.failure->recoverable);
    CHECK(proxy.failure->error.detail ==
          "Consul has no configuration for the service's proxy: No proxy registered");
  }
  SECTION("there is no consul") {
    proxy.options.program = proxy.dir / "consul";
    proxy.set_up();
    REQUIRE(proxy.failure);
    CHECK_FALSE(proxy.failure->recoverable);
    CHECK(proxy.failure->error.detail.ends_with("is not installed on this node"));
  }
  SECTION("no version of Envoy is given") {
    proxy.node.attributes = {};
    proxy.consul("echo '{}'\n");
    proxy.set_up();
    REQUIRE(proxy.failure);
    CHECK(proxy.failure->error.detail.starts_with("Consul does not report a supported Envoy version"));
  }
}

TEST_CASE("the operator's choice of an image comes first", "[services][mesh]") {
  Proxy proxy;
  proxy.node.meta = core::model::StringMap(std::map<std::string, std::string>{
      {"connect.sidecar_image", "mine:${NOMAD_envoy_version}"}, {"connect.log_level", "debug"}});
  proxy.consul("echo '{}'\n");
  proxy.set_up();
  CHECK(proxy.image == "mine:1.29.4 debug 1");
}

TEST_CASE("a proxy has a token of its service until its allocation ends, and never the agent's",
          "[services][mesh]") {
  Proxy proxy;
  proxy.consul("echo \"$CONSUL_HTTP_TOKEN\"\n");
  const int status = GENERATE(200, 401, 403);
  std::vector<net::http::Request> asked;
  net::http::Server server(proxy.t.loop, [&](net::http::Request request, net::http::Responder responder) {
    responder.send(net::http::Response::text(status, R"({"AccessorID":"a-1","SecretID":"of-the-service"})"));
    if (request.method == net::http::Method::delete_) proxy.t.stop();
    asked.push_back(std::move(request));
  });
  agent::config::Consul consul;
  consul.address = net::uv::to_string(*server.listen(support::kLoopback));
  consul.token.text = "of-the-agent";
  consul.timeout = 20s;
  proxy.options.environment = services::proxy_setup_options(consul).environment;
  std::optional<services::ConsulTokens> tokens;
  const auto restart = [&] {
    proxy.options.tokens =
        &tokens.emplace(proxy.t.loop,
                        services::ConsulTokens::Options{
                            *agent::discovery::consul_options(consul), proxy.dir / "tokens", "", "",
                            [](const auto&, auto done) {
                              done(core::server::SignedIdentities{{{"", "identity not found", {}}}});
                            }},
                        core::Logger());
  };
  restart();
  proxy.set_up();
  REQUIRE_FALSE(proxy.failure);
  CHECK(proxy.file("envoy_bootstrap.json") == (status == 200 ? "of-the-service\n" : "\n"));
  CHECK(proxy.told.starts_with("The proxy has no token") == (status == 403));
  REQUIRE(asked.size() == 1);
  CHECK_THAT(asked[0].body, Catch::Contains(R"("ServiceIdentities":[{"ServiceName":"page"}])"));
  if (status != 200) return;
  restart();
  tokens->sweep([](const core::AllocId&) { return true; });
  proxy.set_up();
  CHECK(asked.size() == 1);
  tokens->sweep([](const core::AllocId&) { return false; });
  proxy.t.run();
  CHECK(asked.back().path == "/v1/acl/token/a-1");
}
