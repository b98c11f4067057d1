// SPDX-License-Identifier: MPL-2.0
#include "agent/process/resident.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

namespace agent::metrics {

// The second number of /proc/self/statm.
std::optional<std::uint64_t> resident_bytes() {
  const int file = ::open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  if (file < 0) return std::nullopt;
  std::array<char, 128> text{};
  const auto length = ::read(file, text.data(), text.size() - 1);
  ::close(file);
  if (length <= 0) return std::nullopt;
  char* rest = nullptr;
  std::strtoull(text.data(), &rest, 10);
  return std::strtoull(rest, nullptr, 10) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace agent::metrics
