// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/process_list.h"

#include <fcntl.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>

#include "agent/client/posix.h"
#include "core/base/limits/task_processes.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/base/text/utf8.h"

namespace agent::client {
namespace {

std::string proc_path(std::int32_t pid, const char* file) {
  return "/proc/" + std::to_string(pid) + "/" + file;
}

std::uint64_t number_at(const std::vector<std::string_view>& words, std::size_t at) {
  return at < words.size() ? core::parse_integer<std::uint64_t>(words[at]).value_or(0) : 0;
}

// Of a line "KEY NUMBER...". 0 if there is none.
std::uint64_t number_after(std::string_view text, std::string_view key, std::size_t column = 1) {
  for (const auto line : core::ascii::fields(text, "\n"))
    if (line.starts_with(key)) return number_at(core::ascii::fields(line, " \t"), column);
  return 0;
}

// Empty for a zombie. A process chooses these bytes, and may have megabytes of them.
std::string command_line_of(std::int32_t pid) {
  const posix::Descriptor file(::open(proc_path(pid, "cmdline").c_str(), O_RDONLY | O_CLOEXEC));
  std::string text(core::limits::kListedCommandBytesMax, '\0');
  text.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::read(file.number(), text.data(), text.size()), 0)));
  std::ranges::replace(text, '\0', ' ');
  return std::string(core::ascii::trim(text, " "));
}

std::string terminal_name(std::uint64_t device) {
  constexpr unsigned kPseudoTerminals = 136;
  if (device == 0) return "";
  return (major(device) == kPseudoTerminals ? "pts/" : "tty") + std::to_string(minor(device));
}

// The fields of /proc/<pid>/stat are numbered as in proc(5). The name, field 2, may have any character.
core::Result<core::usage::Process> read_process(std::int32_t pid, core::WallTime booted) {
  TRY(const auto stat, posix::read_file(proc_path(pid, "stat")));
  TRY(const auto status, posix::read_file(proc_path(pid, "status")));
  const auto name_begin = stat.find('(') + 1, name_end = stat.rfind(')');
  if (name_end == std::string::npos) return core::Error{core::Errc::not_found, "the process has ended"};
  const auto words = core::ascii::fields(std::string_view(stat).substr(name_end + 1), " ");
  const auto field = [&](std::size_t number) {
    return static_cast<std::int64_t>(number_at(words, number - 3));
  };
  const auto tick = core::Duration(std::chrono::seconds(1)) / ::sysconf(_SC_CLK_TCK);
  auto command = command_line_of(pid);
  if (command.empty()) command = "[" + stat.substr(name_begin, name_end - name_begin) + "]";
  if (!words.empty() && words.front() == "Z") command += " <defunct>";
  return core::usage::Process{.pid = pid,
                              .parent = field(4),
                              .user = static_cast<std::int64_t>(number_after(status, "Uid:", 2)),
                              .started = {booted + tick * field(22)},
                              .cpu_time = tick * (field(14) + field(15)),
                              .terminal = terminal_name(static_cast<std::uint64_t>(field(7))),
                              .command = core::utf8::repaired(command)};
}

// Returns false if the process is in the node's network, or has ended.
bool add_traffic(std::int32_t pid, core::usage::TaskCounters& out) {
  std::error_code failed;
  if (std::filesystem::equivalent(proc_path(pid, "ns/net"), "/proc/self/ns/net", failed) || failed)
    return false;
  const auto devices = posix::read_file(proc_path(pid, "net/dev"));
  if (!devices.ok()) return false;
  for (const auto line : core::ascii::fields(*devices, "\n")) {
    // The name, eight columns for receiving, and eight for sending. The headings have no numbers.
    const auto words = core::ascii::fields(line, " :");
    if (words.empty() || words.front() == "lo") continue;
    out.received_bytes += number_at(words, 1);
    out.sent_bytes += number_at(words, 9);
  }
  return true;
}

}  // namespace

core::Result<core::usage::ProcessList> list_processes(const ReadUse& read_use, core::WallTime now) {
  TRY(const auto before, read_use());
  timespec up{};
  ::clock_gettime(CLOCK_BOOTTIME, &up);
  const auto booted = now + -(std::chrono::seconds(up.tv_sec) + std::chrono::nanoseconds(up.tv_nsec));
  core::usage::ProcessList out;
  for (const auto& [pid, rss] : before.pids)
    if (out.processes.size() == core::limits::kListedProcessesMax)
      ++out.omitted;
    else if (auto process = read_process(pid, booted); process.ok())
      out.processes.push_back(std::move(*process));
  // An id may have passed to a process outside the task meanwhile, whose command line must not be shown.
  TRY(const auto after, read_use());
  std::erase_if(out.processes,
                [&](const auto& one) { return !after.pids.contains(static_cast<std::int32_t>(one.pid)); });
  return out;
}

core::Result<core::usage::TaskCounters> read_counters(const ReadUse& read_use) {
  TRY(const auto use, read_use());
  core::usage::TaskCounters out;
  bool has_traffic = false;
  for (const auto& [pid, rss] : use.pids) {
    if (const auto status = posix::read_file(proc_path(pid, "status")); status.ok())
      out.threads += number_after(*status, "Threads:");
    if (const auto io = posix::read_file(proc_path(pid, "io")); io.ok()) {
      out.read_bytes += number_after(*io, "read_bytes:");
      out.written_bytes += number_after(*io, "write_bytes:");
    }
    has_traffic = has_traffic || add_traffic(pid, out);
  }
  return out;
}

}  // namespace agent::client
