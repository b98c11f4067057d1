// SPDX-License-Identifier: MPL-2.0
// The display message of a task event, made from its type and details, and the members for old clients.
#include "core/api/v0/task_event.h"

#include "core/base/text/integer.h"

namespace core::model {
namespace {

struct Wording {
  std::string_view type;
  const char* detail;  // if the event has this detail, it is shown instead of the text; may be null
  std::string_view text;
};

constexpr Wording kWordings[] = {
    {"Received", nullptr, "Task received by client"},
    {"Task Setup", "message", ""},
    {"Setup Failure", "setup_error", "Task setup failed"},
    {"Failed Validation", "validation_error", "Validation of task failed"},
    {"Downloading Artifacts", nullptr, "Client is downloading artifacts"},
    {"Failed Artifact Download", "download_error", "Failed to download artifacts"},
    {"Driver", "driver_message", ""},
    {"Driver Failure", "driver_error", "Failed to start task"},
    {"Started", nullptr, "Task started by client"},
    {"Not Restarting", "restart_reason", "Task exceeded restart policy"},
    {"Restart Signaled", "restart_reason", "Task signaled to restart"},
    {"Killed", "kill_error", "Task successfully killed"},
    {"Leader Task Dead", nullptr, "Leader Task in Group dead"},
    {"Main Tasks Dead", nullptr, "Main tasks in the group died"},
    {"Reconnected", nullptr, "Client reconnected"},
};

std::string detail(const TaskEvent& event, const char* name) {
  const auto found = event.details.find(name);
  return found == event.details.end() ? std::string() : found->second;
}

// Durations in details are nanoseconds, or already formatted.
std::string duration_text(const std::string& text) {
  const auto ns = parse_integer<std::int64_t>(text.empty() ? "0" : text);
  return ns ? format_duration(Duration(*ns)) : text;
}

std::string terminated(const TaskEvent& event) {
  auto text = "Exit Code: " + (detail(event, "exit_code").empty() ? "0" : detail(event, "exit_code"));
  const auto signal = detail(event, "signal"), message = detail(event, "exit_message");
  if (!signal.empty() && signal != "0") text += ", Signal: " + signal;
  if (!message.empty()) text += ", Exit Message: \"" + message + "\"";
  return text;
}

std::string restarting(const TaskEvent& event) {
  const auto reason = detail(event, "restart_reason");
  const auto in = "Task restarting in " + duration_text(detail(event, "start_delay"));
  return reason.empty() || reason == "Restart within policy" ? in : reason + " - " + in;
}

std::string killing(const TaskEvent& event) {
  if (const auto reason = detail(event, "kill_reason"); !reason.empty()) return reason;
  if (const auto timeout = detail(event, "kill_timeout"); !timeout.empty())
    return "Sent interrupt. Waiting " + duration_text(timeout) + " before force killing";
  return "Sent interrupt";
}

std::string signaling(const TaskEvent& event) {
  auto text = "Task being sent signal " + detail(event, "signal");
  if (const auto reason = detail(event, "task_signal_reason"); !reason.empty()) text += ": " + reason;
  return text;
}

// ---- members for old clients -----------------------------------------------------------------------

enum class DetailKind { text, number, duration, flag };
struct OldMember {
  std::string_view detail;
  const char* name;
  DetailKind kind;
};
constexpr OldMember kOldMembers[] = {
    {"disk_limit", "DiskLimit", DetailKind::number},
    {"download_error", "DownloadError", DetailKind::text},
    {"driver_error", "DriverError", DetailKind::text},
    {"driver_message", "DriverMessage", DetailKind::text},
    {"exit_code", "ExitCode", DetailKind::number},
    {"exit_message", "Message", DetailKind::text},
    {"failed_sibling", "FailedSibling", DetailKind::text},
    {"fails_task", "FailsTask", DetailKind::flag},
    {"kill_error", "KillError", DetailKind::text},
    {"kill_reason", "KillReason", DetailKind::text},
    {"kill_timeout", "KillTimeout", DetailKind::duration},
    {"message", "Message", DetailKind::text},
    {"restart_reason", "RestartReason", DetailKind::text},
    {"setup_error", "SetupError", DetailKind::text},
    {"signal", "Signal", DetailKind::number},
    {"start_delay", "StartDelay", DetailKind::number},
    {"task_signal_reason", "TaskSignalReason", DetailKind::text},
    {"validation_error", "ValidationError", DetailKind::text},
};

void write_old_member(json::Writer& w, const OldMember& member, const std::string& text) {
  const auto number = parse_integer<std::int64_t>(text);
  if (member.kind == DetailKind::number && !number) {  // "Signaling" has the signal's name
    w.key("TaskSignal");
    return w.string(text);
  }
  w.key(member.name);
  if (member.kind == DetailKind::text) return w.string(text);
  if (member.kind == DetailKind::flag) return w.boolean(text == "true");
  if (number) return w.int64(*number);
  const auto duration = parse_duration(text);
  w.int64(duration.ok() ? duration->count() : 0);
}

void write_event(json::Writer& w, const TaskEvent& event) {
  w.begin_object();
  each_field(event, [&](const char* name, const auto& member) {
    w.key(name);
    if constexpr (std::is_same_v<decltype(member), const std::string&>)
      w.string(&member == &event.display_message ? display_message(event) : member);
    else
      core::encode(w, member);
  });
  for (const auto& [detail, text] : event.details)
    for (const auto& member : kOldMembers)
      if (member.detail == detail && !text.empty()) write_old_member(w, member, text);
  w.end_object();
}

void write_events(json::Writer& w, const std::vector<TaskEvent>& events) {
  if (events.empty()) return w.null();
  w.begin_array();
  for (const auto& event : events) write_event(w, event);
  w.end_array();
}

}  // namespace

void write_task_states(json::Writer& w, const TaskStates& states) {
  if (states.empty()) return w.null();
  w.begin_object();
  for (const auto& [task, state] : states) {
    w.key(task);
    w.begin_object();
    each_field(state, [&]<class Member>(const char* name, const Member& member) {
      if constexpr (std::is_same_v<Member, std::vector<UnpassedCheck>> ||
                    std::is_same_v<Member, Conditions> || requires { member.has_value(); })
        if (member == Member{}) return;
      w.key(name);
      if constexpr (std::is_same_v<Member, std::vector<TaskEvent>>)
        write_events(w, member);
      else
        core::encode(w, member);
    });
    w.key("Paused");
    w.string("");
    w.end_object();
  }
  w.end_object();
}

std::string task_states_to_api(const TaskStates& states) {
  json::Writer w;
  write_task_states(w, states);
  return w.take();
}

std::string display_message(const TaskEvent& event) {
  if (!event.display_message.empty()) return event.display_message;
  if (event.type == "Terminated") return terminated(event);
  if (event.type == "Restarting") return restarting(event);
  if (event.type == "Killing") return killing(event);
  if (event.type == "Signaling") return signaling(event);
  if (event.type == "Sibling Task Failed")
    return "Task's sibling \"" + detail(event, "failed_sibling") + "\" failed";
  for (const auto& wording : kWordings) {
    if (wording.type != event.type) continue;
    auto own = wording.detail ? detail(event, wording.detail) : std::string();
    return own.empty() ? std::string(wording.text) : own;
  }
  return detail(event, "message");
}

}  // namespace core::model
