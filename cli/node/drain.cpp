// SPDX-License-Identifier: MPL-2.0
// Draining nodes, their eligibility for new work, and the servers that a node uses.
#include <set>
#include <utility>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/warnings.h"
#include "cli/feature.h"
#include "core/model/alloc/alloc.h"
#include "core/model/node/last_drain.h"
#include "core/model/node/node.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

core::Result<core::Duration> deadline_of(const Call& call) {
  const auto deadline = call.text("deadline");
  const bool force = call.has("force"), never = call.has("no-deadline");
  if (!deadline.empty() && (force || never))
    return core::invalid("-deadline can't be combined with -force or -no-deadline");
  if (force && never) return core::invalid("-force and -no-deadline are mutually exclusive");
  if (force) return core::Duration(-1);
  if (never) return core::Duration::zero();
  if (deadline.empty()) return core::Duration(std::chrono::hours(1));
  const auto given = core::parse_duration(deadline);
  if (!given.ok())
    return core::invalid("Failed to parse deadline \"" + deadline + "\": " + given.error().detail);
  if (*given <= core::Duration::zero()) return core::invalid("A positive drain duration must be given");
  return *given;
}

core::Result<std::string> drain_body(const Call& call, core::Duration deadline) {
  TRY(auto meta, call.pairs("meta"));
  if (call.has("m")) meta["message"] = call.text("m");
  core::json::Writer w;
  w.begin_object();
  w.key("DrainSpec");
  if (call.has("enable")) {
    w.begin_object();
    w.key("Deadline");
    w.int64(deadline.count());
    w.key("IgnoreSystemJobs");
    w.boolean(call.has("ignore-system"));
    w.end_object();
  } else {
    w.null();
  }
  w.key("MarkEligible");
  w.boolean(call.has("disable") && !call.has("keep-ineligible"));
  w.key("Meta");
  core::encode(w, meta);
  w.end_object();
  return w.take();
}

// A drain that was canceled, or that has left something behind, is no reason to switch the node off.
core::Result<int> tell_end_of_drain(const Call& call, const core::model::Node& node, bool has_moves) {
  const auto stamp = absolute_time(call.context.now()) + ": ";
  const auto last = core::model::last_drain(node.events);
  if (last && last->status == core::model::DrainStatus::canceled)
    return call.err(stamp + "Drain canceled for node " + node.id.text), 1;
  if (last && last->meta.contains(core::model::kLeftBehind)) {
    call.err(stamp + "Drain of node " + node.id.text + " ended before its hand-over, because " +
             (node.away()                             ? "the node does not respond"
              : has_moves || call.has("move-volumes") ? "a move has failed or its deadline has passed"
                                                      : "its deadline has passed") +
             ". Left on the node: " + last->meta.at(core::model::kLeftBehind));
    return 1;
  }
  call.say(stamp + "Drain complete for node " + node.id.text);
  return 0;
}

struct DrainedAlloc {
  core::AllocId id, next;
  std::string name, group;
  core::model::DesiredTransition transition;
  core::model::DesiredStatus desired = core::model::DesiredStatus::run;
  core::model::JobPtr job;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &DrainedAlloc::id);
    visit("NextAllocation", &DrainedAlloc::next);
    visit("Name", &DrainedAlloc::name);
    visit("TaskGroup", &DrainedAlloc::group);
    visit("DesiredTransition", &DrainedAlloc::transition);
    visit("DesiredStatus", &DrainedAlloc::desired);
    visit("Job", &DrainedAlloc::job);
  }
};

// Such data holds the drain up until its deadline, unless the operator makes room. This is only advice, so a
// failure to read the allocations does not end the monitor.
void tell_of_unplaced_data(const Call& call, const std::string& id, std::set<core::AllocId>& told) {
  const auto allocs = call.read<std::vector<DrainedAlloc>>("", "/v1/node/" + path_id(id) + "/allocations");
  if (!allocs.ok()) return;
  for (const auto& alloc : *allocs) {
    const auto* group = alloc.job ? alloc.job->group(alloc.group) : nullptr;
    const bool unplaced = alloc.transition.migrate.value_or(false) &&
                          alloc.desired != core::model::DesiredStatus::run && alloc.next.empty();
    if (unplaced && group != nullptr && group->ephemeral_disk && group->ephemeral_disk->migrate &&
        told.insert(alloc.id).second)
      call.say(absolute_time(call.context.now()) + ": Allocation " + alloc.id.text + " (" + alloc.name +
               ") has data to migrate, but no replacement; 'nomad job status' says why");
  }
}

// Waits with blocking queries until the drain is over.
core::Result<int> watch_drain(const Call& call, const std::string& id) {
  constexpr auto kFailing = "Error monitoring node";
  std::uint64_t index = 0;
  std::set<core::AllocId> told;
  std::vector<DrainFollower> followers;
  for (const auto follow : feature_hooks(&Feature::follow_drain)) followers.push_back(follow(id));
  for (;;) {
    Api::Parameters wait;
    if (index > 0) wait = {{"index", std::to_string(index)}, {"wait", "5s"}};
    TRY(const auto reply, call.get(kFailing, "/v1/node/" + path_id(id), wait));
    TRY(const auto node, call.shown<core::model::Node>(kFailing, reply.body.root()));
    bool has_moves = false;
    for (const auto& follower : followers) has_moves |= follower(call);
    if (!node.drain) return tell_end_of_drain(call, node, has_moves);
    if (std::exchange(index, reply.index) == reply.index) tell_of_unplaced_data(call, id, told);
  }
}

core::Result<int> monitor_only(const Call& call) {
  if (call.has("move-volumes")) return call.misused("-move-volumes needs -enable, not -monitor");
  if (call.has("enable") || call.has("disable"))
    return core::invalid("The -monitor flag cannot be used with the '-enable' or '-disable' flags");
  constexpr auto kFailing = "Error monitoring node";
  TRY(const auto id, call.node(kFailing));
  TRY(const auto node, call.read<core::model::Node>(kFailing, "/v1/node/" + path_id(id)));
  if (!node.drain) return call.err("No drain strategy set"), 0;
  return watch_drain(call, id);
}

bool is_abbreviated(const Call& call, const std::string& id) {
  if (call.has("self") || id == call.word(0) || !id.starts_with(call.word(0))) return false;
  const auto node = call.read<core::model::Node>("", "/v1/node/" + path_id(id));
  return !node.ok() || node->name != call.word(0);
}

core::Result<int> drain(Call& call) {
  if (call.has("monitor")) return monitor_only(call);
  const bool enable = call.has("enable");
  if (enable == call.has("disable"))
    return call.misused("Either the '-enable' or '-disable' flag must be set, unless using '-monitor'");
  const bool strategy = call.has("force") || call.has("no-deadline") || call.has("ignore-system") ||
                        call.has("deadline") || call.has("move-volumes");
  if (!enable && strategy)
    return core::invalid("-disable can't be combined with flags configuring drain strategy");
  TRY(const auto deadline, deadline_of(call));
  TRY(const auto id, call.node(call.old ? "Error toggling drain mode" : "Error querying node info"));
  const auto path = "/v1/node/" + path_id(id) + "/drain";
  if (call.old && !call.has("move-volumes")) {
    // v0.1.2: all allocations are migrated at once, and nothing is printed.
    auto reply = call.api.put(path, "", {{"enable", enable ? "true" : "false"}});
    if (!reply.ok()) return core::within("Error toggling drain mode", std::move(reply).error());
    return 0;
  }
  // Ask for confirmation only after an abbreviated id: it might match another node than the user expects.
  if (!call.has("yes") && is_abbreviated(call, id))
    if (const auto end =
            unless_confirmed(call.context,
                             std::string("Are you sure you want to ") + (enable ? "enable" : "disable") +
                                 " drain mode for node \"" + id + "\"?",
                             "Canceling drain toggle"))
      return *end;
  TRY(auto body, drain_body(call, deadline));
  TRY(const auto reply, call.put("Error updating drain specification",
                                 call.has("move-volumes") ? path + "/volumes" : path, std::move(body)));
  show_reply_warnings(call, reply);
  if (!enable || call.has("detach")) {
    call.say("Node \"" + id + "\" drain strategy " + (enable ? "set" : "unset"));
    return 0;
  }
  const auto stamp = absolute_time(call.context.now()) + ": ";
  call.say(stamp + "Ctrl-C to stop monitoring: will not cancel the node drain");
  call.say(stamp + "Node \"" + id + "\" drain strategy set");
  return watch_drain(call, id);
}

core::Result<int> eligibility(Call& call) {
  const bool enable = call.has("enable");
  if (enable == call.has("disable"))
    return core::invalid("Either the '-enable' or '-disable' flag must be set");
  constexpr auto kFailing = "Error updating scheduling eligibility";
  TRY(const auto id, call.node(kFailing));
  const std::string wanted = enable ? "eligible" : "ineligible";
  TRY(const auto reply,
      call.put(kFailing, "/v1/node/" + path_id(id) + "/eligibility", "{\"Eligibility\":\"" + wanted + "\"}"));
  show_reply_warnings(call, reply);
  call.say("Node \"" + id + "\" scheduling eligibility set: " + wanted + " for scheduling");
  return 0;
}

core::Result<int> servers(Call& call) {
  const bool update = call.has("update-servers");
  if ((!call.has("servers") && !update) || (update && call.words.empty()))
    return call.misused("The '-servers' or '-update-servers' flag(s) must be set");
  if (update) {
    Api::Parameters addresses;
    for (const auto& word : call.words) addresses.emplace_back("address", word);
    TRY(call.put("Error updating server list", "/v1/agent/servers", "", addresses));
    if (!call.old) call.out("Updated server list");
    return 0;
  }
  if (!call.words.empty()) return call.misused("-servers takes no arguments");
  TRY(const auto list,
      call.read<std::vector<std::string>>("Error querying server list", "/v1/agent/servers"));
  for (const auto& address : list) call.out(address);
  return 0;
}

const Flag kSelf = flag("self", "Use the node of the agent that receives the request.");

}  // namespace

Commands node_drain_commands() {
  return {
      {{"node config",
        "Shows or changes a client's servers",
        {"[address...]"},
        {flag("servers", "Print the servers, one a line."),
         flag("update-servers", "Replace the servers with the addresses in the arguments.")},
        "Shows or changes which servers a client talks to.",
        {"client-config"}},
       servers},
      {{"node drain",
        "Migrates allocations off a node",
        {"[node]"},
        {flag("enable", "Start the drain."),
         flag("disable", "End the drain, and make the node eligible again."), kSelf,
         option("deadline", "duration", "How long allocations may take to migrate or finish; default 1h."),
         flag("force", "Migrate all allocations at once."), flag("no-deadline", "Drain without a deadline."),
         flag("ignore-system", "Leave system jobs running."),
         flag("move-volumes", "Move the node's host volumes to other nodes, with the jobs that use them."),
         flag("keep-ineligible", "With -disable: keep the node ineligible."),
         option("m", "text", "The reason for the drain, shown with the node's last drain."),
         option("meta", "key=value", "Metadata of the drain; may be repeated."),
         flag("monitor", "Only follow a drain that has begun."),
         flag("detach", "Do not wait for the drain to complete."),
         flag("yes", "Do not ask when the node was named by part of its id.")},
        "Drains a node: migrates its allocations to other nodes, and makes the node ineligible for new "
        "allocations. The drain is over when they have ended, their volumes are unmounted, and the data of "
        "migrating disks has arrived. Exits with 1 if the drain is canceled, or leaves something behind at "
        "its deadline. 'nomad node-drain' migrates all allocations at once if its output is a pipe.",
        {"node-drain"}},
       drain},
      {{"node eligibility",
        "Sets whether a node accepts new allocations",
        {"[node]"},
        {flag("enable", "Make the node eligible for new allocations."),
         flag("disable", "Make the node ineligible. Its running allocations stay."), kSelf},
        "Sets whether new allocations may be placed on a node."},
       eligibility}};
}

}  // namespace cli
