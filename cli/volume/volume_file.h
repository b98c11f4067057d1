// SPDX-License-Identifier: MPL-2.0
// Parses volume specifications, in HCL or JSON.
#pragma once

#include <map>
#include <string>
#include <variant>

#include "core/model/job/resources/csi.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace cli {

// A volume of a CSI plugin.
struct VolumeFile : core::model::CsiVolume {
  std::map<std::string, std::string> secrets;
  template <class Visit>
  static void fields(Visit&& visit) {
    CsiVolume::fields(visit);
    visit("Secrets", &VolumeFile::secrets);
  }
};

using AnyVolume = std::variant<VolumeFile, core::model::DynamicHostVolume>;  // type "csi", type "host"
// The namespace is empty if the file names none.
core::Result<AnyVolume> parse_volume(const std::string& text, const std::string& name);

// Converts "10GiB", "200G" or "1048576" to bytes.
core::Result<std::int64_t> bytes_in(const std::string& text);

}  // namespace cli
