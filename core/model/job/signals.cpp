// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/signals.h"

#include <algorithm>
#include <csignal>

#include "core/base/text/integer.h"

namespace core::model {
namespace {

struct SignalName {
  std::string_view name;
  int number;
};
// Sorted by name, because the node attribute lists them in this order.
constexpr SignalName kSignalNames[] = {
    {"SIGABRT", SIGABRT}, {"SIGALRM", SIGALRM}, {"SIGBUS", SIGBUS},       {"SIGCHLD", SIGCHLD},
    {"SIGCLD", SIGCHLD},  {"SIGCONT", SIGCONT}, {"SIGFPE", SIGFPE},       {"SIGHUP", SIGHUP},
    {"SIGILL", SIGILL},   {"SIGINT", SIGINT},   {"SIGIO", SIGIO},         {"SIGIOT", SIGIOT},
    {"SIGKILL", SIGKILL}, {"SIGPIPE", SIGPIPE}, {"SIGPOLL", SIGIO},       {"SIGPROF", SIGPROF},
    {"SIGPWR", SIGPWR},   {"SIGQUIT", SIGQUIT}, {"SIGSEGV", SIGSEGV},     {"SIGSTKFLT", SIGSTKFLT},
    {"SIGSTOP", SIGSTOP}, {"SIGSYS", SIGSYS},   {"SIGTERM", SIGTERM},     {"SIGTRAP", SIGTRAP},
    {"SIGTSTP", SIGTSTP}, {"SIGTTIN", SIGTTIN}, {"SIGTTOU", SIGTTOU},     {"SIGURG", SIGURG},
    {"SIGUSR1", SIGUSR1}, {"SIGUSR2", SIGUSR2}, {"SIGVTALRM", SIGVTALRM}, {"SIGWINCH", SIGWINCH},
    {"SIGXCPU", SIGXCPU}, {"SIGXFSZ", SIGXFSZ},
};

// The real-time signals, as glibc and Docker number them.
constexpr int kFirstRealTime = 34, kLastRealTime = 64;

// "SIGRTMIN", "SIGRTMIN+3", "SIGRTMAX-1"
std::optional<int> real_time_signal(std::string_view name) {
  const bool from_first = name.starts_with("SIGRTMIN");
  if (!from_first && !name.starts_with("SIGRTMAX")) return std::nullopt;
  name.remove_prefix(8);
  if (!name.empty() && name.front() != (from_first ? '+' : '-')) return std::nullopt;
  const auto distance = name.empty() ? std::optional(0) : parse_integer<int>(name.substr(1));
  if (!distance || *distance < 0 || *distance > kLastRealTime - kFirstRealTime) return std::nullopt;
  return from_first ? kFirstRealTime + *distance : kLastRealTime - *distance;
}

}  // namespace

std::optional<int> signal_number(std::string_view name) {
  if (const auto number = parse_integer<int>(name))
    return *number > 0 && *number <= kLastRealTime ? number : std::nullopt;
  std::string upper(name);
  std::transform(upper.begin(), upper.end(), upper.begin(),
                 [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  if (!upper.starts_with("SIG")) upper.insert(0, "SIG");
  for (const auto& known : kSignalNames)
    if (known.name == upper) return known.number;
  return real_time_signal(upper);
}

std::string signal_names() {
  std::string all;
  for (const auto& known : kSignalNames) {
    if (!all.empty()) all += ",";
    all += known.name;
  }
  return all;
}

}  // namespace core::model
