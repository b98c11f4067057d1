// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/seed_report.h"

#include <format>

#include "core/health/problems.h"

namespace cli::project {
namespace {

constexpr std::size_t kSeedPathsShown = 10;

// One line for each path, as the service sees it.
std::string seeded_lines(const SeededPlace& place, const std::vector<std::string>& paths) {
  const auto scope = core::model::seed_path(place.mount.subpath, "").size();
  std::string out;
  for (std::size_t i = 0; i < std::min(paths.size(), kSeedPathsShown); ++i)
    out += "\n  " + place.service + ":" + place.mount.destination +
           paths[i].substr(std::min(scope, paths[i].size()));
  return paths.size() > kSeedPathsShown
             ? std::format("{}\n  and {} more", out, paths.size() - kSeedPathsShown)
             : out;
}

}  // namespace

bool is_first_mention(const std::string& text) {
  static std::set<std::string> mentioned;
  return mentioned.insert(text).second;
}

void SeedReport::warn(const std::string& text) const {
  if (!is_silent_ && is_first_mention(text)) call_.err("Warning: " + text);
}

// `volume import` takes no single file, so the volume of one is deleted, and the file moves into a new one.
std::string SeedReport::replacing_commands(const SeededPlace& place) const {
  if (place.folder.root.empty()) return "\n'nomad compose up -dry-run' shows how to replace it.";
  const auto inside = call_.api.names_namespace() ? " -namespace " + call_.api.name_space() : "";
  auto out = std::format(
      "\nTo replace the whole volume with {}, run these commands, and then 'up' again. All that the services "
      "have "
      "written there goes to the trash:\n  nomad compose{} -p {} down",
      place.folder.root, inside, project_);
  for (const auto& volume : place.volumes)
    out += place.is_file && place.folder.root == place.folder.path
               ? std::format("\n  nomad volume delete{} -type host {}", inside, volume.id)
               : std::format("\n  nomad volume import{} -replace{} {} {}", inside,
                             place.volumes.size() > 1 ? " -node " + volume.node : "", volume.name,
                             core::health::as_shell_word(place.folder.root));
  return out;
}

void SeedReport::add(const SeededPlace& place, core::model::SeedPlan plan, bool is_one_off) {
  const auto is_unseen = [&](const std::string& path) {
    return path.find("/.git/") != std::string::npos ||
           std::ranges::any_of(place.folder.covered, [&](const std::string& inner) {
             return (path + "/").starts_with(core::model::seed_path(place.mount.subpath, inner) + "/");
           });
  };
  std::erase_if(plan.changed_data, is_unseen);
  std::erase_if(plan.kept, is_unseen);
  std::vector<std::string> plain;
  std::ranges::set_difference(plan.conflicts, plan.databases, std::back_inserter(plain));
  conflicts_ += seeded_lines(place, plain);
  if (!plan.databases.empty()) databases_ += seeded_lines(place, plan.databases) + replacing_commands(place);
  removals_ += seeded_lines(place, plan.remove);
  kept_ += seeded_lines(place, plan.kept);
  if (is_one_off) shared_ += seeded_lines(place, plan.write);
  if (plan.changed_data.empty()) return;
  changed_data_.push_back(
      std::format("the data in {} has changed on this machine. Data moves in only once, so the volume keeps "
                  "its own:{}{}\nIf "
                  "these files are not data, set `x-data: false` on their mount.",
                  place.folder.path, seeded_lines(place, plan.changed_data), replacing_commands(place)));
}

core::Status SeedReport::refusal() const {
  std::string text;
  if (!conflicts_.empty())
    text += "These files were changed both here and by a service:" + conflicts_ +
            "\nTo keep the service's version, remove yours, or run: nomad compose cp SERVICE:PATH FILE"
            "\nTo keep yours, or one that you have merged, run: nomad compose cp FILE SERVICE:PATH"
            "\nIf the folder holds data, set `x-data: true` on its mount.\n";
  // A copy of single files, in either direction, would mix the two databases.
  if (!databases_.empty())
    text += "Your copies of these files do not fit a database that a service has changed or has open:" +
            databases_ + "\nTo keep the service's database, move yours out of the project.\n";
  return text.empty() ? core::ok_status() : core::Error{core::Errc::conflict, text + "Nothing was changed."};
}

void SeedReport::print() const {
  for (const auto& text : changed_data_) warn(text);
  if (!kept_.empty())
    warn("this checkout lacks these files. Nothing shows that you have removed them, so they stay:" + kept_ +
         "\nTo remove one, run: nomad compose exec SERVICE rm PATH");
  if (!removals_.empty())
    warn(
        std::format("the project no longer has these files, so they go from their volumes to the trash. "
                    "'nomad volume trash' lists them for a week, as VOLUME{}:{}",
                    core::model::kSupersededEnding, removals_));
  if (!shared_.empty())
    warn("the command gets your version of these files, and so do the running services that mount them:" +
         shared_);
}

}  // namespace cli::project
