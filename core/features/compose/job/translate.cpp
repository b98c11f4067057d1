// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/translate.h"

#include <algorithm>

#include "core/container/options.h"
#include "core/features/compose/job/draft.h"
#include "core/jobspec/decode.h"

namespace core::compose {
namespace drafting {
namespace {

// The ephemeral disk of a group, in addition to the space for its logs.
constexpr std::int64_t kSpareDiskMb = 200;

std::list<Group> form_groups(Draft& draft) {
  std::list<Group> groups;
  const auto& all = draft.project.root["services"].children;
  const auto& one_off = draft.facts.one_off;
  for (const auto& service : all) {
    if (one_off ? service.key != one_off->service : &network_owner(draft, service) != &service) continue;
    // The members of a segment find a group by its name, which a one-off must not take from the service.
    auto& group = groups.emplace_back(one_off ? one_off->job_id : service.key);
    group.services.emplace_back(service, group);
  }
  for (const auto& service : all) {
    if (one_off || !is_given(service["network_mode"])) continue;
    const auto& owner = network_owner(draft, service);
    const auto group = std::ranges::find(groups, owner.key, &Group::name);
    if (&owner != &service && group != groups.end()) group->services.emplace_back(service, *group);
  }
  return groups;
}

void draft_group(Draft& draft, Group& group) {
  draft_count(draft, group);
  draft_schedule(draft, group);
  for (auto& service : group.services) {
    draft_container(draft, service);
    draft_limits(draft, service);
    draft_volumes(draft, service);
    draft_secrets(draft, service);
    draft_restart(draft, service);
  }
  draft_network(draft, group);
  for (auto& service : group.services) draft_services(draft, service);
  draft_update(draft, group);
  draft_placement(draft, group);
}

Block finish_group(Group& group) {
  auto out = std::move(group.block);
  if (group.log_mb + kSpareDiskMb > model::EphemeralDisk().size_mb)
    out.add("ephemeral_disk").number("size", group.log_mb + kSpareDiskMb);
  for (auto& [name, volume] : group.volumes) out.add(std::move(volume));
  for (auto& service : group.services) {
    auto& task = out.add(std::move(service.task.map("meta", service.meta)));
    task.add(std::move(service.config));
    for (auto& part : service.parts) task.add(std::move(part));
  }
  return out;
}

Block job_block(Draft& draft, std::list<Group>& groups) {
  const auto& one_off = draft.facts.one_off;
  Block job("job", one_off ? one_off->job_id : draft.project.name);
  job.text("type", one_off ? "batch" : "service").text("namespace", draft.facts.ns);
  TextMap meta{{model::kProjectMeta, draft.project.name}};
  if (one_off) meta[model::kOneOffMeta] = one_off->service;
  if (one_off && one_off->scheduled) draft_periodic(groups.front().owner().node, job, meta);
  job.map("meta", meta);
  for (auto& group : groups) job.add(finish_group(group));
  for (auto& [name, source] : draft.sources) job.add(std::move(source));
  return job;
}

// Validates each group as the servers would, so that errors are reported at the service's line in the Compose
// file.
void check_groups(Draft& draft, model::Job job, std::list<Group>& groups) {
  model::canonicalize(job, "global");
  auto made = std::move(job.groups);
  auto next = made.begin();
  for (auto& group : groups) {
    job.groups = {std::move(*next++)};
    job.groups.front().depends_on.clear();
    for (const auto& fault : model::validate(job)) draft.refuse(group.owner().node, fault);
    auto service = group.services.begin();
    for (const auto& task : job.groups.front().tasks) {
      const auto options = container::read_options(container::config_text(task), true);
      if (!options.ok()) draft.refuse(service->node, options.error().detail);
      ++service;
    }
  }
}

Error refusal(const Draft& draft) {
  std::string text;
  for (const auto& line : draft.refusals) text += (text.empty() ? "" : "\n") + line;
  for (const auto& [node, grants] : draft.missing_grants) {
    text += "\nTo allow this to all jobs on the node " + quoted(node) +
            ", run there as root:\n  nomad node allow";
    for (const auto& grant : grants) text += " " + grant;
  }
  return invalid(text);
}

}  // namespace
}  // namespace drafting

std::set<std::string> local_paths(const Project& project) {
  std::set<std::string> out;
  for (const auto& service : project.root["services"].children) {
    for (const auto& mount : service["volumes"].children) out.insert(drafting::project_path(project, mount));
    for (const auto& option : service["security_opt"].children)
      out.insert(drafting::seccomp_path(project, option));
    for (const auto* kind : {"secrets", "configs"})
      for (const auto& use : service[kind].children)
        out.insert(project.root[kind][use["source"].text]["file"].text);
  }
  for (const auto& service : project.inactive.children)
    for (const auto& mount : service["volumes"].children) out.insert(drafting::project_path(project, mount));
  out.erase("");
  return out;
}

Result<Translation> translate(const Project& project, const Facts& facts) {
  drafting::Draft draft(project, facts);
  auto groups = drafting::form_groups(draft);
  if (groups.empty())
    return fault_at(project.root["services"].place, "services", "there is no service to run");
  drafting::Services services;
  for (auto& group : groups) {
    drafting::draft_group(draft, group);
    for (auto& service : group.services) services.emplace(service.name, &service);
  }
  drafting::draft_dependencies(draft, services);
  for (const auto& [name, service] : services) drafting::draft_check_times(draft, *service);
  auto folders = drafting::draft_folders(draft);
  for (const auto& [name, service] : services) draft.refuse_rest(service->node);
  // Top-level `x-` keys also hold YAML anchors, so these are only warnings.
  for (const auto* key : {"x-ingress", "x-backup", "x-standby", "x-snapshots", "x-schedule"})
    draft.warn(project.root[key], "has no effect here, but only where a service or a volume has it");
  if (!draft.refusals.empty()) return drafting::refusal(draft);

  Translation out;
  out.text = drafting::job_block(draft, groups).print();
  auto parsed = jobspec::parse_job(out.text, "the job of `nomad compose convert`");
  if (!parsed.ok()) return within(project.root["services"].place.text(), parsed.error());
  out.job = std::move(*parsed);
  drafting::check_groups(draft, out.job, groups);
  if (!draft.refusals.empty()) return drafting::refusal(draft);
  out.attachments = std::move(draft.attachments);
  out.directory = project.directory;
  out.folders = std::move(folders);
  out.warnings = draft.warnings();
  for (auto& group : groups) out.nodes[group.name] = std::move(group.nodes);
  return out;
}

}  // namespace core::compose
