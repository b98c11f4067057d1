// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container_end.h"

#include "agent/client/drivers/docker/docker.h"
#include "net/http/server/server.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;
using net::http::Response;

namespace {

// An engine with one container, which has ended with code 7. It removes it when asked, but does not answer.
struct EndedContainer : Rig {
  EndedContainer() {
    const auto bound = engine.listen(support::kLoopback);
    REQUIRE(bound.ok());
    agent::config::DockerSettings settings;
    settings.endpoint = "tcp://" + net::uv::to_string(*bound);
    driver.emplace(t.loop, Docker::docker(), settings, std::vector<std::string>(), kept, dir.path(),
                   core::Logger());
  }
  std::unique_ptr<RunningTask> attach(std::uint64_t run) {
    return driver->attach(spec(run), {R"({"ContainerID":"c1"})"}, tell());
  }
  void answer(const net::http::Request& request, const net::http::Responder& responder) {
    if (removal) return responder.send(Response::text(404, "no such container"));
    if (request.method != net::http::Method::delete_)
      return responder.send(
          Response::json(core::Bytes(R"({"Id":"c1","State":{"Status":"exited","ExitCode":7}})")));
    removal = responder;
    t.stop();
  }

  std::optional<net::http::Responder> removal;
  net::http::Server engine{t.loop, [this](auto request, auto responder) { answer(request, responder); }};
  agent::client::KeptContainers kept{t.loop, dir.path(), core::Logger()};
  std::optional<Docker> driver;
};

}  // namespace

TEST_CASE("how a container ended outlives an agent that is killed while it removes the container",
          "[driver][docker]") {
  EndedContainer rig;
  auto task = rig.attach(3);
  rig.t.run();
  REQUIRE(rig.removal);
  REQUIRE(rig.told.empty());
  task.reset();

  task = rig.attach(3);
  const auto exited = rig.await<cc::TaskExited>();
  CHECK(exited.result.exit_code == 7);
  CHECK_FALSE(exited.result.interrupted);

  task = rig.attach(4);  // the record says nothing of a later run
  CHECK(rig.await<cc::TaskLost>().run == 4);
}

TEST_CASE("the kernel's log tells which container was killed for memory", "[driver][docker]") {
  const auto reports_oom_kill = [](std::string_view text, std::string_view container) {
    return !agent::client::docker::last_oom_kill(text, container).empty();
  };
  const std::string log =
      "<6>[11.5] oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=aa11,mems_allowed=0,"
      "oom_memcg=/docker/aa11,task_memcg=/docker/aa11,task=cc33,pid=7,uid=0\n"
      "<6>[12.0] Memory cgroup stats for /docker/dd44:\n"
      "<6>[12.5] oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=/,mems_allowed=0,global_oom,"
      "task_memcg=/system.slice/docker-bb22.scope,task=dd,pid=8,uid=0\n";
  CHECK(reports_oom_kill(log, "aa11"));
  CHECK(reports_oom_kill(log, "bb22"));
  CHECK_FALSE(reports_oom_kill(log, "cc33"));  // a job chooses the name of its process
  CHECK_FALSE(reports_oom_kill(log, "dd44"));
  CHECK_FALSE(reports_oom_kill(log, ""));
  CHECK_FALSE(reports_oom_kill("", "aa11"));
}
