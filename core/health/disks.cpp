// SPDX-License-Identifier: MPL-2.0
#include "core/health/disks.h"

#include <format>

#include "core/health/problems.h"
#include "core/model/node/disk_report.h"

namespace core::health {
namespace {

using model::DiskConsumer;

// The node and the server of one machine notice a full disk within this time of each other.
constexpr Duration kDiskNoticedTogether = 15s;
// The node's report ends without a change of the job.
constexpr Duration kRecheckDiskUse = 5s;

std::string consumer_remedy(const model::Node& node, const DiskConsumer& consumer) {
  switch (consumer.kind) {
    case DiskConsumer::Kind::volume: {
      const auto volume = node.host_volumes.find(consumer.name);
      if (volume == node.host_volumes.end()) return "";
      return "Stop what writes to that volume, delete data in it, or enlarge the disk. On that machine, this "
             "shows its largest folders: du -xh -d 2 " +
             as_shell_word(volume->second.path + "/") + " | sort -h | tail";
    }
    case DiskConsumer::Kind::container:
    case DiskConsumer::Kind::allocation:
      return "Delete those files, or enlarge the disk. This names the job and its remedy: nomad why " +
             as_shell_word(consumer.name.substr(0, 8));
    case DiskConsumer::Kind::finished:
      return "Delete what finished jobs have left: nomad system gc";
  }
  UNREACHABLE();
}

}  // namespace

std::string disk_remedy(const std::string& directory) {
  return "Free space there, or enlarge the disk; `nomad volume trash` lists deleted volumes. On that "
         "machine, "
         "this shows the largest folders: du -xh -d 3 \"$(stat -c %m " +
         as_shell_word(directory) + ")\" | sort -h | tail";
}

void add_disk_cause(const model::Node& node, Problem& problem) {
  const auto report = model::DiskReport::of(node);
  if (report.is_forecast)
    problem.summary = std::format("{} {}: its disk is filling up", to_word(problem.kind), problem.name);
  if (auto remedy = report.consumer ? consumer_remedy(node, *report.consumer) : ""; !remedy.empty())
    problem.remedy = std::move(remedy);
}

bool disk_stays_with_node(const model::Node& node, const model::Conditions& of_its_server) {
  const auto* own = model::find_condition(node.conditions, model::ConditionKind::disk_full);
  const auto* other = model::find_condition(of_its_server, model::ConditionKind::disk_full);
  return own != nullptr && other != nullptr && other->since.at - own->since.at > kDiskNoticedTogether;
}

Findings judge_disk_use(const model::StateView& view, const model::Allocation& alloc, WallTime now) {
  Findings out;
  const auto node = view.node(alloc.node_id);
  const auto* condition =
      node ? model::find_condition(node->conditions, model::ConditionKind::disk_full) : nullptr;
  const auto consumer = condition != nullptr ? model::DiskReport::of(*node).consumer : std::nullopt;
  if (!consumer || consumer->name != alloc.id.text || consumer->kind == DiskConsumer::Kind::volume)
    return out;
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  Instance instance;
  instance.cause = CauseKind::disk_filling;
  if (consumer->kind == DiskConsumer::Kind::container && group != nullptr &&
      consumer->task < group->tasks.size())
    instance.task = group->tasks[consumer->task].name;
  instance.text = std::format("{} fills the disk of node {}: {}",
                              instance.task.empty() ? "group " + alloc.task_group : "task " + instance.task,
                              node->name, condition->detail);
  out.all.push_back({model::Health::healthy, cause_of(alloc, instance)});
  out.changes_at = now + kRecheckDiskUse;
  return out;
}

}  // namespace core::health
