// SPDX-License-Identifier: MPL-2.0
#include "cli/common/job_health.h"

#include <set>

#include "cli/common/alloc_files.h"
#include "cli/common/history_answers.h"
#include "cli/moment.h"
#include "cli/text/plain_text.h"
#include "cli/text/readable_error.h"
#include "core/base/text/ascii.h"
#include "core/model/alloc/check.h"

namespace cli {
namespace {

using core::health::Cause;
using TextLines = std::vector<std::string>;

constexpr std::size_t kLogLinesShown = 10, kCheckLinesShown = 5;
constexpr core::Duration kNodeTimeout = std::chrono::seconds(3);

void add_quoted(std::string_view text, std::size_t lines, TextLines& out) {
  const auto safe = plain_lines(last_lines(text, lines));
  for (const auto line : core::ascii::fields(safe, "\n"))
    out.push_back("    | " + std::string(line.substr(0, 300)));
}

// Many programs write their errors to stdout.
void add_log(const Api& api, const Cause& cause, TextLines& out) {
  for (const char* type : {"stderr", "stdout"}) {
    std::string text;
    const auto read = api.stream(
        "/v1/client/fs/logs/" + path_id(cause.alloc.text),
        {{"task", cause.task}, {"type", type}, {"origin", "end"}, {"offset", "4096"}, {"plain", "true"}},
        [&](std::string_view bytes) {
          text += bytes;
          return true;
        });
    if (!read.ok() && read.error().code != core::Errc::not_found)
      return out.push_back("  Its logs cannot be read: " +
                           (api.columns() > 0 ? readable_error(read.error().detail) : read.error().detail));
    if (text.empty()) continue;
    out.push_back(std::string("  The last lines of its ") + type + ":");
    return add_quoted(text, kLogLinesShown, out);
  }
}

void add_checks(const Api& api, const Cause& cause, TextLines& out) {
  const auto reply = api.get("/v1/client/allocation/" + path_id(cause.alloc.text) + "/checks");
  core::model::CheckResults results;
  if (!reply.ok() || !core::decode(reply->body.root(), results).ok()) return;
  for (const auto& [id, result] : results) {
    if (result.status != core::model::CheckStatus::failure ||
        cause.text.find(plain_word(result.output)) != std::string::npos)
      continue;
    out.push_back("  The output of check " + core::quoted(plain_word(result.check)) + ":");
    add_quoted(result.output, kCheckLinesShown, out);
  }
}

// The last change of the variable before the template's. The clocks of node and server may differ a little.
std::string who_changed(const Api& api, const std::string& path, core::WallTime before) {
  const auto reply = api.get("/v1/history/changes/" + path_id(path), {{"per_page", "20"}});
  HistoryPage page;
  if (!reply.ok() || !decode_shown(reply->body.root(), page).ok()) return "";
  for (auto one = page.changes.rbegin(); one != page.changes.rend(); ++one) {
    if (one->kind != core::history::Kind::variable || one->time.at > before + std::chrono::seconds(2))
      continue;
    const auto& by = one->by;
    const auto& name = by.user.empty() ? by.name : by.user;
    return ", " + one->what + " at " + local_time(one->time.at) +
           (by.accessor.empty() ? "" : " by token " + by.accessor.substr(0, 8)) +
           (name.empty() ? "" : " (" + name + ")") + (by.address.empty() ? "" : " from " + by.address);
  }
  return "";
}

void add_change(const Api& api, const core::model::TemplateChange& change, TextLines& out) {
  for (const auto& source : change.sources) {
    const auto& prefix = core::model::kVariableSource;
    out.push_back(
        "  Its template changed at " + local_time(change.time) + " with " + source +
        (source.starts_with(prefix) ? who_changed(api, source.substr(prefix.size()), change.time) : ""));
  }
}

}  // namespace

std::optional<core::health::Verdict> health_of(const Api& api, const core::model::JobKey& job) {
  auto asked = api;
  asked.use_namespace(job.ns);
  const auto reply = asked.get("/v1/job/" + path_id(job.id.text) + "/health");
  core::health::Verdict out;
  if (!reply.ok() || !decode_shown(reply->body.root(), out).ok() || out.job_id.empty()) return std::nullopt;
  return out;
}

std::string health_line(const core::model::JobHealth& health, core::WallTime now) {
  auto out = health_text(health);
  if (health.since.at.set() && health.since.at <= now)
    out += " for " + core::format_duration(std::chrono::floor<std::chrono::seconds>(now - health.since.at));
  return health.reason.empty() ? out : out + ": " + health.reason;
}

// Instances that fail in the same way get their details once.
TextLines cause_lines(const Api& given, const std::string& ns, const std::vector<Cause>& causes) {
  auto api = given;
  api.use_namespace(ns);
  api.use_timeout(kNodeTimeout);
  TextLines out;
  std::set<std::string> explained;
  for (const auto& cause : causes) {
    out.push_back(cause_text(cause) +
                  (cause.restarts == 0 ? "" : " (restarts: " + std::to_string(cause.restarts) + ")"));
    if (!explained.insert(cause.task + (cause.check_fails ? "" : cause.text)).second) continue;
    if (cause.template_change) add_change(api, *cause.template_change, out);
    if (cause.check_fails) add_checks(api, cause, out);
    if (!cause.task.empty()) add_log(api, cause, out);
  }
  return out;
}

}  // namespace cli
