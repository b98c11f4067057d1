// SPDX-License-Identifier: MPL-2.0
// /v1/agent/pprof: Nomad's profiles are those of the Go runtime. This agent has its command line and its
// threads to show; the others are refused by name, which tools that collect all of them pass over.
#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"

namespace agent::http {
namespace {

constexpr std::array<std::string_view, 7> kOfGoOnly{"allocs",  "block", "heap",        "mutex",
                                                    "profile", "trace", "threadcreate"};

std::string text_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

std::string command_line() {
  auto words = text_of("/proc/self/cmdline");
  if (words.ends_with('\0')) words.pop_back();
  return words;
}

// A line for each thread: its id, its name, and what it does or waits for.
std::string threads() {
  std::string lines;
  std::size_t count = 0;
  std::error_code gone;
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task", gone)) {
    const auto stat = text_of(thread.path() / "stat");
    const auto name_end = stat.rfind(')');
    if (name_end == stat.npos || name_end + 2 >= stat.size()) continue;
    lines += stat.substr(0, name_end + 3) + " " + text_of(thread.path() / "wchan") + "\n";
    ++count;
  }
  return "threads: total " + std::to_string(count) + "\n" + lines;
}

void answer_later(const Call& call, std::string (*make)()) {
  const auto submitted =
      call.api().streams.worker.submit([make]() -> core::Result<std::string> { return make(); },
                                       [call](core::Result<std::string> text) {
                                         if (!text.ok()) return call.fail(text.error());
                                         auto response = Response::text(200, *text);
                                         response.headers.set("X-Content-Type-Options", "nosniff");
                                         call.send(std::move(response));
                                       });
  if (!submitted.ok()) call.fail(submitted.error());
}

}  // namespace

void agent_profile(const Call& call) {
  if (!call.api().enforces_acl() && !call.api().self.debug)
    return call.fail(403, "Permission denied: neither enable_debug nor ACLs are on");
  const auto& name = call.id();
  if (name.empty()) return call.fail(404, "Invalid method: the path must end with the name of a profile");
  if (asks_another(call)) return;
  if (name == "cmdline") return answer_later(call, command_line);
  if (name == "goroutine") return answer_later(call, threads);
  if (std::find(kOfGoOnly.begin(), kOfGoOnly.end(), name) != kOfGoOnly.end())
    return call.fail(
        501, "there is no profile " + core::quoted(name) + " of this agent, which is not a Go program");
  call.fail(404, "Pprof profile not found profile: " + name);
}

}  // namespace agent::http
