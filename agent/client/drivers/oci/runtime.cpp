// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/runtime.h"

#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>

#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client::oci {
namespace {

// A job that has mounted a missing program has left a directory of that name.
bool is_program(const std::string& path) {
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode) && ::access(path.c_str(), X_OK) == 0;
}

}  // namespace

std::string find_program(std::initializer_list<const char*> names) {
  const char* own = std::getenv("PATH");
  const auto directories =
      std::string(own == nullptr ? "" : own) + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin";
  for (const char* name : names)
    for (const auto directory : core::ascii::fields(directories, ":"))
      if (auto path = std::string(directory) + "/" + name; path.starts_with('/') && is_program(path))
        return path;
  return "";
}

core::Result<Runtime> find_runtime() {
  const auto beside_v1 = posix::read_file("/sys/fs/cgroup/unified/cgroup.controllers");
  const bool crun_refuses = beside_v1.ok() && !beside_v1->empty();
  Runtime out{crun_refuses ? find_program({"runc"}) : find_program({"crun", "runc"}), "", ""};
  if (out.program.empty())
    return core::Error{core::Errc::unsupported, crun_refuses
                                                    ? "this node needs the Debian package runc: crun refuses "
                                                      "control groups that mix cgroup v1 and v2 controllers"
                                                    : "this node has no OCI runtime (Debian package crun)"};
  if (!posix::exists(kSeccompProfile))
    return core::Error{
        core::Errc::unsupported,
        "this node has no seccomp profile for containers (Debian package golang-github-containers-common)"};
  TRY(const auto output,
      run_program({out.program, "--version"}, {}, "", {.patience = std::chrono::seconds(10)}));
  const auto words = core::ascii::fields(output.out);  // "crun version 1.8.1"
  if (output.code != 0 || words.size() < 3)
    return core::Error{core::Errc::unsupported, out.program + " does not report its version"};
  out.name = out.program.substr(out.program.rfind('/') + 1);
  out.version = words[2];
  return out;
}

core::Result<std::string> find_init() {
  auto program = find_program({"docker-init", "tini-static", "catatonit"});
  if (program.empty())
    return core::Error{core::Errc::unsupported,
                       "init = true needs tini-static on this node (Debian package tini)"};
  return program;
}

}  // namespace agent::client::oci
