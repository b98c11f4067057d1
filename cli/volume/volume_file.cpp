// SPDX-License-Identifier: MPL-2.0
#include "cli/volume/volume_file.h"

#include <charconv>
#include <cmath>

#include "core/hcl/spec.h"
#include "core/jobspec/decode_backup.h"
#include "core/jobspec/decode_parts.h"

namespace cli {
namespace {

using core::hcl::BodyReader;
using core::model::CsiTopology;

void read_topologies(BodyReader& in, std::vector<CsiTopology>& out) {
  in.blocks("topology", [&](BodyReader& block) { block.map("segments", out.emplace_back().segments); });
}

void read_capacity(BodyReader& in, const char* name, std::int64_t& out) {
  std::string text;
  if (!in.attribute(name, text)) return;
  const auto bytes = bytes_in(text);
  if (bytes.ok())
    out = *bytes;
  else
    in.error(name, bytes.error().detail);
}

void read_capabilities(BodyReader& in, std::vector<core::model::CsiCapability>& out) {
  in.blocks("capability", [&](BodyReader& block) {
    auto& capability = out.emplace_back();
    block.attribute("access_mode", capability.access_mode);
    block.attribute("attachment_mode", capability.attachment_mode);
  });
}

void read_host_volume(BodyReader& in, core::model::DynamicHostVolume& out) {
  in.attribute("id", out.id);
  in.attribute("namespace", out.ns);
  in.attribute("name", out.name);
  in.attribute("plugin_id", out.plugin_id);
  in.attribute("node_id", out.node.text);
  in.attribute("node_pool", out.node_pool);
  in.attribute("host_path", out.host_path);
  read_capacity(in, "capacity", out.capacity);
  read_capacity(in, "capacity_min", out.capacity_min);
  read_capacity(in, "capacity_max", out.capacity_max);
  read_capabilities(in, out.capabilities);
  core::jobspec::read_constraints(in, out.constraints);
  core::jobspec::read_backup(in, out.backup);
  core::jobspec::read_standby(in, out.standby);
  core::jobspec::read_snapshots(in, out.snapshots);
  in.map("parameters", out.parameters);
}

void read_csi_volume(BodyReader& in, VolumeFile& out) {
  in.attribute("id", out.id);
  in.attribute("namespace", out.ns);
  in.attribute("name", out.name);
  in.attribute("external_id", out.external_id);
  in.attribute("plugin_id", out.plugin_id);
  in.attribute("clone_id", out.clone_id);
  in.attribute("snapshot_id", out.snapshot_id);
  read_capacity(in, "capacity_min", out.capacity_min);
  read_capacity(in, "capacity_max", out.capacity_max);
  read_capabilities(in, out.capabilities);
  in.block("mount_options", [&](BodyReader& block) {
    auto& options = out.mount_options.emplace();
    block.attribute("fs_type", options.fs_type);
    block.attribute("mount_flags", options.mount_flags);
  });
  in.block("topology_request", [&](BodyReader& block) {
    auto& wanted = out.requested_topologies.emplace();
    block.block("required", [&](BodyReader& inner) { read_topologies(inner, wanted.required); });
    block.block("preferred", [&](BodyReader& inner) { read_topologies(inner, wanted.preferred); });
  });
  in.map("secrets", out.secrets);
  in.map("parameters", out.parameters);
  in.map("context", out.context);
}

}  // namespace

core::Result<AnyVolume> parse_volume(const std::string& text, const std::string& name) {
  VolumeFile csi;
  core::model::DynamicHostVolume host;
  csi.ns.clear();
  host.ns.clear();
  std::string type = "csi";
  TRY(core::hcl::read_spec(text, name, [&](BodyReader& in) {
    in.attribute("type", type);
    if (type == "host") return read_host_volume(in, host);
    if (type != "csi") in.error("type", "unknown volume type " + core::quoted(type));
    read_csi_volume(in, csi);
  }));
  if (type == "host") return AnyVolume(std::move(host));
  return AnyVolume(std::move(csi));
}

core::Result<std::int64_t> bytes_in(const std::string& text) {
  constexpr std::string_view kUnits = "KMGTPE";
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string_view unit(end, text.data() + text.size());
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  const auto wrong =
      core::invalid(core::quoted(text) + " is not a size: write it like \"10GiB\", \"200G\" or 1048576");
  if (error != std::errc() || number < 0) return wrong;
  if (!unit.empty() && unit != "B") {
    const char first = unit[0] >= 'a' && unit[0] <= 'z' ? static_cast<char>(unit[0] - 32) : unit[0];
    const auto power = kUnits.find(first);
    const auto rest = unit.substr(1);
    const bool binary = rest == "i" || rest == "iB" || rest == "ib";
    if (power == kUnits.npos || !(binary || rest.empty() || rest == "B" || rest == "b")) return wrong;
    number *= std::pow(binary ? 1024.0 : 1000.0, static_cast<double>(power + 1));
  }
  if (number >= 9.2e18) return wrong;
  return static_cast<std::int64_t>(number);
}

}  // namespace cli
