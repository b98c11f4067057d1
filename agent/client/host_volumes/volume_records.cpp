// SPDX-License-Identifier: MPL-2.0
#include "agent/client/host_volumes/volume_records.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr std::string_view kVolumeFile = ".json";
constexpr const char* kMarkFile = ".move";

}  // namespace

std::vector<core::model::MadeVolume> VolumeRecords::read(core::Logger& log) const {
  std::vector<core::model::MadeVolume> out;
  for (const auto& name : posix::list(directory_)) {
    if (!name.ends_with(kVolumeFile)) continue;  // a mark, or an agent ended while writing it
    const auto file = directory_ + "/" + name;
    const auto text = posix::read_file(file);
    auto volume = text.ok() ? core::from_json<core::model::MadeVolume>(*text)
                            : core::Result<core::model::MadeVolume>(text.error());
    if (volume.ok() && volume->id + std::string(kVolumeFile) == name)
      out.push_back(std::move(*volume));
    else
      LOG(log, warn, "the record of a host volume cannot be read", {"file", file},
          {"error", volume.ok() ? "the record belongs to another volume" : volume.error().detail});
  }
  return out;
}

core::Status VolumeRecords::put(const core::model::MadeVolume& volume) const {
  TRY(posix::make_directories(directory_, 0700));
  return posix::replace_file(directory_, volume.id + std::string(kVolumeFile), core::to_json(volume), true);
}

core::Status VolumeRecords::remove(const std::string& id) const {
  const auto file = directory_ + "/" + id + std::string(kVolumeFile);
  if (::unlink(file.c_str()) != 0 && errno != ENOENT) return posix::failure("remove " + file);
  return core::ok_status();
}

core::Result<std::optional<core::client::VolumeMark>> VolumeRecords::mark(const std::string& id) const {
  if (!core::is_uuid(id)) return core::invalid("the volume's id is not a UUID");
  const auto text = posix::read_file(directory_ + "/" + id + kMarkFile);
  if (!text.ok() && text.error().code == core::Errc::not_found)
    return std::optional<core::client::VolumeMark>();
  if (!text.ok()) return text.error();
  // A damaged mark allows nothing.
  const auto mark = core::from_json<core::client::VolumeMark>(*text);
  return std::optional(mark.ok() ? *mark : core::client::VolumeMark{});
}

core::Status VolumeRecords::put_mark(const std::string& id, const core::client::VolumeMark& mark) const {
  TRY(posix::make_directories(directory_, 0700));
  return posix::replace_file(directory_, id + kMarkFile, core::to_json(mark), true);
}

core::Status VolumeRecords::remove_mark(const std::string& id) const {
  const auto file = directory_ + "/" + id + kMarkFile;
  if (::unlink(file.c_str()) != 0)
    return errno == ENOENT ? core::ok_status() : posix::failure("remove " + file);
  const posix::Descriptor directory(::open(directory_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return ::fsync(directory.number()) == 0 ? core::ok_status() : posix::failure("sync " + directory_);
}

}  // namespace agent::client
