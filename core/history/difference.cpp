// SPDX-License-Identifier: MPL-2.0
#include "core/history/difference.h"

#include <set>

#include "core/api/diff.h"
#include "core/base/limits.h"

namespace core::history {
namespace {

// Other values may be passwords.
bool is_harmless(const std::string& path, const model::FieldDiff& field) {
  const auto number = [](const std::string& text) {
    return text.find_first_not_of("0123456789") == text.npos;
  };
  if (field.name.find('[') != field.name.npos) return false;  // in a map of the user's: Env[PIN]
  if (path.find("Config") != path.npos) return field.name == "image";
  return number(field.old) && number(field.now);
}

void list_settings(const std::string& path, const std::vector<model::FieldDiff>& members,
                   const std::vector<model::ObjectDiff>& objects, std::vector<std::string>& out) {
  const auto verb = [](model::DiffType type) {
    return type == model::DiffType::added     ? " added"
           : type == model::DiffType::deleted ? " removed"
                                              : " changed";
  };
  for (const auto& field : members) {
    if (field.type == model::DiffType::none) continue;
    const bool shown = field.type == model::DiffType::edited && is_harmless(path, field);
    out.push_back(path + field.name + (shown ? " from " + field.old + " to " + field.now : verb(field.type)));
  }
  for (const auto& object : objects) {
    if (object.type == model::DiffType::edited)
      list_settings(path + object.name + ".", object.members, object.objects, out);
    else if (object.type != model::DiffType::none)
      out.push_back(path + object.name + verb(object.type));
  }
}

std::vector<std::string> changed_settings(const model::Job& was, const model::Job& now) {
  auto changed = model::diff(&was, now);
  for (auto& group : changed.groups) {
    group.objects.insert(group.objects.end(), group.tasks.begin(), group.tasks.end());
    changed.objects.push_back(static_cast<const model::ObjectDiff&>(group));
  }
  std::vector<std::string> out;
  list_settings("", changed.members, changed.objects, out);
  return out;
}

void compare_job(const model::JobPtr& was, const model::Job& now, Detail detail, HistoryEntries& out) {
  const auto first = out.size();
  say_changed(was.get(), now, out);
  if (detail == Detail::brief || !was || was->job_modify_index == now.job_modify_index || out.size() == first)
    return;
  auto& submitted = out[first].what;
  submitted.resize(std::min(submitted.find(':'), submitted.size()));  // the counts are among the settings
  auto line = out[first];
  for (auto& setting : changed_settings(*was, now)) {
    line.what = std::move(setting);
    out.push_back(line);
  }
}

void compare_work(const model::StateView& from, const model::StateView& to, const model::JobKey& key,
                  HistoryEntries& out) {
  for (const auto& deployment : to.deployments_of(key))
    say_changed(from.deployment(deployment->id).get(), *deployment, out);
  for (const auto& alloc : to.allocs_of(key))
    if (out.size() <= limits::kDifferencesMax) say_changed(from.alloc(alloc->id).get(), *alloc, out);
  // One that ended and was collected in between.
  for (const auto& alloc : from.allocs_of(key)) {
    if (alloc->terminal() || to.alloc(alloc->id) || out.size() > limits::kDifferencesMax) continue;
    auto gone = *alloc;
    gone.desired_status = model::DesiredStatus::stop;
    gone.desired_description = std::string("it is gone");
    say_changed(alloc.get(), gone, out);
  }
}

}  // namespace

HistoryEntries difference(const model::StateView& from, const model::StateView& to, const Sight& sight,
                          Detail detail) {
  std::set<model::JobKey> jobs;
  for (const auto* view : {&from, &to})
    view->each_job([&](const model::JobPtr& job) {
      if (!sight.jobs_in || sight.jobs_in(job->ns)) jobs.insert(model::key(*job));
    });
  HistoryEntries out;
  for (const auto& key : jobs) {
    if (out.size() > limits::kDifferencesMax) return out;
    if (const auto now = to.job(key))
      compare_job(from.job(key), *now, detail, out);
    else
      say_removed(key, out);
    compare_work(from, to, key, out);
  }
  if (!sight.nodes) return out;
  to.each_node([&](const model::NodePtr& node) { say_changed(from.node(node->id).get(), *node, out); });
  from.each_node([&](const model::NodePtr& node) {
    if (!to.node(node->id)) say_removed(node->id, node->name, out);
  });
  return out;
}

}  // namespace core::history
