// SPDX-License-Identifier: MPL-2.0
// `simulate`: what the scheduler would do if nodes or jobs were added or removed.
#include <algorithm>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/monitor.h"
#include "core/base/text/integer.h"
#include "core/server/queries/simulation.h"

namespace cli {
namespace {

using core::server::Becomes;
using core::server::Simulate;
using core::server::Simulated;

constexpr auto kSimulating = "Error simulating";
constexpr int kUnplaced = 2;

// "3", or "3:like NODE".
core::Result<core::server::SimulatedNodes> more_nodes(const Call& call, const std::string& text) {
  constexpr std::string_view kLike = ":like ";
  const auto like = text.find(kLike);
  const auto count = core::parse_integer<std::uint64_t>(text.substr(0, like));
  const auto node = like == std::string::npos ? "" : text.substr(like + kLike.size());
  if (!count || *count == 0 || (like != std::string::npos && node.empty()))
    return call.misused("-add-nodes takes a number, or \"N:like NODE\".");
  return core::server::SimulatedNodes{.count = *count, .like = node};
}

core::Result<Simulate> simulation_request(const Call& call) {
  Simulate request;
  request.drain = call.all("drain");
  request.remove = call.all("remove-node");
  for (const auto& text : call.all("add-nodes")) {
    TRY(request.add.emplace_back(), more_nodes(call, text));
  }
  const auto ns = call.api.name_space();
  for (const auto& id : call.all("stop-job")) request.stop.push_back({ns, core::JobId{id}});
  for (const auto& path : call.all("job")) {
    TRY(auto file, read_job(path, file_options(call), Style::v1_1_0));
    request.jobs.push_back(std::move(file.job));
  }
  return request;
}

std::string job_name(const core::model::JobKey& job) {
  return job.ns == "default" ? job.id.text : job.ns + "/" + job.id.text;
}

void show_changes(const Call& call, const Simulated& result, Becomes kind, const std::string& title) {
  std::vector<Row> rows{{"Name", "From", "To"}};
  for (const auto& alloc : result.allocs)
    if (alloc.becomes == kind)
      rows.push_back({(alloc.job.ns == "default" ? "" : alloc.job.ns + "/") + alloc.name, alloc.from_name,
                      alloc.to_name});
  if (rows.size() > 1)
    call.out(title + " (" + std::to_string(rows.size() - 1) + ")\n" + call.table(rows, {}, "-") + "\n");
}

void show_gaps(const Call& call, const Simulated& result) {
  for (const auto& gap : result.unplaced) {
    const auto count = std::max<std::int64_t>(1, gap.count);
    auto text = "Job " + core::quoted(job_name(gap.job)) + ", group " + core::quoted(gap.group) + ": " +
                std::to_string(count) + (count == 1 ? " allocation" : " allocations");
    if (!gap.waits_for.empty()) {
      text += " would wait for ";
      for (std::size_t i = 0; i < gap.waits_for.size(); ++i) text += (i > 0 ? ", " : "") + gap.waits_for[i];
    } else {
      text += std::string(" would find no place") + (gap.before ? " (the group lacks room today, too)" : "");
      for (const auto& line : metric_lines(gap.metrics, "  ")) text += "\n" + line;
      for (const auto& remedy : gap.remedies) text += "\n  Would help: " + remedy;
    }
    call.out(text);
  }
}

void show_losses(const Call& call, const core::server::Losses& losses) {
  for (const auto& job : losses.jobs) call.say("Loss: " + job.text());
  for (const auto& volume : losses.volumes) call.say("Loss: " + volume.text(call.context.now()));
  if (losses.proxy) call.say(std::string("Loss: ") + core::server::kProxyLossText);
}

// The answer of the servers, or that for the state in a snapshot.
core::Result<core::json::Document> simulated(const Call& call, Simulate request) {
  if (!call.has("snapshot")) {
    TRY(auto reply, call.put(kSimulating, "/v1/operator/simulate", core::to_json(request)));
    return std::move(reply.body);
  }
  const auto loaded = ::agent::load_snapshot(call.text("snapshot"));
  if (!loaded.ok()) return core::within("Error reading snapshot", loaded.error());
  request.region = loaded->region;
  request.now = call.context.now();
  const auto result = core::server::simulate(*loaded->view, std::move(request));
  if (!result.ok()) return core::within(kSimulating, result.error());
  return core::json::parse(core::to_json(*result));
}

core::Result<int> simulate(Call& call) {
  TRY(auto request, simulation_request(call));
  TRY(const auto answer, simulated(call, std::move(request)));
  if (call.as_data()) return call.show_data(answer.root());
  TRY(const auto result, call.shown<Simulated>(kSimulating, answer.root()));
  show_changes(call, result, Becomes::moved, "Moved");
  show_changes(call, result, Becomes::placed, "Placed");
  show_changes(call, result, Becomes::replaced, "Replaced on their nodes");
  show_changes(call, result, Becomes::stopped, "Stopped");
  show_gaps(call, result);
  if (result.losses) show_losses(call, *result.losses);
  const auto omitted = answer.root().find("Omitted");
  if (omitted.present && omitted.value.text() != "0")
    call.out("Changes in namespaces that this token may not read are not shown: " + omitted.value.text());
  else if (result.allocs.empty() && result.unplaced.empty() &&
           (!result.losses || result.losses->volumes.empty()))
    call.out("Nothing would change");
  const bool lacks = std::any_of(result.unplaced.begin(), result.unplaced.end(),
                                 [](const auto& gap) { return gap.waits_for.empty(); });
  return lacks ? kUnplaced : 0;
}

// A job file in JSON is found out without a flag, so -json is free for the answer.
std::vector<Flag> simulate_flags() {
  auto out = with_file_flags(
      {option("drain", "node", "Simulate the drain of this node; may be repeated."),
       option("remove-node", "node", "Simulate the loss of this node; may be repeated."),
       option("add-nodes", "n[:like node]",
              "Simulate n new nodes, copied from the named node or the most frequent kind; may be repeated."),
       option("job", "path", "Simulate running the job in this file; may be repeated."),
       option("stop-job", "job", "Simulate stopping this job; may be repeated."),
       option("snapshot", "file", "Begin with the state in this snapshot, without an agent.")});
  std::erase_if(out, [](const Flag& flag) { return flag.name == kJson.name; });
  out.insert(out.end(), {kJson, kTemplate});
  return out;
}

}  // namespace

Commands simulate_commands() {
  return {{{"simulate",
            "Shows what the scheduler would do if nodes or jobs were added or removed",
            {},
            simulate_flags(),
            "Runs the scheduler on a copy of the cluster's state, and shows which allocations would move and "
            "which could not be placed, with causes and remedies. Changes nothing.\n\nExit code 0: all "
            "allocations can be placed; 2: some cannot be placed; 1: an error."},
           simulate}};
}

}  // namespace cli
