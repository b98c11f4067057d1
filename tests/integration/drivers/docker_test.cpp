// SPDX-License-Identifier: MPL-2.0
// Tasks in containers, with a real Docker engine and without one.
#include <catch2/catch.hpp>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <utility>
#include <vector>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/network.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

// A job with one container; `config` and `more` are HCL for the driver's block and for the task.
std::string container_job(const std::string& id, const std::string& config, const std::string& more = "",
                          const std::string& type = "service") {
  return "job \"" + id + "\" {\n  type = \"" + type +
         "\"\n  group \"g\" {\n    network {\n      port \"http\" { to = 8080 }\n    }\n" +
         "    restart {\n      attempts = 1\n      delay = \"1s\"\n      mode = \"fail\"\n    }\n    "
         "reschedule {\n    "
         "  attempts = 0\n      unlimited = false\n    }\n" +
         "    task \"t\" {\n      driver = \"docker\"\n      config {\n" + config +
         "\n      }\n      resources {\n        cpu = 50\n        memory = 32\n      }\n" + more +
         "\n    }\n  }\n}\n";
}

std::string shell(const std::string& script) {
  return "image = \"busy:1\"\ncommand = \"sh\"\nargs = [\"-c\", \"" + script + "\"]";
}

void submit(const Agent& agent, const std::string& job) {
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, job);
  INFO(ran.err << ran.out);
  REQUIRE(ran.code == 0);
}

std::string story(const Agent& agent, const std::string& job) {
  return agent.cli({"alloc", "status", newest_alloc(agent, job)}).out;
}

std::string logs(const Agent& agent, const std::string& job) {
  return agent.cli({"alloc", "logs", newest_alloc(agent, job)}).out;
}

bool driver_is_healthy(const Agent& agent, const char* driver = "docker") {
  const auto nodes = core::json::parse(agent.get("/v1/nodes").body);
  const auto node = core::json::parse(
      agent.get("/v1/node/" + std::string(nodes->root().element(0).find("ID").value.string())).body);
  return node->root().find("Drivers").value.find(driver).value.find("Healthy").value.boolean();
}

// The tests share the engine; each has its own agents.
ContainerEngine& engine() { return shared_engine(); }

struct Node {
  Directory data;
  Agent agent;
  explicit Node(const BackEnd& on, const std::string& more = "volumes { enabled = false }")
      : agent({.arguments = {"-dev"}, .config = on.config(more), .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
};

}  // namespace

TEST_CASE("a container serves on its port, sees its directories and is gone with its job",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  submit(
      node.agent,
      container_job(
          "web", shell("echo from $NOMAD_TASK_DIR >/local/word; exec httpd -f -p $NOMAD_PORT_http -h /www") +
                     "\nports = [\"http\"]"));
  REQUIRE(await([&] { return client_status(node.agent, "web") == "running"; }));
  const auto status = story(node.agent, "web");
  const auto url = "http://" + status.substr(status.find("127.0.0.1:"), 15);
  CHECK(await([&] { return engine().within({"curl", "-s", url}).out == "hello\n"; }));
  CHECK(node.agent.cli({"alloc", "fs", newest_alloc(node.agent, "web"), "t/local/word"}).out ==
        "from /local\n");
  CHECK(on.containers(node.agent, node.data) == 1);
  CHECK((status.find("Runs without a container engine") != std::string::npos) == on.builtin());
  CHECK(node.agent.cli({"job", "stop", "-detach", "web"}).code == 0);
  CHECK(await([&] { return client_status(node.agent, "web") == "complete"; }));
  CHECK(on.containers(node.agent, node.data) == 0);
}

TEST_CASE("what a container prints and how it ends is told", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  submit(node.agent, container_job("once", shell("echo out; echo err >&2; exit 3"), "", "batch"));
  REQUIRE(await([&] { return client_status(node.agent, "once") == "failed"; }));
  CHECK(logs(node.agent, "once") == "out\nout\n");  // the task ran twice
  CHECK(node.agent.cli({"alloc", "logs", "-stderr", newest_alloc(node.agent, "once")}).out == "err\nerr\n");
  CHECK(story(node.agent, "once").find("Exit Code: 3") != std::string::npos);
}

TEST_CASE("the output of a container is discarded if its logs are disabled", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  DevNode node("", on.config());
  const auto script = "echo out; echo err >&2";
  run_job(node.agent, group_job("two", "batch",
                                shell_task("kept", "docker", script) +
                                    shell_task("quiet", "docker", script, "logs { disabled = true }")));
  REQUIRE(reaches(node.agent, "two", "complete"));
  const auto files = node.dir(newest_alloc(node.agent, "two")) + "/alloc/logs/";
  CHECK(text_of_file(files + "kept.stdout.0") == "out\n");
  CHECK(text_of_file(files + "quiet.stdout.0") == "");
  CHECK(text_of_file(files + "quiet.stderr.0") == "");
}

TEST_CASE("the container of the README's tour serves its page", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  on.name_image("busybox:1.36");
  DevNode node("", on.config());
  run_job(node.agent, text_of_file("tests/demo/container.nomad"));
  REQUIRE(reaches(node.agent, "container", "running"));
  CHECK(await([&] {
    return engine().within({"curl", "-s", "http://127.0.0.1:8080"}).out == "hello from container.site[0]\n";
  }));
  CHECK(node.agent.cli({"alloc", "exec", "-job", "container", "ls", "/local"}).out == "index.html\n");
}

TEST_CASE("a container outlives its agent, and not a line of its output is lost or told twice",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  submit(node.agent,
         container_job(
             "count",
             shell("i=0; while [ $i -lt 60 ]; do i=$((i+1)); echo $i; sleep 0.1; done; exec sleep 1000")));
  REQUIRE(await([&] { return logs(node.agent, "count").find("5\n") != std::string::npos; }));
  node.agent.signal(SIGKILL);
  node.agent.wait();
  node.agent.start();
  REQUIRE(ready(node.agent));
  std::string all;
  for (int i = 1; i <= 60; ++i) all += std::to_string(i) + "\n";
  CHECK(await([&] { return logs(node.agent, "count") == all; }));
  CHECK(on.containers(node.agent, node.data) == 1);
  CHECK_THAT(story(node.agent, "count"), Catch::Contains("Total Restarts = 0"));
  CHECK(client_status(node.agent, "count") == "running");
}

TEST_CASE("an image comes from a registry once for all who want it", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  engine().start_registry(5101, false);
  engine().docker({"tag", "busy:1", "127.0.0.1:5101/team/busy:7"});
  engine().docker({"push", "127.0.0.1:5101/team/busy:7"});
  engine().docker({"rmi", "127.0.0.1:5101/team/busy:7"});
  Node node(on);
  const auto config = "image = \"127.0.0.1:5101/team/busy:7\"\ncommand = \"true\"";
  submit(node.agent, container_job("one", config, "", "batch"));
  submit(node.agent, container_job("two", config, "", "batch"));
  CHECK(await([&] {
    return client_status(node.agent, "one") == "complete" && client_status(node.agent, "two") == "complete";
  }));
  CHECK(story(node.agent, "one").find("Downloading image 127.0.0.1:5101/team/busy:7") != std::string::npos);
}

TEST_CASE("why an image cannot be had is told, and a wrong login is not tried again",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  engine().start_registry(5102, true);
  engine().within(
      {"sh", "-c",
       "DOCKER_CONFIG=$(mktemp -d); export DOCKER_CONFIG; d='/usr/bin/docker -H " + engine().endpoint() +
           "'; $d login -u crane -p stork 127.0.0.1:5102; $d tag busy:1 127.0.0.1:5102/busy:1; $d push "
           "127.0.0.1:5102/busy:1; "
           "$d rmi 127.0.0.1:5102/busy:1; rm -r $DOCKER_CONFIG"});
  Node node(on);
  const auto login = [](const std::string& password) {
    return "auth {\n username = \"crane\"\n password = \"" + password + "\"\n}\n";
  };
  const std::string image = "command = \"true\"\nimage = \"127.0.0.1:5102/busy:1\"\n";
  submit(node.agent, container_job("stranger", image, "", "batch"));
  submit(node.agent, container_job("wrong", image + login("heron"), "", "batch"));
  submit(node.agent,
         container_job("nothing", login("stork") + "image = \"127.0.0.1:5102/nothing:1\"", "", "batch"));
  for (const auto* job : {"stranger", "wrong"}) {
    CAPTURE(job, story(node.agent, job));
    CHECK(await([&] { return client_status(node.agent, job) == "failed"; }));
    CHECK(story(node.agent, job).find("Failed to pull 127.0.0.1:5102/") != std::string::npos);
    CHECK(story(node.agent, job).find("Total Restarts = 0") != std::string::npos);
    CHECK(story(node.agent, job).find("unrecoverable") != std::string::npos);
  }
  // It may not be published yet.
  CHECK(await([&] { return story(node.agent, "nothing").find("Restarting") != std::string::npos; }));
  CHECK(story(node.agent, "nothing").find("Failed to pull 127.0.0.1:5102/") != std::string::npos);
  CHECK(story(node.agent, "nothing").find("unrecoverable") == std::string::npos);
  submit(node.agent, container_job("right", image + login("stork"), "", "batch"));
  CHECK(await([&] { return client_status(node.agent, "right") == "complete"; }));
}

TEST_CASE("a login may come from the node's config.json, or from a helper that it names",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  engine().start_registry(5103, true);
  engine().within({"sh", "-c",
                   "DOCKER_CONFIG=$(mktemp -d); export DOCKER_CONFIG; d='/usr/bin/docker -H " +
                       engine().endpoint() +
                       "'; $d login -u crane -p stork 127.0.0.1:5103; for n in a b; do $d tag busy:1 "
                       "127.0.0.1:5103/$n:1; $d push 127.0.0.1:5103/$n:1; "
                       "$d rmi 127.0.0.1:5103/$n:1; done; rm -r $DOCKER_CONFIG"});
  Directory files;
  const auto helper = files.file("docker-credential-keeper",
                                 "#!/bin/sh\necho '{\"Username\": \"crane\", \"Secret\": \"stork\"}'\n");
  std::filesystem::permissions(helper, std::filesystem::perms::owner_all);
  const auto pulls = [&](const std::string& image, const std::string& stored) {
    const std::string path = std::getenv("PATH");
    ::setenv("PATH", (files.path() + ":" + path).c_str(), 1);
    Node node(on, "auth { config = \"" + files.file("config.json", stored) + "\" }");
    ::setenv("PATH", path.c_str(), 1);
    submit(node.agent,
           container_job("j", "image = \"127.0.0.1:5103/" + image + "\"\ncommand = \"true\"", "", "batch"));
    return reaches(node.agent, "j", "complete");
  };
  CHECK(pulls("a:1", R"({"auths": {"127.0.0.1:5103": {"auth": "Y3JhbmU6c3Rvcms="}}})"));
  CHECK(pulls("b:1", R"({"credHelpers": {"127.0.0.1:5103": "keeper"}})"));
}

TEST_CASE("a pull fails without the node's login unless it may, and when it takes too long",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  engine().start_registry(5105, false);
  for (const std::string image : {"127.0.0.1:5105/open:1", "127.0.0.1:5105/slow:1"}) {
    engine().docker({"tag", "busy:1", image});
    REQUIRE_THAT(engine().docker({"push", image}), Catch::Contains("digest: "));
    engine().docker({"rmi", image});
  }
  Node node(on, "auth { helper = \"absent\" }");
  const auto ends = [&](const std::string& job, const std::string& config, const std::string& status) {
    submit(node.agent, container_job(job, "command = \"true\"\n" + config, "", "batch"));
    CHECK(reaches(node.agent, job, status));
    return node.agent.get("/v1/allocation/" + newest_alloc(node.agent, job)).body;
  };
  const std::string open = "image = \"127.0.0.1:5105/open:1\"\n", soft = "auth_soft_fail = true\n";
  CHECK_THAT(ends("strict", open, "failed"), Catch::Contains("no login for registry 127.0.0.1:5105"));
  ends("soft", open + soft, "complete");
  CHECK_THAT(ends("hasty",
                  soft + "image = \"127.0.0.1:5105/slow:1\"\nforce_pull = true\nimage_pull_timeout = \"1us\"",
                  "failed"),
             Catch::Contains("the pull took longer than image_pull_timeout"));
}

TEST_CASE("allow_privileged lets a container share the node's processes", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on, "allow_privileged = true");
  submit(node.agent, container_job("host", shell("test $$ != 1") + "\npid_mode = \"host\"", "", "batch"));
  CHECK(reaches(node.agent, "host", "complete"));
}

TEST_CASE("what the operator does not allow is refused by name", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  const std::string image = "image = \"busy:1\"\ncommand = \"true\"\n";
  std::vector<std::pair<std::string, std::string>> refused = {
      {"privileged = true", "privileged mode is disabled"},
      {"cap_add = [\"sys_admin\"]", "does not allow the following capabilities: SYS_ADMIN"},
      {"volumes = [\"/etc:/x\"]", "volumes are not enabled; cannot mount host path: /etc"},
      {"volumes = [\"../../../x:/x\"]", "volumes are not enabled; cannot mount host path: ../../../x"},
      {"mount {\n type = \"volume\"\n source = \"v\"\n target = \"/x\"\n}",
       "volumes are not enabled; cannot mount volume"},
      {"pid_mode = \"host\"", "pid_mode = \"host\" is not allowed"}};
  if (on.builtin())
    CHECK_THAT(
        node.agent
            .cli({"job", "run", "-"}, container_job("other", image + "runtime = \"other\"", "", "batch"))
            .out,
        Catch::Contains("runtime \"other\" needs a container engine"));
  else
    refused.emplace_back("runtime = \"other\"", "requested runtime \"other\" is not allowed");
  for (std::size_t i = 0; i < refused.size(); ++i)
    submit(node.agent, container_job("no" + std::to_string(i), image + refused[i].first, "", "batch"));
  for (std::size_t i = 0; i < refused.size(); ++i) {
    const auto job = "no" + std::to_string(i);
    CHECK(await([&] { return client_status(node.agent, job) == "failed"; }));
    CAPTURE(refused[i].first, story(node.agent, job));
    CHECK(story(node.agent, job).find(refused[i].second) != std::string::npos);
  }
}

TEST_CASE("a link that a task made does not lead its next container out of the allocation",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  submit(node.agent, container_job("link",
                                   shell("rmdir /alloc/out; ln -s /etc /alloc/out; exit 1") +
                                       "\nvolumes = [\"../alloc/out:/x\"]",
                                   "", "batch"));
  REQUIRE(await([&] { return client_status(node.agent, "link") == "failed"; }));
  CHECK(story(node.agent, "link").find("cannot mount host path: ../alloc/out") != std::string::npos);
}

TEST_CASE("a port that somebody else has is named, and tried again", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  const auto other = engine().docker({"run", "-d", "-p", "127.0.0.1:28080:1", "busy:1", "sleep", "1000"});
  auto job =
      container_job("taken", "image = \"busy:1\"\ncommand = \"true\"\nports = [\"http\"]", "", "batch");
  job.replace(job.find("to = 8080"), 9, "static = 28080");
  submit(node.agent, job);
  REQUIRE(await([&] { return client_status(node.agent, "taken") == "failed"; }));
  CHECK(story(node.agent, "taken").find("port 127.0.0.1:28080 is taken on this node") != std::string::npos);
  CHECK(story(node.agent, "taken").find("Total Restarts = 1") != std::string::npos);
  engine().docker({"rm", "-f", other});
}

TEST_CASE("an engine that goes away takes the node's health with it, and finds its tasks again",
          "[integration][docker]") {
  const BackEnd on(false);
  if (skipped(on.missing())) return;
  Node node(on);
  const auto healthy = [&] { return driver_is_healthy(node.agent); };
  submit(node.agent, container_job("stays", shell("echo began; exec sleep 1000")));
  REQUIRE(await([&] { return logs(node.agent, "stays") == "began\n"; }));
  CHECK(healthy());
  engine().stop();
  CHECK(await([&] { return !healthy(); }, 40s));
  CHECK(client_status(node.agent, "stays") == "running");
  engine().start();
  CHECK(await(healthy, 60s));
  CHECK(story(node.agent, "stays").find("Total Restarts = 1") != std::string::npos);
  CHECK(await([&] { return logs(node.agent, "stays") == "began\nbegan\n"; }, 60s));
  CHECK(engine().running() == "t-" + newest_alloc(node.agent, "stays"));
}

TEST_CASE("a task runs exactly once after its engine was killed and started again", "[integration][docker]") {
  if (skipped(engine().missing())) return;
  DevNode node("", engine().config());
  const auto marker = "crash-" + std::to_string(node.agent.ports().http);
  run_job(node.agent,
          group_job(
              "stays", "service",
              shell_task("t", "docker", "trap 'exit 143' TERM; echo began; sleep 1000 & wait # " + marker)));
  REQUIRE(await([&] { return logs(node.agent, "stays") == "began\n"; }));
  const auto alloc = newest_alloc(node.agent, "stays");
  const auto before = task_pid(marker);
  engine().crash();
  CHECK(task_pid(marker) == before);
  engine().start();  // it stops the containers that it finds
  REQUIRE(engine().missing() == "");
  const bool again = await([&] { return logs(node.agent, "stays") == "began\nbegan\n"; }, 60s);
  INFO(story(node.agent, "stays"));
  CHECK(again);
  CHECK(reaches(node.agent, "stays", "running"));  // although its policy allows no restart
  CHECK(newest_alloc(node.agent, "stays") == alloc);
  CHECK(engine().docker({"ps", "-a", "--format", "{{.Names}}", "--filter", "name=" + alloc}) == "t-" + alloc);
  CHECK(run({"pgrep", "-c", "-f", "^/bin/sh -c .*" + marker}).out == "1\n");
}

TEST_CASE("a container that needs more memory than it has is told to have been killed for it",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Node node(on);
  submit(node.agent,
         container_job("greedy", shell("dd if=/dev/zero of=/dev/null bs=200M count=1"), "", "batch"));
  REQUIRE(await([&] { return client_status(node.agent, "greedy") == "failed"; }));
  CHECK(story(node.agent, "greedy").find("OOM Killed") != std::string::npos);
}

TEST_CASE("podman runs the same job under its own name", "[integration][docker][podman]") {
  const BackEnd on(false);
  if (skipped(on.missing())) return;
  const auto endpoint = engine().start_podman();
  if (skipped(endpoint.empty() ? "podman does not start here" : "")) return;
  Node node(on, "volumes { enabled = false }\n  }\n}\nplugin \"podman\" {\n  config {\n    endpoint = \"" +
                    endpoint + "\"");
  auto job = container_job("pod", shell("echo one; sleep 0.1; echo two; exec sleep 1000"));
  job.replace(job.find("\"docker\""), 8, "\"podman\"");
  // On a busy machine Podman may miss the agent's first question, and the node is ready without it.
  REQUIRE(await([&] { return driver_is_healthy(node.agent, "podman"); }, 60s));
  submit(node.agent, job);
  const bool printed = await([&] { return logs(node.agent, "pod") == "one\ntwo\n"; });
  INFO(node.agent.cli({"job", "status", "pod"}).out << story(node.agent, "pod"));
  CHECK(printed);
  CHECK(node.agent.cli({"job", "stop", "-detach", "pod"}).code == 0);
  CHECK(await([&] { return client_status(node.agent, "pod") == "complete"; }));
  CHECK(run({"/usr/bin/docker", "-H", endpoint, "ps", "-aq"}).out.empty());
}

TEST_CASE("containers of a group that has its own network share it, and are reached through it",
          "[integration][docker][network]") {
  ON_BOTH_BACK_ENDS(on);
  Network network(1);
  if (skipped(network.missing())) return;
  if (skipped(run({"test", "-x", "/usr/sbin/nft"}).code == 0 ? "" : "nft (nftables)")) return;
  Directory data;
  const auto address = network.address(0);
  Agent agent(
      {.arguments = {},
       .config = on.config() + "bind_addr = \"" + address +
                 "\"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\nclient {\n  enabled = true\n"
                 "  network_interface = \"eth0\"\n}\n",
       .data_dir = data.path(),
       .ports = {4646, 4647, 4648},
       .host = address});
  std::unique_ptr<OtherProcess> mirror;
  network.on_host(0, [&] { mirror = on.mirror_here(), agent.start(); });
  REQUIRE(ready(agent));
  auto job = container_job("group", shell("echo found >/tmp/index.html; exec httpd -f -p 8080 -h /tmp"));
  job.replace(job.find("port \"http\" { to = 8080 }"), 25,
              "mode = \"bridge\"\n      port \"http\" {\n        static = 8099\n        to = 8080\n      }");
  const auto beside =
      "task \"beside\" {\n driver = \"docker\"\n config {\n" +
      shell(
          "until wget -qO- http://127.0.0.1:8080/; do sleep 0.1; done; echo $(grep -w db /etc/hosts); exec "
          "sleep "
          "999") +
      "\nextra_hosts = [\"db:10.9.8.7\"]\n}\n resources {\n cpu = 50\n memory = 32\n}\n}\n    ";
  job.insert(job.find("task \"t\""), beside);
  submit(agent, job);
  const bool reached = await(
      [&] {
        return run({"curl", "-s", "-m", "2", "http://" + address + ":8099/"}).out == "found\n";
      },
      40s);
  const auto alloc = newest_alloc(agent, "group");
  INFO(agent.cli({"alloc", "status", alloc}).out);
  CHECK(reached);
  CHECK(await([&] { return agent.cli({"alloc", "logs", alloc, "beside"}).out == "found\n10.9.8.7 db\n"; }));
  CHECK(agent.cli({"job", "stop", "-detach", "group"}).code == 0);
  CHECK(await([&] { return client_status(agent, "group") == "complete"; }));
  CHECK(await([&] { return on.containers(agent, data) == 0; }));
}
