// SPDX-License-Identifier: MPL-2.0
#include "agent/client/attachments/seeds.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/attachments/attached.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/limits/attachments.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {
namespace {

using core::model::SeedEntry;
using core::model::SeedPlan;
using core::model::SeedRecord;

// Tasks can change all of it at any time, so no link is followed.
class SeededVolume {
 public:
  explicit SeededVolume(int root) : root_(root) {}

  // Without a record, each file that differs is a conflict.
  SeedRecord record() const {
    const auto text = read(core::model::kSeedRecordFile, core::limits::kEventBytesMax);
    auto stored = text.ok() ? core::from_json<SeedRecord>(*text, {.bytes = text->size()}) : text.error();
    return stored.ok() ? std::move(*stored) : SeedRecord{};
  }

  SeedPlan plan(SeedRecord& record, const core::model::Seed& seed) const {
    return core::model::plan_seeding(record.base, seed,
                                     [this](const std::string& path) { return content(path); });
  }

  // A file that is replaced keeps its owner, whom an entrypoint may have set.
  core::Status write(const std::string& path, const core::model::AttachedFile& file,
                     paths::Owner owner) const {
    const auto [above, name] = paths::split_last(path);
    TRY(const auto parent, paths::make_directory(root_, above, {0755, owner.uid, owner.gid}));
    if (const auto old = owner_of(path)) owner = {owner.mode, old->uid, old->gid};
    if (!file.folder && file.path.empty() && owner_of(path)) return overwrite(path, file.data, owner);
    if (!file.folder) return paths::replace_file(parent.number(), name, file.data, owner, true);
    ::unlinkat(parent.number(), name.c_str(), 0);
    TRY(paths::make_directory(parent.number(), name, owner));
    return sync(above);
  }

  core::Status set_owner(const std::string& path, const paths::Owner& owner) const {
    TRY(const auto found, paths::find(root_, path));
    return paths::set_owner(found.number(), owner, path);
  }

  // Whether the folder is as the agent creates volumes and subpaths.
  bool is_unclaimed(const std::string& path) const {
    const auto owner = owner_of(path);
    return owner && owner->uid == ::geteuid() && owner->mode == 0755 && content(path) == SeedEntry::kFolder;
  }

  // A folder with files of the tasks stays.
  core::Status remove(const std::string& path) const {
    const auto [above, name] = paths::split_last(path);
    TRY(const auto parent, paths::find_directory(root_, above));
    const int how = content(path) == SeedEntry::kFolder ? AT_REMOVEDIR : 0;
    if (::unlinkat(parent.number(), name.c_str(), how) != 0 && how == 0)
      return posix::failure("remove " + path);
    return sync(above);
  }

  // It belongs to the volume's owner, so that a task's `chown -R` and `tar` do not fail on it.
  core::Status store(const SeedRecord& record) const {
    auto owner = owner_of(".").value_or(paths::Owner{});
    owner.mode = 0644;
    return paths::replace_file(root_, core::model::kSeedRecordFile, core::to_compact_json(record), owner,
                               true);
  }

 private:
  // Running tasks have mounted this very file, and would go on writing to a replaced one.
  core::Status overwrite(const std::string& path, const std::string& data, const paths::Owner& owner) const {
    TRY(const auto file, paths::open_file(root_, path, O_WRONLY));
    TRY(paths::set_owner(file.number(), owner, path));
    TRY(posix::write_all(file.number(), data, path));
    const bool whole = ::ftruncate(file.number(), std::ssize(data)) == 0 && ::fsync(file.number()) == 0;
    return whole ? core::ok_status() : posix::failure("write " + path);
  }

  core::Result<std::string> read(const std::string& path, std::size_t most) const {
    TRY(const auto file, paths::open_file(root_, path, O_RDONLY));
    return paths::read_all(file.number(), most, path);
  }

  std::string content(const std::string& path) const {
    if (paths::find_directory(root_, path).ok()) return SeedEntry::kFolder;
    const auto most = std::min(unread_, core::limits::kAttachedBytesMax);
    const auto data = read(path, most);
    unread_ -= data.ok() ? data->size() : data.error().code == core::Errc::not_found ? 0 : most;
    if (data.ok()) return core::hex(core::sha256(*data));
    return data.error().code == core::Errc::not_found ? "" : SeedEntry::kOther;
  }

  std::optional<paths::Owner> owner_of(const std::string& path) const {
    const auto found = paths::find(root_, path);
    struct stat info {};
    if (!found.ok() || ::fstat(found->number(), &info) != 0) return std::nullopt;
    return paths::Owner{info.st_mode & 0777, info.st_uid, info.st_gid};
  }

  core::Status sync(const std::string& folder) const {
    TRY(const auto found, paths::find_directory(root_, folder));
    return paths::sync_directory(found.number(), folder);
  }

  int root_;
  // A task can list any number of large files in the record. Those beyond this count as changed.
  mutable std::size_t unread_ = 32 * core::limits::kAttachedBytesMax;
};

// Returns the conflicts.
core::Result<std::vector<std::string>> seed_volume(const TaskSpec& spec, const core::model::Attach& use,
                                                   core::model::Attachment files) {
  const auto& mount = *core::model::seeded_mount(*spec.task, use);
  const auto place = spec.seedable.find(mount.volume);
  if (place == spec.seedable.end())
    return core::invalid("only a writable host volume with a `create` block can be seeded");
  TRY(const auto root, paths::find_directory(place->second));
  const SeededVolume volume(root.number());
  auto record = volume.record();
  for (auto& file : files) file.mode = attached_mode(use, file);
  const auto before = record.base;
  const auto plan = volume.plan(record, core::model::seed_of("", mount.subpath, files));
  for (auto path = plan.remove.rbegin(); path != plan.remove.rend(); ++path) TRY(volume.remove(*path));
  for (const auto& file : files) {
    const auto path = core::model::seed_path(mount.subpath, file.path);
    if (std::ranges::binary_search(plan.write, path))
      TRY(volume.write(path, file, {file.mode, use.uid, use.gid}));
    if (std::ranges::binary_search(plan.set_mode, path)) TRY(volume.set_owner(path, {file.mode, {}, {}}));
    if (file.folder && !before.contains(path) && volume.is_unclaimed(path))
      TRY(volume.set_owner(path, {file.mode, use.uid, use.gid}));
  }
  TRY(volume.store(record));
  return plan.conflicts;
}

// Returns remarks for the task's events. It acts once for each allocation, so that the restart of an older
// version does not undo a newer one.
core::Result<std::vector<std::string>> seed_all_volumes(const TaskSpec& spec) {
  if (posix::exists(spec.dirs.control + "/seeded")) return std::vector<std::string>();
  TRY(auto contents, kept_attachments(spec.dirs));
  std::vector<std::string> remarks;
  for (const auto& use : spec.task->attachments) {
    if (core::model::seeded_mount(*spec.task, use) == nullptr) continue;
    const auto conflicts = seed_volume(spec, use, contents[use.name]);
    if (!conflicts.ok()) return core::within("attachment " + core::quoted(use.name), conflicts.error());
    if (!conflicts->empty())
      remarks.push_back(
          fmt::format("The volume at {} keeps its own version of {} changed file(s), such as {}",
                      use.destination, conflicts->size(), conflicts->front()));
  }
  TRY(posix::replace_file(spec.dirs.control, "seeded", "", false));
  return remarks;
}

}  // namespace

core::Result<SeedPlan> preview_seeding(const paths::Place& volume, const core::model::Seed& seed) {
  TRY(const auto root, paths::find_directory(volume));
  const SeededVolume files(root.number());
  auto record = files.record();
  return files.plan(record, seed);
}

MakeStep seed_volumes(net::uv::Loop& loop) {
  struct Seeding final : SetupStep {
    net::uv::Lifetime lifetime;
  };
  using Remarks = std::vector<std::string>;
  auto worker = std::make_shared<net::uv::LazyWorker>(loop, net::uv::Worker::Options{.name = "seeds"});
  return [worker](TaskSpec& spec, const SetupOutlets& outlets) -> std::unique_ptr<SetupStep> {
    if (std::ranges::none_of(spec.task->attachments, [&](const auto& use) {
          return core::model::seeded_mount(*spec.task, use) != nullptr;
        }))
      return nullptr;
    auto step = std::make_unique<Seeding>();
    worker->submit(
        [spec] { return seed_all_volumes(spec); },
        net::uv::Done<Remarks>(step->lifetime.guard([outlets](const core::Result<Remarks>& remarks) {
          if (!remarks.ok()) return outlets.done(SetupFailure{remarks.error(), true});
          for (const auto& text : *remarks) outlets.tell("Task Setup", text);
          outlets.done(std::nullopt);
        })));
    return step;
  };
}

}  // namespace agent::client
