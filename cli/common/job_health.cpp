// SPDX-License-Identifier: MPL-2.0
#include "cli/common/job_health.h"

#include "cli/common/alloc_files.h"
#include "cli/common/history_answers.h"
#include "cli/moment.h"
#include "cli/text/plain_text.h"
#include "core/base/text/ascii.h"
#include "core/model/alloc/check.h"

namespace cli {
namespace {

using core::health::Cause;
using TextLines = std::vector<std::string>;

constexpr std::size_t kLogLinesShown = 10, kCheckLinesShown = 5;
constexpr core::Duration kNodeTimeout = std::chrono::seconds(3);
constexpr std::size_t kSilentNodesTried = 2;

void add_quoted(std::string_view text, std::size_t lines, TextLines& out) {
  const auto safe = plain_lines(last_lines(text, lines));
  for (const auto line : core::ascii::fields(safe, "\n"))
    out.push_back("    | " + std::string(line.substr(0, 300)));
}

// Not by Api::stream(), which waits without a limit. Empty if there is no such log.
core::Result<std::string> end_of_log(const Api& api, const Cause& cause, const std::string& type) {
  TRY(const auto response,
      api.raw(net::http::Method::get,
              "/v1/client/fs/logs/" + path_id(cause.alloc.text) + "?task=" + path_id(cause.task) +
                  "&type=" + type + "&origin=end&offset=4096&plain=true",
              "", {}));
  const std::string text(response.body.text());
  if (response.status == 200) return text;
  if (response.status == 404) return std::string();
  if (response.status == 403) return core::Error{core::Errc::denied, "the token lacks read-logs"};
  return core::Error{core::Errc::rejected, plain_word(core::ascii::trim(text).substr(0, 300))};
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

LastLines::LastLines(Api api) : api_(std::move(api)) { api_.use_timeout(kNodeTimeout); }

// Many programs write their errors to stdout.
TextLines LastLines::of(const std::string& ns, const Cause& cause) {
  if (cause.task.empty() || denied_.contains(ns) || !shown_.emplace(cause.alloc, cause.task).second)
    return {};
  const auto unread = [](const std::string& why) { return TextLines{"  Its logs cannot be read: " + why}; };
  const auto silent = "node " + cause.node_name + " does not answer";
  if (silent_nodes_.contains(cause.node)) return unread(silent);
  if (silent_nodes_.size() >= kSilentNodesTried) return {};
  api_.use_namespace(ns);
  for (const std::string type : {"stderr", "stdout"}) {
    const auto text = end_of_log(api_, cause, type);
    if (!text.ok() && text.error().code == core::Errc::denied) denied_.insert(ns);
    if (!text.ok() && text.error().code == core::Errc::unavailable) {
      silent_nodes_.insert(cause.node);
      return unread(silent);
    }
    if (!text.ok()) return unread(text.error().detail);
    if (text->empty()) continue;
    TextLines out{"  The last lines of its " + type + ":"};
    add_quoted(*text, kLogLinesShown, out);
    return out;
  }
  return {};
}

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
  LastLines logs(api);
  for (const auto& cause : causes) {
    out.push_back(cause_text(cause) +
                  (cause.restarts == 0 ? "" : " (restarts: " + std::to_string(cause.restarts) + ")"));
    if (!explained.insert(cause.task + (cause.check_fails ? "" : cause.text)).second) continue;
    if (cause.template_change) add_change(api, *cause.template_change, out);
    if (cause.check_fails) add_checks(api, cause, out);
    for (auto& line : logs.of(ns, cause)) out.push_back(std::move(line));
  }
  return out;
}

}  // namespace cli
