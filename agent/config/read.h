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
core::hcl::Survey all_keys();

// The blocks, one function each.
void read_server(core::hcl::BodyReader& in, Server& out, Texts& notes);
void read_client(core::hcl::BodyReader& in, Client& out, Texts& notes);
void read_telemetry(core::hcl::BodyReader& in, Telemetry& out);
void read_acl(core::hcl::BodyReader& in, Acl& out);
void read_tls(core::hcl::BodyReader& in, Tls& out);
void read_alert(core::hcl::BodyReader& in, Alert& out);
void read_snapshot_schedule(core::hcl::BodyReader& in, SnapshotSchedule& out);
void read_dns(core::hcl::BodyReader& in, Dns& out);
void read_consul(core::hcl::BodyReader& in, Consul& out);
void read_vault(core::hcl::BodyReader& in, Vault& out);
void read_autopilot(core::hcl::BodyReader& in, Autopilot& out);
void read_limits(core::hcl::BodyReader& in, Limits& out);
void read_atlas(core::hcl::BodyReader& in, Atlas& out);
void read_atlas_rendezvous(core::hcl::BodyReader& in, AtlasRendezvous& out);
void read_plugin(core::hcl::BodyReader& in, Plugin& out);

}  // namespace agent::config
