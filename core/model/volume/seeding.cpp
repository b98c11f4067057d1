// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/seeding.h"

#include <algorithm>

#include "core/base/digests/digest.h"

namespace core::model {

const VolumeMount* seeded_mount(const Task& task, const Attach& use) {
  if (!use.writable || !use.destination.starts_with('/')) return nullptr;
  const auto found = std::ranges::find(task.volume_mounts, use.destination, &VolumeMount::destination);
  return found == task.volume_mounts.end() ? nullptr : &*found;
}

std::string seed_path(const std::string& subpath, const std::string& file) {
  return "." + (subpath.empty() ? "" : "/" + subpath) + (file.empty() ? "" : "/" + file);
}

Seed seed_of(std::string volume, const std::string& subpath, const Attachment& files) {
  Seed out{std::move(volume), subpath};
  for (const auto& file : files)
    out.entries[seed_path(subpath, file.path)] = {file.folder ? SeedEntry::kFolder : hex(sha256(file.data)),
                                                  file.mode};
  out.entries.erase(seed_path("", kSeedRecordFile));  // a copy of the volume has it too
  return out;
}

SeedPlan plan_seeding(SeedEntries& base, const Seed& seed, const ReadSeeded& read) {
  auto all = seed.entries;
  const auto scope = seed_path(seed.subpath, "") + "/";
  for (const auto& [path, entry] : base)
    if (path.starts_with(scope)) all.try_emplace(path);
  SeedPlan out;
  for (const auto& [path, wanted] : all) {
    auto& before = base[path];
    if (before == wanted) continue;
    const auto present = read(path);
    if (wanted.content.empty()) {
      if (present == before.content) out.remove.push_back(path);
    } else if (present == wanted.content || before.content == wanted.content) {
      if (!before.content.empty() && before.mode != wanted.mode && present == wanted.content)
        out.set_mode.push_back(path);
    } else if (present == before.content && present != SeedEntry::kFolder) {
      out.write.push_back(path);
    } else {
      out.conflicts.push_back(path);
      continue;
    }
    before = wanted;
  }
  std::erase_if(base, [](const auto& entry) { return entry.second.content.empty(); });
  return out;
}

}  // namespace core::model
