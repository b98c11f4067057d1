// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/mesh.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/base/text/url.h"
#include "core/model/job/connect/connect.h"

namespace core::client::services {
namespace {

using json::Writer;
using model::Port;

template <class T>
void member(Writer& w, const char* key, const T& value) {
  if (value == T{}) return;
  w.key(key);
  encode(w, value);
}

void encode_upstreams(Writer& w, const std::vector<model::Upstream>& upstreams, const Source& from) {
  if (upstreams.empty()) return;
  w.key("Upstreams");
  w.begin_array();
  for (const auto& upstream : upstreams) {
    w.begin_object();
    member(w, "DestinationType", upstream.type);
    member(w, "DestinationName", from.replace(upstream.name));
    member(w, "DestinationNamespace", upstream.ns);
    member(w, "DestinationPartition", upstream.partition);
    member(w, "DestinationPeer", upstream.peer);
    member(w, "Datacenter", from.replace(upstream.datacenter));
    member(w, "LocalBindAddress", from.replace(upstream.bind_address));
    member(w, "LocalBindPort", upstream.bind_port);
    if (upstream.mesh_gateway.filled()) member(w, "MeshGateway", upstream.mesh_gateway);
    if (upstream.config.filled()) member(w, "Config", upstream.config);
    w.end_object();
  }
  w.end_array();
}

// The proxy's config from the job, with ${...} replaced in texts. By default it listens on all addresses, so
// that it can be reached from outside the group.
void encode_config(Writer& w, const model::MeshProxy& proxy, const MeshPort& port, const Source& from) {
  auto config = proxy.config;
  config.try_emplace("bind_address", json::Raw{R"("0.0.0.0")"});
  config.try_emplace("bind_port", json::Raw{std::to_string(port.inside)});
  const auto& alloc = from.alloc;
  const std::vector<std::string> tags{"nomad.alloc_id=" + alloc.id.text, "nomad.group=" + alloc.task_group,
                                      "nomad.job=" + alloc.job_id.text, "nomad.namespace=" + alloc.ns};
  config.try_emplace("envoy_stats_tags", json::Raw{to_json(tags)});
  w.key("Config");
  encode(w, with_texts_replaced(std::move(config), from));
}

Status encode_exposed(Writer& w, const std::vector<model::ExposedPath>& paths, std::int64_t local_port,
                      const Source& from) {
  if (paths.empty()) return ok_status();
  w.key("Expose");
  w.begin_object();
  w.key("Paths");
  w.begin_array();
  for (const auto& path : paths) {
    TRY(const auto listener, group_port(from, from.replace(path.listener)));
    w.begin_object();
    member(w, "Path", from.replace(path.path));
    member(w, "Protocol", path.protocol);
    member(w, "LocalPathPort", path.local_port == 0 ? local_port : path.local_port);
    member(w, "ListenerPort", listener.inside);
    w.end_object();
  }
  w.end_array();
  w.end_object();
  return ok_status();
}

void encode_proxy_checks(Writer& w, const model::SidecarService& sidecar, const std::string& address,
                         const std::string& service_id) {
  w.key("Checks");
  w.begin_array();
  if (!sidecar.no_tcp_check) {
    w.begin_object();
    member(w, "Name", std::string("Connect Sidecar Listening"));
    member(w, "TCP", address);
    member(w, "Interval", std::string("10s"));
    w.end_object();
  }
  w.begin_object();
  member(w, "Name", "Connect Sidecar Aliasing " + service_id);
  member(w, "AliasService", service_id);
  w.end_object();
  w.end_array();
}

std::vector<std::string> all_replaced(std::vector<std::string> texts, const Source& from) {
  for (auto& text : texts) text = from.replace(text);
  return texts;
}

}  // namespace

Result<MeshPort> group_port(const Source& from, const std::string& label) {
  for (const auto& network : from.alloc.shared->networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (port.label == label) return MeshPort{network.ip, port.value, port.to > 0 ? port.to : port.value};
  const auto number = parse_integer<std::uint16_t>(label);
  if (!number || *number == 0) return invalid("the group defines no port " + quoted(label));
  return MeshPort{"", *number, *number};
}

std::vector<model::ExposedPath> exposed(const model::Service& service, const model::MeshProxy& proxy) {
  auto out = proxy.expose.paths;
  for (const auto& check : service.checks) {
    if (!check.expose) continue;
    const auto path = check.type == model::CheckType::grpc ? "/grpc.health.v1.Health/Check" : check.path;
    out.push_back({.path = path,
                   .protocol = check.type == model::CheckType::grpc ? "http2" : "http",
                   .local_port = 0,
                   .listener = check.port_label});
  }
  return out;
}

std::map<std::string, json::Raw> with_texts_replaced(std::map<std::string, json::Raw> config,
                                                     const Source& from) {
  for (auto& [key, value] : config)
    if (const auto text = from_json<std::string>(value.text); text.ok() && value.given())
      value = {to_json(from.replace(*text))};
  return config;
}

Result<json::Raw> mesh_registration(const model::Service& service, const Instance& instance,
                                    const Source& from) {
  TRY(const auto connect, model::connect_of(service));
  if (!connect) return json::Raw{};
  if (connect->native) return json::Raw{R"({"Native":true})"};
  const auto& sidecar = connect->sidecar;
  if (!sidecar) return json::Raw{};
  const auto& proxy = sidecar->proxy;
  TRY(const auto port, group_port(from, model::proxy_port(service, *sidecar)));
  auto local_port = proxy.local_port;
  if (const auto label = from.replace(service.port_label); local_port == 0 && !label.empty()) {
    TRY(const auto own, group_port(from, label));
    local_port = own.inside;
  }
  const auto paths = exposed(service, proxy);
  Writer w;
  w.begin_object();
  w.key("SidecarService");
  w.begin_object();
  member(w, "Tags", all_replaced(sidecar->tags, from));
  member(w, "Meta", sidecar->meta);
  member(w, "Address", port.ip);
  member(w, "Port", port.outside);
  w.key("Proxy");
  w.begin_object();
  if (proxy.transparent) member(w, "Mode", std::string("transparent"));
  member(w, "LocalServiceAddress", from.replace(proxy.local_address));
  member(w, "LocalServicePort", local_port);
  encode_config(w, proxy, port, from);
  encode_upstreams(w, proxy.upstreams, from);
  TRY(encode_exposed(w, paths, local_port, from));
  w.end_object();
  const auto address =
      join_host_port(port.ip.empty() ? "127.0.0.1" : port.ip, static_cast<std::uint16_t>(port.outside));
  encode_proxy_checks(w, *sidecar, address, instance.id);
  w.end_object();
  w.end_object();
  return json::Raw{w.take()};
}

}  // namespace core::client::services
