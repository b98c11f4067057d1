// SPDX-License-Identifier: MPL-2.0
// Turns the short forms of a Compose file into the long ones. Each function is a Rule::Expand, and gets the
// value of the key that it is named after.
#pragma once

#include "core/features/compose/read/reading.h"

namespace core::compose {

// "[address:][published[-last]:]target[-last][/protocol]"
Status expand_ports(Node& node, const std::string& path, Reading& reading);
// "[source:]target[:options]"
Status expand_mounts(Node& node, const std::string& path, Reading& reading);
// "source[:target[:permissions]]"
Status expand_devices(Node& node, const std::string& path, Reading& reading);
// A map, or a list of "name:address". The long form is a list of "name=address".
Status expand_hosts(Node& node, const std::string& path, Reading& reading);
// The `secrets` and `configs` of a service.
Status expand_file_mounts(Node& node, const std::string& path, Reading& reading);
// A list of names becomes a map without values.
Status expand_names(Node& node, const std::string& path, Reading& reading);
// `external: { name: x }` in each of the top-level networks, volumes, secrets or configs.
Status expand_external(Node& node, const std::string& path, Reading& reading);

Status expand_build(Node& node, const std::string& path, Reading& reading);
Status expand_depends_on(Node& node, const std::string& path, Reading& reading);
Status expand_device_count(Node& node, const std::string& path, Reading& reading);
Status expand_env_files(Node& node, const std::string& path, Reading& reading);
Status expand_extends(Node& node, const std::string& path, Reading& reading);
Status expand_flag_as_text(Node& node, const std::string& path, Reading& reading);
Status expand_gpus(Node& node, const std::string& path, Reading& reading);
Status expand_includes(Node& node, const std::string& path, Reading& reading);
Status expand_provider_options(Node& node, const std::string& path, Reading& reading);
Status expand_test(Node& node, const std::string& path, Reading& reading);

bool is_ip_address(const std::string& text);

}  // namespace core::compose
