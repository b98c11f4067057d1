// SPDX-License-Identifier: MPL-2.0
// A writable attachment whose destination is that of a `volume_mount` seeds the volume. A later revision is a
// three-way merge of whole files: it changes only what the tasks have left as it was, and it takes a database
// from one side only (seed_databases.h). An attachment with a manifest (seed_manifest.h) is merged only where
// it is source, and not where it is data.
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

// The bits that say what is known of a path.
struct SeedTrait {
  static constexpr std::uint32_t kTracked = 1;   // git has the file
  static constexpr std::uint32_t kIgnored = 2;   // git ignores the file, or new files in the folder
  static constexpr std::uint32_t kDatabase = 4;  // a file of a database, or the folder of an engine
  static constexpr std::uint32_t kDeclaredData = 8, kDeclaredSource = 16;  // by the owner
  static constexpr std::uint32_t kProgram = 32;                            // a compiled program
  static constexpr std::uint32_t kWritten = 64;  // ignored, and a task was found to write there
  static constexpr std::uint32_t kAbsent = 128;  // the attachment does not contain it
};
using SeedTraits = std::map<std::string, std::uint32_t>;  // by path, as SeedEntries

struct SeedNote {
  std::uint32_t traits = 0;
  std::string checkouts = {};  // the Seed::checkout of the last ones that had the path, one after another
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("T", &SeedNote::traits);
    visit("C", &SeedNote::checkouts);
  }
  friend bool operator==(const SeedNote&, const SeedNote&) = default;
};

// A revision of an attachment that has seeded the volume at `top`.
struct SeededRevision {
  std::string revision, top;  // no revision: whichever seeded it before the record had notes
  bool is_current = true;     // no later seeding has changed the source there
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Revision", &SeededRevision::revision);
    visit("Top", &SeededRevision::top);
    visit("Current", &SeededRevision::is_current);
  }
  friend bool operator==(const SeededRevision&, const SeededRevision&) = default;
};

struct SeedRecord {
  SeedEntries base;          // as last submitted
  SeedEntries pending = {};  // what a seeding that has not ended may have written or removed
  // The part of the base that the last attachment lacked.
  SeedEntries absent = {};
  std::map<std::string, SeedNote> notes = {};  // by path
  std::vector<std::string> moving_in = {};     // the units of data whose first copy is not complete
  std::vector<SeededRevision> revisions = {};  // oldest first
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Base", &SeedRecord::base);
    visit("Pending", &SeedRecord::pending);
    visit("Absent", &SeedRecord::absent);
    visit("Notes", &SeedRecord::notes);
    visit("MovingIn", &SeedRecord::moving_in);
    visit("Revisions", &SeedRecord::revisions);
  }
  friend bool operator==(const SeedRecord&, const SeedRecord&) = default;
};

// An attachment without its data. Also the body of /v1/client/volume/seed.
struct Seed {
  std::string volume, subpath;
  SeedEntries entries = {};
  // For a part of a seed: only paths from `from` and before `to` can be missing in it. Empty: no bound.
  std::string from = {}, to = {};
  // The rest comes from a manifest.
  SeedTraits traits = {};
  std::string checkout = {};  // identifies the folder that it was read from; empty without a manifest
  bool is_shallow = false;    // that is a clone without history
  std::vector<std::string> deleted = {};  // sorted; the paths whose deletion git has recorded
  std::string revision = {};              // of the attachment; empty if nobody will ask for it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &Seed::volume);
    visit("Subpath", &Seed::subpath);
    visit("Entries", &Seed::entries);
    visit("From", &Seed::from);
    visit("To", &Seed::to);
    visit("Traits", &Seed::traits);
    visit("Checkout", &Seed::checkout);
    visit("Shallow", &Seed::is_shallow);
  }
};

// Each list is sorted, so a folder comes before what is in it.
struct SeedPlan {
  std::vector<std::string> write, set_mode, remove;
  std::vector<std::string> conflicts;       // changed on both sides; they stay as the volume has them
  std::vector<std::string> databases = {};  // those of the conflicts that are files of a database
  bool uses_trash = false;                  // for what it removes or replaces; commands of 0.6 check it
  bool changes_source = false;              // also if only the base changes
  // The rest is set only for a seed with a checkout.
  bool knows_data = false;
  std::vector<std::string> data = {};          // the seed's files that are data, and do not move in
  std::vector<std::string> changed_data = {};  // data that the checkout has changed or added
  std::vector<std::string> moving_in = {};     // the units of data that the volume gets for the first time
  std::vector<std::string> kept = {};          // source that stays although the seed lacks it
  std::vector<std::string> revisions = {};     // the current ones, see SeededRevision
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Write", &SeedPlan::write);
    visit("SetMode", &SeedPlan::set_mode);
    visit("Remove", &SeedPlan::remove);
    visit("Conflicts", &SeedPlan::conflicts);
    visit("Databases", &SeedPlan::databases);
    visit("UsesTrash", &SeedPlan::uses_trash);
    visit("KnowsData", &SeedPlan::knows_data);
    visit("Data", &SeedPlan::data);
    visit("ChangedData", &SeedPlan::changed_data);
    visit("MovingIn", &SeedPlan::moving_in);
    visit("Kept", &SeedPlan::kept);
    visit("ChangesSource", &SeedPlan::changes_source);
    visit("Revisions", &SeedPlan::revisions);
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
