// SPDX-License-Identifier: MPL-2.0
#include "agent/client/host_volumes/volume_records.h"

#include <unistd.h>

#include <cerrno>

#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr std::string_view kVolumeFile = ".json";

}  // namespace

std::vector<core::model::MadeVolume> VolumeRecords::read(core::Logger& log) const {
  std::vector<core::model::MadeVolume> out;
  for (const auto& name : posix::list(directory_)) {
    if (!name.ends_with(kVolumeFile)) continue;  // an agent ended while writing it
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

}  // namespace agent::client
