// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/edited_files.h"

#include <algorithm>

#include "core/features/compose/job/draft.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose {
namespace {

template <class SomeJob, class Visit>
void each_attach_of(SomeJob& job, const Visit& visit) {
  for (auto& group : job.groups)
    for (auto& task : group.tasks)
      for (auto& use : task.attachments) visit(task, use);
}

void drop_all_but_mounts(const Project& project, Node& service) {
  std::erase_if(service.children, [](const Node& member) {
    return member.key != "volumes" && member.key != "secrets" && member.key != "configs";
  });
  service.set_text("image", "unused");
  // Without instances it needs no node. Those of the cluster may suit only the service as it is written.
  service.set_text("scale", "0");
  if (auto* mounts = service.find("volumes"))
    std::erase_if(mounts->children,
                  [&](const Node& mount) { return drafting::project_path(project, mount).empty(); });
  for (const auto* kind : {"secrets", "configs"})
    if (auto* uses = service.find(kind))
      std::erase_if(uses->children, [&](const Node& use) {
        return project.root[kind][use["source"].text]["file"].is_null();
      });
}

}  // namespace

bool is_mounted_path(const model::Attach& use) {
  return use.name.starts_with("./") && use.destination.starts_with('/');
}

Project only_mounts(Project project, const model::Job& registered) {
  std::set<std::string> names;
  for (const auto& group : registered.groups)
    for (const auto& task : group.tasks) names.insert(task.name);
  auto services = project.root.take("services");
  auto all = std::exchange(services.children, {});
  std::ranges::move(std::exchange(project.inactive.children, {}), std::back_inserter(all));
  for (auto& service : all) {
    drop_all_but_mounts(project, service);
    (names.contains(service.key) ? services : project.inactive).children.push_back(std::move(service));
  }
  project.root.set("services", std::move(services));
  return project;
}

model::Revisions path_revisions(const model::Job& job) {
  model::Revisions out;
  each_attach_of(job, [&](const model::Task&, const model::Attach& use) {
    if (is_mounted_path(use)) out.emplace(use.name, use.revision);
  });
  return out;
}

std::vector<model::Attach> edited_mounts(const model::Task& task, const model::Revisions& local) {
  std::vector<model::Attach> out;
  std::ranges::copy_if(task.attachments, std::back_inserter(out), [&](const model::Attach& use) {
    const auto found = local.find(use.name);
    return is_mounted_path(use) && found != local.end() && found->second != use.revision;
  });
  return out;
}

std::set<std::string> replaced_for(const model::Job& job, const std::string& name) {
  std::set<std::string> out;
  each_attach_of(job, [&](const model::Task& task, const model::Attach& use) {
    if (use.name == name && !changes_in_place(task, use)) out.insert(task.name);
  });
  return out;
}

std::set<std::string> request_in_place(model::Job& job, const model::AttachmentContents& contents) {
  std::set<std::string> out;
  each_attach_of(job, [&](const model::Task& task, model::Attach& use) {
    if (!contents.contains(use.name)) return;
    use.revision = model::kInPlaceRevision;
    out.insert(task.name);
  });
  return out;
}

void keep_run_state(const model::Job& registered, model::Job& next) {
  for (auto& group : next.groups) {
    const auto* old = registered.group(group.name);
    if (old == nullptr) continue;
    if (const auto stopped = old->meta.find(model::kStoppedMeta); stopped != old->meta.end()) {
      group.meta.insert(*stopped);
      group.count = old->count;
      group.every_node = old->every_node;
    }
    if (old->meta.contains(model::kStartedMeta) && old->update && group.update) {
      group.update->canary = old->update->canary;
      group.update->auto_promote = old->update->auto_promote;
    }
  }
}

}  // namespace core::compose
