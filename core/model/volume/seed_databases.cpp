// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/seed_databases.h"

#include <algorithm>
#include <climits>

namespace core::model {
namespace {

constexpr std::string_view kLogEndings[] = {"-wal", "-shm", "-journal", ".wal"};
constexpr std::string_view kDatabaseEndings[] = {".db", ".sqlite", ".sqlite3", ".duckdb"};
// PostgreSQL, MySQL, MariaDB, MongoDB, Badger, RabbitMQ, Prometheus and etcd.
constexpr std::string_view kEngineFiles[] = {"/PG_VERSION",  "/ibdata1",     "/aria_log_control",
                                             "/WiredTiger",  "/KEYREGISTRY", "/schema.DAT",
                                             "/chunks_head", "/snap/db"};
// Owners edit and add these in the folder of a database that runs.
constexpr std::string_view kSettingsEndings[] = {".conf", ".cnf",      ".ini",   ".yml",       ".yaml",
                                                 ".toml", "/.gitkeep", "/.keep", "/.gitignore"};

std::string folder_above(const std::string& path) { return path.substr(0, path.rfind('/')); }

// 0 if the path has none of them.
template <class Endings>
std::size_t size_of_ending(const std::string& path, const Endings& endings) {
  const auto found = std::ranges::find_if(endings, [&](std::string_view one) { return path.ends_with(one); });
  return found == std::end(endings) ? 0 : found->size();
}

// Empty if the path is not a file by which an engine is known.
std::string engine_folder_of(const std::string& path) {
  if (const auto size = size_of_ending(path, kEngineFiles)) return path.substr(0, path.size() - size);
  // LevelDB, RocksDB and Redis.
  const auto name = path.substr(path.rfind('/') + 1);
  return name.starts_with("MANIFEST-0") || name.ends_with(".aof.manifest") ? folder_above(path) : "";
}

class SeedUnits {
 public:
  SeedUnits(const SeedEntries& base, const Seed& seed, const SeedPlan& plan, const ReadSeeded& read)
      : base_(base), seed_(seed), plan_(plan), read_(read) {
    for (const auto* entries : {&base, &seed.entries})
      for (const auto& [path, entry] : *entries)
        if (auto folder = engine_folder_of(path); !folder.empty()) engine_folders_.insert(std::move(folder));
  }

  bool is_in_diverged_unit(const std::string& path, bool with_settings) {
    // The outermost folder decides: PostgreSQL has a PG_VERSION in some of its subfolders too.
    for (std::size_t end = 0; end != std::string::npos;) {
      end = path.find('/', end + 1);
      const auto folder = path.substr(0, end);
      if (is_removed_folder(folder)) return has_folder_diverged(folder, true);
      if (engine_folders_.contains(folder))
        return (with_settings || size_of_ending(path, kSettingsEndings) == 0) &&
               has_folder_diverged(folder, false);
    }
    const auto file = path.substr(0, path.size() - size_of_ending(path, kLogEndings));
    const bool is_database = file != path || is_named_like_database(file);
    return (is_database && has_diverged(file)) ||
           std::ranges::any_of(kLogEndings, [&](std::string_view ending) {
             return has_diverged(file + std::string(ending));
           });
  }

 private:
  bool is_removed_folder(const std::string& path) const {
    return std::ranges::binary_search(plan_.remove, path) && base_.at(path).content == SeedEntry::kFolder;
  }

  bool has_diverged(const std::string& path) const {
    if (!path.starts_with("./") || std::ranges::binary_search(plan_.write, folder_above(path))) return false;
    // The log of a file with a very long name cannot exist, and looking for it is an error.
    const auto present = path.size() - path.rfind('/') > NAME_MAX + 1 ? "" : read_(path);
    const auto has_it = [&](const SeedEntries& entries) {
      const auto found = entries.find(path);
      return found == entries.end() ? present.empty() : found->second.content == present;
    };
    return !has_it(base_) && !has_it(seed_.entries);
  }

  bool has_folder_diverged(const std::string& folder, bool with_settings) {
    const auto [known, added] = diverged_.try_emplace(folder, false);
    if (!added) return known->second;
    const auto prefix = folder + "/";
    for (const auto* entries : {&base_, &seed_.entries})
      for (auto at = entries->lower_bound(prefix); at != entries->end() && at->first.starts_with(prefix);
           ++at) {
        const bool seen = entries != &base_ && base_.contains(at->first);
        if (!seen && (with_settings || size_of_ending(at->first, kSettingsEndings) == 0) &&
            has_diverged(at->first))
          return known->second = true;
      }
    return false;
  }

  const SeedEntries& base_;
  const Seed& seed_;
  const SeedPlan& plan_;
  const ReadSeeded& read_;
  std::set<std::string> engine_folders_;
  std::map<std::string, bool> diverged_;  // by folder
};

}  // namespace

bool is_named_like_database(const std::string& path) { return size_of_ending(path, kDatabaseEndings) > 0; }

bool is_named_like_settings(const std::string& path) { return size_of_ending(path, kSettingsEndings) > 0; }

std::vector<std::string> database_with_logs(const std::string& path) {
  std::vector<std::string> out{path.substr(0, path.size() - size_of_ending(path, kLogEndings))};
  for (const auto ending : kLogEndings) out.push_back(out.front() + std::string(ending));
  return out;
}

std::set<std::string> database_paths(const SeedEntries& entries) {
  std::set<std::string> out;
  for (const auto& [path, entry] : entries) {
    if (auto folder = engine_folder_of(path); !folder.empty()) out.insert(std::move(folder));
    const auto ending = size_of_ending(path, kLogEndings);
    if (ending == 0 || entry.content == SeedEntry::kFolder) continue;
    const auto file = entries.find(path.substr(0, path.size() - ending));
    if (file != entries.end() && file->second.content != SeedEntry::kFolder) out.insert({path, file->first});
  }
  return out;
}

std::set<std::string> paths_of_diverged_units(const SeedEntries& base, const Seed& seed, const SeedPlan& plan,
                                              const ReadSeeded& read) {
  SeedUnits units(base, seed, plan, read);
  std::set<std::string> out;
  for (const auto* paths : {&plan.write, &plan.conflicts})
    for (const auto& path : *paths)
      // Settings in a new folder that is held back have no place to be written to.
      if (out.contains(folder_above(path)) || units.is_in_diverged_unit(path, false)) out.insert(path);
  // An engine does not start without its settings, and PostgreSQL insists on the mode of its folder.
  for (const auto* paths : {&plan.remove, &plan.set_mode})
    for (const auto& path : *paths)
      if (units.is_in_diverged_unit(path, true)) out.insert(path);
  return out;
}

}  // namespace core::model
