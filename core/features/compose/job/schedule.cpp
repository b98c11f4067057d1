// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/schedule.h"

#include "core/cron/expression.h"
#include "core/features/compose/job/draft.h"

namespace core::compose {
namespace drafting {
namespace {

const Node& cron_of(const Node& schedule) { return schedule.is_map() ? schedule["cron"] : schedule; }

std::string schedule_text(const Node& schedule) {
  const auto& zone = schedule["time_zone"].text;
  return cron_of(schedule).text + " " + (zone.empty() ? "UTC" : zone);
}

void check_schedule(Draft& draft, const Node& service) {
  const auto& schedule = service["x-schedule"];
  const auto &cron = cron_of(schedule), &zone = schedule["time_zone"];
  if (!cron.is_string() || cron.text.empty())
    return draft.refuse(is_given(schedule) ? schedule : service,
                        "x-schedule must be an expression such as \"0 3 * * *\", or have it in `cron`");
  for (const auto& member : schedule.children)
    if (member.key != "cron" && member.key != "time_zone")
      draft.refuse(member, "the keys are cron and time_zone");
  if (const auto parsed = cron::Expression::parse(cron.text); !parsed.ok())
    draft.refuse(cron, parsed.error().detail);
  else if (!parsed->next({}, {}))
    draft.refuse(cron, "matches no day; correct the day or the month");
  if (!zone.children.empty() || !cron::Zone::find(zone.text).ok())
    draft.refuse(zone, "is no time zone that this machine knows; write a name such as Europe/Paris");
}

// Refuses or warns of the keys that only make sense for long-running containers.
void check_scheduled_keys(Draft& draft, const Group& group, const Node& service) {
  if (group.services.size() > 1)
    draft.refuse(service["x-schedule"], "a scheduled service cannot share its network with another service");
  else if (group.count != 1 || group.every_node)
    draft.refuse(service["x-schedule"],
                 "a scheduled service has one container; to pause it, use `nomad compose stop`");
  draft.refuse(service["x-ingress"], "the ingress cannot route to a scheduled service; remove this");
  for (const auto* key :
       {&service["healthcheck"], &service["deploy"]["restart_policy"], &service["deploy"]["update_config"],
        &service["labels"]["traefik.enable"], &service["deploy"]["labels"]["traefik.enable"]})
    if (key->text != "false") draft.warn(*key, "has no effect on a scheduled service");
  if (service["restart"].text != "no")
    draft.warn(service["restart"], "has no effect: a scheduled service runs again at its next time");
  for (const auto& use : service["depends_on"].children)
    if (use["condition"].text != "service_started")
      draft.warn(use, "a scheduled run begins at its time, and does not wait for this condition");
}

}  // namespace

void draft_schedule(Draft& draft, Group& group) {
  for (const auto& service : group.services) {
    for (const auto& use : service["depends_on"].children)
      if (has_schedule(draft.project.root["services"][use.key]) ||
          has_schedule(draft.project.inactive[use.key]))
        draft.refuse(use, use.key + " runs only on its x-schedule, so no service can depend on it");
    const auto& schedule = draft.take(service["x-schedule"]);
    if (!has_schedule(service.node)) continue;
    check_schedule(draft, service.node);
    if (draft.facts.one_off) continue;
    check_scheduled_keys(draft, group, service.node);
    group.scheduled = true;
    group.block.number("count", group.count = 0).map("meta", {{kScheduleMeta, schedule_text(schedule)}});
  }
}

void draft_periodic(const Node& service, Block& job, TextMap& meta) {
  const auto& schedule = service["x-schedule"];
  meta[kScheduleMeta] = schedule_text(schedule);
  job.add("periodic")
      .text("cron", cron_of(schedule).text)
      .text("time_zone", schedule["time_zone"].text)
      .flag("prohibit_overlap");
}

}  // namespace drafting

// An empty string counts as a schedule, and is refused later. Otherwise an unset variable would make the
// service start at once.
bool has_schedule(const Node& service) {
  const auto& schedule = service["x-schedule"];
  return !schedule.is_null() && (schedule.kind != Node::Kind::boolean || schedule.is_true());
}

std::set<std::string> scheduled_services(const model::Job& job) {
  std::set<std::string> out;
  for (const auto& group : job.groups)
    if (is_scheduled(group) && !job.stop) out.insert(group.name);
  return out;
}

std::set<std::string> stale_schedules(const std::string& project, const std::vector<std::string>& job_ids,
                                      const model::Job* job) {
  const auto prefix = schedule_job_id(project);
  std::set<std::string> out;
  for (const auto& id : job_ids)
    if (id.starts_with(prefix)) out.insert(id.substr(0, id.find('/')).substr(prefix.size()));
  if (job != nullptr)
    for (const auto& service : scheduled_services(*job)) out.erase(service);
  return out;
}

}  // namespace core::compose
