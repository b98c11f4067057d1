// SPDX-License-Identifier: MPL-2.0
// Seeding on a volume in memory, with a crash at each write and a service that writes meanwhile.
#include "core/client/seeding/seeder.h"

#include <catch2/catch.hpp>

#include <set>

#include "core/base/digests/digest.h"
#include "core/base/rng.h"
#include "core/model/volume/seed_manifest.h"

using namespace core;
using namespace core::model;
using core::client::preview_seed;
using core::client::recover_seeding;
using core::client::seed_volume;

namespace {

struct SeededFile {
  bool folder = false;
  std::uint32_t mode = 0;
  std::string data = {};
  friend bool operator==(const SeededFile&, const SeededFile&) = default;
};
using SeededFiles = std::map<std::string, SeededFile>;

class CrashingVolume final : public client::SeedTarget {
 public:
  explicit CrashingVolume(std::uint64_t seed) : rng(seed) {}

  Rng rng;
  SeededFiles files, wanted;
  std::map<std::string, std::optional<std::string>> by_service;  // unset: removed
  std::vector<SeededFiles> trash;
  std::function<void()> while_staging = [] {};
  int writes = 0, crash_at = -1;
  bool service_runs = false;

  // What the service has written, it has synced.
  void let_service_write() {
    if (!service_runs || !rng.chance(100)) return;
    const auto* path = std::array{"./a", "./b", "./d/x", "./d/own"}[rng.below(4)];
    if (!has_parent(durable_, path) || !has_parent(files, path)) return;
    by_service[path] =
        rng.chance(200) ? std::nullopt : std::optional("service " + std::to_string(rng.next()));
    for (auto* all : {&files, &durable_})
      if (by_service[path])
        (*all)[path] = {false, 0600, *by_service[path]};
      else
        all->erase(path);
    unsynced_.erase(path);
    overwritten_.erase(path);
  }

  // Each name is as it was or as it is, and so is each sector of a file that was written over.
  void lose_power() {
    auto left = durable_;
    std::erase_if(left, [&](const auto& one) { return !files.contains(one.first) && rng.chance(500); });
    for (auto [path, file] : files) {
      if (overwritten_.contains(path)) file.data = mixed(durable_.at(path).data, file.data);
      if (unsynced_.contains(path)) file.data.resize(rng.below(file.data.size() + 1));
      if (rng.chance(500)) left[path] = file;
    }
    for (const auto& [path, file] : durable_)  // a folder goes only after its files
      if (path.starts_with("./d/") && left.contains(path)) left["./d"] = durable_.at("./d");
    files.clear();
    for (const auto& [path, file] : left)
      if (has_parent(files, path)) files[path] = file;
    settle();
  }

  SeedRecord record() const override { return record_; }
  std::string content(const std::string& path) const override {
    if (path == ".") return SeedEntry::kFolder;
    if (path.starts_with("./d/") && files.contains("./d") && !files.at("./d").folder)
      return SeedEntry::kOther;
    const auto found = files.find(path);
    return found == files.end()   ? ""
           : found->second.folder ? SeedEntry::kFolder
                                  : hex(sha256(found->second.data));
  }
  std::map<std::string, bool> list(const std::string& path) const override {
    std::map<std::string, bool> out;
    for (const auto& [name, file] : files)
      if (name.substr(0, name.rfind('/')) == path) out[name.substr(path.size() + 1)] = file.folder;
    return out;
  }
  std::uint64_t size(const std::string& path) const override {
    return read(path, 0, std::string::npos).size();
  }
  Bytes read(const std::string& path, std::uint64_t offset, std::size_t length) const override {
    return files.contains(path) && offset < files.at(path).data.size()
               ? files.at(path).data.substr(offset, length)
               : "";
  }

  Status store(const SeedRecord& record) override {
    let_service_write();
    return write([&] { record_ = record; });
  }
  Status sync() override {
    let_service_write();
    return write([&] { settle(); });
  }
  Status clear_stage() override {
    return write([&] {
      std::erase_if(files, [](const auto& one) { return one.first.starts_with(client::kSeedStage); });
    });
  }
  Status stage(const std::string& path, const std::string& staged) override {
    let_service_write();
    while_staging();
    return write([&] {
      files[staged] = wanted.at(path);
      unsynced_.insert(staged);
    });
  }
  Status rename(const std::string& from, const std::string& to) override {
    return write([&] {
      files[to] = files.extract(from).mapped();
      if (unsynced_.erase(from) > 0) unsynced_.insert(to);
    });
  }
  Status copy(const std::string& from, const std::string& to) override {
    if (!files.contains(from)) return Error{Errc::not_found, from};
    const auto data = files.at(from).data;
    for (std::size_t at = 0; at < data.size(); at += 512)
      TRY(write([&] {
        (to.starts_with(client::kSeedStage) ? unsynced_ : overwritten_).insert(to);
        files[to].data.replace(at, std::min<std::size_t>(512, data.size() - at), data.substr(at, 512));
      }));
    return write([&] { files[to].data.resize(data.size()); });
  }
  Status keep_in_trash(const std::vector<std::string>& paths, bool) override {
    return write([&] {
      auto& entry = trash.emplace_back();
      for (const auto& path : paths)
        if (files.contains(path)) entry[path] = files.at(path);
    });
  }
  Status remove(const std::string& path) override {
    return write([&] {
      if (std::ranges::none_of(files, [&](const auto& one) { return one.first.starts_with(path + "/"); }))
        files.erase(path);
    });
  }
  Status set_mode(const std::string& path, std::uint32_t mode) override {
    return write([&] {
      if (files.contains(path)) files.at(path).mode = mode;
    });
  }
  Status claim(const std::string&) override { return ok_status(); }

 private:
  static bool has_parent(const SeededFiles& all, const std::string& path) {
    return !path.starts_with("./d/") || (all.contains("./d") && all.at("./d").folder);
  }
  std::string mixed(std::string old, std::string next) {
    const auto size = rng.chance(500) ? old.size() : next.size();
    old.resize(size), next.resize(size);
    for (std::size_t at = 0; at < size; at += 512)
      if (rng.chance(500)) old.replace(at, 512, next.substr(at, 512));
    return old;
  }
  void settle() {
    durable_ = files;
    unsynced_.clear();
    overwritten_.clear();
  }
  Status write(const std::function<void()>& change) {
    if (writes++ == crash_at) return Error{Errc::io, "crash"};
    change();
    return ok_status();
  }

  SeededFiles durable_;
  std::set<std::string> unsynced_, overwritten_;
  SeedRecord record_;
};

const std::vector<std::string> kEditions{std::string(700, '1'), std::string(1500, '2'), "3",
                                         std::string(700, '4')};

// `d` begins as a file, and may become a folder.
Seed draw_seed(CrashingVolume& volume, Rng& rng, bool single, bool d_is_folder) {
  const auto file = [&](const std::string& path) {
    return AttachedFile{path, false, rng.chance(500) ? 0644U : 0755U, kEditions[rng.below(kEditions.size())]};
  };
  Attachment content{single ? file("") : AttachedFile{"", true, 0755}};
  for (const std::string name : {"a", "b", "d"}) {
    if (single || rng.chance(250)) continue;
    content.push_back(name == "d" && d_is_folder ? AttachedFile{name, true, 0755} : file(name));
    if (content.back().folder && rng.chance(800)) content.push_back(file("d/x"));
  }
  const std::string subpath = single ? "a" : "";
  volume.wanted.clear();
  for (const auto& one : content)
    volume.wanted[seed_path(subpath, one.path)] = {one.folder, one.mode, one.data};
  volume.wanted.erase(".");
  return seed_of("", subpath, list_of(content));
}

void check_service_writes(const CrashingVolume& volume) {
  for (const auto& [path, data] : volume.by_service)
    if (data) REQUIRE((volume.files.contains(path) && volume.files.at(path).data == *data));
}

void check_whole_files(const CrashingVolume& volume) {
  for (const auto& [path, file] : volume.files)
    REQUIRE(
        (file.folder || std::ranges::count(kEditions, file.data) > 0 || file.data.starts_with("service")));
}

void check_nothing_lost(const SeededFiles& before, const CrashingVolume& volume) {
  for (const auto& one : before) {
    const auto has_it = [&](const SeededFiles& all) {
      return all.contains(one.first) && all.at(one.first).data == one.second.data;
    };
    if (!one.second.folder && !volume.by_service.contains(one.first))
      REQUIRE((has_it(volume.files) || std::ranges::any_of(volume.trash, has_it)));
  }
}

// Three seeds, of which the second crashes at that write, and then its recovery. Returns whether it did.
bool seed_through_crash(std::uint64_t number, int crash_at) {
  CAPTURE(number, crash_at);
  Rng rng(number);
  CrashingVolume volume(number * 1000 + static_cast<std::uint64_t>(crash_at));
  const bool single = rng.chance(400), undisturbed = rng.chance(500);
  REQUIRE(seed_volume(volume, draw_seed(volume, rng, single, rng.chance(500)), false).ok());
  const auto first = volume.files;
  volume.service_runs = !undisturbed;
  auto seed = draw_seed(volume, rng, single, true);
  volume.crash_at = volume.writes + crash_at;
  const bool crashed = !seed_volume(volume, seed, false).ok();
  for (int again = 0; again < 2; ++again) {
    if (volume.rng.chance(500)) volume.lose_power();
    volume.let_service_write();
    volume.crash_at = again == 0 ? volume.writes + static_cast<int>(volume.rng.below(6)) : -1;
    if (again == 0) (void)recover_seeding(volume);
  }
  volume.service_runs = false;
  if (rng.chance(500)) seed = draw_seed(volume, rng, single, true);
  const auto foreseen = preview_seed(volume, seed).conflicts;
  REQUIRE(recover_seeding(volume).ok());
  check_whole_files(volume);

  const auto conflicts = seed_volume(volume, seed, false).value();
  REQUIRE(conflicts == foreseen);
  volume.lose_power();
  REQUIRE(recover_seeding(volume).ok());
  check_service_writes(volume);
  check_nothing_lost(first, volume);
  for (const auto& path : conflicts) REQUIRE(volume.by_service.contains(path));
  for (const auto& [path, file] : volume.wanted)
    if (!volume.by_service.contains(path))
      REQUIRE((volume.files.contains(path) && volume.files.at(path) == file));
  if (volume.by_service.empty()) REQUIRE((volume.files == volume.wanted));

  const auto settled = volume.files;
  REQUIRE(seed_volume(volume, seed, false).value() == conflicts);
  REQUIRE((volume.files == settled));
  return crashed;
}

using TextByPath = std::map<std::string, std::string>;
using SeedPaths = std::vector<std::string>;

// A seed of these files and their folders.
Seed offer(CrashingVolume& volume, const TextByPath& texts) {
  Seed seed{"", "", {{".", {SeedEntry::kFolder, 0755}}}};
  for (const auto& [path, text] : texts) {
    volume.wanted[path] = {false, 0644, text};
    seed.entries[path] = {hex(sha256(text)), 0644};
    for (auto end = path.find('/', 2); end != std::string::npos; end = path.find('/', end + 1)) {
      volume.wanted[path.substr(0, end)] = {true, 0755};
      seed.entries[path.substr(0, end)] = {SeedEntry::kFolder, 0755};
    }
  }
  return seed;
}

// Returns the conflicts.
SeedPaths seed_with(CrashingVolume& volume, const TextByPath& texts) {
  return seed_volume(volume, offer(volume, texts), false).value();
}

// A checkout, with what it knows of files and folders. A trait holds for all that is below its path.
struct SeedingCheckout {
  std::string name;
  SeedTraits traits = {};
  SeedPaths deleted = {};
  bool is_shallow = false;

  Seed seed(CrashingVolume& volume, const TextByPath& texts, const std::string& revision = "") const {
    auto out = offer(volume, texts);
    out.checkout = name;
    out.deleted = deleted;
    out.is_shallow = is_shallow;
    out.revision = revision;
    for (const auto& [path, entry] : out.entries)
      for (const auto& [above, bits] : traits)
        if ((path + "/").starts_with(above + "/")) out.traits[path] = bits;
    return out;
  }
  // Returns the plan that the preview has shown.
  SeedPlan up(CrashingVolume& volume, const TextByPath& texts, const std::string& revision = "") const {
    const auto plan = preview_seed(volume, seed(volume, texts));
    REQUIRE(seed_volume(volume, seed(volume, texts, revision), false).value() == plan.conflicts);
    return plan;
  }
};

TextByPath texts_in(const SeededFiles& files) {
  TextByPath out;
  for (const auto& [path, file] : files)
    if (!file.folder) out[path] = file.data;
  return out;
}

}  // namespace

TEST_CASE("a seeding that crashes at any write loses nothing of a service, and the next one converges",
          "[volume]") {
  int crashes = 0;
  for (std::uint64_t number = 1; number <= 600; ++number)
    for (int at = 0; seed_through_crash(number, at); ++at) ++crashes;
  CHECK(crashes > 5000);
}

TEST_CASE("an outdated copy of a volume's data adds no file to it", "[volume]") {
  CrashingVolume volume(1);
  volume.files = {{"./a", {false, 0644, "rows of today"}}};
  volume.wanted = {{"./b", {false, 0644, "journal"}}};
  const auto before = volume.files;
  const auto seed =
      seed_of("", "", list_of({{"", true, 0755}, {"a", false, 0644, "rows"}, {"b", false, 0644, "journal"}}));
  CHECK(seed_volume(volume, seed, true).value() == std::vector<std::string>{"./a"});
  CHECK((volume.files == before));
  volume.files.at("./a").data = "rows";
  CHECK(seed_volume(volume, seed, true).value().empty());
  CHECK(volume.files.contains("./b"));
}

TEST_CASE("the parts of a large seed plan the same as the whole", "[volume]") {
  Seed seed{"", ""};
  SeedEntries base{{"./gone", {"old"}}, {"./m/5000.gone", {"old"}}, {"./z", {"old"}}, {"./m", {"old"}}};
  seed.entries["."] = seed.entries["./m"] = {SeedEntry::kFolder};
  for (int i = 0; i < 9000; ++i) seed.entries["./m/" + std::to_string(i)] = {"new"};
  const auto read = [&](const std::string& path) {
    return path == "."                                                      ? SeedEntry::kFolder
           : base.contains(path)                                            ? "old"
           : path.starts_with("./m/") && !path.starts_with("./m/5000.gone") ? SeedEntry::kOther
                                                                            : "";
  };
  std::set<std::string> written;
  std::vector<std::string> removed;
  const auto parts = split_seed(seed);
  for (const auto& part : parts) {
    auto copy = base;
    const auto plan = plan_seeding(copy, part, read);
    CHECK((part.entries.size() <= 4096 && plan.conflicts.empty()));
    written.insert(plan.write.begin(), plan.write.end());
    removed.insert(removed.end(), plan.remove.begin(), plan.remove.end());
  }
  CHECK(parts.size() == 3);
  CHECK(written.size() == 9001);
  CHECK(removed == std::vector<std::string>{"./gone", "./m/5000.gone", "./z"});
}

TEST_CASE("what a seeding removes or replaces is one entry of the trash", "[volume]") {
  CrashingVolume volume(1);
  seed_with(volume,
            {{"./orders", "ten years"}, {"./old/photo", "cat"}, {"./settings", "1"}, {"./same", "1"}});
  CHECK(volume.trash.empty());
  seed_with(volume, {{"./settings", "2"}, {"./same", "1"}, {"./new", "1"}});
  REQUIRE(volume.trash.size() == 1);
  CHECK(texts_in(volume.trash[0]) ==
        TextByPath{{"./orders", "ten years"}, {"./old/photo", "cat"}, {"./settings", "1"}});
  CHECK(texts_in(volume.files) == TextByPath{{"./settings", "2"}, {"./same", "1"}, {"./new", "1"}});
}

TEST_CASE("a database and its log come from one side", "[volume]") {
  const std::string log = GENERATE("./app.db-wal", "./app.db-journal", "./app.db.wal");
  CrashingVolume volume(1);
  seed_with(volume, {{"./app.db", "tea"}, {"./settings", "1"}});
  SECTION("the owner's database does not go under the service's log") {
    volume.files[log].data = "coffee";
    CHECK(seed_with(volume, {{"./app.db", "milk"}, {"./settings", "2"}}) == SeedPaths{"./app.db"});
    CHECK(texts_in(volume.files) == TextByPath{{"./app.db", "tea"}, {log, "coffee"}, {"./settings", "2"}});
    volume.files.erase(log);
    CHECK(seed_with(volume, {{"./app.db", "milk"}}).empty());
    CHECK(texts_in(volume.files) == TextByPath{{"./app.db", "milk"}});
  }
  SECTION("nor under a log that the service begins during the staging") {
    volume.while_staging = [&] { volume.files[log].data = "coffee"; };
    CHECK(seed_with(volume, {{"./app.db", "milk"}}) == SeedPaths{"./app.db"});
    CHECK(volume.files.at("./app.db").data == "tea");
  }
  SECTION("the owner's log does not go over the service's database") {
    volume.files["./app.db"].data = "coffee";
    CHECK(seed_with(volume, {{"./app.db", "tea"}, {log, "milk"}}) == SeedPaths{log});
    CHECK(texts_in(volume.files) == TextByPath{{"./app.db", "coffee"}});
  }
  SECTION("the service's log keeps a database that the owner lacks") {
    volume.files[log].data = "coffee";
    CHECK(seed_with(volume, {{"./settings", "1"}}).empty());
    CHECK(texts_in(volume.files) == TextByPath{{"./app.db", "tea"}, {log, "coffee"}, {"./settings", "1"}});
  }
}

TEST_CASE("the folder of a database comes from one side, but for its settings", "[volume]") {
  const std::string marker =
      GENERATE("./PG_VERSION", "./MANIFEST-000002", "./appendonly.aof.manifest", "./snap/db");
  CrashingVolume volume(1);
  TextByPath owners{{marker, "15"}, {"./base/table", "rows"}, {"./control", "1"}, {"./server.conf", "1"}};
  seed_with(volume, owners);
  auto services = owners;
  volume.files["./control"].data = services["./control"] = "2";
  owners["./server.conf"] = services["./server.conf"] = "2";
  SECTION("if the owner's has changed") {
    owners["./base/table"] = owners["./base/more"] = "other rows";
    CHECK(seed_with(volume, owners) == SeedPaths{"./base/more", "./base/table"});
  }
  SECTION("if the owner lacks it") { CHECK(seed_with(volume, {{"./server.conf", "2"}}).empty()); }
  SECTION("if the owner has only a placeholder") {
    services["./server.conf"] = "1";
    services["./.gitkeep"] = "";
    CHECK(seed_with(volume, {{"./.gitkeep", ""}}).empty());
  }
  SECTION("its mode stays") {
    services["./server.conf"] = "1";
    CHECK(preview_seed(volume, {"", "", {{".", {SeedEntry::kFolder, 0777}}}}).set_mode.empty());
  }
  CHECK(texts_in(volume.files) == services);
}

TEST_CASE("a folder in which a service has changed an uploaded file is not removed in part", "[volume]") {
  CrashingVolume volume(1);
  seed_with(
      volume,
      {{"./store/index", "1"}, {"./store/parts/1", "rows"}, {"./plugin/code", "1"}, {"./settings", "1"}});
  volume.files["./store/index"].data = "2";
  volume.files["./plugin/cache"].data = "compiled";
  CHECK(seed_with(volume, {{"./settings", "1"}}).empty());
  CHECK(texts_in(volume.files) == TextByPath{{"./store/index", "2"},
                                             {"./store/parts/1", "rows"},
                                             {"./plugin/cache", "compiled"},
                                             {"./settings", "1"}});
}

TEST_CASE("data moves in once, and no later seed changes it", "[volume]") {
  const auto trait = GENERATE(SeedTrait::kDeclaredData, SeedTrait::kIgnored, SeedTrait::kDatabase);
  CrashingVolume volume(1);
  const SeedingCheckout laptop{"laptop00", {{"./data", trait}}};
  const TextByPath first{{"./data/a", "1"}, {"./data/b", "1"}, {"./data/sent", "1"}, {"./page", "1"}};
  CHECK(laptop.up(volume, first).moving_in == SeedPaths{"./data"});
  volume.files.erase("./data/sent");
  const TextByPath later{{"./data/a", "2"}, {"./data/new", "2"}, {"./data/sent", "2"}, {"./page", "2"}};
  const auto plan = laptop.up(volume, later);
  CHECK(plan.changed_data == SeedPaths{"./data/a", "./data/new", "./data/sent"});
  CHECK(plan.data == SeedPaths{"./data/a", "./data/new", "./data/sent"});
  SECTION("from a checkout that lacks it") {
    CHECK(SeedingCheckout{"clone000"}.up(volume, {{"./page", "2"}}).kept.empty());
  }
  SECTION("from a checkout without git") { SeedingCheckout{"archive0"}.up(volume, later); }
  SECTION("without a manifest") { CHECK(seed_with(volume, later).empty()); }
  CHECK(texts_in(volume.files) == TextByPath{{"./data/a", "1"}, {"./data/b", "1"}, {"./page", "2"}});
  REQUIRE(volume.trash.size() == 1);
  CHECK(texts_in(volume.trash[0]) == TextByPath{{"./page", "1"}});
}

TEST_CASE("data that a crash interrupts moves in whole", "[volume]") {
  const auto trait = GENERATE(SeedTrait::kDeclaredData, SeedTrait::kIgnored, SeedTrait::kDatabase);
  const SeedingCheckout laptop{"laptop00", {{"./d", trait}}};
  const TextByPath files{{"./a", "1"}, {"./a-wal", "2"}, {"./d/x", "3"}, {"./d/y", "4"}};
  int crashes = 0;
  for (std::uint64_t number = 1; number <= 20; ++number)
    for (int at = 0;; ++at, ++crashes) {
      CAPTURE(number, at);
      CrashingVolume volume(number);
      volume.crash_at = at;
      if (seed_volume(volume, laptop.seed(volume, files), false).ok()) break;
      if (number > 1) volume.lose_power();
      laptop.up(volume, files);
      REQUIRE(texts_in(volume.files) == files);
      REQUIRE(volume.record().moving_in.empty());
    }
  CHECK(crashes > 200);
}

TEST_CASE("ignored files are source where no task has written", "[volume]") {
  CrashingVolume volume(1);
  const SeedingCheckout laptop{"laptop00",
                               {{"./dist", SeedTrait::kIgnored},
                                {"./.env", SeedTrait::kIgnored},
                                {"./state", SeedTrait::kIgnored},
                                {"./server", SeedTrait::kIgnored | SeedTrait::kProgram}}};
  laptop.up(volume, {{"./dist/1.js", "1"}, {"./.env", "1"}, {"./state", "1"}, {"./server", "1"}});
  volume.files["./log"].data = "started";
  const auto plan =
      laptop.up(volume, {{"./dist/2.js", "2"}, {"./.env", "2"}, {"./state", "2"}, {"./server", "2"}});
  CHECK(plan.changed_data == SeedPaths{"./state"});
  const TextByPath wanted{
      {"./dist/2.js", "2"}, {"./.env", "2"}, {"./state", "1"}, {"./server", "2"}, {"./log", "started"}};
  CHECK(texts_in(volume.files) == wanted);
  CHECK_FALSE(laptop.up(volume, {}).changes_source);
  CHECK(texts_in(volume.files) == wanted);
}

TEST_CASE("a runtime's cache does not turn dependencies into data", "[volume]") {
  CrashingVolume volume(1);
  const SeedingCheckout laptop{"laptop00", {{"./venv", SeedTrait::kIgnored}}};
  laptop.up(volume, {{"./venv/a.py", "1"}, {"./venv/__pycache__/a.pyc", "1"}});
  volume.files["./venv/__pycache__/a.pyc"].data = "service";
  volume.files["./venv/__pycache__/b.pyc"].data = "service";
  CHECK(laptop.up(volume, {{"./venv/a.py", "2"}, {"./venv/__pycache__/a.pyc", "2"}}).changed_data.empty());
  CHECK(texts_in(volume.files) == TextByPath{{"./venv/a.py", "2"},
                                             {"./venv/__pycache__/a.pyc", "service"},
                                             {"./venv/__pycache__/b.pyc", "service"}});
}

TEST_CASE("a file with a journal beside it is data, unless its owner says otherwise", "[volume]") {
  CrashingVolume volume(1);
  SeedingCheckout laptop{"laptop00"};
  laptop.up(volume, {{"./rows", "tea"}});
  volume.files["./rows-journal"].data = "coffee";
  CHECK(laptop.up(volume, {{"./rows", "milk"}}).changed_data == SeedPaths{"./rows"});
  volume.files.erase("./rows-journal");
  CHECK(laptop.up(volume, {{"./rows", "milk"}, {"./rows-wal", "milk"}}).write.empty());
  laptop.traits["."] = SeedTrait::kDeclaredSource;
  laptop.up(volume, {{"./rows", "milk"}});
  CHECK(texts_in(volume.files) == TextByPath{{"./rows", "milk"}});
}

TEST_CASE("a source file goes only if its owner has removed it", "[volume]") {
  CrashingVolume volume(1);
  const SeedingCheckout laptop{"laptop00", {{"./old/page", SeedTrait::kTracked}}};
  SeedingCheckout other{"other000"};
  other.up(volume, {{"./index", "1"}}, "first");
  laptop.up(volume, {{"./index", "1"}, {"./old/page", "1"}, {"./draft", "1"}}, "second");
  TextByPath wanted{{"./index", "1"}, {"./draft", "1"}};
  SECTION("not if another checkout lacks it") {
    for (int again = 0; again < 2; ++again)
      CHECK(other.up(volume, {{"./index", "1"}}, "third").kept == SeedPaths{"./draft", "./old/page"});
    wanted["./old/page"] = "1";
    CHECK(volume.record().absent.contains("./draft"));
    CHECK_FALSE(volume.record().base.contains("./draft"));
  }
  SECTION("in the checkout that had it") { laptop.up(volume, wanted); }
  SECTION("in git") {
    other.deleted = {"./old/page"};
    other.up(volume, {{"./index", "1"}});
  }
  SECTION("in a clone that has no history") {
    other.is_shallow = true;
    other.up(volume, {{"./index", "1"}});
  }
  SECTION("by a revert") { other.up(volume, {{"./index", "1"}}, "first"); }
  CHECK(texts_in(volume.files) == wanted);
  CHECK(volume.files.contains("./old") == wanted.contains("./old/page"));
}

TEST_CASE("the data of a volume that was imported or seeded without a manifest stays", "[volume]") {
  CrashingVolume volume(1);
  const SeedingCheckout laptop{"laptop00", {{"./data", SeedTrait::kIgnored}}};
  const TextByPath files{{"./data/a", "1"}, {"./data/b", "1"}};
  SECTION("imported") {
    volume.files = {{"./data", {true}}, {"./data/a", {false, 0644, "1"}}, {"./data/b", {false, 0644, "1"}}};
    CHECK(laptop.up(volume, {{"./data/a", "1"}, {"./data/older", "0"}}).changed_data ==
          SeedPaths{"./data/older"});
  }
  SECTION("seeded") {
    seed_with(volume, files);
    CHECK(laptop.up(volume, {}).revisions == SeedPaths{""});
  }
  CHECK(texts_in(volume.files) == files);
}

TEST_CASE("a revision is current until the source changes", "[volume]") {
  CrashingVolume volume(1);
  const SeedingCheckout laptop{"laptop00", {{"./data", SeedTrait::kDeclaredData}}};
  laptop.up(volume, {{"./data/a", "1"}, {"./page", "1"}}, "first");
  CHECK_FALSE(laptop.up(volume, {{"./data/a", "2"}, {"./page", "1"}}, "second").changes_source);
  CHECK(laptop.up(volume, {{"./page", "2"}}, "third").revisions == SeedPaths{"first", "second"});
  CHECK(laptop.up(volume, {{"./page", "2"}}).revisions == SeedPaths{"third"});
}

TEST_CASE("a manifest names the files that were left out, and a damaged one is refused", "[volume]") {
  SeedManifest manifest{
      "laptop00", true, {"gone"}, {{"", true}, {"a", false, SeedTrait::kAbsent, 0644, 7, 8, -5, 9, "sum"}}};
  const auto packed = pack_manifest(manifest);
  CHECK((unpack_manifest(packed).value() == manifest));
  CHECK_FALSE(unpack_manifest(packed.substr(0, packed.size() - 1)).ok());
  CrashingVolume volume(1);
  auto seed = offer(volume, {{seed_path("", std::string(kSeedManifestFile)), packed}});
  apply_manifest(manifest, seed);
  CHECK(seed_volume(volume, seed, false).value().empty());
  CHECK(volume.files.empty());
  manifest.files[1].path = "../a";
  CHECK_FALSE(unpack_manifest(pack_manifest(manifest)).ok());
}
