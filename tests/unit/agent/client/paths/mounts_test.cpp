// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/mounts.h"

#include <catch2/catch.hpp>

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "agent/client/alloc_dir/pinned_mounts.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/paths/mounts_below.h"
#include "tests/support/skip.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

namespace {

// Runs `step` with mounts of its own, and returns its error; empty if there is none or mounts are not
// allowed.
std::string with_own_mounts(const std::function<core::Status()>& step) {
  const std::string not_allowed = "mounting needs root";
  const auto done = in_child([&]() -> core::Status {
    if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
      return core::invalid(not_allowed);
    return step();
  });
  if (!done.ok() && done.error().detail == not_allowed) {
    test::skip(not_allowed);
    return "";
  }
  return done.ok() ? "" : done.error().detail;
}

core::Status expect(bool holds, const char* what) {
  return holds ? core::ok_status() : core::Status(core::invalid(what));
}

core::Status make_tmpfs(const std::string& path, unsigned long flags) {
  TRY(posix::make_directories(path, 0755));
  return expect(::mount("test", path.c_str(), "tmpfs", flags, nullptr) == 0, "mount a tmpfs");
}

unsigned long restrictions(const std::string& path) {
  struct statvfs info {};
  return ::statvfs(path.c_str(), &info) == 0 ? info.f_flag & (ST_RDONLY | ST_NOSUID | ST_NODEV | ST_NOEXEC)
                                             : ~0UL;
}

// Makes the kernel answer as one before 5.12 does.
core::Status lose_mount_setattr() {
  sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mount_setattr, 0, 1),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  const sock_fprog program{std::size(rules), rules};
  return expect(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0, "install the filter");
}

}  // namespace

TEST_CASE("a read-only mount is so throughout, and keeps what its source forbids", "[client][paths]") {
  const TempDir dir;
  const bool old_kernel = GENERATE(false, true);
  CHECK(with_own_mounts([&]() -> core::Status {
          TRY(make_tmpfs(dir / "from", MS_NOEXEC | MS_NODEV));
          TRY(make_tmpfs(dir / "from/disk", 0));
          TRY(posix::make_directories(dir / "to", 0755));
          if (old_kernel) TRY(lose_mount_setattr());
          TRY(const auto from, paths::open_root(dir / "from"));
          TRY(const auto to, paths::open_root(dir / "to"));
          TRY(paths::bind(from.number(), to.number(), {.read_only = true, .devices = true}, "to"));
          TRY(expect(restrictions(dir / "to") == (ST_RDONLY | ST_NOSUID | ST_NODEV | ST_NOEXEC), "the top"));
          TRY(expect(restrictions(dir / "to/disk") == (ST_RDONLY | ST_NOSUID), "the mount below"));
          return expect(restrictions(dir / "from/disk") == 0, "the source");
        }) == "");
}

TEST_CASE("a pinned source stays the same directory when a task puts a link in its place",
          "[client][paths]") {
  const TempDir dir;
  const bool propagates = GENERATE(false, true);
  CHECK(with_own_mounts([&]() -> core::Status {
          TRY(make_tmpfs(dir.path(), 0));
          TRY(expect(::mount(nullptr, dir.path().c_str(), nullptr, MS_SHARED, nullptr) == 0, "share"));
          TRY(make_tmpfs(dir / "a1/web/secrets", 0));
          TRY(posix::replace_file(dir / "a1/web/secrets", "key", "own", false));
          TRY(const auto exact, paths::exact_path({dir / "a1", "web"}));
          Pins pins(dir / "a1", "web");
          const auto pinned = pins.add(exact, {.propagates = propagates});
          TRY(pins.mount());
          TRY(expect(
              ::rename(exact.c_str(), (dir / "a1/was").c_str()) == 0 && ::symlink("/", exact.c_str()) == 0,
              "swap"));
          TRY(expect(posix::exists(pinned + "/secrets/key"), "the pin shows the source"));
          TRY(expect(restrictions(pinned) == (ST_NOSUID | ST_NODEV), "the pin's flags"));
          TRY(expect(!pins.mount().ok(), "the link is refused"));
          TRY(remove_pins(dir / "a1"));
          TRY(expect(posix::list(dir.path()) == std::vector<std::string>{"a1"}, "nothing is left"));
          return expect(posix::exists(dir / "a1/was/secrets/key"), "the source's mounts stay");
        }) == "");
}

TEST_CASE("what containers leave is no way to root for other users of the node", "[client][paths]") {
  const TempDir dir;
  CHECK(with_own_mounts([&]() -> core::Status {
          TRY(make_tmpfs(dir.path(), 0));
          const AllocDir first(dir / "allocs", dir / "control", core::AllocId{"a1"});
          const AllocDir second(dir / "allocs", dir / "control", core::AllocId{"a2"});
          for (const auto* each : {&first, &first, &second})
            TRY(each->build({"web"}, {.containers = true, .other_users = true}));
          TRY(expect(restrictions(first.dirs_of("web").local) == (ST_NOSUID | ST_NODEV), "the flags"));
          TRY(posix::replace_file(first.dirs_of("web").local, "kept", "", false));
          TRY(second.inherit(first, {"web"}));
          TRY(expect(posix::exists(second.dirs_of("web").local + "/kept"), "sticky data moves"));
          TRY(first.destroy());
          TRY(second.destroy());
          return expect(mounts_below(dir / "allocs").empty() && posix::list(dir / "allocs").empty(),
                        "nothing is left");
        }) == "");
}
