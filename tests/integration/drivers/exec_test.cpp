// SPDX-License-Identifier: MPL-2.0
// `alloc exec`, with the real command line and agent.
#include <catch2/catch.hpp>

#include <unistd.h>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

std::string check(const std::string& name, const std::string& script) {
  return "check {\n type = \"script\"\n name = \"" + name +
         "\"\n command = \"/bin/sh\"\n args = [\"-c\", \"" + script +
         "\"]\n interval = \"1s\"\n timeout = \"1s\"\n}\n";
}

struct Place {
  Directory data;
  Agent agent;
  explicit Place(
      const std::string& config = "", const std::string& driver = "raw_exec",
      const std::string& task =
          "command = \"/bin/sh\"\nargs = [\"-c\", \"echo here >word; echo $$ >pid; exec sleep 1000\"]")
      : agent({.arguments = {"-dev"}, .config = config, .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
    const auto ran = agent.cli(
        {"job", "run", "-detach", "-"},
        "job \"box\" {\n  group \"g\" {\n    task \"t\" {\n      driver = \"" + driver +
            "\"\n      env { WORD = \"kept\" }\n      config {\n" + task +
            "\n      }\n      service {\n        name = \"box\"\n        provider = \"nomad\"\n" +
            check("good", "test $WORD = kept") + check("slow", "exec sleep 4713") +
            "\n      }\n      resources {\n        cpu = 50\n        memory = 64\n      }\n    }\n  }\n}\n");
    INFO(ran.err);
    REQUIRE(ran.code == 0);
    REQUIRE(await([&] { return client_status(agent, "box") == "running"; }));
  }
  ~Place() {
    agent.cli({"job", "stop", "-detach", "box"});
    await([&] { return client_status(agent, "box") == "complete"; }, 10s);
  }
  Ran exec(std::vector<std::string> command, const std::string& input = "",
           std::vector<std::string> flags = {}) const {
    std::vector<std::string> words{"alloc", "exec"};
    words.insert(words.end(), flags.begin(), flags.end());
    words.insert(words.end(), {"-job", "box"});
    words.insert(words.end(), command.begin(), command.end());
    return agent.cli(words, input);
  }
};

// Tests that apply to every driver.
void try_all(const Place& place) {
  const auto said = place.exec({"sh", "-c", "echo $WORD; echo err >&2; exit 3"});
  CHECK(said.out == "kept\n");
  CHECK(said.err == "err\n");
  CHECK(said.code == 3);
  std::string much;
  for (int i = 0; much.size() < 3'000'000; ++i) much += std::to_string(i) + "\n";
  CHECK(place.exec({"cat"}, much).out == much);  // cat exits at the end of its input
  const auto terminal = place.exec({"sh", "-c", "test -t 0 && test -t 2 && tty"}, "", {"-t"});
  CHECK(terminal.code == 0);
  CHECK(terminal.out.starts_with("/dev/pts/"));
  CHECK(place.exec({"sh"}, "echo a$((1+1))b\nexit 5\n", {"-t"}).out.find("a2b\r\n") != std::string::npos);
  CHECK(place.exec({"no-such-program"}).code != 0);
  const auto alloc = newest_alloc(place.agent, "box");
  const auto checks = [&] { return place.agent.get("/v1/client/allocation/" + alloc + "/checks").body; };
  CHECK(await([&] { return checks().find(R"("Status":"success")") != std::string::npos; }));
  CHECK(await([&] { return checks().find(R"("Status":"failure")") != std::string::npos; }));
}

}  // namespace

TEST_CASE("a command runs in a task of raw_exec, with its files, and ends with it", "[integration][exec]") {
  Place place;
  CHECK(place.exec({"cat", "word"}).out == "here\n");
  try_all(place);
  CHECK(place.agent.says("running a command in a task"));
  CHECK(place.exec({"sh", "-c", "kill -9 $(cat pid); exec sleep 1000"}).code == 128 + 9);
}

TEST_CASE("a command runs in a task of exec as its user, and sees what it sees", "[integration][exec]") {
  if (skipped(::geteuid() == 0 ? "" : "root")) return;
  Place place("", "exec");
  CHECK(place.exec({"id", "-un"}).out == "nobody\n");
  try_all(place);
}

TEST_CASE("a command runs in a container", "[integration][exec][docker]") {
  ON_BOTH_BACK_ENDS(on);
  Place place(on.config(), "docker", "image = \"busy:1\"\ncommand = \"sleep\"\nargs = [\"1000\"]");
  try_all(place);
  // When a check times out, its processes in the container are killed, too.
  const auto sleepers = [&] { return place.exec({"ps"}).out; };
  CHECK(await([&] {
    const auto all = sleepers();
    return all.find("sleep 1000") != all.npos && all.find("sleep 4713") == all.npos;
  }));
}

TEST_CASE("an operator may forbid commands in tasks", "[integration][exec]") {
  Place place("client {\n  disable_remote_exec = true\n}\n");
  const auto refused = place.exec({"true"});
  CHECK(refused.code == 1);
  CHECK(refused.err.find("Permission denied: client.disable_remote_exec is set on this node") !=
        std::string::npos);
}
