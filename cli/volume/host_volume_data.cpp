// SPDX-License-Identifier: MPL-2.0
#include "cli/volume/host_volume_data.h"

#include "cli/common/parallel_reads.h"
#include "cli/feature.h"

namespace cli {
namespace {

struct NamedNode {
  std::string id, name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &NamedNode::id);
    visit("Name", &NamedNode::name);
  }
};

void add_node_names(const Call& call, std::span<const HostVolumeStub> volumes, std::span<VolumeData> data) {
  if (std::ranges::none_of(data, [](const VolumeData& one) { return one.node_name.empty(); })) return;
  const auto nodes = call.read<std::vector<NamedNode>>("", "/v1/nodes");
  std::map<std::string, std::string> names;
  if (nodes.ok())
    for (const auto& node : *nodes) names[node.id] = node.name;
  for (std::size_t i = 0; i < data.size(); ++i)
    if (data[i].node_name.empty()) data[i].node_name = names[volumes[i].node_id];
}

// Few at a time, since a node walks through the files on the thread that also reads logs.
std::map<std::size_t, MeasuredVolume> measure_volumes(const Call& call,
                                                      std::span<const HostVolumeStub> volumes) {
  std::vector<std::size_t> asked;
  std::vector<ReadRequest> requests;
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const auto& volume = volumes[i];
    if (volume.lost) continue;
    asked.push_back(i);
    requests.push_back({"/v1/client/volume/size",
                        {{"node_id", volume.node_id}, {"namespace", volume.ns}, {"name", volume.name}}});
  }
  const auto sizes = read_all<MeasuredVolume>(call.api, requests, {.at_once = 2});
  std::map<std::size_t, MeasuredVolume> out;
  for (std::size_t k = 0; k < sizes.size(); ++k)
    if (sizes[k].ok()) out[asked[k]] = *sizes[k];
  return out;
}

}  // namespace

std::vector<VolumeSummary> summaries_of(const Call& call, std::span<const HostVolumeStub> volumes) {
  std::vector<VolumeData> data(volumes.size());
  std::map<std::size_t, MeasuredVolume> sizes;
  if (!call.looks_back()) {
    for (const auto describe : feature_hooks(&Feature::describe_volumes)) describe(call, volumes, data);
    sizes = measure_volumes(call, volumes);
  }
  add_node_names(call, volumes, data);
  const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : text; };
  std::vector<VolumeSummary> out;
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const auto& known = data[i];
    // The servers' figure is some minutes old, but it covers all files.
    auto size = known.bytes ? size_text(*known.bytes) : "-";
    if (const auto now = sizes.find(i);
        now != sizes.end() && (now->second.complete || now->second.bytes >= known.bytes.value_or(0)))
      size = now->second.text();
    out.push_back({known.node_name.empty() ? call.id(volumes[i].node_id) : known.node_name, std::move(size),
                   or_dash(known.other_copy), or_dash(known.other_copy_in_full)});
  }
  return out;
}

}  // namespace cli
