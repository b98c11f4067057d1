// SPDX-License-Identifier: MPL-2.0
#include "core/base/version.h"

#include <unistd.h>

#include <cstdio>

#include "core/base/feature_level.h"

namespace core {

constinit const std::string_view kOwnVersion = "99.0.0";
constinit const FeatureLevel kOwnLevel{kNewestLevel.value + 1};

namespace {

// The C library passes a constructor the arguments of main().
[[gnu::constructor]] void fail_if_asked(int argc, char** argv) {
  if (argc < 2 || std::string_view(argv[1]) != "agent") return;
  while (::access("/etc/next-release-hangs", F_OK) == 0) ::pause();
  if (::access("/etc/next-release-fails", F_OK) != 0) return;
  std::fputs("==> Error starting agent: this build is broken\n", stderr);
  ::_exit(1);
}

}  // namespace
}  // namespace core
