// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/measure.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

namespace bench {
namespace {

std::string slurp(const std::string& path) {
  std::ifstream in(path);
  std::ostringstream out;
  out << in.rdbuf();
  return out.str();
}

double kilobytes(const std::string& text, const std::string& key) {
  const auto at = text.find("\n" + key + ":");
  return at == std::string::npos ? 0 : std::stod(text.substr(at + key.size() + 2));
}

// The fields of /proc/<pid>/stat after the command name.
std::vector<std::string> stat_fields(pid_t pid) {
  const auto text = slurp("/proc/" + std::to_string(pid) + "/stat");
  const auto end = text.rfind(')');
  std::vector<std::string> fields;
  if (end == std::string::npos) return fields;
  std::istringstream in(text.substr(end + 1));
  for (std::string field; in >> field;) fields.push_back(field);
  return fields;
}

}  // namespace

Memory memory_of(pid_t pid) {
  const auto folder = "/proc/" + std::to_string(pid);
  const auto now = slurp(folder + "/smaps_rollup"), status = slurp(folder + "/status");
  return {kilobytes(now, "Rss") / 1024, kilobytes(now, "Pss") / 1024, kilobytes(status, "VmHWM") / 1024};
}

void forget_peak(pid_t pid) { std::ofstream("/proc/" + std::to_string(pid) + "/clear_refs") << "5"; }

Seconds cpu_of(pid_t pid) {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(pid, &clock) != 0 || ::clock_gettime(clock, &used) != 0) return Seconds(0);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

std::vector<pid_t> descendants(pid_t pid) {
  std::multimap<pid_t, pid_t> children;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const auto name = entry.path().filename().string();
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    const auto child = static_cast<pid_t>(std::stol(name));
    if (const auto fields = stat_fields(child); fields.size() > 1)
      children.emplace(static_cast<pid_t>(std::stol(fields[1])), child);
  }
  std::vector<pid_t> found, look{pid};
  while (!look.empty()) {
    const auto parent = look.back();
    look.pop_back();
    for (auto [it, end] = children.equal_range(parent); it != end; ++it) {
      found.push_back(it->second);
      look.push_back(it->second);
    }
  }
  return found;
}

std::string command_of(pid_t pid) {
  auto text = slurp("/proc/" + std::to_string(pid) + "/cmdline");
  std::replace(text.begin(), text.end(), '\0', ' ');
  return text;
}

Output run_and_read(std::vector<std::string> command, std::vector<std::string> environment) {
  std::vector<char*> words, variables;
  for (auto& word : command) words.push_back(word.data());
  for (auto& variable : environment) variables.push_back(variable.data());
  for (char** entry = environ; *entry != nullptr; ++entry) variables.push_back(*entry);
  words.push_back(nullptr);
  variables.push_back(nullptr);
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return {};
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, pipe[1], STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, pipe[1], STDERR_FILENO);
  pid_t pid = -1;
  const bool started = posix_spawn(&pid, words[0], &files, nullptr, words.data(), variables.data()) == 0;
  posix_spawn_file_actions_destroy(&files);
  ::close(pipe[1]);
  Output out;
  std::array<char, 4096> piece{};
  for (ssize_t size = 0; (size = ::read(pipe[0], piece.data(), piece.size())) > 0;)
    out.text.append(piece.data(), static_cast<std::size_t>(size));
  ::close(pipe[0]);
  int status = -1;
  out.ok = started && ::waitpid(pid, &status, 0) == pid && status == 0;
  return out;
}

std::string with_commas(std::uint64_t number) {
  auto text = std::to_string(number);
  for (auto at = text.size(); at > 3;) text.insert(at -= 3, ",");
  return text;
}

bool Round::expect(bool ok, const std::string& what) {
  if (!ok && valid()) note_ = "NOT VALID: " + what + " failed";
  any_failed_ = any_failed_ || (!ok && !measuring_beside);
  return ok;
}

void Round::add(const std::string& name, double value, const std::string& unit) const {
  row(valid() ? name : name + " (failed round)", value, unit, note_);
}

double percentile(std::vector<double> samples, double percent) {
  if (samples.empty()) return 0;
  std::sort(samples.begin(), samples.end());
  const auto at = static_cast<std::size_t>(percent / 100 * static_cast<double>(samples.size()));
  return samples[std::min(at, samples.size() - 1)];
}

}  // namespace bench
