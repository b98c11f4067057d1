// SPDX-License-Identifier: MPL-2.0
// The names of the host volumes that stand for a project's mounts. Existing volumes are found by these names,
// so they must not change.
#pragma once

#include <string>
#include <string_view>

namespace core::compose {

// Replicas add their index: "NAME[1]".
std::string anonymous_volume_name(const std::string& project, const std::string& service,
                                  std::string_view target);
// The same for a VOLUME of the service's image. An empty `target` gives the common prefix of these names.
std::string image_volume_name(const std::string& project, const std::string& service,
                              std::string_view target);
// `folder` is relative to the project's directory.
std::string folder_volume_name(const std::string& project, std::string_view folder);
// The inverse of folder_volume_name(). Empty if `name` is not the name of a folder's volume, or if the folder
// cannot be recovered because characters were replaced or cut off.
std::string folder_of_volume(const std::string& project, const std::string& name);
// The empty volume that keeps a service on the node whose paths it mounts.
std::string pin_volume_name(const std::string& project, const std::string& service);

// These only test the form of the name. A user can give a named volume such a name too.
bool looks_like_folder_volume(const std::string& project, std::string_view name);
bool looks_like_pin_volume(std::string_view name);

}  // namespace core::compose
