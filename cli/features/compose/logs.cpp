// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/logs.h"

#include "cli/common/log_stream.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/monitoring/log_tail.h"
#include "cli/features/compose/schedules.h"
#include "cli/moment.h"
#include "core/base/text/integer.h"

namespace cli::compose {
namespace {

core::Result<Api::Parameters> stream_parameters(const Call& call) {
  Api::Parameters out;
  if (call.has("follow") && call.has("until"))
    return call.misused("-follow and -until cannot be used together");
  if (call.has("follow")) out.emplace_back("follow", "true");
  if (const auto tail = call.text("tail"); call.has("tail") && tail != "all") {
    if (!core::parse_integer<std::uint32_t>(tail))
      return call.misused("-tail takes a number of lines, or \"all\"");
    out.emplace_back("tail", tail);
  }
  for (const std::string name : {"since", "until"}) {
    if (!call.has(name)) continue;
    auto moment = api_moment(call.text(name), call.context.now());
    if (!moment.ok() || core::parse_integer<std::uint64_t>(*moment))
      return call.misused("-" + name +
                          " takes a time such as 2030-01-31T12:00:00Z, or a duration such as 10m");
    out.emplace_back(name, std::move(*moment));
  }
  if (call.words.size() == 1) out.emplace_back("task", call.word(0));
  return out;
}

// With -follow the existing lines are read twice, since a followed stream does not mark where they end. The
// first reading then only finds those to leave out.
core::Status print_last_lines(const Call& call, const Stack& stack, const std::vector<std::string>& jobs,
                              const Api::Parameters& parameters, std::size_t tail, LogPrinter& printer) {
  const bool follows = call.has("follow");
  auto once = parameters;
  std::erase_if(once, [](const auto& one) { return one.first == "follow"; });
  if (follows) once.emplace_back("kept", "false");
  std::vector<core::logs::Line> lines;
  TRY(stream_logs_of_jobs(call.api, jobs, once, [&](const core::logs::Line& line) {
    if (line.event.empty() && !line.alloc.empty()) return lines.push_back(line), true;
    return follows || printer.take(line);
  }));
  // -until may mean containers that are gone.
  const auto containers =
      call.has("until") ? std::vector<Container>() : containers_of(call, stack.name, &*stack.job);
  SurplusLines surplus(lines, containers.ok() ? *containers : std::vector<Container>(), tail);
  const auto take = [&](const core::logs::Line& line) { return surplus.take(line) || printer.take(line); };
  if (follows) return stream_logs_of_jobs(call.api, jobs, parameters, take);
  for (const auto& line : lines)
    if (!take(line)) break;
  return core::ok_status();
}

}  // namespace

LogPrinter::LogPrinter(const Call& call, Names services, std::int64_t number)
    : call_(call), services_(std::move(services)), number_(number) {
  for (const auto& service : services_) width_ = std::max(width_, service.size() + 2);
}

bool LogPrinter::take(const core::logs::Line& line) {
  if (line.event == core::logs::kNoAnswer) {
    call_.err("==> No logs from node " + plain_word(line.node) + ": " + plain_word(line.text));
    incomplete_ = true;
  }
  if (line.event == core::logs::kGone) call_.err("==> " + plain_word(line.text));
  const auto number = number_in(line.name);
  if (!line.event.empty() || !services_.contains(line.task) || (number_ != 0 && number != number_))
    return true;
  auto prefix = plain_word(line.task) + "-" + std::to_string(number);
  width_ = std::max(width_, prefix.size());
  prefix.resize(width_, ' ');
  return call_.context.ui.raw((call_.has("no-log-prefix") ? "" : prefix + "  | ") +
                              (call_.has("timestamps") ? core::format_rfc3339(line.time.at) + " " : "") +
                              (call_.context.columns > 0 ? plain_lines(line.text) : line.text) + "\n");
}

core::Result<int> logs(Call& call) {
  TRY(auto parameters, stream_parameters(call));
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  if (!stack.job && call.context.errors_on_terminal) call.err(not_running_text(stack.name));
  if (!stack.job) return 0;
  Names services(call.words.begin(), call.words.end());
  if (services.empty()) services = services_of(*stack.job);
  std::vector<std::string> jobs{stack.name};
  TRY(const auto schedules, schedules_of(call, stack, services));
  if (schedules.size() == services.size()) jobs.clear();
  for (const auto& schedule : schedules) jobs.push_back(schedule.job.id.text);
  LogPrinter printer(call, std::move(services), call.number("index", 0));
  const auto tail = core::parse_integer<std::uint32_t>(call.text("tail")).value_or(0);
  const auto streamed =
      tail > 0 ? print_last_lines(call, stack, jobs, parameters, tail, printer)
               : stream_logs_of_jobs(call.api, jobs, parameters,
                                     [&](const core::logs::Line& line) { return printer.take(line); });
  if (!streamed.ok()) return core::within("Error reading logs", streamed.error());
  return printer.incomplete() ? 2 : 0;
}

}  // namespace cli::compose
