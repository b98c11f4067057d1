// SPDX-License-Identifier: MPL-2.0
#include "cli/common/waiting_text.h"

#include "core/model/job/after.h"
#include "core/model/job/depends_on.h"

namespace cli {
namespace {

struct AwaitedJob {
  std::string status;
  bool stop = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &AwaitedJob::status);
    visit("Stop", &AwaitedJob::stop);
  }
};

// How far the job is that the text names; "" if that cannot be found out.
std::string state_of(const Api& api, const std::string& ns, const std::string& text) {
  const auto awaited = core::model::read_awaited(text);
  if (!awaited.ok() || core::model::is_group_wait(text)) return "";
  const auto reply = api.get("/v1/job/" + path_id(awaited->job.text), {{"namespace", ns}});
  if (!reply.ok()) return reply.error().code == core::Errc::not_found ? " (no such job)" : "";
  AwaitedJob job;
  if (!decode_shown(reply->body.root(), job).ok()) return "";
  return " (" + (job.stop ? "stopped" : job.status) + ")";
}

}  // namespace

std::vector<std::string> waiting_lines(const Api& api, const std::string& ns, const Waiting& waiting) {
  std::map<std::string, std::string> states;
  std::vector<std::string> lines;
  for (const auto& [group, texts] : waiting) {
    std::string line;
    for (const auto& text : texts) {
      const auto [state, fresh] = states.try_emplace(text);
      if (fresh) state->second = state_of(api, ns, text);
      line += (line.empty() ? "" : ", ") + text + state->second;
    }
    lines.push_back("Task Group " + core::quoted(group) + " waits for " + line);
  }
  return lines;
}

}  // namespace cli
