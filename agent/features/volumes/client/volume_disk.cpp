// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/volume_disk.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "core/features/volumes/model/backups.h"

namespace agent::client {

namespace {

using core::model::MarkState;

constexpr const char* kJsonFile = ".json";

// What release 0.4 has noted about a volume in a move, in "<id>.move" of the agent's state.
struct MoveNote {
  std::string move, as, host_path;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MoveID", &MoveNote::move);
    visit("As", &MoveNote::as);
    visit("HostPath", &MoveNote::host_path);
  }
};

std::optional<VolumeDisk::Mark> mark_of_move_note(const std::string& file) {
  const auto text = posix::read_file(file);
  const auto note = text.ok() ? core::from_json<MoveNote>(*text) : text.error();
  if (!note.ok() || (note->as != "copy" && note->as != "leaving")) return std::nullopt;
  VolumeDisk::Mark mark{.state = note->as == "copy" ? MarkState::verified : MarkState::leaving,
                        .procedure = note->move};
  mark.volume.host_path = note->host_path;
  return mark;
}

// Identifies a directory by its birth time. Empty if the file system does not record that.
std::string identity_of_directory(const std::string& path) {
  const auto directory = posix::open_directory(path);
  struct statx info {};
  if (!directory.ok() || ::statx(directory->number(), "", AT_EMPTY_PATH, STATX_BTIME, &info) != 0 ||
      (info.stx_mask & STATX_BTIME) == 0)
    return "";
  return std::to_string(info.stx_btime.tv_sec) + "." + std::to_string(info.stx_btime.tv_nsec);
}

core::Status check_volume_id(const std::string& id) {
  return core::is_uuid(id) ? core::ok_status() : core::invalid("the volume's id is not a UUID");
}

}  // namespace

VolumeDisk::VolumeDisk(const VolumePlaces& places, std::string state, core::Logger logger)
    : plugins_(places),
      volumes_(places.volumes.empty() ? state : places.volumes),
      state_(std::move(state)),
      hidden_(volumes_ + "/" + kHiddenVolumeFolder),
      log_(std::move(logger)) {}

bool VolumeDisk::has_files() const { return !posix::list(volumes_).empty() || !posix::list(state_).empty(); }

core::Status VolumeDisk::sync_directory(const std::string& path) {
  TRY(const auto directory, posix::open_directory(path));
  return ::fsync(directory.number()) == 0 ? core::ok_status() : posix::failure("sync " + path);
}

core::Status VolumeDisk::make_folder(const std::string& name) const {
  if (posix::exists(hidden_ + name)) return core::ok_status();
  TRY(posix::make_directories(volumes_, 0711));
  TRY(posix::make_directories(hidden_ + name, 0700));
  TRY(sync_directory(hidden_));
  return sync_directory(volumes_);
}

core::Result<std::vector<std::string>> VolumeDisk::records_in(const std::string& name) const {
  std::vector<std::string> out;
  if (const auto folder = posix::open_directory(hidden_ + name);
      !folder.ok() && folder.error().code != core::Errc::not_found)
    return folder.error();
  for (const auto& file : posix::list(hidden_ + name))
    if (file.ends_with(kJsonFile)) out.push_back(file.substr(0, file.rfind('.')));
  return out;
}

core::Result<std::optional<VolumeDisk::Mark>> VolumeDisk::mark(const std::string& id) {
  TRY(check_volume_id(id));
  const auto text = posix::read_file(hidden_ + "/marks/" + id + kJsonFile);
  if (!text.ok() && text.error().code == core::Errc::not_found)
    return mark_of_move_note(state_ + "/" + id + ".move");
  if (!text.ok()) return text.error();
  const auto mark = core::from_json<Mark>(*text);
  return std::optional(mark.ok() && mark->volume.id == id ? *mark : Mark{.state = MarkState::torn});
}

core::Result<std::vector<VolumeDisk::Mark>> VolumeDisk::marks() {
  std::vector<Mark> out;
  TRY(const auto ids, records_in("/marks"));
  for (const auto& id : ids) {
    if (!core::is_uuid(id)) continue;
    TRY(auto one, mark(id));
    if (one) out.push_back(std::move(*one));
  }
  return out;
}

core::Status VolumeDisk::put_mark(const Mark& mark) {
  const auto& id = mark.volume.id;
  TRY(check_volume_id(id));
  TRY(make_folder("/marks"));
  TRY(posix::replace_file(hidden_ + "/marks", id + kJsonFile, core::to_json(mark), true));
  ::unlink((state_ + "/" + id + ".move").c_str());
  return core::ok_status();
}

void VolumeDisk::remove_mark(const std::string& id) {
  ::unlink((hidden_ + "/baselines/" + id).c_str());
  ::unlink((hidden_ + "/marks/" + id + kJsonFile).c_str());
}

core::Result<std::string> VolumeDisk::baseline(const std::string& id) {
  TRY(check_volume_id(id));
  auto text = posix::read_file(hidden_ + "/baselines/" + id);
  if (!text.ok() && text.error().code == core::Errc::not_found) return std::string();
  return text;
}

core::Status VolumeDisk::put_baseline(const std::string& id, const std::string& text) {
  TRY(check_volume_id(id));
  TRY(make_folder("/baselines"));
  return posix::replace_file(hidden_ + "/baselines", id, text, true);
}

core::Result<std::string> VolumeDisk::standby_file(const std::string& name) const {
  auto text = posix::read_file(hidden_ + "/standby/" + name);
  if (!text.ok() && text.error().code == core::Errc::not_found) return std::string("[]");
  return text;
}

core::Status VolumeDisk::put_standby_file(const std::string& name, const std::string& text) const {
  TRY(make_folder("/standby"));
  return posix::replace_file(hidden_ + "/standby", name, text, true);
}

void VolumeDisk::mount_pool() const {
  if (!pool::has_pool(volumes_)) return;
  if (const auto pool = pool::open_pool(volumes_, false); !pool.ok())
    LOG(log_, error, "the volumes in the Btrfs pool are not available", {"error", pool.error()});
}

// A file that cannot be read is left out: the servers know the volume too.
std::vector<VolumeDisk::KnownVolume> VolumeDisk::known() {
  std::vector<KnownVolume> out;
  for (const auto& name : posix::list(state_)) {
    if (!name.ends_with(kJsonFile)) continue;
    const auto text = posix::read_file(state_ + "/" + name);
    auto volume = text.ok() ? core::from_json<KnownVolume>(*text) : text.error();
    if (volume.ok() && volume->id + kJsonFile == name)
      out.push_back(std::move(*volume));
    else
      LOG(log_, warn, "the record of a host volume cannot be read", {"file", state_ + "/" + name},
          {"error", volume.ok() ? "the record belongs to another volume" : volume.error().detail});
  }
  return out;
}

std::string VolumeDisk::link_of(const DynamicHostVolume& volume) const {
  return hidden_ + "/by-name/" + core::model::repository_name(volume.ns, volume.name);
}

core::Status VolumeDisk::remember(const KnownVolume& volume) {
  const auto link = link_of(volume);
  ::unlink(link.c_str());
  if (!make_folder("/by-name").ok() || !posix::make_directories(link.substr(0, link.rfind('/')), 0700).ok() ||
      ::symlink(volume.host_path.c_str(), link.c_str()) != 0)
    LOG(log_, warn, "cannot link a host volume by its name", {"link", link});
  TRY(posix::make_directories(state_, 0700));
  core::json::Writer w;
  core::encode(w, volume, core::Zeros::keep);
  return posix::replace_file(state_, volume.id + kJsonFile, w.take(), true);
}

void VolumeDisk::forget(const DynamicHostVolume& volume) {
  ::unlink(link_of(volume).c_str());
  ::unlink((state_ + "/" + volume.id + kJsonFile).c_str());
}

core::Result<core::client::volumes::Directory> VolumeDisk::look(const DynamicHostVolume& volume) {
  TRY(check_volume_id(volume.id));
  core::client::volumes::Directory out{volume.is_mkdir() ? volumes_ + "/" + volume.id : volume.host_path};
  // A dangling link into the pool counts as an existing, faulty directory. Its data may still exist, and the
  // link can be moved to the trash.
  if (pool::target_of(volumes_, volume.id) && !paths::open_root(out.path).ok())
    return core::client::volumes::Directory{
        .path = out.path,
        .exists = true,
        .empty = false,
        .fault = "is in the Btrfs pool, which cannot be mounted or has lost it; see the agent's log"};
  std::error_code error;
  std::filesystem::directory_iterator at(out.path, error);
  if (error == std::errc::no_such_file_or_directory) return out;
  if (!error && at != end(at) && at->path().filename() == "lost+found") at.increment(error);
  out.exists = true;
  out.empty = !error && at == end(at);  // an agent without root may not read what a task has closed
  out.id = identity_of_directory(out.path);
  out.folder_id = identity_of_directory(hidden_);
  return out;
}

core::Result<core::client::volumes::Made> VolumeDisk::make(const DynamicHostVolume& volume) {
  TRY(auto made, plugins_.make(volume));
  if (volume.is_mkdir() && volume.host_path.empty()) {
    TRY(make_folder("/marks"));
    TRY(sync_directory(volumes_));
  }
  return made;
}

}  // namespace agent::client
