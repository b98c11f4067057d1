// SPDX-License-Identifier: MPL-2.0
#include "core/client/seeding/seeder.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/limits/attachments.h"
#include "core/client/seeding/data_paths.h"
#include "core/client/seeding/seed_notes.h"
#include "core/model/volume/seed_databases.h"

namespace core::client {
namespace {

using model::SeedEntries;
using model::SeedEntry;

// A disk writes each sector whole or not at all.
constexpr std::size_t kSeedSectorBytes = 512, kSeedWindowBytes = 2048 * kSeedSectorBytes;
// Makes the next plan set the mode.
constexpr std::uint32_t kUnknownSeedMode = 01000;

std::string staged_seed(const std::string& path) {
  return std::string(kSeedStage) + "/" + to_hex(digest({path}));
}
std::string staged_original(const std::string& path) { return staged_seed(path) + ".old"; }

std::string seeded_content(const SeedEntries& entries, const std::string& path) {
  const auto found = entries.find(path);
  return found == entries.end() ? "" : found->second.content;
}

// Whether each sector is as before or after the overwriting. One that was the file's last at some crash
// ends early, and the rest of it reads as zeros.
bool is_mix_of(ByteView present, const Bytes& old, const Bytes& next) {
  const auto over = next + old.substr(std::min(next.size(), old.size()));
  for (std::size_t at = 0; at < present.size(); at += kSeedSectorBytes) {
    auto sector = present.substr(at, kSeedSectorBytes);
    sector = sector.substr(0, sector.find_last_not_of('\0') + 1);
    const auto is_from = [&](ByteView version) {
      return version.substr(std::min(at, version.size())).starts_with(sector);
    };
    if (!is_from(old) && !is_from(over)) return false;
  }
  return true;
}

bool is_torn_seed(const SeedTarget& volume, const model::SeedRecord& record, const std::string& path) {
  const auto old = staged_original(path), next = staged_seed(path),
             before = seeded_content(record.base, path);
  if (before.empty() || volume.content(old) != before ||
      volume.content(next) != record.pending.at(path).content)
    return false;
  const auto present = volume.content(path);
  const auto size = volume.size(path), from = volume.size(old), to = volume.size(next);
  if (present.size() != before.size() || present == before || size > limits::kLargeBytesMax ||
      (size != from && size != to && (size < from || size > to)))
    return false;
  for (std::uint64_t at = 0; at < size; at += kSeedWindowBytes)
    if (!is_mix_of(volume.read(path, at, kSeedWindowBytes), volume.read(old, at, kSeedWindowBytes),
                   volume.read(next, at, kSeedWindowBytes)))
      return false;
  return true;
}

// Moves what an interrupted seeding has done into the base. Returns the torn files, which count as done.
std::vector<std::string> adopt_pending(const SeedTarget& volume, model::SeedRecord& record) {
  std::vector<std::string> torn;
  for (const auto& [path, wanted] : record.pending) {
    const auto present = volume.content(path);
    const bool is_torn = present != wanted.content && is_torn_seed(volume, record, path);
    if (is_torn) torn.push_back(path);
    // What a folder replaces is removed first.
    if (present.empty() && (wanted.content.empty() || wanted.content == SeedEntry::kFolder))
      record.base.erase(path);
    else if (is_torn || present == wanted.content)
      record.base[path] = {wanted.content, kUnknownSeedMode};
  }
  record.pending.clear();
  return torn;
}

class SeedRun {
 public:
  // `record`: as sort_seed() has left it.
  SeedRun(SeedTarget& volume, const SortedSeed& sorted, model::SeedRecord record)
      : volume_(volume),
        sorted_(sorted),
        seed_(sorted.source),
        top_(model::seed_path(seed_.subpath, "")),
        record_(std::move(record)),
        before_(record_.base),
        after_(before_),
        plan_(model::plan_seeding(after_, seed_,
                                  [&](const std::string& path) { return volume.content(path); })) {}

  Result<std::vector<std::string>> run(bool cautious) {
    const auto below = before_.lower_bound(top_ + "/");
    const bool first =
        !before_.contains(top_) && (below == before_.end() || !below->first.starts_with(top_ + "/"));
    if (cautious && first && !plan_.conflicts.empty()) return plan_.conflicts;
    if (after_ == before_) {
      if (const auto record = final_record(); record != volume_.record()) TRY(volume_.store(record));
      return plan_.conflicts;
    }
    TRY(announce());
    diverged_ = model::paths_of_diverged_units(
        before_, seed_, plan_, [&](const std::string& path) { return volume_.content(path); });
    for (auto path = plan_.remove.rbegin(); path != plan_.remove.rend(); ++path)
      if (is_untouched(*path)) TRY(volume_.remove(*path));
    for (const auto& path : plan_.write) TRY(write(path));
    for (const auto& path : plan_.set_mode) TRY(volume_.set_mode(path, seed_.entries.at(path).mode));
    for (const auto& [path, entry] : seed_.entries)
      if (entry.content == SeedEntry::kFolder && !before_.contains(path)) TRY(volume_.claim(path));
    TRY(volume_.sync());
    TRY(volume_.store(final_record()));
    TRY(volume_.clear_stage());
    return plan_.conflicts;
  }

 private:
  model::SeedRecord final_record() const {
    auto record = record_;
    complete_record(record, sorted_, after_);
    return with_absent_apart(std::move(record));
  }

  bool is_untouched(const std::string& path) const {
    return !diverged_.contains(path) && volume_.content(path) == seeded_content(before_, path);
  }
  bool is_overwritten(const std::string& path) const {
    return (path == top_ || volume_.is_mounted(path)) && before_.contains(path) &&
           seed_.entries.at(path).content != SeedEntry::kFolder;
  }

  // These files are as they were uploaded, but the owner may have no other copy: they can be the data with
  // which the project moved in, and which a fresh checkout lacks.
  Status keep_superseded() {
    std::vector<std::string> files;
    for (const auto* paths : {&plan_.remove, &plan_.write})
      std::ranges::copy_if(*paths, std::back_inserter(files), [&](const std::string& path) {
        const auto old = seeded_content(before_, path);
        return !old.empty() && old != SeedEntry::kFolder;
      });
    const bool overwrites =
        std::ranges::any_of(files, [&](const auto& path) { return is_overwritten(path); });
    return files.empty() ? ok_status() : volume_.keep_in_trash(files, overwrites);
  }

  Status announce() {
    auto record = with_absent_apart(record_);
    for (const auto& path : plan_.remove) record.pending[path] = {};
    for (const auto& path : plan_.set_mode) record.pending[path] = seed_.entries.at(path);
    for (const auto& path : plan_.write) {
      record.pending[path] = seed_.entries.at(path);
      TRY(volume_.stage(path, staged_seed(path)));
      if (is_overwritten(path)) TRY(volume_.copy(path, staged_original(path)));
    }
    if (record.pending.empty()) return ok_status();
    TRY(keep_superseded());
    TRY(volume_.sync());
    return volume_.store(record);
  }

  // Staging takes time, in which a task may have written the file.
  Status write(const std::string& path) {
    const auto& wanted = seed_.entries.at(path);
    if (!is_untouched(path)) {
      if (volume_.content(path) == wanted.content) return ok_status();
      plan_.conflicts.push_back(path);
      after_.erase(path);
      if (const auto old = before_.find(path); old != before_.end()) after_.insert(*old);
      return ok_status();
    }
    if (is_overwritten(path)) {
      TRY(volume_.copy(staged_seed(path), path));
      return volume_.set_mode(path, wanted.mode);
    }
    if (wanted.content == SeedEntry::kFolder && before_.contains(path)) TRY(volume_.remove(path));
    return volume_.rename(staged_seed(path), path);
  }

  SeedTarget& volume_;
  const SortedSeed& sorted_;
  const model::Seed& seed_;
  std::string top_;
  model::SeedRecord record_;
  SeedEntries before_, after_;
  model::SeedPlan plan_;
  std::set<std::string>
      diverged_;  // the planned paths of units that a task has written to during the staging
};

}  // namespace

model::SeedPlan preview_seed(const SeedTarget& volume, const model::Seed& seed) {
  auto record = with_whole_base(volume.record());
  const auto torn = adopt_pending(volume, record);
  auto sorted = sort_seed(volume, seed, record);
  auto after = record.base;
  auto plan = model::plan_seeding(after, sorted.source, [&](const std::string& path) {
    return volume.content(std::ranges::binary_search(torn, path) ? staged_seed(path) : path);
  });
  plan.uses_trash = true;
  plan.changes_source = after != record.base;
  if (seed.checkout.empty()) return plan;
  plan.knows_data = true;
  plan.data = std::move(sorted.data);
  plan.changed_data = std::move(sorted.changed_data);
  plan.moving_in = std::move(sorted.moving_in);
  plan.kept = std::move(sorted.kept);
  plan.revisions = current_revisions(record, model::seed_path(seed.subpath, ""));
  return plan;
}

// After a crash of only the agent, what it has written may not be durable yet.
Status recover_seeding(SeedTarget& volume) {
  if (auto record = with_whole_base(volume.record()); !record.pending.empty()) {
    for (const auto& path : adopt_pending(volume, record)) TRY(volume.copy(staged_seed(path), path));
    TRY(volume.sync());
    TRY(volume.store(with_absent_apart(std::move(record))));
  }
  return volume.clear_stage();
}

Result<std::vector<std::string>> seed_volume(SeedTarget& volume, const model::Seed& seed, bool cautious) {
  TRY(recover_seeding(volume));
  auto record = with_whole_base(volume.record());
  const auto sorted = sort_seed(volume, seed, record);
  return SeedRun(volume, sorted, std::move(record)).run(cautious);
}

}  // namespace core::client
