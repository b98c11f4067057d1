// SPDX-License-Identifier: MPL-2.0
// Which cores and devices of one node are free, and which ones a group gets there. Schedulers use it for the
// nodes that they are about to choose, and the leader to check a plan, as with ports.h.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/result.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/plan.h"
#include "core/model/node/node.h"

namespace core::sched {

// Whether tasks of the group ask for reserved cores or devices.
bool asks_to_hold(const model::PlanGroup& group);

class HoldIndex {
 public:
  explicit HoldIndex(const model::Node& node);

  void add(const model::Allocation& alloc) { add(*alloc.held); }
  void add(const model::Holdings& held);
  void remove(const model::Allocation& alloc);
  // True if a core or device of `held` is taken, or named twice.
  bool collides(const model::Holdings& held) const;

  // The cores and devices for each task of the group, or the one that is exhausted: "cores", "devices: ...".
  // Nothing is taken: add() the answer to take it.
  Result<model::Holdings> offer(const model::PlanGroup& asked) const;

 private:
  using DeviceKey = std::tuple<std::string, std::string, std::string, std::string>;  // vendor, type, name, id
  template <class Visit>
  static void each_device(const model::Held& held, Visit&& visit);
  Result<model::Held> offer(const model::Resources& asked) const;
  Result<model::HeldDevices> offer(const model::DeviceRequest& asked) const;

  model::CoreSet offered_, taken_;
  std::int64_t core_mhz_;
  std::vector<model::DeviceGroup> devices_;
  std::set<DeviceKey> taken_devices_;
};

}  // namespace core::sched
