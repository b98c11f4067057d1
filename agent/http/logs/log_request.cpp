// SPDX-License-Identifier: MPL-2.0
#include "agent/http/logs/log_request.h"

#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace agent::http {
namespace {

core::Result<std::optional<std::uint64_t>> count_parameter(const Request& request, const char* name) {
  const auto text = request.query.get(name);
  const auto number = text ? core::parse_integer<std::uint64_t>(*text) : std::nullopt;
  if (text && !number)
    return core::invalid(std::string(name) + " must be a whole number, not " + core::quoted(*text));
  return number;
}

}  // namespace

core::Result<LogRequest> log_request(const Call& call) {
  const auto& request = call.request();
  const auto text = [&](const char* name) { return std::string(request.query.get(name).value_or("")); };
  LogRequest out;
  out.job = {call.ns(), core::JobId{call.id()}};
  if (out.job.ns == "*") return core::invalid("reading a job's logs needs a specific namespace, not \"*\"");
  TRY(out.follow, bool_parameter(request, "follow", false));
  TRY(out.tail, count_parameter(request, "tail"));
  TRY(const auto from, count_parameter(request, "from_index"));
  out.from_index = from.value_or(0);
  out.group = text("group");
  out.task = text("task");
  const auto type = text("type");
  if (!type.empty() && type != "stdout" && type != "stderr")
    return core::invalid("type must be stdout or stderr");
  out.with_stdout = type != "stderr";
  out.with_stderr = type != "stdout";
  if (const auto since = text("since"); !since.empty()) {
    const auto time = core::parse_rfc3339(since);
    if (!time.ok())
      return core::invalid("since must be a time such as 2026-11-22T14:05:00Z, not " + core::quoted(since));
    out.since = *time;
  }
  if (text("grep").empty()) return out;
  out.grep = std::make_shared<const core::sched::Regex>(text("grep"));
  if (!out.grep->valid()) return core::invalid("grep: " + out.grep->fault());
  if (out.grep->size() > core::limits::kLogGrepSizeMax)
    return core::invalid("grep: the pattern is too large");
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
