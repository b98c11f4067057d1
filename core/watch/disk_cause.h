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

// An announced forecast, for the next run of the agent. That would need up to hours to find the trend again.
struct DiskForecast {
  std::string directory;
  std::uint64_t bytes_per_second = 0;
  Timestamp full_at = {};
  // The consumer that grows, if one was found.
  std::optional<model::DiskConsumer::Kind> kind = {};
  std::string name = {};
  std::uint64_t task = 0, bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Directory", &DiskForecast::directory);
    visit("BytesPerSecond", &DiskForecast::bytes_per_second);
    visit("FullAt", &DiskForecast::full_at);
    visit("Kind", &DiskForecast::kind);
    visit("Name", &DiskForecast::name);
    visit("Task", &DiskForecast::task);
    visit("Bytes", &DiskForecast::bytes);
  }
  friend bool operator==(const DiskForecast&, const DiskForecast&) = default;
};

class DiskCause {
 public:
  // Before the first on_disks(). The forecast stands while the disk goes on losing space.
  void resume(const DiskForecast& forecast, Instant now);
  std::optional<DiskForecast> forecast() const;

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
  // Stands in for the trend after resume(), until that has a forecast again.
  struct Resumed {
    Instant at;
    std::optional<std::uint64_t> free_bytes = {};
  };
  // The disk that is short of space, or fills.
  struct Suspect {
    std::string directory;
    Instant survey_at;
    Lasting filling{{0s, 1min}};
    std::optional<DiskSurvey> last = {};
    std::optional<Named> named = {};
    std::optional<Announced> announced = {};
    std::optional<Resumed> resumed = {};
  };

  void choose_suspect(const std::vector<DiskSpace>& disks, Instant now);
  void follow_resumed(const std::vector<DiskSpace>& disks, Instant now);
  void follow_forecast(Instant now, WallTime wall);
  void name_consumer(const DiskSurvey& before, const DiskSurvey& after);

  std::map<std::string, DiskTrend> trends_;  // by directory
  std::optional<model::Condition> shortage_;
  std::optional<Suspect> suspect_;
  std::optional<Instant> surveying_since_;
};

}  // namespace core::watch
