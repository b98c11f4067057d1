// SPDX-License-Identifier: MPL-2.0
// `alloc exec` with every driver, from a pipe and from a terminal.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/runtimes.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

// A pseudo-terminal, as the window in which a user works.
class Window {
 public:
  Window() : master_(::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK)) {
    REQUIRE((master_ >= 0 && ::grantpt(master_) == 0 && ::unlockpt(master_) == 0));
  }
  ~Window() { ::close(master_); }
  Window(const Window&) = delete;
  Window& operator=(const Window&) = delete;

  // A command line that runs the command with this as its controlling terminal.
  std::vector<std::string> around(std::vector<std::string> command) const {
    command.insert(command.begin(),
                   {"/bin/sh", "-c", R"(exec setsid --ctty "$@" <"$0" >"$0" 2>&1)", ::ptsname(master_)});
    return command;
  }
  void resize(unsigned short rows, unsigned short columns) const {
    const winsize size{.ws_row = rows, .ws_col = columns, .ws_xpixel = 0, .ws_ypixel = 0};
    REQUIRE(::ioctl(master_, TIOCSWINSZ, &size) == 0);
  }
  void press(char key) const { REQUIRE(::write(master_, &key, 1) == 1); }
  void expect(const std::string& part) {
    await(
        [&] {
          char buffer[4096];
          for (ssize_t got = 0; (got = ::read(master_, buffer, sizeof buffer)) > 0;)
            text_.append(buffer, static_cast<std::size_t>(got));
          return text_.find(part) != std::string::npos;
        },
        60s);
    CHECK_THAT(text_, Catch::Contains(part));
  }

 private:
  int master_;
  std::string text_;
};

// A driver, and the HCL of a task that prints "ready" and waits.
struct Row {
  std::string driver, program;
};

Row shell_row(const std::string& driver, const std::string& more = "") {
  return {driver, "config {\n" + more +
                      "\ncommand = \"/bin/sh\"\nargs = [\"-c\", \"echo ready; exec sleep 1000\"]\n}\n"};
}

Row java_row() {
  return {
      "java",
      local_file("Main.class", java_class("Main", R"(
    public class Main {
      public static void main(String[] words) throws Exception {
        System.out.println("ready");
        Thread.sleep(1000000);
      }
    })")) +
          "config {\nclass = \"Main\"\nclass_path = \"local\"\njvm_options = [\"-Xint\", \"-Xmx16m\"]\n}\n"};
}

Row qemu_row() {
  return {"qemu", local_file("disk.img", waiting_disk()) +
                      "config {\nimage_path = \"local/disk.img\"\nargs = [\"-snapshot\"]\n}\n"};
}

// The job is named like its driver.
std::string job_of(const Row& row) {
  return group_job(row.driver, "service",
                   "task \"t\" {\ndriver = \"" + row.driver + "\"\n" + row.program +
                       local_file("word", "file of " + row.driver) + "env { WORD = \"" + row.driver +
                       "\" }\nkill_signal = \"SIGKILL\"\nresources {\ncpu = 20\nmemory = 128\n}\n}");
}

void try_pipes(const Agent& agent, const std::string& job) {
  const auto ran = agent.cli({"alloc", "exec", "-job", job, "/bin/sh", "-c",
                              "echo $WORD; cat - $NOMAD_TASK_DIR/word; echo err >&2; exit 3"},
                             "typed\n");
  CHECK(ran.out == job + "\ntyped\nfile of " + job);
  CHECK(ran.err == "err\n");
  CHECK(ran.code == 3);
}

// The command asks for the size again and again, because an engine sets it only after the start.
void try_terminal(const Agent& agent, const std::string& job) {
  Window window;
  window.resize(31, 97);
  const OtherProcess user(
      window.around(nomad({"alloc", "exec", "-i", "-t", "-job", job, "/bin/sh", "-c",
                           "trap 'echo interrupted; exit' INT; while :; do stty size; sleep 0.1; done"})),
      {"NOMAD_ADDR=" + agent.address()});
  window.expect("31 97\r\n");
  window.resize(45, 132);
  window.expect("45 132\r\n");
  window.press('\x03');
  window.expect("interrupted\r\n");
}

}  // namespace

TEST_CASE("with every driver a command in a task gets its input, the size of the terminal, and Ctrl-C",
          "[integration][exec][docker][podman][java][qemu]") {
  ON_BOTH_BACK_ENDS(on);
  const std::string image = "image = \"busy:1\"";
  std::vector<Row> rows{shell_row("docker", image)};
  auto config = on.config() + "client { memory_total_mb = 10000 }\n";
  if (on.builtin()) {
    rows.push_back(shell_row("oci", image));
  } else {
    rows.insert(rows.end(), {shell_row("raw_exec"), shell_row("exec")});
    if (const auto podman = shared_engine().start_podman();
        !skipped(podman.empty() ? "podman does not start here" : "")) {
      rows.push_back(shell_row("podman", image));
      config += "plugin \"podman\" {\n config { endpoint = \"" + podman + "\" }\n}\n";
    }
    if (!skipped(without_java())) rows.push_back(java_row());
    if (!skipped(without_qemu())) rows.push_back(qemu_row());
  }
  const Directory data;
  Agent agent({.arguments = {"-dev"}, .config = config, .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  if (skipped(isolation_missing(agent))) return;

  for (const auto& row : rows) run_job(agent, job_of(row));
  for (const auto& row : rows) {
    const auto& job = row.driver;
    const auto output = [&] { return agent.cli({"alloc", "logs", newest_alloc(agent, job)}).out; };
    const bool began = reaches(agent, job, "running") &&
                       await([&] { return output().find("ready") != std::string::npos; }, 60s);
    INFO(alloc_status(agent, job));
    REQUIRE(began);
    try_pipes(agent, job);
    try_terminal(agent, job);
    CHECK(agent.cli({"job", "stop", "-detach", job}).code == 0);
  }
  for (const auto& row : rows) CHECK(reaches(agent, row.driver, "complete"));
}
