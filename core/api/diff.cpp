// SPDX-License-Identifier: MPL-2.0
#include "core/api/diff.h"

#include <algorithm>

#include "core/api/diff_shape.h"
#include "core/base/text/integer.h"
#include "core/model/job/derived/revisions.h"

namespace core::model {
namespace {

using json::Value;

// The job's spec, and whether it is stopped. The other members are set by the servers.
json::Document spec_of(const Job& job) {
  json::Writer w;
  w.begin_object();
  Job::spec_fields([&](const char* name, auto member, auto...) {
    w.key(name);
    core::encode(w, job.*member);
  });
  w.key("Stop");
  w.boolean(job.stop);
  w.end_object();
  auto document = json::parse(w.view(), {.bytes = w.view().size()});  // larger than it was as a request
  ASSERT(document.ok());
  return std::move(document).value();
}

// The elements of both lists in pairs, by name. If only one list has the name, the other value is null.
std::map<std::string, std::pair<Value, Value>> by_name(Value old, Value now) {
  const auto none = diffs::nothing();
  std::map<std::string, std::pair<Value, Value>> out;
  const auto each = [&](Value list, Value std::pair<Value, Value>::*side) {
    for (std::size_t i = 0; list.kind() == json::Kind::array && i < list.size(); ++i)
      out.try_emplace(std::string(diffs::member(list.element(i), "Name").string()), none, none)
              .first->second.*
          side = list.element(i);
  };
  each(old, &std::pair<Value, Value>::first);
  each(now, &std::pair<Value, Value>::second);
  return out;
}

template <class Diff>
Diff diff_owner(const std::string& name, Value old, Value now, std::span<const diffs::Shape> parts) {
  Diff out;
  out.type = diffs::type_of(old, now);
  out.name = name;
  if (out.type == DiffType::none) return out;
  out.members = diffs::diff_members(old, now, "Name", "", false);
  out.objects = diffs::diff_parts(parts, old, now);
  return out;
}

GroupDiff diff_group(const std::string& name, Value old, Value now) {
  auto out = diff_owner<GroupDiff>(name, old, now, diffs::kGroupParts);
  for (const auto& [task, pair] : by_name(diffs::member(old, "Tasks"), diffs::member(now, "Tasks")))
    out.tasks.push_back(diff_owner<TaskDiff>(task, pair.first, pair.second, diffs::kTaskParts));
  return out;
}

// ---- annotations: what a change leads to -----------------------------------------------------------

constexpr const char* kCreate = "forces create";
constexpr const char* kDestroy = "forces destroy";
constexpr const char* kInPlace = "forces in-place update";
constexpr const char* kDestructive = "forces create/destroy update";

// The diff has a changed `attach` block as one deleted and one added object. These are equal here if only the
// revision has changed, and has kept its base.
std::vector<std::string> attach_blocks(const TaskDiff& task, DiffType type) {
  std::vector<std::string> out;
  for (const auto& object : task.objects) {
    if (object.name != "Attach" || object.type != type) continue;
    auto& text = out.emplace_back();
    for (const auto& field : object.members) {
      const auto& value = type == DiffType::added ? field.now : field.old;
      text += field.name + "=" + (field.name == "Revision" ? base_revision(value) : value) + "\n";
    }
  }
  std::ranges::sort(out);
  return out;
}

bool replaces(const TaskDiff& task) {
  if (attach_blocks(task, DiffType::added) != attach_blocks(task, DiffType::deleted)) return true;
  const auto field = [](const FieldDiff& f) { return f.name != "KillTimeout"; };
  const auto object = [](const ObjectDiff& o) {
    return o.name != "LogConfig" && o.name != "Service" && o.name != "Constraint" && o.name != "Action" &&
           o.name != "Attach";
  };
  return std::any_of(task.members.begin(), task.members.end(), field) ||
         std::any_of(task.objects.begin(), task.objects.end(), object);
}

const char* effect_of(const GroupDiff& group, const TaskDiff& task) {
  if (group.type == DiffType::added) return kCreate;
  if (group.type == DiffType::deleted) return kDestroy;
  return replaces(task) ? kDestructive : kInPlace;
}

void annotate_count(FieldDiff& count) {
  const auto number = [](const std::string& text) { return parse_integer<std::int64_t>(text).value_or(0); };
  if (count.type != DiffType::none)
    count.annotations = {number(count.now) > number(count.old) ? kCreate : kDestroy};
}

std::map<std::string, std::uint64_t> in_words(const DesiredUpdates& updates) {
  std::map<std::string, std::uint64_t> out{{"ignore", updates.ignore},
                                           {"create", updates.place},
                                           {"destroy", updates.stop},
                                           {"migrate", updates.migrate},
                                           {"in-place update", updates.in_place},
                                           {"create/destroy update", updates.destructive},
                                           {"canary", updates.canary},
                                           {"preempted", updates.preemptions}};
  std::erase_if(out, [](const auto& item) { return item.second == 0; });
  return out;
}

}  // namespace

JobDiff diff(const Job* old, const Job& now) {
  const auto after = spec_of(now);
  const auto before = old != nullptr ? std::optional(spec_of(*old)) : std::nullopt;
  const auto then = before ? before->root() : diffs::nothing();
  JobDiff out;
  out.type = diffs::type_of(then, after.root());
  out.id = now.id;
  out.members = diffs::diff_members(then, after.root(), "ID NomadTokenID ConsulToken VaultToken", "", false);
  out.objects = diffs::diff_parts(diffs::kJobParts, then, after.root());
  std::erase_if(out.objects, [](const ObjectDiff& object) { return object.type == DiffType::none; });
  for (const auto& [name, pair] :
       by_name(diffs::member(then, "TaskGroups"), diffs::member(after.root(), "TaskGroups")))
    out.groups.push_back(diff_group(name, pair.first, pair.second));
  return out;
}

void annotate(JobDiff& diff, const std::map<std::string, DesiredUpdates>& groups) {
  for (auto& group : diff.groups) {
    if (const auto found = groups.find(group.name); found != groups.end())
      group.updates = in_words(found->second);
    for (auto& field : group.members)
      if (field.name == "Count") annotate_count(field);
    for (auto& task : group.tasks)
      if (task.type != DiffType::none) task.annotations = {effect_of(group, task)};
  }
}

}  // namespace core::model
