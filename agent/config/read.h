// SPDX-License-Identifier: MPL-2.0
// Parses one configuration text, HCL1 or JSON, into a layer with only the settings that it contains. Unknown
// keys, repeated blocks and values of a wrong type are errors with their position. Harmless settings without
// effect are noted.
#pragma once

#include "agent/config/config.h"
#include "core/hcl/reader.h"

namespace agent::config {

core::Result<Config> parse(std::string_view text, std::string_view filename, Texts& notes);
core::Result<Config> parse(std::string_view text, std::string_view filename);
// The keys that parse() reads, with their types.
core::jobspec::Survey all_keys();

// The blocks, one function each.
void read_server(core::jobspec::BodyReader& in, Server& out, Texts& notes);
void read_client(core::jobspec::BodyReader& in, Client& out, Texts& notes);
void read_telemetry(core::jobspec::BodyReader& in, Telemetry& out);
void read_acl(core::jobspec::BodyReader& in, Acl& out);
void read_tls(core::jobspec::BodyReader& in, Tls& out);
void read_dns(core::jobspec::BodyReader& in, Dns& out);
void read_consul(core::jobspec::BodyReader& in, Consul& out);
void read_vault(core::jobspec::BodyReader& in, Vault& out);
void read_autopilot(core::jobspec::BodyReader& in, Autopilot& out);
void read_limits(core::jobspec::BodyReader& in, Limits& out);
void read_atlas(core::jobspec::BodyReader& in, Atlas& out);
void read_atlas_rendezvous(core::jobspec::BodyReader& in, AtlasRendezvous& out);
void read_plugin(core::jobspec::BodyReader& in, Plugin& out);

}  // namespace agent::config
