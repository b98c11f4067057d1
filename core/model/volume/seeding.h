// SPDX-License-Identifier: MPL-2.0
// A writable attachment whose destination is that of a `volume_mount` seeds the volume. A later revision is a
// three-way merge of whole files: it changes only what the tasks have left as it was, and it takes a database
// from one side only (seed_databases.h).
#pragma once

#include <functional>

#include "core/model/job/derived/seeded_mount.h"
#include "core/model/job/job.h"
#include "core/model/job/large_attachment.h"

namespace core::model {

// The file at the top of a volume that has its SeedRecord. So that is moved and backed up with the data.
inline constexpr const char* kSeedRecordFile = ".nomad-seed";

struct SeedEntry {
  // The SHA-256 of a file, link_content(), or one of these. Empty: there is nothing.
  static constexpr const char *kFolder = "folder", *kOther = "other";
  std::string content = {};
  std::uint32_t mode = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Content", &SeedEntry::content);
    visit("Mode", &SeedEntry::mode);
  }
  friend bool operator==(const SeedEntry&, const SeedEntry&) = default;
};
using SeedEntries = std::map<std::string, SeedEntry>;  // by path in the volume: ".", "./a", "./a/b"

struct SeedRecord {
  SeedEntries base;          // as last submitted
  SeedEntries pending = {};  // what a seeding that has not ended may have written or removed
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Base", &SeedRecord::base);
    visit("Pending", &SeedRecord::pending);
  }
};

// An attachment without its data. Also the body of /v1/client/volume/seed.
struct Seed {
  std::string volume, subpath;
  SeedEntries entries = {};
  // For a part of a seed: only paths from `from` and before `to` can be missing in it. Empty: no bound.
  std::string from = {}, to = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &Seed::volume);
    visit("Subpath", &Seed::subpath);
    visit("Entries", &Seed::entries);
    visit("From", &Seed::from);
    visit("To", &Seed::to);
  }
};

// Each list is sorted, so a folder comes before what is in it.
struct SeedPlan {
  std::vector<std::string> write, set_mode, remove;
  std::vector<std::string> conflicts;       // changed on both sides; they stay as the volume has them
  std::vector<std::string> databases = {};  // those of the conflicts that are files of a database
  bool uses_trash = false;                  // for what it removes or replaces; not on nodes before kLevel6
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Write", &SeedPlan::write);
    visit("SetMode", &SeedPlan::set_mode);
    visit("Remove", &SeedPlan::remove);
    visit("Conflicts", &SeedPlan::conflicts);
    visit("Databases", &SeedPlan::databases);
    visit("UsesTrash", &SeedPlan::uses_trash);
  }
};

// The trash lists the files that a seeding has removed or replaced as a volume of their own, whose name has
// this ending. So undeleting them never replaces the volume that they were in.
inline constexpr std::string_view kSupersededEnding = "-superseded";
std::string superseded_volume_name(const std::string& volume);

// The key in SeedEntries for a file of an attachment.
std::string seed_path(const std::string& subpath, const std::string& file);
Seed seed_of(std::string volume, const std::string& subpath, const FileList& files);
std::string link_content(std::string_view target);
// Parts that each fit into a request. Together their plans name the same paths as that of the whole.
std::vector<Seed> split_seed(const Seed& seed);

// Gives SeedEntry::content for what the volume has now.
using ReadSeeded = std::function<std::string(const std::string& path)>;
// Also changes `base` to what holds once the plan is carried out.
SeedPlan plan_seeding(SeedEntries& base, const Seed& seed, const ReadSeeded& read);

}  // namespace core::model
