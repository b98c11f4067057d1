// SPDX-License-Identifier: MPL-2.0
// The `service` block, with its checks and its `connect` block.
#include "core/base/text/integer.h"
#include "core/jobspec/decode_parts.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/service.h"

namespace core::jobspec {
namespace {

json::Raw read_check_restart(BodyReader& in) {
  json::Raw out;
  in.block("check_restart", [&](BodyReader& block) {
    ApiObject object(block);
    object.whole("limit", "Limit").duration("grace", "Grace").boolean("ignore_warnings", "IgnoreWarnings");
    out = raw(std::move(object).value());
  });
  return out;
}

// Headers with one value or a list of values. The result always has lists.
json::Raw read_header(BodyReader& in) {
  Value::Map header;
  for (auto& [name, value] : in.free_form("header"))
    header.emplace(name, value.list() != nullptr ? value : Value(Value::List{value}));
  return header.empty() ? json::Raw{} : raw(Value(std::move(header)));
}

void read_check(BodyReader& in, model::ServiceCheck& out) {
  in.attribute("name", out.name);
  in.attribute("type", out.type);
  in.attribute("command", out.command);
  in.attribute("args", out.args);
  in.attribute("path", out.path);
  in.attribute("protocol", out.protocol);
  in.attribute("port", out.port_label);
  in.attribute("method", out.method);
  in.attribute("body", out.body);
  in.attribute("address_mode", out.address_mode);
  in.attribute("initial_status", out.initial_status);
  in.attribute("interval", out.interval);
  in.attribute("timeout", out.timeout);
  in.attribute("tls_skip_verify", out.tls_skip_verify);
  in.attribute("grpc_service", out.grpc_service);
  in.attribute("grpc_use_tls", out.grpc_use_tls);
  in.attribute("from_image", out.from_image);
  in.attribute("no_warning", out.no_warning);
  in.attribute("start_period", out.start_period);
  in.attribute("task", out.task_name);
  in.attribute("expose", out.expose);
  in.attribute("success_before_passing", out.success_before_passing);
  in.attribute("failures_before_critical", out.failures_before_critical);
  in.attribute("failures_before_warning", out.failures_before_warning);
  in.attribute("on_update", out.on_update);
  in.attribute("tls_server_name", out.tls_server_name);
  in.attribute("notes", out.notes);
  out.header = read_header(in);
  out.check_restart = read_check_restart(in);
  read_later(in, "ServiceCheck");
}

void read_upstream(ApiObject& out) {
  out.text("destination_name", "DestinationName").whole("local_bind_port", "LocalBindPort");
  out.text("destination_namespace", "DestinationNamespace")
      .text("destination_partition", "DestinationPartition");
  out.text("destination_peer", "DestinationPeer").text("destination_type", "DestinationType");
  out.text("datacenter", "Datacenter")
      .text("local_bind_address", "LocalBindAddress")
      .free_form("config", "Config");
  out.block("mesh_gateway", "MeshGateway", [](ApiObject& gateway) { gateway.text("mode", "Mode"); });
}

void read_expose_path(ApiObject& out) {
  out.text("path", "Path")
      .text("protocol", "Protocol")
      .whole("local_path_port", "LocalPathPort")
      .text("listener_port", "ListenerPort");
}

void read_transparent_proxy(ApiObject& out) {
  out.text("uid", "UID").whole("outbound_port", "OutboundPort").boolean("no_dns", "NoDNS");
  out.list("exclude_inbound_ports", "ExcludeInboundPorts")
      .list("exclude_outbound_cidrs", "ExcludeOutboundCIDRs")
      .list("exclude_uids", "ExcludeUIDs");
  std::vector<std::string> ports;
  if (!out.in().attribute("exclude_outbound_ports", ports)) return;
  Value::List numbers;
  for (const auto& port : ports) {
    const auto number = parse_integer<std::uint16_t>(port);
    if (!number)
      return out.in().error("exclude_outbound_ports", "Invalid port",
                            quoted(port) + " in exclude_outbound_ports is not a port number.");
    numbers.emplace_back(static_cast<Number>(*number));
  }
  out.set("ExcludeOutboundPorts", Value(std::move(numbers)));
}

void read_proxy(ApiObject& out) {
  out.block("transparent_proxy", "TransparentProxy", read_transparent_proxy);
  out.text("local_service_address", "LocalServiceAddress").whole("local_service_port", "LocalServicePort");
  out.blocks("upstreams", "Upstreams", read_upstream);
  out.block("expose", "Expose", [](ApiObject& expose) { expose.blocks("path", "Paths", read_expose_path); });
  out.free_form("config", "Config");
}

void read_sidecar_service(ApiObject& out) {
  out.list("tags", "Tags")
      .map("meta", "Meta")
      .text("port", "Port")
      .boolean("disable_default_tcp_check", "DisableDefaultTCPCheck");
  out.block("proxy", "Proxy", read_proxy);
}

void read_sidecar_task(ApiObject& out) {
  out.text("name", "Name").text("driver", "Driver").text("user", "User");
  out.free_form("config", "Config").map("env", "Env").map("meta", "Meta");
  out.duration("kill_timeout", "KillTimeout")
      .duration("shutdown_delay", "ShutdownDelay")
      .text("kill_signal", "KillSignal");
  out.block("logs", "LogConfig", [](ApiObject& logs) {
    logs.whole("max_files", "MaxFiles").whole("max_file_size", "MaxFileSizeMB");
  });
  out.in().block("resources", [&](BodyReader& block) {
    model::Resources resources;
    read_resources(block, resources, "connect sidecar");
    const auto text = core::to_json(resources);
    const auto parsed = json::parse(text, {.bytes = text.size()});
    ASSERT(parsed.ok());
    out.set("Resources", from_json(parsed->root()));
  });
}

void read_gateway_proxy(ApiObject& out) {
  out.duration("connect_timeout", "ConnectTimeout")
      .boolean("envoy_gateway_bind_tagged_addresses", "EnvoyGatewayBindTaggedAddresses");
  out.boolean("envoy_gateway_no_default_bind", "EnvoyGatewayNoDefaultBind")
      .text("envoy_dns_discovery_type", "EnvoyDNSDiscoveryType");
  out.free_form("config", "Config");
  Value::Map addresses;
  out.in().labelled("envoy_gateway_bind_addresses", [&](const Label& label, BodyReader& block) {
    ApiObject address(block);
    address.text("address", "Address").whole("port", "Port");
    addresses.insert_or_assign(label.text, std::move(address).value());
  });
  if (!addresses.empty()) out.set("EnvoyGatewayBindAddresses", Value(std::move(addresses)));
}

void read_gateway_tls(ApiObject& out) {
  out.boolean("enabled", "Enabled")
      .text("tls_min_version", "TLSMinVersion")
      .text("tls_max_version", "TLSMaxVersion")
      .list("cipher_suites", "CipherSuites");
  out.block("sds", "SDS", [](ApiObject& sds) {
    sds.text("cluster_name", "ClusterName").text("cert_resource", "CertResource");
  });
}

void read_ingress_service(ApiObject& out) {
  const auto headers = [](ApiObject& changes) {
    changes.map("add", "Add").map("set", "Set").list("remove", "Remove");
  };
  out.text("name", "Name").list("hosts", "Hosts").block("tls", "TLS", read_gateway_tls);
  out.block("request_headers", "RequestHeaders", headers)
      .block("response_headers", "ResponseHeaders", headers);
  out.whole("max_connections", "MaxConnections")
      .whole("max_pending_requests", "MaxPendingRequests")
      .whole("max_concurrent_requests", "MaxConcurrentRequests");
}

void read_ingress(ApiObject& out) {
  out.block("tls", "TLS", read_gateway_tls);
  out.blocks("listener", "Listeners", [](ApiObject& listener) {
    listener.whole("port", "Port")
        .text("protocol", "Protocol")
        .blocks("service", "Services", read_ingress_service);
  });
}

void read_linked_service(ApiObject& out) {
  out.text("name", "Name")
      .text("ca_file", "CAFile")
      .text("cert_file", "CertFile")
      .text("key_file", "KeyFile")
      .text("sni", "SNI");
}

void read_gateway(ApiObject& out) {
  out.block("proxy", "Proxy", read_gateway_proxy);
  out.block("ingress", "Ingress", read_ingress);
  out.block("terminating", "Terminating",
            [](ApiObject& terminating) { terminating.blocks("service", "Services", read_linked_service); });
  out.block("mesh", "Mesh", [](ApiObject&) {});
}

}  // namespace

void read_service(BodyReader& in, std::vector<model::Service>& out) {
  auto& service = out.emplace_back();
  in.attribute("name", service.name);
  in.attribute("port", service.port_label);
  in.attribute("tags", service.tags);
  in.attribute("canary_tags", service.canary_tags);
  in.attribute("address_mode", service.address_mode);
  in.attribute("address", service.address);
  in.attribute("provider", service.provider);
  in.attribute("task", service.task_name);
  in.attribute("on_update", service.on_update);
  in.attribute("enable_tag_override", service.enable_tag_override);
  in.map("meta", service.meta);
  in.map("canary_meta", service.canary_meta);
  in.map("tagged_addresses", service.tagged_addresses);
  in.block("weights", [&](BodyReader& weights) {
    auto& out_weights = service.weights.emplace();
    weights.attribute("passing", out_weights.passing);
    weights.attribute("warning", out_weights.warning);
  });
  in.blocks("check", [&](BodyReader& check) { read_check(check, service.checks.emplace_back()); });
  const auto restart = read_check_restart(in);
  for (auto& check : service.checks)
    if (check.check_restart.empty()) check.check_restart = restart;
  in.block("connect", [&](BodyReader& connect) {
    ApiObject object(connect);
    object.boolean("native", "Native");
    object.block("sidecar_service", "SidecarService", read_sidecar_service);
    object.block("sidecar_task", "SidecarTask", read_sidecar_task);
    object.block("gateway", "Gateway", read_gateway);
    service.connect = raw(std::move(object).value());
  });
  in.blocks("ingress", [&](BodyReader& block) {
    auto& ingress = service.ingress.emplace_back();
    block.attribute("host", ingress.host);
    block.attribute("path", ingress.path);
    block.attribute("strip_path", ingress.strip_path);
    block.attribute("https", ingress.https);
    block.attribute("tcp_port", ingress.tcp_port);
    block.attribute("allow", ingress.allow);
    block.attribute("basic_auth", ingress.basic_auth);
    block.attribute("redirect", ingress.redirect);
    block.attribute("grpc", ingress.grpc);
    for (const auto& [name, list] : {std::pair{"allow", &ingress.allow}, {"basic_auth", &ingress.basic_auth}})
      if (block.has(name) && list->empty())
        block.error(name, std::string(name) + " must not be empty: it would admit everybody");
  });
  in.block("identity", [&](BodyReader& block) { service.identity = read_identity(block); });
  model::mark_guards(service);
  read_later(in, "Service");
}

}  // namespace core::jobspec
