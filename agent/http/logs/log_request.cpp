// SPDX-License-Identifier: MPL-2.0
#include "agent/http/logs/log_request.h"

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/sched/rules/regex.h"

namespace agent::http {
namespace {

core::Result<std::optional<std::uint64_t>> count_parameter(const Request& request, const char* name) {
  const auto text = request.query.get(name);
  const auto number = text ? core::parse_integer<std::uint64_t>(*text) : std::nullopt;
  if (text && !number)
    return core::invalid(std::string(name) + " must be a whole number, not " + core::quoted(*text));
  return number;
}

core::Result<core::WallTime> time_parameter(const Request& request, const std::string& name) {
  const auto text = request.query.get(name).value_or("");
  if (text.empty()) return core::WallTime{};
  const auto time = core::parse_rfc3339(text);
  if (!time.ok())
    return core::invalid(name + " must be a time such as 2026-11-22T14:05:00Z, not " + core::quoted(text));
  return std::max(*time, core::WallTime{1});  // zero would be no bound
}

core::Status read_grep(const Request& request, core::logs::Selection& out) {
  TRY(const auto before, count_parameter(request, "before"));
  TRY(const auto after, count_parameter(request, "after"));
  out.before = before.value_or(0);
  out.after = after.value_or(0);
  if (std::max(out.before, out.after) > core::limits::kLogContextLinesMax)
    return core::invalid("before and after must be at most " +
                         std::to_string(core::limits::kLogContextLinesMax));
  const std::string pattern(request.query.get("grep").value_or(""));
  if (pattern.empty())
    return out.before + out.after > 0 ? core::invalid("before and after need grep") : core::ok_status();
  const auto grep = std::make_shared<const core::sched::Regex>(pattern);
  if (!grep->valid()) return core::invalid("grep: " + grep->fault());
  if (grep->size() > core::limits::kLogGrepSizeMax) return core::invalid("grep: the pattern is too large");
  out.matches = [grep](const std::string& text) { return grep->search(text); };
  return core::ok_status();
}

}  // namespace

core::Result<LogRequest> log_request(const Call& call) {
  const auto& request = call.request();
  const auto text = [&](const char* name) { return std::string(request.query.get(name).value_or("")); };
  LogRequest out;
  out.job = {call.ns(), core::JobId{call.id()}};
  if (out.job.ns == "*") return core::invalid("reading a job's logs needs a specific namespace, not \"*\"");
  TRY(out.follow, bool_parameter(request, "follow", false));
  TRY(out.lines.tail, count_parameter(request, "tail"));
  TRY(const auto from, count_parameter(request, "from_index"));
  out.from_index = from.value_or(0);
  out.group = text("group");
  out.task = text("task");
  const auto type = text("type");
  if (!type.empty() && type != "stdout" && type != "stderr")
    return core::invalid("type must be stdout or stderr");
  out.with_stdout = type != "stderr";
  out.with_stderr = type != "stdout";
  TRY(out.lines.since, time_parameter(request, "since"));
  TRY(out.lines.until, time_parameter(request, "until"));
  if (out.lines.until.set() && out.follow) return core::invalid("until cannot be used with follow");
  if (out.lines.is_past(out.lines.since)) return core::invalid("until must not be before since");
  TRY(read_grep(request, out.lines));
  const auto kept = text("kept");
  if (!kept.empty() && kept != "true" && kept != "false" && kept != "only")
    return core::invalid("kept must be true, false or only");
  if (kept == "false" || (kept.empty() && out.follow && out.lines.tail)) out.kept = LogRequest::Kept::without;
  if (kept == "only") out.kept = LogRequest::Kept::only;
  return out;
}

Response log_stream_head() {
  Response head;
  head.headers.set("Content-Type", "application/x-ndjson");
  head.headers.set("X-Content-Type-Options", "nosniff");
  return head;
}

std::string encode_line(const core::logs::Line& line) { return core::to_compact_json(line) + "\n"; }

}  // namespace agent::http
