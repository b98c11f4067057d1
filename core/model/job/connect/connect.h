// SPDX-License-Identifier: MPL-2.0
// Consul's service mesh, as the `connect` block of a group's service configures it. This file
// has the block in the API's form, and adds to the group what it implies: a proxy task, and
// a port for the proxy.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/job/connect/gateway.h"
#include "core/model/job/job.h"

namespace core::model {

// Another service of the mesh, which the group's tasks reach at a local address.
struct Upstream {
  std::string name, ns, partition, peer, type, datacenter;
  std::string bind_address;  // empty: the loopback
  std::int64_t bind_port = 0;
  json::Raw mesh_gateway, config;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DestinationName", &Upstream::name);
    visit("DestinationNamespace", &Upstream::ns);
    visit("DestinationPartition", &Upstream::partition);
    visit("DestinationPeer", &Upstream::peer);
    visit("DestinationType", &Upstream::type);
    visit("Datacenter", &Upstream::datacenter);
    visit("LocalBindAddress", &Upstream::bind_address);
    visit("LocalBindPort", &Upstream::bind_port);
    visit("MeshGateway", &Upstream::mesh_gateway);
    visit("Config", &Upstream::config);
  }
};

// A path that clients outside the mesh can reach through the proxy.
struct ExposedPath {
  std::string path, protocol;
  std::int64_t local_port = 0;  // 0: the service's port
  std::string listener;         // the label of a port of the group
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Path", &ExposedPath::path);
    visit("Protocol", &ExposedPath::protocol);
    visit("LocalPathPort", &ExposedPath::local_port);
    visit("ListenerPort", &ExposedPath::listener);
  }
};
struct ExposedPaths {
  std::vector<ExposedPath> paths;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Paths", &ExposedPaths::paths);
  }
};
// The spelling of Nomad until 1.2, in which stored jobs may have them too.
struct OldExposedPaths {
  std::vector<ExposedPath> paths;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Path", &OldExposedPaths::paths);
  }
};

// All of the group's traffic goes through its proxy, so it needs no upstreams.
struct TransparentProxy {
  std::string uid;  // of the proxy's process; empty: the node's default
  std::int64_t outbound_port = 0;
  std::vector<std::string> exclude_inbound_ports;  // labels or numbers
  std::vector<std::uint16_t> exclude_outbound_ports;
  std::vector<std::string> exclude_outbound_cidrs, exclude_uids;
  bool no_dns = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("UID", &TransparentProxy::uid);
    visit("OutboundPort", &TransparentProxy::outbound_port);
    visit("ExcludeInboundPorts", &TransparentProxy::exclude_inbound_ports);
    visit("ExcludeOutboundPorts", &TransparentProxy::exclude_outbound_ports);
    visit("ExcludeOutboundCIDRs", &TransparentProxy::exclude_outbound_cidrs);
    visit("ExcludeUIDs", &TransparentProxy::exclude_uids);
    visit("NoDNS", &TransparentProxy::no_dns);
  }
};

struct MeshProxy {
  std::string local_address;    // where the service listens; empty: the loopback
  std::int64_t local_port = 0;  // 0: the service's port
  std::vector<Upstream> upstreams;
  ExposedPaths expose;  // connect_of() adds to them those of `old_expose`
  OldExposedPaths old_expose;
  std::map<std::string, json::Raw> config;  // passed to Envoy through Consul
  std::optional<TransparentProxy> transparent;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("LocalServiceAddress", &MeshProxy::local_address);
    visit("LocalServicePort", &MeshProxy::local_port);
    visit("Upstreams", &MeshProxy::upstreams);
    visit("Expose", &MeshProxy::expose);
    visit("ExposeConfig", &MeshProxy::old_expose);
    visit("Config", &MeshProxy::config);
    visit("TransparentProxy", &MeshProxy::transparent);
  }
};

struct SidecarService {
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta;
  std::string port;  // the label of a port of the group; empty: one is added
  bool no_tcp_check = false;
  MeshProxy proxy;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Tags", &SidecarService::tags);
    visit("Meta", &SidecarService::meta);
    visit("Port", &SidecarService::port);
    visit("DisableDefaultTCPCheck", &SidecarService::no_tcp_check);
    visit("Proxy", &SidecarService::proxy);
  }
};

// Overrides of the default proxy task.
struct SidecarTask {
  std::string name, driver, user, kill_signal;
  std::map<std::string, json::Raw> config;
  std::map<std::string, std::string> env, meta;
  std::optional<Resources> resources;
  std::optional<LogConfig> log_config;
  std::optional<Duration> kill_timeout, shutdown_delay;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &SidecarTask::name);
    visit("Driver", &SidecarTask::driver);
    visit("User", &SidecarTask::user);
    visit("Config", &SidecarTask::config);
    visit("Env", &SidecarTask::env);
    visit("Resources", &SidecarTask::resources);
    visit("Meta", &SidecarTask::meta);
    visit("LogConfig", &SidecarTask::log_config);
    visit("KillTimeout", &SidecarTask::kill_timeout);
    visit("ShutdownDelay", &SidecarTask::shutdown_delay);
    visit("KillSignal", &SidecarTask::kill_signal);
  }
};

struct Connect {
  bool native = false;
  std::optional<SidecarService> sidecar;
  std::optional<SidecarTask> task;
  std::optional<Gateway> gateway;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Native", &Connect::native);
    visit("SidecarService", &Connect::sidecar);
    visit("SidecarTask", &Connect::task);
    visit("Gateway", &Connect::gateway);
  }
};

// Nullopt: the service is not in the mesh.
Result<std::optional<Connect>> connect_of(const Service& service);
// Nullopt: the service has no proxy, or the block cannot be decoded.
std::optional<SidecarService> sidecar_of(const Service& service);

std::optional<Gateway> gateway_of(const Service& service);
// Task::kind of the service's proxy or gateway.
std::string proxy_kind(const Service& service);
bool is_proxy(const Task& task);  // a sidecar or a gateway
// The service whose proxy or gateway the task is; null if it is no proxy.
const Service* proxied_by(const Task& task, const TaskGroup& group);
// The number of tasks that are no proxies.
std::size_t own_tasks(const TaskGroup& group);
// Whether the task implements Consul Connect itself, without a proxy, for a service of its group.
bool is_native(const Task& task, const TaskGroup& group);
// The label of the port at which other services reach this service's proxy.
std::string proxy_port(const Service& service, const SidecarService& sidecar);

// The label of the port at which a mesh gateway is reached from its own datacenter.
std::string lan_port(const Service& service);

// Adds to the group the proxy tasks that its services ask for, their ports, and the ports of checks with
// `expose`. Tasks and ports that exist already are left as they are. Part of canonicalize().
void add_proxies(TaskGroup& group);
// Removes the paths and the ports that HashiCorp's servers have added for checks with `expose`, so that the
// group is what its file gives here. False if there are none.
bool remove_generated_exposure(TaskGroup& group);
// A port of Envoy's own, on loopback. In a network of the group it is `first` plus the place of the task. In
// the node's network it is the static port of the service, or 0 for any free one.
std::int64_t envoy_port(int first, const TaskGroup& group, const Task& proxy, const Service& service);

}  // namespace core::model
