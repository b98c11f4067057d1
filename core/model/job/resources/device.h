// SPDX-License-Identifier: MPL-2.0
// Devices that a task gets exclusively, such as GPUs: what nodes offer, and what tasks ask for.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/model/job/task.h"

namespace core::model {

struct Device {
  std::string id;  // as passed to the task
  bool healthy = true;
  std::string health_description;
  std::string pci_bus_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Device::id);
    visit("Healthy", &Device::healthy);
    visit("HealthDescription", &Device::health_description);
    visit("PciBusID", &Device::pci_bus_id);
  }
  friend bool operator==(const Device& a, const Device& b) { return same_fields(a, b); }
};

// The devices of a node that have the same vendor, type and name.
struct DeviceGroup {
  std::string vendor, type, name;                 // "nvidia", "gpu", "Tesla T4"
  std::map<std::string, std::string> attributes;  // values may have a unit: "15109 MiB"
  std::vector<Device> devices;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Vendor", &DeviceGroup::vendor);
    visit("Type", &DeviceGroup::type);
    visit("Name", &DeviceGroup::name);
    visit("Attributes", &DeviceGroup::attributes);
    visit("Instances", &DeviceGroup::devices);
  }
  friend bool operator==(const DeviceGroup& a, const DeviceGroup& b) { return same_fields(a, b); }
};

// A task's request for devices: "gpu", "nvidia/gpu" or "nvidia/gpu/Tesla T4".
struct DeviceRequest {
  std::string name;
  std::int64_t count = 1;
  std::vector<Constraint> constraints;
  std::vector<Affinity> affinities;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &DeviceRequest::name);
    visit("Count", &DeviceRequest::count);
    visit("Constraints", &DeviceRequest::constraints);
    visit("Affinities", &DeviceRequest::affinities);
  }
};
// An empty list if the task asks for none.
Result<std::vector<DeviceRequest>> device_requests(const Resources& resources);
// Whether `name`, of a DeviceRequest, matches the group.
bool is_named(const DeviceGroup& group, std::string_view name);

}  // namespace core::model
