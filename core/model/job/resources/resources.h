// SPDX-License-Identifier: MPL-2.0
// What tasks ask for and nodes offer: cpu in MHz, memory and disk in MiB, networks and ports.
// JSON is the API's form. Ports and bandwidth are accounted by sched/ports.h.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/keywords.h"
#include "core/model/job/resources/cluster_mode.h"

namespace core::model {

// Marks the fields of a job that cannot change while a task runs: a change replaces the allocations. See
// core/sched/reconcile/changes.h.
struct ReplacesTask {};
inline constexpr ReplacesTask kReplacesTask;

inline constexpr std::int64_t kPortMax = 65535;

struct Port {
  std::string label;
  std::int64_t value = 0;  // host port; 0 until a dynamic one is allocated
  std::int64_t to = 0;     // port inside the task's network namespace; 0: the same as `value`
  std::string host_network = "default";
  Keyword<PortProtocol> protocol = {};
  std::int64_t count = 0;  // of consecutive ports, from `value` and from `to`; 0: one
  // These two are for mode "cluster" (cluster_mode.h).
  bool publish = false;      // opens a dynamic port on the node; a static one always is
  std::string host_ip = {};  // the node's only address with the port; "0.0.0.0": all; empty: as for a bridge
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Label", &Port::label);
    visit("Value", &Port::value);
    visit("To", &Port::to);
    visit("HostNetwork", &Port::host_network);
    visit("Protocol", &Port::protocol, kLevel4);
    visit("Count", &Port::count, kLevel4);
    visit("Publish", &Port::publish, kLevel4);
    visit("HostIP", &Port::host_ip, kLevel4);
  }
  std::int64_t size() const { return count > 1 ? count : 1; }
  std::int64_t last() const { return value + size() - 1; }  // on the host
  bool carries(PortProtocol one) const { return protocol.empty() || protocol == one; }
  friend bool operator==(const Port& a, const Port& b) { return same_fields(a, b); }
};
// Reads an object, a string (a label, v0.1.2 dynamic port) or a number (a static port).
Status decode(json::Value v, Port& out);
// Leaves out the members of kLevel4 unless they are set, so that other ports are written as Nomad writes
// them.
void encode(json::Writer& w, const Port& port);
// The lowest host port that both have for the same protocol; 0 if there is none.
std::int64_t common_port(const Port& a, const Port& b);
// The host ports for people: "8080", "53/udp", "10000-10099/udp".
std::string host_ports_text(const Port& port);

struct NetworkResource {
  Keyword<NetworkMode> mode;
  std::string hostname;  // the host name in the group's network namespace
  std::string device;
  std::string cidr;
  std::string ip;
  std::int64_t mbits = 0;
  json::Raw dns;  // dns_of() reads it
  json::Raw cni;  // cni_args_of() reads it
  std::vector<Port> reserved_ports;
  std::vector<Port> dynamic_ports;
  std::vector<Allow> allow = {};
  std::vector<Segment> segments = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Mode", &NetworkResource::mode, kReplacesTask);
    visit("Device", &NetworkResource::device);
    visit("CIDR", &NetworkResource::cidr);
    visit("IP", &NetworkResource::ip);
    visit("MBits", &NetworkResource::mbits, kReplacesTask);
    visit("Hostname", &NetworkResource::hostname, kReplacesTask, kLevel2);
    visit("DNS", &NetworkResource::dns, kReplacesTask);
    visit("CNI", &NetworkResource::cni, kReplacesTask, kLevel2);
    visit("ReservedPorts", &NetworkResource::reserved_ports);
    visit("DynamicPorts", &NetworkResource::dynamic_ports);
    visit("Allow", &NetworkResource::allow, kLevel4);
    visit("Segments", &NetworkResource::segments, kLevel4);
  }
  // Whether tasks share the node's network, instead of having a namespace of their own.
  bool is_host() const { return mode.empty() || mode == NetworkMode::host; }
  bool in_cluster() const { return mode == NetworkMode::cluster; }
  // Whether one of its ports is open on the node. Otherwise `value` only stands in for a missing `to`.
  bool publishes(const Port& port) const;
  friend bool operator==(const NetworkResource& a, const NetworkResource& b) { return same_fields(a, b); }
};
// True if a group with this network reaches nothing outside the cluster network.
inline bool is_internal(const NetworkResource& network) {
  return !network.segments.empty() && std::ranges::all_of(network.segments, &Segment::internal);
}
// Leaves out Allow and Segments unless they are set.
void encode(json::Writer& w, const NetworkResource& network);

// The DNS settings of tasks. Each list that is given replaces that of the node.
struct Dns {
  std::vector<std::string> servers, searches, options;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Servers", &Dns::servers);
    visit("Searches", &Dns::searches);
    visit("Options", &Dns::options);
  }
  bool empty() const { return servers.empty() && searches.empty() && options.empty(); }
};
// Empty if the network has no dns block.
Result<Dns> dns_of(const NetworkResource& network);
// The arguments that the job passes to the CNI plugins.
Result<std::map<std::string, std::string>> cni_args_of(const NetworkResource& network);

inline constexpr std::int64_t kNoMemoryLimit = -1;  // as memory_max_mb

struct Resources {
  std::int64_t cpu = 0;
  std::int64_t cores = 0;
  std::int64_t memory_mb = 0;
  std::int64_t memory_max_mb = 0;
  std::int64_t disk_mb = 0;
  std::int64_t iops = 0;
  std::vector<NetworkResource> networks;
  json::Raw devices;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CPU", &Resources::cpu, kReplacesTask);
    visit("Cores", &Resources::cores, kReplacesTask, kLevel2);
    visit("MemoryMB", &Resources::memory_mb, kReplacesTask);
    visit("MemoryMaxMB", &Resources::memory_max_mb, kReplacesTask);
    visit("DiskMB", &Resources::disk_mb, kReplacesTask);
    visit("IOPS", &Resources::iops, kReplacesTask);
    visit("Networks", &Resources::networks);
    visit("Devices", &Resources::devices, kReplacesTask, kLevel2);
  }
  friend bool operator==(const Resources& a, const Resources& b) { return same_fields(a, b); }
};

// The resources that can be added up, which bin packing counts.
struct Amount {
  std::int64_t cpu = 0;
  std::int64_t memory_mb = 0;
  std::int64_t disk_mb = 0;
  std::int64_t cores = 0;  // whole cores, reserved for one task
  friend bool operator==(const Amount&, const Amount&) = default;
  Amount& operator+=(const Amount& other) {
    return *this = {cpu + other.cpu, memory_mb + other.memory_mb, disk_mb + other.disk_mb,
                    cores + other.cores};
  }
  Amount& operator-=(const Amount& other) {
    return *this = {cpu - other.cpu, memory_mb - other.memory_mb, disk_mb - other.disk_mb,
                    cores - other.cores};
  }
};
Amount amount(const Resources& resources);
// The first dimension ("cores", "cpu", "memory", "disk") in which `used` is over `capacity`; empty if it
// fits.
std::string_view over(const Amount& used, const Amount& capacity);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::NetworkResource)
FIELDS_ELSEWHERE(model::Resources)
}  // namespace core
