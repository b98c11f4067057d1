// SPDX-License-Identifier: MPL-2.0
// Adds two things to a node's condition `disk_full`: it begins while a disk that fills still has room, and it
// names what takes the space.
//
// Measuring directories is expensive, so it happens only while a disk is short of space or fills. The
// consumer is the one that grows between two surveys as fast as the disk fills, or else the largest.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/node/disk_report.h"
#include "core/watch/disk_trend.h"
#include "core/watch/machine_watch.h"

namespace core::watch {

// By their figures at one moment. Device numbers would not do: each subvolume of btrfs has its own.
bool is_same_disk(const DiskSpace& a, const DiskSpace& b);

struct DiskSurvey {
  struct Size {
    model::DiskConsumer consumer;
    std::uint64_t bytes = 0;
    bool complete = true;  // else it has more
  };
  DiskSpace disk;  // at the time of the survey
  std::vector<Size> sizes = {};
};

class DiskCause {
 public:
  // `shortage`: the condition `disk_full` as MachineWatch has it, or null. Returns a directory if the
  // consumers on its disk are to be measured now; on_survey() must follow.
  std::optional<std::string> on_disks(const std::vector<DiskSpace>& disks, const model::Condition* shortage,
                                      Instant now, WallTime wall);
  void on_survey(DiskSurvey survey, Instant now);

  // The node's `disk_full`. It changes only with the severity, the consumer, or a much different forecast.
  std::optional<model::Condition> condition() const;
  model::DiskReport report() const;

 private:
  struct Named {
    DiskSurvey::Size size;
    bool grows = false;
  };
  struct Announced {
    std::uint64_t bytes_per_second = 0;
    WallTime full_at;
    Instant at;
  };
  // The disk that is short of space, or fills.
  struct Suspect {
    std::string directory;
    Instant survey_at;
    Lasting filling{{0s, 1min}};
    std::optional<DiskSurvey> last = {};
    std::optional<Named> named = {};
    std::optional<Announced> announced = {};
  };

  void choose_suspect(const std::vector<DiskSpace>& disks, Instant now);
  void follow_forecast(Instant now, WallTime wall);
  void name_consumer(const DiskSurvey& before, const DiskSurvey& after);

  std::map<std::string, DiskTrend> trends_;  // by directory
  std::optional<model::Condition> shortage_;
  std::optional<Suspect> suspect_;
  std::optional<Instant> surveying_since_;
};

}  // namespace core::watch
