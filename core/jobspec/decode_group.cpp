// SPDX-License-Identifier: MPL-2.0
// The `group` block.
#include <set>

#include "core/jobspec/decode_backup.h"
#include "core/jobspec/decode_parts.h"

namespace core::jobspec {
namespace {

// Reads a block that the job may have too. Keys that the group's block leaves out are taken from the job's,
// or from `initial` if the job has none; a group without the block gets the job's.
template <class T>
void read_over(BodyReader& in, std::string_view name, const std::optional<T>& inherited,
               std::optional<T>& out, T initial, void (*read)(BodyReader&, T&)) {
  in.block(name, [&](BodyReader& block) { read(block, out.emplace(inherited.value_or(initial))); });
  if (!out) out = inherited;
}

void read_volume(const Label& label, BodyReader& in, model::Volume& out) {
  out.name = label.text;
  in.attribute("type", out.type);
  in.attribute("source", out.source);
  in.attribute("read_only", out.read_only);
  in.attribute("access_mode", out.access_mode);
  in.attribute("attachment_mode", out.attachment_mode);
  in.attribute("per_alloc", out.per_alloc);
  in.attribute("sticky", out.sticky);
  in.attribute("allow_empty", out.allow_empty);
  in.block("create", [&](BodyReader& block) {
    auto& create = out.create.emplace();
    block.attribute("plugin_id", create.plugin_id);
    block.attribute("pinned", create.pinned);
    block.map("parameters", create.parameters);
    read_backup(block, create.backup);
    read_standby(block, create.standby);
    read_snapshots(block, create.snapshots);
  });
  in.block("mount_options", [&](BodyReader& block) {
    ApiObject options(block);
    options.text("fs_type", "FSType").list("mount_flags", "MountFlags");
    out.mount_options = raw(std::move(options).value());
  });
}

void read_stanzas(BodyReader& in, model::TaskGroup& out) {
  in.block("restart", [&](BodyReader& block) { read_restart(block, out.restart_policy.emplace()); });
  in.block("ephemeral_disk", [&](BodyReader& block) {
    auto& disk = out.ephemeral_disk.emplace();
    block.attribute("sticky", disk.sticky);
    block.attribute("migrate", disk.migrate);
    block.attribute("size", disk.size_mb);
  });
  in.block("network", [&](BodyReader& block) { read_network(block, out.networks); });
  in.blocks("service", [&](BodyReader& block) { read_service(block, out.services); });
  in.block("scaling", [&](BodyReader& block) { out.scaling = raw(read_scaling(block, "horizontal")); });
  read_consul(in, out.consul);
}

void read_disconnect(BodyReader& in, model::TaskGroup& out) {
  in.attribute("stop_after_client_disconnect", out.stop_after_client_disconnect);
  in.attribute("max_client_disconnect", out.max_client_disconnect);
  in.attribute("prevent_reschedule_on_lost", out.prevent_reschedule_on_lost);
  in.block("disconnect", [&](BodyReader& block) {
    auto& wanted = out.disconnect.emplace();
    block.attribute("lost_after", wanted.lost_after);
    block.attribute("stop_on_client_after", wanted.stop_on_client_after);
    block.attribute("replace", wanted.replace);
    block.attribute("reconcile", wanted.reconcile);
  });
}

GroupPlaces read_tasks(BodyReader& in, const json::Raw& vault, model::TaskGroup& out) {
  GroupPlaces places;
  std::set<std::string> names;
  in.labelled("task", [&](const Label& label, BodyReader& block) {
    if (!names.insert(label.text).second)
      block.error(label.range, "Duplicate task", "task '" + label.text + "' defined more than once");
    auto& task = out.tasks.emplace_back();
    auto place = read_task(block, label.text, task);
    places[task.name] = std::move(place);
    if (task.vault.empty()) task.vault = vault;
  });
  return places;
}

}  // namespace

GroupPlaces read_group(BodyReader& in, std::string_view name, const Inherited& inherited,
                       model::TaskGroup& out) {
  out.name = name;
  in.attribute("name", out.name);
  in.attribute("count", out.count);
  in.attribute("shutdown_delay", out.shutdown_delay);
  in.attribute("max_run_duration", out.max_run_duration);
  in.attribute("after", out.after);
  in.attribute("depends_on", out.depends_on);
  in.attribute("every_node", out.every_node);
  read_disconnect(in, out);
  in.map("meta", out.meta);
  read_constraints(in, out.constraints);
  read_affinities(in, out.affinities);
  read_spreads(in, out.spreads);
  read_over(in, "update", inherited.update, out.update, model::usual_update(), read_update);
  read_over(in, "migrate", inherited.migrate, out.migrate, model::MigrateStrategy{}, read_migrate);
  read_over(in, "reschedule", inherited.reschedule, out.reschedule_policy, model::ReschedulePolicy{},
            read_reschedule);
  read_stanzas(in, out);
  in.labelled("volume", [&](const Label& label, BodyReader& block) {
    read_volume(label, block, out.volumes[label.text] = {});
  });
  auto vault = inherited.vault;
  in.block("vault", [&](BodyReader& block) { vault = raw(read_vault(block)); });
  auto places = read_tasks(in, vault, out);
  read_secrets(in, out.secrets);
  read_later(in, "TaskGroup");
  return places;
}

model::TaskGroup group_of(model::Task task, const Inherited& inherited) {
  model::TaskGroup group;
  group.name = task.name;
  group.count = 1;
  group.update = inherited.update;
  group.migrate = inherited.migrate;
  group.reschedule_policy = inherited.reschedule;
  if (task.vault.empty()) task.vault = inherited.vault;
  group.tasks.push_back(std::move(task));
  return group;
}

}  // namespace core::jobspec
