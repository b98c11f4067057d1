// SPDX-License-Identifier: MPL-2.0
// What a job's author cannot get from the drivers that run processes.
#include <catch2/catch.hpp>

#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <sys/sysmacros.h>

#include "agent/client/alloc_dir/volumes.h"
#include "agent/client/drivers/exec.h"
#include "agent/client/users.h"
#include "tests/support/skip.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

namespace {

struct ConfinedRig : Rig {
  explicit ConfinedRig(Exec::Options options = {}) : driver(t.loop, launcher, std::move(options)) {
    own_root = true;
    task.resources->cpu = 100;
    task.resources->memory_mb = 64;
  }
  bool works() {
    const auto info = driver.fingerprint();
    if (!info.detected) test::skip(info.health_description);
    return info.detected;
  }
  // The task's output, or why it has not started.
  std::string outcome(std::vector<TaskVolume> volumes = {}) {
    auto what = spec();
    what.volumes = std::move(volumes);
    const auto running = driver.start(std::move(what), tell());
    for (;; t.run())
      for (const auto& input : told) {
        if (const auto* failed = std::get_if<cc::TaskStartFailed>(&input)) return failed->error.detail;
        if (std::holds_alternative<cc::TaskExited>(input)) return file("alloc/logs/main.stdout.0");
      }
  }
  void make(const std::string& path, const std::string& text, unsigned mode) const {
    const auto [above, name] = paths::split_last(dir / path);
    REQUIRE(posix::make_directories(above, 0755).ok());
    REQUIRE(posix::replace_file(above, name, text, false).ok());
    REQUIRE(::chmod((dir / path).c_str(), mode) == 0);
  }
  Exec driver;
};

}  // namespace

TEST_CASE("a user's number gives neither root nor a group of the host", "[driver][confine]") {
  CHECK_FALSE(find_user("4294967295").ok());
  CHECK_FALSE(find_user("4294967296").ok());
  CHECK_FALSE(find_user("-1").ok());
  CHECK_FALSE(find_user(std::string("root\0x", 6)).ok());
  CHECK(find_user("47110")->gid == 47110);
  for (gid_t number = 1; number < 200; ++number)
    if (::getgrgid(number) != nullptr && ::getpwuid(number) == nullptr)
      CHECK(find_user(std::to_string(number))->gid == 65534);
}

TEST_CASE("set-user-id programs and devices in a task's directories give it nothing", "[driver][confine]") {
  ConfinedRig rig;
  if (!rig.works()) return;
  for (const std::string directory : {"main/local", "alloc"}) {
    rig.make(directory + "/id", *posix::read_file("/usr/bin/id"), 04755);
    REQUIRE(::mknod((rig.dir / directory + "/zero").c_str(), S_IFCHR | 0444, ::makedev(1, 5)) == 0);
  }
  rig.shell(
      "umask; grep NoNewPrivs /proc/self/status; for d in /local /alloc; do $d/id -un; head -c 1 $d/zero; "
      "done; "
      "grep -c -E ' /(alloc)? [^ ]*nosuid,nodev' /proc/self/mountinfo");
  CHECK(rig.outcome() == "0022\nNoNewPrivs:\t1\nnobody\nnobody\n2\n");
}

TEST_CASE("a task's user may listen on low ports, and has no capability that leads to root",
          "[driver][confine]") {
  ConfinedRig rig;
  if (!rig.works()) return;
  const bool dropped = GENERATE(false, true);
  rig.shell("grep CapPrm /proc/self/status");
  rig.task.config["cap_add"] = {R"(["setuid","dac_override"])"};
  if (dropped) rig.task.config["cap_drop"] = {R"(["net_bind_service"])"};
  CHECK(rig.outcome() == (dropped ? "CapPrm:\t0000000000000000\n" : "CapPrm:\t0000000000000400\n"));
}

TEST_CASE("only a command in the task's own directories is made executable", "[driver][confine]") {
  ConfinedRig rig;
  if (!rig.works()) return;
  rig.make("disk/script", "#!/bin/sh\necho ran\n", 0600);
  rig.make("main/local/script", "#!/bin/sh\necho ran\n", 0600);
  REQUIRE(::symlink("/data/script", (rig.dir / "main/local/link").c_str()) == 0);
  const std::string command = GENERATE("script", "/data/script", "link");
  rig.task.config = {{"command", {core::to_json(command)}}};
  CHECK_THAT(rig.outcome({{.from = rig.dir / "disk", .to = "/data"}}),
             Catch::EndsWith(command == "script" ? "ran\n" : "Permission denied"));
}

TEST_CASE("a task's user enters its work_dir with its own rights", "[driver][confine]") {
  ConfinedRig rig;
  if (!rig.works()) return;
  rig.make("disk/closed/open/file", "secret", 0644);
  REQUIRE(::chmod((rig.dir / "disk/closed").c_str(), 0700) == 0);
  rig.shell("cat file");
  rig.task.config["work_dir"] = {"\"/data/closed/open\""};
  CHECK(rig.outcome({{.from = rig.dir / "disk", .to = "/data"}}) ==
        "chdir /data/closed/open: Permission denied");
}

TEST_CASE("a link in place of a task's directory is not mounted or written to", "[driver][confine]") {
  ConfinedRig rig;
  if (!rig.works()) return;
  const std::string name = GENERATE("main", "alloc", "alloc/logs");
  REQUIRE(::rename((rig.dir / name).c_str(), (rig.dir / "elsewhere").c_str()) == 0);
  REQUIRE(::symlink((rig.dir / "elsewhere").c_str(), (rig.dir / name).c_str()) == 0);
  rig.shell("echo ran");
  CHECK_THAT(rig.outcome(), Catch::EndsWith("the path contains a symbolic link"));
}

TEST_CASE("a task cannot redirect a host volume that lies in a writable one", "[driver][confine]") {
  ConfinedRig rig;
  rig.make("outer/file", "", 0644);
  rig.make("private/key", "secret", 0644);
  REQUIRE(::symlink((rig.dir / "private").c_str(), (rig.dir / "outer/inner").c_str()) == 0);
  const auto offered = host_volumes(
      {{.name = "outer", .path = rig.dir / "outer"}, {.name = "inner", .path = rig.dir / "outer/inner"}});
  REQUIRE(offered.ok());
  rig.node.host_volumes = *offered;
  auto& mount = rig.task.volume_mounts.emplace_back();
  mount.volume = "v";
  mount.destination = "/data";
  const auto spec = rig.spec();
  auto job = *spec.alloc->job;
  job.groups[0].volumes["v"].source = "inner";
  auto alloc = *spec.alloc;
  alloc.job = std::make_shared<const core::model::Job>(job);
  const auto volumes = volumes_of(alloc, rig.task, spec.env, rig.node);
  REQUIRE(volumes.ok());
  CHECK_FALSE(paths::exact_path(volumes->at(0).place(), paths::Links::follow).ok());
  if (!rig.works()) return;
  rig.shell("cat /data/key");
  CHECK(rig.outcome(*volumes) == "volume at /data: open inner: the path escapes its directory");
}

TEST_CASE("a task that sees the host's processes cannot look into other tasks", "[driver][confine]") {
  ConfinedRig other, rig;
  if (!rig.works()) return;
  other.alloc_id += "-other";
  other.shell("exec sleep 1000");
  const auto victim = other.driver.start(other.spec(), other.tell());
  other.await<cc::TaskStarted>();
  const auto use = victim->use()();
  std::string pids, seen;
  for (const auto& [pid, bytes] : use->pids) {
    pids += " " + std::to_string(pid);
    seen += "seen\n";
  }
  rig.shell("for p in" + pids +
            "; do test -d /proc/$p && echo seen; cat /proc/$p/environ; ls /proc/$p/root/; done; id -un");
  rig.task.config["pid_mode"] = {"\"host\""};
  CHECK(rig.outcome() == seen + "nobody\n");
  CHECK_FALSE(pids.empty());
  victim->kill(SIGKILL, 1s);
  other.await<cc::TaskExited>();
}

TEST_CASE("the operator can forbid the host's namespaces", "[driver][confine]") {
  ConfinedRig rig({.host_pids = false, .host_ipc = false});
  if (!rig.works()) return;
  const std::string key = GENERATE("pid_mode", "ipc_mode");
  rig.shell("echo ran");
  rig.task.config[key] = {"\"host\""};
  CHECK(rig.outcome() == key + " = \"host\" is not allowed on this node (allowed_modes)");
}

TEST_CASE("the agent's configuration is covered in a task's root", "[driver][confine]") {
  const TempDir etc;
  REQUIRE(::chmod(etc.path().c_str(), 0755) == 0);
  for (const char* name : {"agent.hcl", "other"}) {
    REQUIRE(posix::replace_file(etc.path(), name, name, false).ok());
    REQUIRE(::chmod((etc / name).c_str(), 0644) == 0);
  }
  ConfinedRig rig(
      {.chroot_env =
           {{"/bin", "/bin"}, {"/lib", "/lib"}, {"/lib64", "/lib64"}, {"/usr", "/usr"}, {etc.path(), "/etc"}},
       .hidden = {etc / "agent.hcl"}});
  if (!rig.works()) return;
  rig.shell("cat /etc/agent.hcl /etc/other");
  CHECK(rig.outcome() == "other");
}

TEST_CASE("the job's variables reach a command in a task, but not the process that enters it",
          "[driver][confine]") {
  ConfinedRig rig;
  if (!rig.works()) return;
  rig.shell("exec sleep 1000");
  const auto task = rig.driver.start(rig.spec(), rig.tell());
  rig.await<cc::TaskStarted>();
  // The dynamic linker creates this file, on the host if it loads the agent's program.
  REQUIRE(posix::make_directories(rig.dir / "main" + rig.dir.path() + "/control", 0755).ok());
  REQUIRE(::chmod((rig.dir / "main" + rig.dir.path() + "/control").c_str(), 0777) == 0);
  const InsideCommand command{
      .words = {"/bin/sh", "-c", "printenv WORD; id -un; umask"},
      .env = {{"LD_DEBUG", "files"}, {"LD_DEBUG_OUTPUT", rig.dir / "control/linker"}, {"WORD", "kept"}},
      .timeout = 20s};
  std::optional<CommandEnd> end;
  const auto run = task->run_inside(command, [&](CommandEnd ended) {
    end = std::move(ended);
    rig.t.stop();
  });
  REQUIRE(run.ok());
  while (!end) rig.t.run();
  CHECK(end->output == "kept\nnobody\n0022\n");
  for (const auto& name : posix::list(rig.dir / "control")) CHECK_FALSE(name.starts_with("linker"));
  task->kill(SIGKILL, 1s);
  rig.await<cc::TaskExited>();
}

TEST_CASE("a command in a raw_exec task has the job's user, also while the task is root",
          "[driver][confine]") {
  if (!is_root()) return test::skip("changing the user needs root");
  Rig rig;
  RawExec driver(rig.t.loop, rig.launcher, {.enabled = true});
  rig.shell("exec sleep 1000");
  auto task = driver.start(rig.spec(), rig.tell());
  const auto handle = rig.await<cc::TaskStarted>().handle;
  rig.task.user = "nobody";
  task.reset();
  task = driver.attach(rig.spec(), handle, rig.tell());
  rig.await<cc::TaskAttached>();
  std::optional<CommandEnd> end;
  const auto run =
      task->run_inside({.words = {"id", "-un"}, .env = {}, .timeout = 20s}, [&](CommandEnd ended) {
        end = std::move(ended);
        rig.t.stop();
      });
  REQUIRE(run.ok());
  while (!end) rig.t.run();
  CHECK(end->output == "nobody\n");
  task->kill(SIGKILL, 1s);
  rig.await<cc::TaskExited>();
}
