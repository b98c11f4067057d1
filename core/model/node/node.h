// SPDX-License-Identifier: MPL-2.0
// A client machine as the servers know it: its identity, its resources, and whether it takes work. The field
// list is what events contain; the functions for the API add the forms that old and new API clients read.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/containers/shared.h"
#include "core/base/containers/string_map.h"
#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/resources/csi.h"
#include "core/model/job/resources/device.h"
#include "core/model/job/resources/held.h"
#include "core/model/job/resources/resources.h"
#include "core/model/node/condition.h"
#include "core/model/shape.h"

namespace core::model {

// disconnected: sends no heartbeats, but some of its allocations are kept in case it reconnects.
enum class NodeStatus { initializing, ready, down, disconnected };
constexpr std::array<std::string_view, 4> words(NodeStatus) {
  return {"initializing", "ready", "down", "disconnected"};
}
enum class Eligibility { eligible, ineligible };
constexpr std::array<std::string_view, 2> words(Eligibility) { return {"eligible", "ineligible"}; }

struct DriverInfo {
  std::map<std::string, std::string> attributes;
  bool detected = false, healthy = false;
  std::string health_description;
  Timestamp update_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Attributes", &DriverInfo::attributes);
    visit("Detected", &DriverInfo::detected);
    visit("Healthy", &DriverInfo::healthy);
    visit("HealthDescription", &DriverInfo::health_description);
    visit("UpdateTime", &DriverInfo::update_time);
  }
  friend bool operator==(const DriverInfo& a, const DriverInfo& b) { return same_fields(a, b); }
};

using Drivers = std::map<std::string, DriverInfo>;

// A directory of the node that jobs may request by name.
struct HostVolume {
  std::string name, path;
  bool read_only = false;
  std::string id = {};  // of a volume that was made by command (core/model/volume/dynamic_host_volume.h);
                        // empty: it is configured
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &HostVolume::name);
    visit("Path", &HostVolume::path);
    visit("ReadOnly", &HostVolume::read_only);
    visit("ID", &HostVolume::id);
  }
  friend bool operator==(const HostVolume& a, const HostVolume& b) { return same_fields(a, b); }
};

struct NodeEvent {
  std::string message, subsystem;
  std::map<std::string, std::string> details;
  Timestamp timestamp;
  Index create_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Message", &NodeEvent::message);
    visit("Subsystem", &NodeEvent::subsystem);
    visit("Details", &NodeEvent::details);
    visit("Timestamp", &NodeEvent::timestamp);
    visit("CreateIndex", &NodeEvent::create_index);
  }
};

struct DrainStrategy {
  Duration deadline{};  // > 0: time for the drain; 0: no deadline; < 0: stop everything at once
  bool ignore_system_jobs = false;
  Timestamp force_deadline, started_at;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Deadline", &DrainStrategy::deadline);
    visit("IgnoreSystemJobs", &DrainStrategy::ignore_system_jobs);
    visit("ForceDeadline", &DrainStrategy::force_deadline);
    visit("StartedAt", &DrainStrategy::started_at);
  }
};

struct Node {
  NodeId id;
  std::string secret_id;  // known only to the client and the servers; never in an answer
  std::string datacenter, name, http_addr, node_class;
  std::string node_pool = "default";
  StringMap attributes, meta, links;
  Resources resources;  // the whole machine
  Resources reserved;   // not available to tasks; its networks hold the reserved ports
  CoreSet cores;        // cores that tasks may reserve exclusively
  std::vector<DeviceGroup> devices;
  Shared<Drivers> drivers;
  std::map<std::string, HostVolume> host_volumes;
  Shared<CsiPlugins> csi_controllers, csi_nodes;  // the halves of CSI plugins that run here
  std::string computed_class;  // equal for nodes that all constraints on non-unique properties treat alike
  Eligibility eligibility = Eligibility::eligible;
  std::optional<DrainStrategy> drain;
  NodeStatus status = NodeStatus::initializing;
  std::string status_description;
  WallTime status_updated_at;
  std::vector<Shared<NodeEvent>> events;  // newest limits::kNodeEventsKept
  Index create_index, modify_index;
  Conditions conditions = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Node::id);
    visit("SecretID", &Node::secret_id);
    visit("Datacenter", &Node::datacenter);
    visit("Name", &Node::name);
    visit("HTTPAddr", &Node::http_addr);
    visit("NodeClass", &Node::node_class);
    visit("NodePool", &Node::node_pool);
    visit("Attributes", &Node::attributes);
    visit("Meta", &Node::meta);
    visit("Links", &Node::links);
    visit("Resources", &Node::resources);
    visit("Reserved", &Node::reserved);
    visit("ReservableCores", &Node::cores);
    visit("Devices", &Node::devices);
    visit("Drivers", &Node::drivers);
    visit("HostVolumes", &Node::host_volumes);
    visit("CSIControllerPlugins", &Node::csi_controllers);
    visit("CSINodePlugins", &Node::csi_nodes);
    visit("ComputedClass", &Node::computed_class);
    visit("SchedulingEligibility", &Node::eligibility);
    visit("DrainStrategy", &Node::drain);
    visit("Status", &Node::status);
    visit("StatusDescription", &Node::status_description);
    visit("StatusUpdatedAt", &Node::status_updated_at);
    visit("Events", &Node::events);
    visit("CreateIndex", &Node::create_index);
    visit("ModifyIndex", &Node::modify_index);
    visit("Conditions", &Node::conditions, kLevel4);
  }
  // Whether new allocations may be placed here.
  bool takes_work() const {
    return status == NodeStatus::ready && eligibility == Eligibility::eligible && !drain;
  }
  // Whether the servers get no heartbeats from it.
  bool away() const { return status == NodeStatus::down || status == NodeStatus::disconnected; }
};
using NodePtr = std::shared_ptr<const Node>;

// Capacity for tasks: resources minus reserved.
Amount capacity(const Node& node);
// The MHz of one core.
std::int64_t core_mhz(const Node& node);
// "v1:<digest>" over datacenter, class, pool, drivers, configured host volumes, devices, and every attribute
// and meta entry whose key does not start with "unique."
std::string compute_class(const Node& node);
// Whether the node may register; errors have Nomad's texts.
Status validate(const Node& node);
// Errc::denied if the secret is not the node's.
Status check_secret(const Node& node, std::string_view secret);
// The API's Node object and its list stub, as JSON text. SecretID is always "".
std::string node_to_api(const Node& node, Shape shape = Shape::current);
// The API's object without the members that change between two registrations.
std::string node_without_status(const Node& node);
// `with_resources` adds NodeResources and ReservedResources, as ?resources=true asks.
std::string node_stub_to_api(const Node& node, bool with_resources = false, bool with_os = false);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::DriverInfo)
FIELDS_ELSEWHERE(model::Node)
}  // namespace core
