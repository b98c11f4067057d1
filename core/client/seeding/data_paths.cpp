// SPDX-License-Identifier: MPL-2.0
#include "core/client/seeding/data_paths.h"

#include <algorithm>
#include <array>
#include <climits>
#include <set>

#include "core/client/seeding/seed_notes.h"
#include "core/model/volume/seed_databases.h"

namespace core::client {
namespace {

using model::SeedEntry;
using Trait = model::SeedTrait;

// Empty for the top of the volume.
std::string seed_parent(const std::string& path) {
  const auto slash = path.rfind('/');
  return slash == std::string::npos ? "" : path.substr(0, slash);
}

// Runtimes fill these folders inside their dependencies and build output, which are not data because of that.
bool is_in_runtime_cache(const std::string& path) {
  const auto closed = path + "/";
  return std::ranges::any_of(std::array{"/__pycache__/", "/.cache/", "/.vite/", "/.next/cache/"},
                             [&](const char* cache) { return closed.find(cache) != std::string::npos; });
}

// A path of the seed or of the base.
struct SeedPlace {
  const SeedEntry *old = nullptr, *wanted = nullptr;
  std::uint32_t traits = 0;
  // The outermost folder of each kind that contains the path, or is the path. A declared one may be a file.
  const std::string *declared = nullptr, *engine = nullptr, *ignored = nullptr;

  bool has(std::uint32_t trait) const { return (traits & trait) != 0; }
  bool is_folder() const { return (wanted != nullptr ? wanted : old)->content == SeedEntry::kFolder; }
  bool differs() const { return old == nullptr || wanted == nullptr || *old != *wanted; }
};
using SeedPlaces = std::map<std::string, SeedPlace>;

// Finds what tasks have written to the volume. Each folder is examined once.
class TaskWrites {
 public:
  TaskWrites(const SeedTarget& volume, const model::Seed& seed, const SeedPlaces& places)
      : volume_(volume), seed_(seed), places_(places) {}

  bool has_file(const std::string& path) {
    const auto& names = names_in(seed_parent(path));
    const auto found = names.find(path.substr(path.rfind('/') + 1));
    return found != names.end() && !found->second;
  }

  // Whether there is a file at or below the path that no seeding has brought.
  bool has_unseeded(const std::string& path) {
    const auto [known, added] = unseeded_.try_emplace(path, false);
    if (added) known->second = has_file(path) ? volume_.size(path) > 0 : has_unseeded_below(path);
    return known->second;
  }

  // Whether the volume has the path neither as it was seeded nor as the seed has it.
  bool has_changed(const std::string& path, const SeedPlace& place) const {
    const auto present = volume_.content(path);
    return present != (place.old != nullptr ? place.old->content : "") &&
           (place.wanted == nullptr || present != place.wanted->content);
  }

  // `deep`: also in its subfolders, except for caches.
  bool has_written_in(const std::string& folder, bool deep) {
    const auto [known, added] = written_.try_emplace({folder, deep}, false);
    if (added) known->second = has_new_file(folder, deep) || has_changed_file(folder, deep);
    return known->second;
  }

 private:
  const std::map<std::string, bool>& names_in(const std::string& folder) {
    const auto [known, added] = names_.try_emplace(folder);
    if (added && !folder.empty()) known->second = volume_.list(folder);
    if (added && folder == ".")
      std::erase_if(known->second, [](const auto& one) {
        return one.first.starts_with(model::kSeedRecordFile) || one.first == "lost+found";
      });
    return known->second;
  }

  const SeedPlace* place_at(const std::string& path) const {
    const auto found = places_.find(path);
    return found == places_.end() ? nullptr : &found->second;
  }

  // Empty files and folders do not count: an engine creates them as mount points.
  bool has_unseeded_below(const std::string& folder) {
    if (folder.size() > PATH_MAX) return true;
    return std::ranges::any_of(names_in(folder), [&](const auto& one) {
      const auto path = folder + "/" + one.first;
      const auto* place = place_at(path);
      return (place == nullptr || place->old == nullptr) && has_unseeded(path);
    });
  }

  bool has_new_file(const std::string& folder, bool deep) {
    if (folder.size() > PATH_MAX) return true;
    return std::ranges::any_of(names_in(folder), [&](const auto& one) {
      const auto path = folder + "/" + one.first;
      const auto* place = place_at(path);
      if (one.second) return deep && !is_in_runtime_cache(path) && has_new_file(path, true);
      return place == nullptr ? has_unseeded(path) : place->old == nullptr && has_changed(path, *place);
    });
  }

  // A part of a seed reads only its own files, so that a preview reads each file once.
  bool has_changed_file(const std::string& folder, bool deep) const {
    const auto prefix = folder + "/";
    for (auto at = places_.lower_bound(std::max(prefix, seed_.from));
         at != places_.end() && at->first.starts_with(prefix) && (seed_.to.empty() || at->first < seed_.to);
         ++at)
      if (at->second.old != nullptr && (deep || at->first.find('/', prefix.size()) == std::string::npos) &&
          !is_in_runtime_cache(at->first) && has_changed(at->first, at->second))
        return true;
    return false;
  }

  const SeedTarget& volume_;
  const model::Seed& seed_;
  const SeedPlaces& places_;
  std::map<std::string, std::map<std::string, bool>> names_;
  std::map<std::string, bool> unseeded_;
  std::map<std::pair<std::string, bool>, bool> written_;
};

class SeedSorter {
 public:
  SeedSorter(const SeedTarget& volume, const model::Seed& seed, model::SeedRecord& record)
      : volume_(volume),
        seed_(seed),
        record_(record),
        top_(model::seed_path(seed.subpath, "")),
        writes_(volume, seed, places_),
        out_{.source = seed, .has_notes = true} {}

  SortedSeed run() && {
    gather_places();
    // The volume is read only where the seed differs. What that shows also holds for the rest of the unit.
    for (auto& [path, place] : places_)
      if (is_in_scope(path, place) && place.differs()) examine(path, place);
    std::vector<std::string> adopted;
    for (const auto& [path, place] : places_) {
      if (!is_in_scope(path, place)) continue;
      if (place.wanted == nullptr)
        sort_lacking(path, place);
      else if (is_data(path, place) && !moves_in_.contains(path) && hold(path, place))
        adopted.push_back(path);
    }
    sort_lacking_folders();
    for (const auto& [path, place] : places_)
      if (is_in_scope(path, place)) note(path, place);
    for (const auto& path : adopted) record_.base[path] = out_.source.entries[path] = seed_.entries.at(path);
    out_.moving_in.assign(units_moving_in_.begin(), units_moving_in_.end());
    for (const auto& unit : out_.moving_in)
      if (std::ranges::count(record_.moving_in, unit) == 0) record_.moving_in.push_back(unit);
    return std::move(out_);
  }

 private:
  bool is_in_scope(const std::string& path, const SeedPlace& place) const {
    return place.wanted != nullptr ||
           (path.starts_with(top_ + "/") && path >= seed_.from && (seed_.to.empty() || path < seed_.to));
  }
  std::uint32_t seed_traits(const std::string& path) const {
    const auto found = seed_.traits.find(path);
    return found == seed_.traits.end() ? 0 : found->second;
  }
  const model::SeedNote& old_note(const std::string& path) const {
    static const model::SeedNote kNone;
    const auto found = record_.notes.find(path);
    return found == record_.notes.end() ? kNone : found->second;
  }

  // ---- what the seed and the record say

  // A folder is sorted before its content, so its traits are known by then.
  void gather_places() {
    for (const auto& [path, entry] : record_.base) places_[path].old = &entry;
    for (const auto& [path, entry] : seed_.entries) places_[path].wanted = &entry;
    auto databases = model::database_paths(record_.base);
    databases.merge(model::database_paths(seed_.entries));
    const SeedPlace outside;
    for (auto& [path, place] : places_) {
      const auto parent = places_.find(seed_parent(path));
      const auto& above = parent == places_.end() || path.empty() ? outside : parent->second;
      place.traits = traits_of(path, place, above) | (databases.contains(path) ? Trait::kDatabase : 0);
      if (place.has(Trait::kDeclaredSource))
        place.traits &= ~(Trait::kDatabase | Trait::kDeclaredData | Trait::kWritten);
      const auto outermost = [&, &own = path, &here = place](const std::string* outer, std::uint32_t trait) {
        return outer != nullptr ? outer : here.has(trait) ? &own : nullptr;
      };
      place.ignored = outermost(above.ignored, place.is_folder() ? Trait::kIgnored : 0);
      if (place.has(Trait::kDeclaredSource)) continue;
      place.declared = outermost(above.declared, Trait::kDeclaredData);
      place.engine = outermost(above.engine, place.is_folder() ? Trait::kDatabase : 0);
    }
  }

  std::uint32_t traits_of(const std::string& path, const SeedPlace& place, const SeedPlace& above) const {
    constexpr auto kLasting = Trait::kIgnored | Trait::kDatabase | Trait::kDeclaredData | Trait::kWritten;
    const auto own = seed_traits(path), old = old_note(path).traits;
    const bool is_described = place.wanted != nullptr && !seed_.checkout.empty();
    auto traits = own | (old & (is_described ? kLasting : kLasting | Trait::kTracked | Trait::kProgram));
    if (place.wanted == nullptr) traits |= above.traits & Trait::kDeclaredSource;
    // A checkout that has asked git about the folder has also asked about this path.
    if (place.wanted == nullptr || (seed_traits(seed_parent(path)) & Trait::kIgnored) == 0)
      traits |= above.traits & Trait::kIgnored;
    return (traits & Trait::kTracked) != 0 ? traits & ~(Trait::kIgnored | Trait::kWritten) : traits;
  }

  // Empty unless the path is data whatever the tasks do.
  static std::string fixed_unit(const std::string& path, const SeedPlace& place) {
    if (place.declared != nullptr) return *place.declared;
    // Owners edit the settings of a database that runs, but it does not start without them.
    if (place.engine != nullptr && (place.wanted == nullptr || !model::is_named_like_settings(path)))
      return *place.engine;
    return place.has(Trait::kDatabase) ? model::database_with_logs(path).front() : "";
  }

  bool is_written(const SeedPlace& place) const {
    if (!place.has(Trait::kIgnored) || place.has(Trait::kDeclaredSource)) return false;
    return place.has(Trait::kWritten) || (place.ignored != nullptr && !place.has(Trait::kProgram) &&
                                          places_.at(*place.ignored).has(Trait::kWritten));
  }

  bool is_data(const std::string& path, const SeedPlace& place) const {
    return place.has(Trait::kAbsent) || is_written(place) || !fixed_unit(path, place).empty();
  }

  // ---- what the volume says

  void examine(const std::string& path, SeedPlace& place) {
    if (place.has(Trait::kDeclaredSource)) return;
    if (!place.is_folder() && has_log_in_volume(path)) place.traits |= Trait::kDatabase;
    const auto ignored = !place.has(Trait::kIgnored) ? ""
                         : place.ignored != nullptr  ? *place.ignored
                                                     : seed_parent(path);
    const bool is_first = !ignored.empty() && is_new(ignored, path);
    if (!ignored.empty() && !is_first) look_for_writes(path, place, ignored);
    if (place.wanted == nullptr || place.has(Trait::kAbsent) || (!is_first && is_written(place))) return;
    const auto fixed = fixed_unit(path, place);
    const bool is_file = !fixed.empty() && place.declared == nullptr && place.engine == nullptr;
    if (fixed.empty() ? !is_first : is_file ? !is_new_database(fixed) : !is_new(fixed, path)) return;
    moves_in_.insert(path);
    units_moving_in_.insert(fixed.empty() ? ignored : fixed);
  }

  bool has_log_in_volume(const std::string& path) {
    const auto files = model::database_with_logs(path);
    if (path != files.front()) return writes_.has_file(files.front());
    return std::any_of(files.begin() + 1, files.end(),
                       [&](const auto& log) { return writes_.has_file(log); });
  }

  bool is_unfinished(const std::string& unit) const {
    return std::ranges::count(record_.moving_in, unit) > 0;
  }

  // Another mount may have seeded a folder inside the unit, which then is not new.
  bool is_new(const std::string& unit, const std::string& path) {
    if (is_unfinished(unit)) return true;
    for (auto above = path; above.size() >= unit.size(); above = seed_parent(above))
      if (record_.base.contains(above)) return false;
    return !writes_.has_unseeded(unit);
  }

  bool is_new_database(const std::string& file) {
    return is_unfinished(file) || std::ranges::none_of(model::database_with_logs(file), [&](const auto& one) {
             return record_.base.contains(one) || writes_.has_file(one);
           });
  }

  void look_for_writes(const std::string& path, SeedPlace& place, const std::string& folder) {
    if (is_written(place)) return;
    const auto name = path.substr(path.rfind('/') + 1);
    const bool is_loose = place.ignored == nullptr;
    const bool stands_alone =
        place.has(Trait::kProgram) || (is_loose && (model::is_named_like_settings(path) ||
                                                    name.starts_with(".env") || name.ends_with(".env")));
    // Files that no seeding has brought were imported or restored, and the seed may be older than they are.
    const auto is_outdated = [&] {
      return place.old == nullptr && place.wanted != nullptr && !record_.base.contains(folder) &&
             volume_.content(path) != place.wanted->content;
    };
    const auto is_in_written_folder = [&] {
      return record_.base.contains(folder) ? writes_.has_written_in(folder, !is_loose) : is_outdated();
    };
    if (!stands_alone && is_in_written_folder())
      (is_loose ? place : places_.at(folder)).traits |= Trait::kWritten;
    else if (writes_.has_changed(path, place))
      place.traits |= Trait::kWritten;
  }

  // ---- the result

  // Keeps the merge away from data. Returns true if the volume already has the seed's new version.
  bool hold(const std::string& path, const SeedPlace& place) {
    if (!place.is_folder()) out_.data.push_back(path);
    if (place.old != nullptr)
      out_.source.entries[path] = *place.old;
    else
      out_.source.entries.erase(path);
    if (place.old != nullptr && place.old->content == place.wanted->content) return false;
    if (volume_.content(path) == place.wanted->content) return true;
    if (!place.is_folder() && !is_in_runtime_cache(path)) out_.changed_data.push_back(path);
    return false;
  }

  void keep(const std::string& path, const SeedPlace& place) {
    out_.source.entries[path] = *place.old;
    kept_.insert(path);
  }

  void sort_lacking(const std::string& path, const SeedPlace& place) {
    if (is_data(path, place)) {
      // Not changed data: the advice to replace the volume would delete the only copy.
      keep(path, place);
    } else if (place.is_folder()) {
      lacking_folders_.push_back(path);
    } else if (is_removed_by_owner(path, place)) {
      emptied_.insert(seed_parent(path));
    } else {
      keep(path, place);
      if (!place.has(Trait::kIgnored) && writes_.has_file(path)) out_.kept.push_back(path);
    }
  }

  bool is_removed_by_owner(const std::string& path, const SeedPlace& place) {
    const auto& noted = old_note(path);
    const bool had_it = has_checkout(noted, seed_.checkout), was_kept = (noted.traits & Trait::kAbsent) != 0;
    // A build replaces its output. If all ignored files are gone, the checkout was only cleaned.
    if (place.has(Trait::kIgnored)) return had_it && place.ignored != nullptr && has_output(*place.ignored);
    if (seed_.checkout.empty()) return !was_kept;
    const bool is_revert = !was_kept && has_seeded(record_, seed_.revision);
    return had_it || std::ranges::binary_search(seed_.deleted, path) ||
           (place.has(Trait::kTracked) && (seed_.is_shallow || is_revert));
  }

  bool has_output(const std::string& folder) {
    const auto [known, added] = has_output_.try_emplace(folder, false);
    for (auto at = places_.lower_bound(folder + "/");
         added && !known->second && at != places_.end() && at->first.starts_with(folder + "/"); ++at)
      known->second =
          at->second.wanted != nullptr && !at->second.is_folder() && at->second.has(Trait::kIgnored);
    return known->second;
  }

  // A folder goes with its last file.
  void sort_lacking_folders() {
    for (auto path = lacking_folders_.rbegin(); path != lacking_folders_.rend(); ++path) {
      const auto& place = places_.at(*path);
      const auto below = kept_.lower_bound(*path + "/");
      if ((below == kept_.end() || !below->starts_with(*path + "/")) &&
          (emptied_.contains(*path) || is_removed_by_owner(*path, place)))
        emptied_.insert(seed_parent(*path));
      else
        keep(*path, place);
    }
  }

  void note(const std::string& path, const SeedPlace& place) {
    auto& noted = record_.notes[path];
    noted.traits = (place.traits & ~Trait::kDeclaredSource) | (kept_.contains(path) ? Trait::kAbsent : 0);
    if (place.wanted != nullptr) add_checkout(noted, seed_.checkout);
  }

  const SeedTarget& volume_;
  const model::Seed& seed_;
  model::SeedRecord& record_;
  std::string top_;
  SeedPlaces places_;
  TaskWrites writes_;
  SortedSeed out_;
  std::set<std::string> moves_in_, units_moving_in_;
  std::set<std::string> kept_, emptied_;  // lacking paths that stay; folders from which one goes
  std::vector<std::string> lacking_folders_;
  std::map<std::string, bool> has_output_;
};

}  // namespace

SortedSeed sort_seed(const SeedTarget& volume, const model::Seed& seed, model::SeedRecord& record) {
  if (seed.checkout.empty() && record.notes.empty()) return {seed};
  note_earlier_revision(record);
  return SeedSorter(volume, seed, record).run();
}

}  // namespace core::client
