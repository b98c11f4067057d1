// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/seeding.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/limits/attachments.h"
#include "core/model/volume/seed_databases.h"

namespace core::model {
namespace {

// Of a unit that the tasks have changed nothing is removed, and what would be written is a conflict.
void keep_diverged_units(const SeedEntries& before, const Seed& seed, const ReadSeeded& read,
                         SeedEntries& after, SeedPlan& plan) {
  const auto held = paths_of_diverged_units(before, seed, plan, read);
  const auto is_held = [&](const std::string& path) { return held.contains(path); };
  for (const auto& path : plan.write) {
    if (!is_held(path)) continue;
    plan.conflicts.push_back(path);
    const auto old = before.find(path);
    after[path] = old == before.end() ? SeedEntry() : old->second;
  }
  std::erase_if(plan.write, is_held);
  std::erase_if(plan.remove, is_held);
  std::erase_if(plan.set_mode, is_held);
  std::ranges::sort(plan.conflicts);
  std::ranges::copy_if(plan.conflicts, std::back_inserter(plan.databases), is_held);
}

}  // namespace

std::string superseded_volume_name(const std::string& volume) {
  const auto size = std::min(volume.find('['), limits::kHostVolumeNameBytesMax - kSupersededEnding.size());
  return volume.substr(0, size).append(kSupersededEnding);
}

std::string seed_path(const std::string& subpath, const std::string& file) {
  return "." + (subpath.empty() ? "" : "/" + subpath) + (file.empty() ? "" : "/" + file);
}

std::string link_content(std::string_view target) { return "link " + to_hex(digest({target})); }

Seed seed_of(std::string volume, const std::string& subpath, const FileList& files) {
  Seed out{std::move(volume), subpath};
  for (const auto& file : files) {
    auto path = seed_path(subpath, file.path);
    // A copy of the volume has the record too, and may have the files that were being written.
    if (path.starts_with(seed_path("", kSeedRecordFile))) continue;
    out.entries[std::move(path)] = {file.kind == ListedFile::Kind::folder ? SeedEntry::kFolder
                                    : file.kind == ListedFile::Kind::link ? link_content(file.content)
                                                                          : file.content,
                                    file.mode};
  }
  return out;
}

// Each part has the folders above its entries, since the plan for an entry depends on theirs.
std::vector<Seed> split_seed(const Seed& seed) {
  std::vector<Seed> out{{seed.volume, seed.subpath}};
  std::size_t bytes = 0;
  for (const auto& [path, entry] : seed.entries) {
    if (out.back().entries.size() + limits::kAttachedPathBytesMax / 2 >= limits::kAttachedFilesMax ||
        bytes > limits::kHttpBodyBytesMax / 8) {
      out.back().to = path;
      out.push_back({seed.volume, seed.subpath, {}, path});
      bytes = 0;
    }
    for (auto at = seed.entries.find(path); at != seed.entries.end() && out.back().entries.insert(*at).second;
         at = seed.entries.find(at->first.substr(0, at->first.rfind('/'))))
      bytes += at->first.size();
  }
  for (auto& part : out) {
    part.checkout = seed.checkout;
    part.is_shallow = seed.is_shallow;
    for (const auto& [path, entry] : part.entries)
      if (const auto known = seed.traits.find(path); known != seed.traits.end()) part.traits.insert(*known);
  }
  return out;
}

SeedPlan plan_seeding(SeedEntries& base, const Seed& seed, const ReadSeeded& read) {
  const auto old_base = base;
  auto all = seed.entries;
  const auto scope = seed_path(seed.subpath, "") + "/";
  for (const auto& [path, entry] : base)
    if (path.starts_with(scope) && path >= seed.from && (seed.to.empty() || path < seed.to))
      all.try_emplace(path);
  SeedPlan out;
  for (const auto& [path, wanted] : all) {
    auto& before = base[path];
    if (before == wanted) continue;
    // A new folder is empty, whatever it replaces.
    const bool fresh =
        !wanted.content.empty() && std::ranges::binary_search(out.write, path.substr(0, path.rfind('/')));
    const auto present = fresh ? "" : read(path);
    if (wanted.content.empty()) {
      if (present == before.content) out.remove.push_back(path);
    } else if (present == wanted.content || before.content == wanted.content) {
      if (!before.content.empty() && before.mode != wanted.mode && present == wanted.content)
        out.set_mode.push_back(path);
    } else if (fresh || (present == before.content && present != SeedEntry::kFolder)) {
      out.write.push_back(path);
    } else {
      out.conflicts.push_back(path);
      continue;
    }
    before = wanted;
  }
  keep_diverged_units(old_base, seed, read, base, out);
  std::erase_if(base, [](const auto& entry) { return entry.second.content.empty(); });
  return out;
}

}  // namespace core::model
