// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/program.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <utility>

#include "agent/client/executor/attended.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"
#include "net/uv/processes/child.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using posix::Descriptor;

constexpr std::size_t kOutputMax = 1 << 20;
constexpr core::Duration kLeavingPatience = std::chrono::seconds(3);

// When the program is killed.
class Deadline {
 public:
  explicit Deadline(const ProgramRules& rules)
      : leaving_(rules.leaving), end_(std::chrono::steady_clock::now() + rules.patience) {}
  // Waits for one of the descriptors, sometimes in vain. Returns false when it is time.
  bool wait(std::vector<pollfd>& descriptors) {
    const auto now = std::chrono::steady_clock::now();
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end_ - now).count();
    if (left <= 0) return false;
    descriptors.push_back({leaving_, POLLIN, 0});
    const int ready = ::poll(descriptors.data(), descriptors.size(), static_cast<int>(left));
    const bool leaves = ready > 0 && descriptors.back().revents != 0;
    descriptors.pop_back();
    if (leaves) {
      end_ = std::min(end_, std::chrono::steady_clock::now() + kLeavingPatience);
      leaving_ = -1;
    }
    return ready >= 0 || errno == EINTR;
  }

 private:
  int leaving_;
  std::chrono::steady_clock::time_point end_;
};

// A file in memory holds input of any size without blocking the writer.
Result<Descriptor> file_with(const std::string& text) {
  Descriptor file(::memfd_create("input", MFD_CLOEXEC));
  if (file.number() < 0) return posix::failure("memfd_create");
  if (::pwrite(file.number(), text.data(), text.size(), 0) != static_cast<ssize_t>(text.size()))
    return posix::failure("write input");
  return file;
}

struct OutputPipe {
  Descriptor ours, theirs;
};
Result<OutputPipe> open_pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return posix::failure("pipe");
  return OutputPipe{Descriptor(ends[0]), Descriptor(ends[1])};
}

struct OutputReading {
  int from;
  std::string* to;
};

// Returns false if the program ran for too long.
bool read_to_end(std::vector<OutputReading> readings, Deadline& deadline) {
  char buffer[4096];
  while (!readings.empty()) {
    std::vector<pollfd> ready;
    for (const auto& reading : readings) ready.push_back({reading.from, POLLIN, 0});
    if (!deadline.wait(ready)) return false;
    for (std::size_t i = readings.size(); i-- > 0;) {
      if (ready[i].revents == 0) continue;
      const auto n = ::read(readings[i].from, buffer, sizeof buffer);
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0)
        readings.erase(readings.begin() + static_cast<std::ptrdiff_t>(i));
      else if (readings[i].to->size() < kOutputMax)
        readings[i].to->append(buffer, static_cast<std::size_t>(n));
    }
  }
  return true;
}

// For a program that closed its output. Likewise returns false if it ran for too long.
bool await_end(pid_t pid, Deadline& deadline) {
  const Descriptor life(open_life(pid));
  if (life.number() < 0) return true;  // there are no pidfds: waitpid() waits
  std::vector<pollfd> ended{{life.number(), POLLIN, 0}};
  while (ended.front().revents == 0)
    if (!deadline.wait(ended)) return false;
  return true;
}

}  // namespace

Result<ProgramEnd> run_program(const std::vector<std::string>& command,
                               const std::vector<std::string>& environment, const std::string& input,
                               const ProgramRules& rules) {
  TRY(const auto in, file_with(input));
  TRY(auto errors, open_pipe());
  using net::uv::Child;
  TRY(auto child, Child::start({command,
                                environment,
                                {in.number(), Child::kOutput,
                                 rules.errors_apart ? errors.theirs.number() : Child::kOutput},
                                Child::Own::group}));
  errors.theirs = Descriptor(-1);
  ProgramEnd end;
  Deadline deadline(rules);
  const bool in_time =
      read_to_end({{child.output(), &end.out}, {errors.ours.number(), &end.err}}, deadline) &&
      await_end(child.pid(), deadline);
  end.cut = end.out.size() >= kOutputMax;
  if (!in_time)
    return Error{Errc::timeout,
                 command.front() + " timed out after " + core::format_duration(rules.patience)};
  const auto exit = child.wait();
  end.code = exit.signal != 0 ? 128 + exit.signal : static_cast<int>(exit.status);
  return end;
}

std::string program_path() {
  const char* ours = ::getenv("PATH");
  return (ours == nullptr ? std::string() : std::string(ours) + ":") +
         "/usr/local/sbin:/usr/sbin:/sbin:/usr/bin:/bin";
}

std::string find_system_program(const std::string& name) {
  const auto path = program_path();
  for (const auto directory : core::ascii::fields(path, ":"))
    if (auto file = std::string(directory) + "/" + name; ::access(file.c_str(), X_OK) == 0) return file;
  return "";
}

}  // namespace agent::client
