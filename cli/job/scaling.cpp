// SPDX-License-Identifier: MPL-2.0
// Scaling: the policies in jobs, and how their groups were scaled.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "core/model/job/job_records.h"

namespace cli {
namespace {

struct PolicyLine {
  std::string id, type;
  bool enabled = false;
  std::map<std::string, std::string> target;
  std::optional<std::int64_t> min, max;
  core::json::Raw policy;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &PolicyLine::id);
    visit("Type", &PolicyLine::type);
    visit("Enabled", &PolicyLine::enabled);
    visit("Target", &PolicyLine::target);
    visit("Min", &PolicyLine::min);
    visit("Max", &PolicyLine::max);
    visit("Policy", &PolicyLine::policy);
  }
};

// "Namespace:default,Job:web,Group:site"
std::string target_text(const std::map<std::string, std::string>& target) {
  std::string out;
  for (const auto* key : {"Namespace", "Job", "Group", "Task"})
    if (const auto part = target.find(key); part != target.end() && !part->second.empty())
      out += (out.empty() ? "" : ",") + std::string(key) + ":" + part->second;
  return out;
}

core::Result<int> list_scaling(Call& call) {
  constexpr auto kFailing = "Error listing scaling policies";
  Api::Parameters parameters;
  for (const auto* name : {"job", "type"})
    if (call.has(name)) parameters.emplace_back(name, call.text(name));
  TRY(const auto reply, call.get(kFailing, "/v1/scaling/policies", std::move(parameters)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto policies, call.shown<std::vector<PolicyLine>>(kFailing, reply.body.root()));
  if (policies.empty()) return call.out("No policies found"), 0;
  std::vector<Row> rows{{"ID", "Enabled", "Type", "Target"}};
  for (const auto& policy : policies)
    rows.push_back(
        {call.id(policy.id), policy.enabled ? "true" : "false", policy.type, target_text(policy.target)});
  call.out(call.table(std::move(rows)));
  return 0;
}

// The beginning of an id is enough.
core::Result<std::string> policy_called(const Call& call, const std::string& typed) {
  constexpr auto kFailing = "Error querying scaling policy";
  TRY(const auto all, call.read<std::vector<PolicyLine>>(kFailing, "/v1/scaling/policies"));
  std::vector<std::string> meant;
  for (const auto& policy : all)
    if (policy.id.starts_with(typed)) meant.push_back(policy.id);
  if (meant.empty())
    return core::Error{core::Errc::not_found,
                       "No scaling policies with prefix or id \"" + typed + "\" found"};
  if (meant.size() > 1) return core::Error{core::Errc::conflict, "Prefix matched multiple scaling policies"};
  return meant.front();
}

core::Result<int> show_scaling(Call& call) {
  constexpr auto kFailing = "Error querying scaling policy";
  TRY(const auto id, policy_called(call, call.word(0)));
  TRY(const auto reply, call.get(kFailing, "/v1/scaling/policy/" + path_id(id)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto policy, call.shown<PolicyLine>(kFailing, reply.body.root()));
  const auto number = [](const auto& value) { return value ? std::to_string(*value) : std::string(); };
  call.out(call.key_values({{"ID", call.id(policy.id)},
                            {"Enabled", policy.enabled ? "true" : "false"},
                            {"Target", target_text(policy.target)},
                            {"Min", number(policy.min)},
                            {"Max", number(policy.max)}}));
  if (!policy.policy.given()) return 0;
  TRY(const auto indented, core::json::pretty(policy.policy.text));
  call.out("\nPolicy:\n" + indented.substr(0, indented.find_last_not_of('\n') + 1));
  return 0;
}

struct ScaledJob {
  struct Group {
    std::vector<core::model::ScalingEvent> events;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Events", &Group::events);
    }
  };
  std::map<std::string, Group> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TaskGroups", &ScaledJob::groups);
  }
};

core::Result<int> scaling_events(Call& call) {
  constexpr auto kFailing = "Error listing scaling events";
  TRY(const auto id, call.resolve(kFailing, kJobs));
  TRY(const auto job, call.read<ScaledJob>(kFailing, "/v1/job/" + path_id(id) + "/scale"));
  using Line = std::pair<core::WallTime, Row>;
  std::vector<Line> lines;
  const bool verbose = call.has("verbose");
  for (const auto& [name, group] : job.groups)
    for (const auto& event : group.events) {
      Row row{name, event.count ? std::to_string(*event.count) : "", std::to_string(event.previous_count)};
      if (verbose)
        row.insert(row.end(), {event.error ? "true" : "false", event.message, event.eval_id.value_or("")});
      row.push_back(absolute_time(event.time));
      lines.emplace_back(event.time, std::move(row));
    }
  if (lines.empty()) return call.out("No events found"), 0;
  std::stable_sort(lines.begin(), lines.end(),
                   [](const Line& a, const Line& b) { return a.first > b.first; });
  std::vector<Row> rows{{"Task Group", "Count", "PrevCount"}};
  if (verbose) rows.front().insert(rows.front().end(), {"Error", "Message", "Eval ID"});
  rows.front().emplace_back("Date");
  for (auto& line : lines) rows.push_back(std::move(line.second));
  call.out(call.table(std::move(rows)));
  return 0;
}

}  // namespace

Commands scaling_commands() {
  return {{{"job scaling-events",
            "Shows how a job was scaled",
            {"job"},
            {kVerbose},
            "Shows a job's recent scaling events: changes of group counts, and messages of autoscalers."},
           scaling_events},
          {{"scaling policy info",
            "Shows the scaling policy of a group",
            {"policy"},
            {kVerbose, kJson, kTemplate}},
           show_scaling},
          {{"scaling policy list",
            "Lists the scaling policies in jobs",
            {},
            {option("job", "id", "Only policies of this job."),
             option("type", "type", "Only policies of this type: horizontal."), kVerbose, kJson, kTemplate},
            "Lists the scaling policies of jobs. Autoscalers such as nomad-autoscaler read these policies."},
           list_scaling}};
}

}  // namespace cli
