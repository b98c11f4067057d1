// SPDX-License-Identifier: MPL-2.0
// The `network` and `resources` blocks.
#include "core/jobspec/decode_parts.h"

namespace core::jobspec {
namespace {

bool is_port_label(std::string_view label) {
  for (const char c : label)
    if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-'))
      return false;
  return !label.empty();
}

// The name that a port label gets in environment variables: upper case, with underscores for hyphens. Labels
// with the same name here would overwrite each other.
std::string variable(std::string label) {
  for (auto& c : label) c = c == '-' ? '_' : c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  return label;
}

class Labels {
 public:
  bool add(BodyReader& in, Range range, const std::string& label) {
    if (!is_port_label(label)) {
      in.error(range, "Invalid port label",
               "Port label " + quoted(label) +
                   " does not conform to naming requirements: use only letters, digits, _ and -.");
      return false;
    }
    const auto [previous, added] = seen_.emplace(variable(label), label);
    if (!added)
      in.error(range, "Duplicate port label",
               "Found a port label collision: `" + label + "` overlaps with previous `" + previous->second +
                   "`; labels must differ in more than case, - and _.");
    return added;
  }

 private:
  std::map<std::string, std::string> seen_;
};

void read_port(const Label& label, BodyReader& in, Labels& labels, model::NetworkResource& out) {
  model::Port port;
  port.label = label.text;
  in.attribute("static", port.value);
  in.attribute("to", port.to);
  in.attribute("host_network", port.host_network);
  in.attribute("protocol", port.protocol);
  const auto published_at = in.range_of("publish");
  std::optional<bool> publish;
  in.attribute("publish", publish);
  port.publish = publish.value_or(false);
  if (publish == false && port.value > 0)
    in.error(published_at, "Invalid port",
             "A static port is always published. For a private port, use `to`.");
  in.attribute("host_ip", port.host_ip);
  const auto counted_at = in.range_of("count");
  std::optional<std::int64_t> count;
  in.attribute("count", count);
  port.count = count == 1 ? 0 : count.value_or(0);
  if (count == 0) in.error(counted_at, "Invalid port count", "A range has at least one port.");
  read_later(in, "Port");
  if (labels.add(in, label.range, port.label))
    (port.value > 0 ? out.reserved_ports : out.dynamic_ports).push_back(std::move(port));
}

// The form of v0.1: a list of port numbers, and a list of labels.
void read_port_lists(BodyReader& in, Labels& labels, model::NetworkResource& out) {
  std::vector<std::int64_t> reserved;
  in.attribute("reserved_ports", reserved);
  for (const auto value : reserved) {
    auto& port = out.reserved_ports.emplace_back();
    port.label = "static_" + std::to_string(value);
    port.value = value;
  }
  std::vector<std::string> dynamic;
  const auto place = in.range_of("dynamic_ports");
  in.attribute("dynamic_ports", dynamic);
  for (const auto& label : dynamic)
    if (labels.add(in, place, label)) out.dynamic_ports.emplace_back().label = label;
}

}  // namespace

void read_network(BodyReader& in, std::vector<model::NetworkResource>& out) {
  auto& network = out.emplace_back();
  in.attribute("mode", network.mode);
  in.attribute("hostname", network.hostname);
  in.attribute("device", network.device);
  in.attribute("cidr", network.cidr);
  in.attribute("ip", network.ip);
  in.attribute("mbits", network.mbits);
  in.block("dns", [&](BodyReader& dns) {
    ApiObject object(dns);
    object.list("servers", "Servers").list("searches", "Searches").list("options", "Options");
    network.dns = raw(std::move(object).value());
  });
  in.block("cni", [&](BodyReader& cni) {
    ApiObject object(cni);
    object.map("args", "Args");
    network.cni = raw(std::move(object).value());
  });
  in.blocks("allow", [&](BodyReader& block) {
    auto& allow = network.allow.emplace_back();
    block.attribute("namespace", allow.ns);
    block.attribute("job", allow.job);
    block.attribute("group", allow.group);
    block.attribute("ports", allow.ports);
  });
  in.labelled("segment", [&](const Label& label, BodyReader& block) {
    auto& segment = network.segments.emplace_back();
    segment.name = label.text;
    block.attribute("shared", segment.shared);
    block.attribute("internal", segment.internal);
    block.attribute("aliases", segment.aliases);
  });
  Labels labels;
  in.labelled("port", [&](const Label& label, BodyReader& port) { read_port(label, port, labels, network); });
  read_port_lists(in, labels, network);
  read_later(in, "Network");
}

void read_resources(BodyReader& in, model::Resources& out, std::string_view task) {
  in.attribute("cpu", out.cpu);
  in.attribute("cores", out.cores);
  in.attribute("memory", out.memory_mb);
  in.attribute("memory_max", out.memory_max_mb);
  in.attribute("disk", out.disk_mb);
  in.attribute("iops", out.iops);
  in.block(
      "network", [&](BodyReader& network) { read_network(network, out.networks); },
      " for task '" + std::string(task) + "'");
  in.labelled("device", [&](const Label& label, BodyReader& device) {
    ApiObject object(device);
    object.set("Name", Value(label.text)).text("name", "Name").whole("count", "Count");
    std::vector<model::Constraint> constraints;
    std::vector<model::Affinity> affinities;
    read_constraints(device, constraints);
    read_affinities(device, affinities);
    json::Writer writer;
    writer.begin_object();
    const auto members = std::move(object).value();
    for (const auto& [name, value] : *members.map()) {
      writer.key(name);
      encode(writer, value);
    }
    writer.key("Constraints");
    core::encode(writer, constraints);
    writer.key("Affinities");
    core::encode(writer, affinities);
    writer.end_object();
    append_raw(out.devices, writer.take());
  });
  read_later(in, "Resources");
}

}  // namespace core::jobspec
