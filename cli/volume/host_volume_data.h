// SPDX-License-Identifier: MPL-2.0
// What `volume status` adds on a terminal: the machine of a host volume, its size and its newest other copy.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "cli/volume/host_volume.h"

namespace cli {

// "-" stands for what is not known.
struct VolumeSummary {
  std::string node, size, other_copy, other_copy_in_full;
};
std::vector<VolumeSummary> summaries_of(const Call& call, std::span<const HostVolumeStub> volumes);

// The answer of /v1/client/volume/size.
struct MeasuredVolume {
  std::uint64_t bytes = 0;
  bool complete = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Bytes", &MeasuredVolume::bytes);
    visit("Complete", &MeasuredVolume::complete);
  }
  std::string text() const { return (complete ? "" : "over ") + size_text(bytes); }
};

}  // namespace cli
