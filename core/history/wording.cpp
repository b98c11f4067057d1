// SPDX-License-Identifier: MPL-2.0
#include "core/history/wording.h"

#include <algorithm>
#include <format>

#include "core/base/id.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"
#include "core/model/alloc/job_health.h"
#include "core/model/alloc/task_end.h"

namespace core::history {
namespace {

using model::ClientStatus;

// Adds history entries of one object.
struct Sayer {
  HistoryEntries& out;
  Kind kind;
  const std::string &id, &ns, &job;

  HistoryEntry& operator()(Turn turn, std::string what) const {
    if (what.size() > limits::kHistoryMessageBytesMax) {
      auto end = limits::kHistoryMessageBytesMax;
      while (end > 0 && (static_cast<unsigned char>(what[end]) & 0xc0) == 0x80) --end;
      what.replace(end, what.npos, "...");
    }
    auto& history_entry = out.emplace_back();
    history_entry.kind = kind;
    history_entry.turn = turn;
    history_entry.id = id;
    history_entry.ns = ns;
    history_entry.job = job;
    history_entry.what = std::move(what);
    return history_entry;
  }
};

const std::string kNoJob;

std::string with_reason(std::string_view what, std::string_view why) {
  return std::string(what).append(why.empty() ? "" : ": ").append(why);
}

void add_to_list(std::string& list, std::string_view item) {
  list.append(list.empty() ? "" : "; ").append(item);
}

std::string changed_counts(const model::Job& was, const model::Job& now) {
  std::string out;
  for (const auto& group : now.groups)
    if (const auto* const old = was.group(group.name); old != nullptr && old->count != group.count)
      add_to_list(out, "count of " + group.name + " from " + std::to_string(old->count.value_or(0)) + " to " +
                           std::to_string(group.count.value_or(0)));
  return out;
}

std::string failure_of(const model::Allocation& alloc) {
  std::string out;
  for (const auto& [name, task] : alloc.task_states.unpack())
    if (task.failed) add_to_list(out, with_reason("task " + name, end_of(task)));
  return out.empty() ? alloc.client_description : out;
}

std::string placement_of(const model::Allocation& alloc) {
  std::string_view place = alloc.name;
  if (place.starts_with(alloc.job_id.text + ".")) place.remove_prefix(alloc.job_id.text.size() + 1);
  auto out = "placed on " + (alloc.node_name.empty() ? alloc.node_id.text : alloc.node_name) + " as " +
             std::string(place) + ", version " + std::to_string(alloc.job_version);
  if (alloc.is_canary()) out += ", a canary";
  if (!alloc.previous_allocation->empty())
    out.append(", instead of ").append(key_of(alloc.previous_allocation->text));
  return out;
}

void say_decided(const model::Allocation& was, const model::Allocation& now, const Sayer& say) {
  if (now.job_version != was.job_version)
    say(Turn::begun, "updated in place to version " + std::to_string(now.job_version)).because =
        now.eval_id.text;
  const auto &before = was.desired_transition, &wanted = now.desired_transition;
  if (wanted.migrate.value_or(false) && !before.migrate.value_or(false))
    say(Turn::moved, "is to move");
  else if (wanted.reschedule != before.reschedule || wanted.force_reschedule != before.force_reschedule)
    say(Turn::moved, "is to be replaced");
  if (now.server_terminal() && !was.server_terminal())
    say(Turn::ended, with_reason("stopped", *now.desired_description)).because = now.preempted_by->text;
  else if (now.client_status == ClientStatus::unknown && was.client_status != ClientStatus::unknown)
    say(Turn::ended, "unknown: its node is disconnected");
}

// The node says who asked, so only values of the right form are taken.
void say_restarts_asked(const std::string& name, const model::TaskState* was, const model::TaskState& now,
                        const Sayer& say) {
  constexpr auto kLongestAddress = std::string_view("ffff:ffff:ffff:ffff:ffff:ffff:255.255.255.255").size();
  for (const auto& event : now.events) {
    const auto token = event.details.find(model::kAskedByToken), from = event.details.find(model::kAskedFrom);
    model::Origin by;
    if (token != event.details.end() && is_uuid(token->second)) by.accessor = token->second;
    if (from != event.details.end() && from->second.size() <= kLongestAddress &&
        from->second.find_first_not_of("0123456789abcdef.:") == std::string::npos)
      by.address = from->second;
    const auto same = [&](const model::TaskEvent& old) {
      return old.time == event.time && old.type == event.type;
    };
    if (by.empty() || (was != nullptr && std::ranges::any_of(was->events, same))) continue;
    say(Turn::detail, "restart of task " + name + " requested").by = std::move(by);
  }
}

void say_reported(const model::Allocation& was, const model::Allocation& now, const Sayer& say) {
  const auto before = was.task_states.unpack();
  for (const auto& [name, task] : now.task_states.unpack()) {
    const auto old = before.find(name);
    if (task.template_change && (old == before.end() || old->second.template_change != task.template_change))
      say(Turn::detail, std::format("a template of task {} changed with {}", name,
                                    join(task.template_change->sources, ", ")));
    say_restarts_asked(name, old == before.end() ? nullptr : &old->second, task, say);
    if (task.restarts > (old == before.end() ? 0 : old->second.restarts))
      say(Turn::detail, with_reason("task " + name + " restarted", end_of(task)));
  }
  const auto status = now.client_status;
  const bool moved_on = status != was.client_status;
  if (moved_on && status == ClientStatus::failed) {
    say(Turn::failed, with_reason("failed", failure_of(now)));
    return;
  }
  if (moved_on && status != ClientStatus::unknown)
    say(status == ClientStatus::complete && !now.server_terminal() ? Turn::ended : Turn::detail,
        std::string(to_word(status)));
  if (now.is_healthy() && !was.is_healthy()) say(Turn::detail, "healthy");
  if (now.is_unhealthy() && !was.is_unhealthy()) say(Turn::failed, "unhealthy");
}

std::string unplaced_by(const model::Evaluation& eval) {
  std::string out;
  for (const auto& [group, metric] : eval.failed_groups)
    add_to_list(out, with_reason("could not place " + group, model::failure_text(metric)));
  for (const auto& [group, jobs] : eval.waits_for)
    for (const auto& job : jobs) add_to_list(out, group + " waits for " + job);
  return out;
}

// The node's events that `was` does not have, such as "heartbeat missed".
std::string news_of(const model::Node& was, const model::Node& now) {
  constexpr std::string_view kLead = "Node ";
  std::string out;
  for (const auto& event : now.events)
    if (event->create_index > was.modify_index)
      add_to_list(
          out, std::string_view(event->message).substr(event->message.starts_with(kLead) ? kLead.size() : 0));
  return out;
}

bool was_promoted(const model::Deployment& was, const model::Deployment& now) {
  return std::any_of(now.groups.begin(), now.groups.end(), [&](const auto& group) {
    const auto old = was.groups.find(group.first);
    return group.second.promoted && old != was.groups.end() && !old->second.promoted;
  });
}

}  // namespace

void say_changed(const model::Job* was, const model::Job& now, HistoryEntries& out) {
  const Sayer say{out, Kind::job, now.id.text, now.ns, now.id.text};
  if (was != nullptr && was->create_index != now.create_index) was = nullptr;
  const auto version = "version " + std::to_string(now.version);
  if (was == nullptr || was->job_modify_index != now.job_modify_index) {
    if (now.stop)
      say(Turn::ended, "stopped, as " + version);
    else if (was == nullptr && !now.parent_id.empty())
      say(Turn::begun, "launched as a child of " + now.parent_id).version = now.version;
    else
      say(Turn::begun, with_reason(version + " submitted", was ? changed_counts(*was, now) : "")).version =
          now.version;
  } else if (now.stable && !was->stable) {
    say(Turn::detail, version + " is stable");
  }
  if (now.status == model::JobStatus::dead && was != nullptr && was->status != now.status)
    say(Turn::detail, "dead");
}

void say_changed(const model::Node* was, const model::Node& now, HistoryEntries& out) {
  const Sayer sayer{out, Kind::node, now.id.text, kNoJob, kNoJob};
  const auto say = [&](Turn turn, std::string what) { sayer(turn, std::move(what)).name = now.name; };
  const auto status = to_word(now.status);
  if (was == nullptr) return say(Turn::begun, with_reason("registered", status));
  const auto before = out.size();
  if (now.status != was->status)
    say(now.away() ? Turn::failed : Turn::begun, with_reason(status, news_of(*was, now)));
  if (now.drain.has_value() != was->drain.has_value())
    now.drain ? say(Turn::moved, "drain begun") : say(Turn::ended, "drain ended");
  else if (now.eligibility != was->eligibility)
    say(Turn::detail, std::string(to_word(now.eligibility)));
  if (out.size() == before && now.computed_class != was->computed_class)
    say(Turn::detail, "its attributes, metadata or drivers changed");
}

void say_changed(const model::Allocation* was, const model::Allocation& now, HistoryEntries& out) {
  const Sayer say{out, Kind::alloc, now.id.text, now.ns, now.job_id.text};
  const auto before = out.size();
  model::Allocation fresh;
  fresh.job_version = now.job_version;
  if (was == nullptr) say(Turn::begun, placement_of(now)).because = now.eval_id.text;
  say_decided(was ? *was : fresh, now, say);
  say_reported(was ? *was : fresh, now, say);
  for (auto i = before; i < out.size(); ++i) out[i].node = now.node_id.text;
}

void say_changed(const model::Evaluation* was, const model::Evaluation& now, HistoryEntries& out) {
  const Sayer say{out, Kind::eval, now.id.text, now.ns, now.job_id.text};
  if (was == nullptr) {
    auto& created =
        say(Turn::begun, now.status == model::EvalStatus::blocked ? "created, waits for room"
                                                                  : "created for " + now.triggered_by);
    created.node = now.node_id.text;
    created.because = now.previous_eval.empty() ? now.deployment_id.text : now.previous_eval.text;
    return;
  }
  const auto unplaced = unplaced_by(now);
  if (!unplaced.empty() && unplaced != unplaced_by(*was))
    say(Turn::failed, unplaced).because = now.id.text;
  else if (now.status != was->status && now.terminal())
    say(Turn::detail, with_reason(to_word(now.status), now.status_description));
}

void say_changed(const model::Deployment* was, const model::Deployment& now, HistoryEntries& out) {
  const Sayer say{out, Kind::deployment, now.id.text, now.ns, now.job_id.text};
  if (was == nullptr) say(Turn::begun, "begun for version " + std::to_string(now.job_version));
  if (was != nullptr && was_promoted(*was, now)) say(Turn::promoted, "promoted");
  if (now.status == (was ? was->status : model::DeploymentStatus::running)) return;
  auto told = now.status_description;
  if (!told.empty()) told.front() = ascii::lower(told.front());
  if (now.status == model::DeploymentStatus::failed)
    say(Turn::failed, told.starts_with("failed") ? told : with_reason("failed", told));
  else
    say(Turn::detail, told.starts_with("cancelled") ? told : std::string(to_word(now.status)));
}

void say_changed(const model::JobHealth* was, const model::JobHealth& now, HistoryEntries& out) {
  const bool was_well = was == nullptr || !needs_attention(was->health);
  if (was_well ? !needs_attention(now.health) : was->health == now.health) return;
  Sayer{out, Kind::job, now.job_id.text, now.ns, now.job_id.text}(Turn::detail,
                                                                  with_reason(health_text(now), now.reason));
}

void say_changed(const model::VariableChanged& change, HistoryEntries& out) {
  const auto& variable = *change.variable;
  if (model::is_internal(variable.key)) return;
  const Sayer say{out, Kind::variable, variable.key.path, variable.key.ns, kNoJob};
  if (change.removed)
    say(Turn::ended, "deleted");
  else
    say(Turn::begun, variable.create_index == variable.modify_index ? "created" : "changed");
}

void say_removed(const model::JobKey& job, HistoryEntries& out) {
  Sayer{out, Kind::job, job.id.text, job.ns, job.id.text}(Turn::ended, "removed");
}

void say_removed(const NodeId& node, const std::string& name, HistoryEntries& out) {
  Sayer{out, Kind::node, node.text, kNoJob, kNoJob}(Turn::ended, "removed").name = name;
}

}  // namespace core::history
