// SPDX-License-Identifier: MPL-2.0
#include "agent/client/attachments/seeds.h"

#include <cstdio>
#include <format>

#include "agent/client/attachments/attached.h"
#include "agent/client/attachments/mounted.h"
#include "agent/client/attachments/seeded_volume.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/model/job/properties.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {
namespace {

using core::model::Attach;

// Says that the task's volumes are seeded. It contains their in-place revisions.
constexpr const char* kSeededMark = "seeded";

struct SeedRemarks {
  std::vector<std::string> events;  // of the task
  bool used_trash = false;
};

// What a worker gets.
struct SeedingJob {
  TaskSpec spec;
  std::map<std::string, images::Supplied> blobs = {};  // by revision
  std::weak_ptr<void> wanted = {};
  decltype(SeedTrash::add) add_to_trash = {};
  core::WallTime now = {};

  const core::model::VolumeMount* mount_of(const Attach& use) const { return seeded_mount(*spec.task, use); }
  std::string seeded_revisions() const {
    std::string out;
    for (const auto& use : spec.task->attachments)
      if (mount_of(use) != nullptr && core::model::is_in_place_revision(use.revision))
        out += use.revision + "\n";
    return out;
  }
  core::Result<std::string> seeded_mark() const {
    return posix::read_file(spec.dirs.control + "/" + kSeededMark);
  }
  // True if the allocation has seeded other revisions before, so its tasks may be running.
  bool seeds_again() const {
    const auto mark = seeded_mark();
    return mark.ok() && *mark != seeded_revisions();
  }
  // A volume is seeded once for each allocation and revision, so that the restart of an older version does
  // not undo a newer one.
  bool is_done(std::size_t number) const {
    const auto& use = spec.task->attachments[number];
    if (mount_of(use) != nullptr) return seeded_mark().ok() && !seeds_again();
    const auto all = paths::find_directory({spec.dirs.control, kAttachedLarge});
    return all.ok() && has_revision(all->number(), std::to_string(number), use.revision);
  }
  core::Result<AttachedSource> source_of(const Attach& use) const {
    TRY(auto contents, kept_attachments(spec.dirs));
    const auto large = blobs.find(use.revision);
    return AttachedSource::open(use, std::move(contents[use.name]),
                                large == blobs.end() ? nullptr : &large->second, wanted);
  }
};

// What has its number as the name is complete, also after a power failure.
core::Status unpack_large(const SeedingJob& job, std::size_t number) {
  const auto& use = job.spec.task->attachments[number];
  TRY(auto source, job.source_of(use));
  TRY(const auto control, paths::open_root(job.spec.dirs.control));
  TRY(const auto all, paths::make_directory(control.number(), kAttachedLarge, {0700, {}, {}}));
  if (paths::find(all.number(), std::to_string(number), paths::Links::last).ok())
    return update_mount(all.number(), std::to_string(number), *job.spec.task, use, source, use.revision);
  TRY(mark_new_mount(all.number(), std::to_string(number), use.revision));
  TRY(paths::remove_tree(all.number(), "new"));
  for (const auto& file : source.files()) {
    const auto [above, name] = paths::split_last(file.path.empty() ? "new" : "new/" + file.path);
    TRY(const auto folder, paths::find_directory(all.number(), above));
    TRY(source.write(file, folder.number(), name, {file.mode, use.uid, use.gid}));
  }
  TRY(sync_file_system(all.number()));
  return ::renameat(all.number(), "new", all.number(), std::to_string(number).c_str()) == 0
             ? core::ok_status()
             : posix::failure("rename its files");
}

core::Status unpack_all_large(const SeedingJob& job) {
  const auto& uses = job.spec.task->attachments;
  for (std::size_t i = 0; i < uses.size(); ++i)
    if (is_large_use(uses[i]) && job.mount_of(uses[i]) == nullptr && !job.is_done(i))
      if (const auto done = unpack_large(job, i); !done.ok())
        return core::within("attachment " + core::quoted(uses[i].name), done.error());
  return core::ok_status();
}

core::Result<std::optional<core::model::SeedManifest>> manifest_of(AttachedSource& source) {
  const auto& files = source.files();
  const auto file = std::ranges::find(files, core::model::kSeedManifestFile, &core::model::ListedFile::path);
  if (file == files.end()) return std::optional<core::model::SeedManifest>();
  TRY(const auto packed, source.read(*file));
  TRY(auto manifest, core::model::unpack_manifest(packed));
  return std::optional(std::move(manifest));
}

// Returns the conflicts. A task that only restarts must not find a file that another's seeding has torn.
core::Result<std::vector<std::string>> seed_one_volume(const SeedingJob& job, std::size_t number,
                                                       SeedRemarks& remarks) {
  const auto& use = job.spec.task->attachments[number];
  const auto& mount = *job.mount_of(use);
  const auto place = job.spec.seedable.find(mount.volume);
  if (place == job.spec.seedable.end())
    return core::invalid("only a writable host volume with a `create` block can be seeded");
  TRY(const auto root, paths::find_directory(place->second));
  TRY(SeededVolume(root.number()).hide_record());
  if (job.is_done(number)) {
    SeededVolume volume(root.number());
    if (paths::find(root.number(), core::client::kSeedStage).ok()) TRY(core::client::recover_seeding(volume));
    return std::vector<std::string>();
  }
  TRY(auto source, job.source_of(use));
  TRY(const auto manifest, manifest_of(source));
  const auto count =
      source.files().size() + (manifest ? manifest->files.size() + manifest->deleted.size() : 0);
  if (mount.subpath.size() * count > (manifest ? 2 : 1) * core::limits::kLargeNamesBytesMax)
    return core::Error{core::Errc::too_large, "the subpath is too long for so many files"};
  const auto add_to_trash = [&](const std::function<core::Status(int)>& fill) -> core::Status {
    const auto& alloc = *job.spec.alloc;
    const auto name =
        volume_source_of(alloc.job->group(alloc.task_group)->volumes.at(mount.volume), alloc.name);
    if (!job.add_to_trash)
      return core::Error{core::Errc::unsupported, "this node has no trash for old files"};
    const auto entry = job.add_to_trash(alloc, name, job.now, fill);
    if (!entry.ok()) return core::within("cannot keep the old files in the trash", entry.error());
    remarks.used_trash = true;
    remarks.events.push_back(
        std::format("The files that were removed or replaced at {} are in the trash as {}, entry {}",
                    use.destination, entry->name, entry->id.substr(0, 8)));
    return core::ok_status();
  };
  SeededVolume volume(root.number(),
                      {&source, &use, mount.subpath, add_to_trash, manifest ? &*manifest : nullptr});
  if (const auto& alloc = *job.spec.alloc; job.seeds_again())
    volume.keep_inodes(
        mounted_subpaths(*alloc.job, alloc.job->group(alloc.task_group)->volumes.at(mount.volume).source));
  auto seed = core::model::seed_of("", mount.subpath, source.files());
  if (manifest) core::model::apply_manifest(*manifest, seed);
  // A job that runs once is not submitted again, and its revisions would push the others out of the record.
  if (!properties_of(*job.spec.alloc->job).runs_at_most_once) seed.revision = use.revision;
  return core::client::seed_volume(volume, seed, is_large_use(use));
}

core::Result<SeedRemarks> seed_all_volumes(const SeedingJob& job) {
  const auto& uses = job.spec.task->attachments;
  SeedRemarks remarks;
  if (job.seeds_again()) TRY(posix::replace_file(job.spec.dirs.control, kSeededMark, kUnknownRevision, true));
  for (std::size_t i = 0; i < uses.size(); ++i) {
    if (job.mount_of(uses[i]) == nullptr) continue;
    const auto conflicts = seed_one_volume(job, i, remarks);
    if (!conflicts.ok()) return core::within("attachment " + core::quoted(uses[i].name), conflicts.error());
    if (!conflicts->empty())
      remarks.events.push_back(
          std::format("The volume at {} keeps its own version of {} changed file(s), such as {}",
                      uses[i].destination, conflicts->size(), conflicts->front()));
  }
  // An empty mark says that the base revisions are seeded, so no other may lose its text in a power failure.
  const auto revisions = job.seeded_revisions();
  if (!job.seeded_mark().ok() || job.seeds_again())
    TRY(posix::replace_file(job.spec.dirs.control, kSeededMark, revisions, !revisions.empty()));
  return remarks;
}

struct SeedingWorkers {
  SeedingWorkers(net::uv::Loop& own_loop, SeedTrash own_trash)
      : loop(own_loop),
        trash(std::move(own_trash)),
        unpacking(loop, {.name = "unpack"}),
        seeding(loop, {.name = "seeds"}) {}
  net::uv::Loop& loop;
  SeedTrash trash;
  net::uv::LazyWorker unpacking, seeding;
};

//   fetch the large ones ─> unpack those that are mounted ─> seed the volumes
class SeedingStep final : public SetupStep {
 public:
  SeedingStep(SeedingWorkers& workers, const TaskSpec& spec, SetupOutlets outlets)
      : workers_(workers), job_{spec, {}, wanted_, workers.trash.add}, outlets_(std::move(outlets)) {}

  // Returns whether the task has anything to wait for.
  bool begin() {
    const auto& uses = job_.spec.task->attachments;
    for (std::size_t i = 0; i < uses.size(); ++i) {
      seeds_ = seeds_ || job_.mount_of(uses[i]) != nullptr;
      if (is_large_use(uses[i]) && !job_.is_done(i)) missing_.insert(uses[i].revision);
    }
    if (missing_.empty() && !seeds_) return false;
    missing_.empty() ? seed() : fetch();
    return true;
  }

 private:
  void fail(const core::Error& error) { outlets_.done(SetupFailure{error, true}); }

  void fetch() {
    if (missing_.empty()) return unpack();
    const auto revision = missing_.extract(missing_.begin()).value();
    ASSERT(job_.spec.image_supply != nullptr);
    holds_.push_back(job_.spec.image_supply->get(
        {job_.spec.alloc->ns, core::model::image_of_revision(revision)}, [](const std::string&) {},
        [this, revision](const core::Result<images::Supplied>& blobs) {
          if (!blobs.ok())
            return fail(core::within("Cannot get the files of a large attachment", blobs.error()));
          job_.blobs[revision] = *blobs;
          fetch();
        }));
  }

  void unpack() {
    workers_.unpacking.submit([job = job_] { return unpack_all_large(job); },
                              net::uv::Done<core::Unit>(lifetime_.guard([this](const core::Status& unpacked) {
                                if (!unpacked.ok()) return fail(unpacked.error());
                                seeds_ ? seed() : outlets_.done(std::nullopt);
                              })));
  }

  void seed() {
    job_.now = workers_.loop.wall();
    workers_.seeding.submit(
        [job = job_] { return seed_all_volumes(job); },
        net::uv::Done<SeedRemarks>(lifetime_.guard([outlets = outlets_, on_added = workers_.trash.on_added](
                                                       const core::Result<SeedRemarks>& remarks) {
          if (!remarks.ok()) return outlets.done(SetupFailure{remarks.error(), true});
          if (remarks->used_trash) on_added();
          for (const auto& text : remarks->events) outlets.tell("Task Setup", text);
          outlets.done(std::nullopt);
        })));
  }

  SeedingWorkers& workers_;
  std::shared_ptr<void> wanted_ = std::make_shared<char>();  // the workers see when it is gone
  SeedingJob job_;
  SetupOutlets outlets_;
  bool seeds_ = false;
  std::set<std::string> missing_;  // revisions
  std::vector<std::unique_ptr<SetupStep>> holds_;
  net::uv::Lifetime lifetime_;
};

}  // namespace

core::Result<core::model::SeedPlan> preview_seeding(const paths::Place& volume,
                                                    const core::model::Seed& seed) {
  TRY(const auto root, paths::find_directory(volume));
  return core::client::preview_seed(SeededVolume(root.number()), seed);
}

MakeStep seed_volumes(net::uv::Loop& loop, SeedTrash trash) {
  return [workers = std::make_shared<SeedingWorkers>(loop, std::move(trash))](
             TaskSpec& spec, const SetupOutlets& outlets) -> std::unique_ptr<SetupStep> {
    if (spec.task->attachments.empty()) return nullptr;
    auto step = std::make_unique<SeedingStep>(*workers, spec, outlets);
    return step->begin() ? std::move(step) : nullptr;
  };
}

}  // namespace agent::client
