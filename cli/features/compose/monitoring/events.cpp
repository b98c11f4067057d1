// SPDX-License-Identifier: MPL-2.0
// `compose events`: follows the project's allocations, and prints the events of their tasks in Docker's
// words.

#include <algorithm>
#include <format>

#include "cli/features/compose/commands.h"
#include "cli/features/compose/ps.h"
#include "cli/moment.h"
#include "core/base/text/integer.h"

namespace cli::compose {
namespace {

struct ContainerEvent {
  std::string action = {};
  std::map<std::string, std::string> attributes = {};
  std::string id = {}, service = {};
  core::Timestamp time = {};
  std::string type = "container";
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("action", &ContainerEvent::action);
    visit("attributes", &ContainerEvent::attributes);
    visit("id", &ContainerEvent::id);
    visit("service", &ContainerEvent::service);
    visit("time", &ContainerEvent::time);
    visit("type", &ContainerEvent::type);
  }

  std::string line() const {
    std::string listed;
    for (const auto& [name, value] : attributes)
      listed.append(listed.empty() ? "" : ", ").append(name + "=" + value);
    return std::format("{}.{:06} {} {} {} ({})", local_time(time.at), time.at.ns / 1000 % 1'000'000, type,
                       action, id, listed);
  }
};

// Most events of a task, such as the steps of its setup, have no counterpart.
std::vector<ContainerEvent> in_dockers_words(const core::model::TaskEvent& event) {
  const auto detail = [&](const char* key) {
    const auto found = event.details.find(key);
    return found == event.details.end() ? "" : found->second;
  };
  if (event.type == "Signaling") return {{"kill", {{"signal", detail("signal")}}}};
  if (const auto code = exit_code_in(event)) {
    std::vector<ContainerEvent> out{{"die", {{"exitCode", std::to_string(*code)}}}};
    if (detail("oom_killed") == "true") out.insert(out.begin(), {"oom"});
    return out;
  }
  static const std::map<std::string_view, const char*> kActions{{"Received", "create"},
                                                                {"Started", "start"},
                                                                {"Restart Signaled", "restart"},
                                                                {"Killing", "kill"},
                                                                {"Killed", "stop"}};
  const auto action = kActions.find(event.type);
  if (action == kActions.end()) return {};
  return {{action->second}};
}

// Unset if the flag is not given. As for Docker, a number is a Unix time.
core::Result<core::WallTime> time_of_flag(const Call& call, const std::string& flag) {
  if (!call.has(flag)) return core::WallTime();
  if (const auto seconds = core::parse_integer<std::uint32_t>(call.text(flag)))
    return core::WallTime{1} + std::chrono::seconds(*seconds);
  const auto moment = api_moment(call.text(flag), call.context.now());
  auto time = core::parse_rfc3339(moment.ok() ? *moment : "");
  if (time.ok()) return time;
  return call.misused("-" + flag + " takes a time such as 2030-01-31T12:00:00Z, or a duration such as 10m");
}

class EventFollower {
 public:
  EventFollower(const Call& call, const Stack& stack, core::WallTime since, core::WallTime until)
      : call_(call), stack_(stack), since_(since), until_(until) {}

  core::Status run() {
    std::uint64_t index = 0;
    for (bool is_first = true;; is_first = false) {
      constexpr auto kFailing = "Error querying allocations";
      const auto left = until_.set() ? until_ - call_.context.now() : std::chrono::minutes(1);
      const bool is_last = left <= core::Duration::zero();
      Api::Parameters blocking;
      if (!is_first && !is_last)
        blocking = {{"index", std::to_string(index)},
                    {"wait", core::format_duration(std::min<core::Duration>(left, std::chrono::minutes(1)))}};
      TRY(const auto reply,
          call_.get(kFailing, "/v1/job/" + path_id(stack_.name) + "/allocations", blocking));
      index = std::max<std::uint64_t>(reply.index, 1);
      TRY(const auto allocs, call_.shown<std::vector<core::model::Allocation>>(kFailing, reply.body.root()));
      auto events = new_events(allocs, is_first);
      std::ranges::stable_sort(events, {}, [](const ContainerEvent& one) { return one.time.at; });
      for (const auto& event : events)
        if (!print(event)) return core::ok_status();
      if (is_last) return core::ok_status();
    }
  }

 private:
  struct Seen {
    std::set<std::pair<core::WallTime, std::string>> events;
    core::Index modified;
    std::string image, health;
  };

  std::vector<ContainerEvent> new_events(const std::vector<core::model::Allocation>& allocs, bool is_first) {
    std::vector<ContainerEvent> out;
    auto before = std::exchange(seen_, {});
    for (const auto& alloc : allocs)
      for (auto& [service, state] : alloc.task_states.unpack()) {
        if (!call_.words.empty() && std::ranges::count(call_.words, service) == 0) continue;
        const auto key = alloc.id.text + "/" + service;
        auto& seen = seen_[key] = std::move(before[key]);
        if (std::exchange(seen.modified, alloc.modify_index) != alloc.modify_index)
          add_events({alloc, service, number_in(alloc.name), std::move(state)}, seen, is_first, out);
      }
    return out;
  }

  void add_events(const Container& container, Seen& seen, bool is_first,
                  std::vector<ContainerEvent>& out) const {
    const bool wants_past = !is_first || since_.set() || until_.set();
    std::vector<ContainerEvent> found;
    const auto before = std::exchange(seen.events, {});
    for (const auto& event : container.task.events) {
      seen.events.emplace(event.time, event.type);
      if (!wants_past || before.contains({event.time, event.type})) continue;
      for (auto& one : in_dockers_words(event)) found.emplace_back(std::move(one)).time = {event.time};
    }
    if (found.empty() && container.state() != Container::State::running) return;
    // The allocation may have been purged meanwhile.
    if (const auto listed = describe(call_, stack_.name, container, stack_.job ? &*stack_.job : nullptr);
        listed.ok()) {
      seen.image = listed->image;
      // The servers have only the present result of a check, so a change gets the time at which it is seen.
      if (std::exchange(seen.health, listed->health) != listed->health && !is_first &&
          (listed->health == "healthy" || listed->health == "unhealthy"))
        found.push_back({.action = "health_status: " + listed->health, .time = {call_.context.now()}});
    }
    for (auto& event : found) {
      event.id = container.alloc.id.text;
      event.service = container.service;
      event.attributes.insert({{"image", seen.image},
                               {"name", container_name(stack_, container)},
                               {"node", container.alloc.node_name}});
      out.push_back(std::move(event));
    }
  }

  // Returns false if the output is closed.
  bool print(const ContainerEvent& event) const {
    if (event.time.at < since_ || (until_.set() && event.time.at > until_)) return true;
    return call_.context.ui.raw((call_.has("json") ? core::to_json(event) : event.line()) + "\n");
  }

  const Call& call_;
  const Stack& stack_;
  core::WallTime since_, until_;
  std::map<std::string, Seen> seen_;  // by allocation and task
};

core::Result<int> follow_events(Call& call) {
  TRY(const auto since, time_of_flag(call, "since"));
  TRY(const auto until, time_of_flag(call, "until"));
  if (until.set() && until < since) return call.misused("-until must not be before -since");
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  TRY(EventFollower(call, stack, since, until).run());
  return 0;
}

}  // namespace

Command events_command() {
  return {{"compose events",
           "Follows the events of a project's containers",
           {"[service...]"},
           with_project_flags(
               {flag("json", "Print one JSON object in each line."),
                option("since", "moment", "Also earlier events, since a time such as 14:05 or 10m."),
                option("until", "moment", "End at this time.")})},
          follow_events};
}

}  // namespace cli::compose
