// SPDX-License-Identifier: MPL-2.0
// A task's request for devices, compiled once and compared with many groups of devices.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/resources/device.h"
#include "core/sched/rules/constraint.h"

namespace core::sched {

class DeviceMatcher {
 public:
  explicit DeviceMatcher(const model::DeviceRequest& request);

  std::int64_t count() const { return count_; }
  // Whether the group's devices have the name that is asked for and meet the constraints.
  bool accepts(const model::DeviceGroup& group) const;
  // By its affinities, in [-1, 1].
  double score(const model::DeviceGroup& group) const;

 private:
  struct Preference {
    Predicate predicate;
    std::int64_t weight;
  };
  std::string name_;
  std::int64_t count_;
  std::vector<Predicate> rules_;
  std::vector<Preference> preferences_;
};

// "2 GiB" and "2048 MiB" are one number, so that they can be compared. Other text stays as it is.
std::string in_base_unit(std::string_view quantity);

}  // namespace core::sched
