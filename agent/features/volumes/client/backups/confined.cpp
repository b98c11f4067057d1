// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/confined.h"

#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <span>

#include "agent/client/executor/inherited.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

constexpr std::uint64_t kReadFile = LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE;
constexpr std::uint64_t kReadAll = kReadFile | LANDLOCK_ACCESS_FS_READ_DIR;
constexpr std::uint64_t kEveryAccess = (LANDLOCK_ACCESS_FS_REFER << 1) - 1;
constexpr int kResticOomScore = 500;    // the kernel ends a backup before the database
constexpr long kLandlockWithLinks = 2;  // the first version forbids hard links between directories

core::Status allow_beneath(int ruleset, const core::Result<paths::Descriptor>& file, bool writes) {
  if (!file.ok()) return file.error();
  struct stat info {};
  if (::fstat(file->number(), &info) != 0) return posix::failure("stat");
  const auto of_file = kReadFile | (writes ? LANDLOCK_ACCESS_FS_WRITE_FILE : 0);
  const auto of_directory = writes ? kEveryAccess : kReadAll;
  const landlock_path_beneath_attr rule{S_ISDIR(info.st_mode) ? of_directory : of_file, file->number()};
  if (::syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0) != 0)
    return posix::failure("add a rule to Landlock");
  return core::ok_status();
}

core::Result<paths::Descriptor> open_trusted(const std::string& path) {
  paths::Descriptor file(::open(path.c_str(), O_PATH | O_CLOEXEC));
  if (file.number() < 0) return posix::failure(path);
  return file;
}

void allow_system_files(int ruleset, const std::string& program) {
  std::vector<std::string> all{program,
                               "/usr",
                               "/bin",
                               "/lib",
                               "/lib64",
                               "/etc/ld.so.cache",
                               "/etc/ssl/certs",
                               "/etc/pki/tls/certs",
                               "/etc/pki/ca-trust",
                               "/etc/resolv.conf",
                               "/etc/hosts",
                               "/etc/nsswitch.conf",
                               "/etc/passwd",
                               "/etc/group",
                               "/etc/localtime"};
  for (const char* variable : {"SSL_CERT_FILE", "SSL_CERT_DIR", "LD_LIBRARY_PATH"})
    if (const char* list = ::getenv(variable))
      for (const auto path : core::ascii::fields(list, ":")) all.emplace_back(path);
  for (const auto& path : all) (void)allow_beneath(ruleset, open_trusted(path), false);  // not all exist
  (void)allow_beneath(ruleset, open_trusted("/dev/null"), true);
}

core::Status confine_to(const std::vector<std::string>& rules, const std::string& program) {
  if (rules.empty()) return core::ok_status();
  if (::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION) <
      kLandlockWithLinks) {
    if (std::ranges::count(rules, "!") == 0) return core::ok_status();
    return core::Error{core::Errc::unsupported,
                       R"(quiesce = "none" needs a kernel with Landlock on this node)"};
  }
  landlock_ruleset_attr handled{};
  handled.handled_access_fs = kEveryAccess;
  const paths::Descriptor ruleset(
      static_cast<int>(::syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0)));
  if (ruleset.number() < 0) return posix::failure("create rules for Landlock");
  allow_system_files(ruleset.number(), program);
  for (const auto& rule : rules) {
    if (rule.size() < 3) continue;
    const auto path = rule.substr(2);
    const bool exact = rule[0] == 'R' || rule[0] == 'W';
    TRY(allow_beneath(ruleset.number(), exact ? paths::find_exact(path) : open_trusted(path),
                      rule[0] == 'w' || rule[0] == 'W'));
  }
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      ::syscall(SYS_landlock_restrict_self, ruleset.number(), 0) != 0)
    return posix::failure("enforce the rules of Landlock");
  return core::ok_status();
}

}  // namespace

int run_confined(int argc, char** argv) {
  const std::span<char*> words(argv, static_cast<std::size_t>(argc));
  const auto end = std::ranges::find(words, std::string_view("--"),
                                     [](const char* word) { return std::string_view(word); });
  ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  if (end - words.begin() < 2 || words.end() - end < 2 || core::parse_integer<int>(words[1]) != ::getppid()) {
    std::fputs("nomad executor is started by the agent, not by hand\n", stderr);
    return 1;
  }
  shed_privileged_treatment(kResticOomScore);
  char** const program = &*(end + 1);
  const auto confined = confine_to({words.begin() + 2, end}, program[0]);
  if (confined.ok()) ::execv(program[0], program);
  const auto error = confined.ok() ? posix::failure(program[0]) : confined.error();
  std::fputs((error.detail + "\n").c_str(), stderr);
  return 1;
}

}  // namespace agent::client
