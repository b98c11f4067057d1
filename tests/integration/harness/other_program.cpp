// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/other_program.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <filesystem>

#include "tests/integration/harness/cluster.h"

namespace integration {

OtherProgram other_program(const std::string& name, const std::string& version) {
  const std::filesystem::path others = std::filesystem::absolute("build/others");
  const auto release = name + "-" + version;
  const auto program = others / release / "bin" / name;
  std::filesystem::create_directories(others);
  // Tests run side by side and may want the same program; the lock ends with the descriptor.
  const int lock = ::open((others / (release + ".lock")).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  ::flock(lock, LOCK_EX);
  if (::access(program.c_str(), X_OK) != 0)
    run({"sh", "-c",
         "micromamba create -y -q -p \"$1\" --override-channels -c conda-forge \"$2\" >/dev/null 2>&1 || rm "
         "-rf \"$1\"",
         "sh", (others / release).string(), name + "=" + version});
  ::close(lock);
  if (::access(program.c_str(), X_OK) == 0) return {.path = program, .missing = ""};
  return {
      .path = "",
      .missing = name + " " + version + " is not in Debian, and micromamba is missing or cannot fetch it"};
}

}  // namespace integration
