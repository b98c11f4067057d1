// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/confirmation.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/text/join.h"
#include "core/features/compose/decisions/checkouts.h"
#include "core/features/compose/job/images.h"
#include "core/features/compose/job/volume_transfer.h"
#include "core/features/compose/job_notes.h"

namespace core::git {
namespace {

using model::DiffType;
// Of variables, files and settings. The log of a run must show no value.
using ChangedNames = std::set<std::string>;

// The meta holds what commands note. The next push would reset a count anyway. Images are compared by name.
bool needs_no_confirmation(const std::string& field) {
  return field.starts_with("Meta[") || field == "Count" || field == "image" || field == "PushedImage";
}

void add_changed_fields(const model::ObjectDiff& object, ChangedNames& out) {
  for (const auto& field : object.members) {
    const auto& name = field.name;
    if (field.type == DiffType::none || needs_no_confirmation(name)) continue;
    out.insert(name.starts_with("Env[") ? name.substr(4, name.size() - 5) : name.substr(0, name.find('[')));
  }
}

// A changed `attach` block is one deleted and one added object. The owner of a file depends on the checkout.
void add_changed_attachments(const model::TaskDiff& task, ChangedNames& out) {
  std::map<std::map<std::string, std::string>, int> blocks;
  for (const auto& object : task.objects) {
    if (object.name != "Attach" || object.type == DiffType::none) continue;
    std::map<std::string, std::string> block{{"Env", ""}, {"Name", ""}};
    for (const auto& field : object.members)
      if (field.name != "Uid" && field.name != "Gid")
        block[field.name] = object.type == DiffType::added ? field.now : field.old;
    ++blocks[block];
  }
  for (const auto& [block, sides] : blocks)
    if (const auto& name = block.at(block.at("Env").empty() ? "Name" : "Env"); sides == 1)
      out.insert(name.starts_with("./") ? name + " (files or their modes)" : name);
}

void add_changed_settings(const model::ObjectDiff& owner, ChangedNames& out) {
  add_changed_fields(owner, out);
  for (const auto& object : owner.objects)
    if (object.name == "Config")
      add_changed_fields(object, out);
    else if (object.type != DiffType::none && object.name != "Attach" && object.name != "Update")
      out.insert(object.name);
}

std::vector<std::string> changed_services(const model::Job& registered, const model::Job& next,
                                          const model::JobDiff& diff) {
  auto old_images = compose::images_in(&registered).known, new_images = compose::images_in(&next).known;
  std::vector<std::string> out;
  for (const auto& group : diff.groups)
    for (const auto& task : group.tasks) {
      if (task.type == DiffType::added || task.type == DiffType::deleted) {
        out.push_back(task.name + (task.type == DiffType::added ? " is added" : " is removed"));
        continue;
      }
      ChangedNames names;
      if (task.name == group.name) add_changed_settings(group, names);
      add_changed_settings(task, names);
      add_changed_attachments(task, names);
      if (old_images[task.name].name != new_images[task.name].name) names.insert("image");
      if (!names.empty()) out.push_back(std::format("{} changes in: {}", task.name, join(names, ", ")));
    }
  return out;
}

// Another file may differ only in how its images are built.
std::string other_file(const model::Job& registered, const model::Job& next) {
  const auto before = compose::origins_of(registered), now = compose::origins_of(next);
  const bool differs = !before.empty() && !now.empty() &&
                       std::ranges::count(before, now.front().file, &compose::Checkout::file) == 0;
  return differs ? before.front().file : "";
}

}  // namespace

// The job does not show the arguments of a build.
RunInputs inputs_of(const compose::Project& project, bool has_stored_values) {
  RunInputs out{.has_stored_values = has_stored_values};
  for (const auto& service : project.root["services"].children)
    for (const auto& argument : service["build"]["args"].children)
      if (argument.is_null() || (argument.place.written && argument.source == compose::Source::file))
        out.unset_build_values.push_back(service.key + " is built without a value for " + argument.key);
  return out;
}

Status check_confirmed(const Order& order, const RunInputs& inputs, const model::Job& registered,
                       const model::Job& next, const model::JobDiff& diff) {
  if (order.preview || order.confirmed) return ok_status();
  std::string text;
  if (const auto left = compose::abandoned_volumes(registered, next); !left.empty())
    text += std::format(
        "The commit would leave data behind:\n  {}\nTo keep the data, push a commit that mounts the volume "
        "as "
        "before. A renamed volume can keep its data with the key `name`.\n",
        join(left, "\n  "));
  if (compose::deployed_commit(registered).empty()) {
    auto changes = changed_services(registered, next, diff);
    changes.insert(changes.end(), inputs.unset_build_values.begin(), inputs.unset_build_values.end());
    // `import` would replace the stored values, with those of whichever folder it is typed in.
    const auto env = std::format("nomad compose env -namespace {} -p {}", order.ns, order.source);
    const auto store =
        inputs.has_stored_values
            ? std::format("The run takes the stored values. To store one that is missing: {} set NAME", env)
            : std::format("To keep its values, run in its folder: {} import .env", env);
    if (const auto file = other_file(registered, next); !file.empty())
      changes.insert(changes.begin(), "its file " + file + " is not read");
    if (!changes.empty())
      text += std::format(
          "The project was deployed by hand, and the commit would change more than its builds:\n  {0}\n{1}\n"
          "To keep its Compose files, name each with -file of `nomad git follow`.\n"
          "Then run: nomad git deploy {2}\n",
          join(changes, "\n  "), store, order.source);
  }
  if (text.empty()) return ok_status();
  return Error{
      Errc::conflict,
      std::format("{}Nothing was changed. Only if all of that is meant, run: nomad git deploy {} -confirm {}",
                  text, order.source, order.commit.id.substr(0, kShortCommitDigits))};
}

}  // namespace core::git
