// SPDX-License-Identifier: MPL-2.0
// All settings of an agent, as one plain value. It is merged from layers: the defaults or the dev preset, the
// configuration files in order, and the flags. Each layer is a Config with the settings of one source. There,
// zero and empty mean "not given", so merge() needs no list of the given members. Where false or 0 must
// differ from "not given", the member is an optional.
//
// load() (file.h) does all of that. The functions here read neither files nor the environment.
#pragma once

#include "agent/config/client.h"
#include "agent/config/server.h"
#include "agent/config/services.h"

namespace agent::config {

struct Ports {
  std::int64_t http = 0, rpc = 0, serf = 0;
  std::int64_t wireguard = 0;  // 0: see wireguard_port()
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("HTTP", &Ports::http);
    visit("RPC", &Ports::rpc);
    visit("Serf", &Ports::serf);
    visit("WireGuard", &Ports::wireguard);
  }
};
// The UDP port of the cluster network. By default it follows the HTTP port: 4649 for 4646.
inline std::uint16_t wireguard_port(const Ports& ports) {
  const auto usual = ports.http + 3 <= 65535 ? ports.http + 3 : ports.http - 3;
  return static_cast<std::uint16_t>(ports.wireguard != 0 ? ports.wireguard : usual);
}

struct Addresses {  // empty: bind_addr; in `advertise`: the bound address
  std::string http, rpc, serf;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("HTTP", &Addresses::http);
    visit("RPC", &Addresses::rpc);
    visit("Serf", &Addresses::serf);
  }
};

struct Version {  // describes the build; not a setting
  std::string revision, version, prerelease, metadata;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Revision", &Version::revision);
    visit("Version", &Version::version);
    visit("VersionPrerelease", &Version::prerelease);
    visit("VersionMetadata", &Version::metadata);
  }
};

struct Config {
  std::string region, datacenter, node_name, data_dir, plugin_dir, bind_addr;
  std::string log_level, log_file;
  bool log_json = false;
  std::int64_t log_rotate_bytes = 0, log_rotate_max_files = 0;
  core::Duration log_rotate_duration{};
  bool enable_debug = false, leave_on_interrupt = false, leave_on_terminate = false, enable_syslog = false;
  std::string syslog_facility;
  Switch disable_update_check;
  bool disable_anonymous_signature = false;
  TextMap http_api_response_headers;
  Ports ports;
  Addresses addresses, advertise;
  Server server;
  Client client;
  Acl acl;
  Telemetry telemetry;
  Consul consul;
  Vault vault;
  Tls tls;
  Dns dns;
  std::optional<SnapshotSchedule> snapshot_schedule;
  std::vector<Alert> alerts;
  Ui ui;
  Autopilot autopilot;
  Limits limits;
  std::vector<Plugin> plugins;
  core::json::Raw sentinel, audit;
  Atlas atlas;
  AtlasRendezvous atlas_rendezvous;
  std::string compat;  // answers for clients of v0.1: "auto", "off" or "v0.1.2"
  bool dev_mode = false, dev_connect = false;
  std::string first_network_range;  // no setting: a development agent switches its cluster network on
  Texts files;                      // what was read, in order
  Version version;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Region", &Config::region);
    visit("Datacenter", &Config::datacenter);
    visit("NodeName", &Config::node_name);
    visit("DataDir", &Config::data_dir);
    visit("PluginDir", &Config::plugin_dir);
    visit("LogLevel", &Config::log_level);
    visit("LogJson", &Config::log_json);
    visit("LogFile", &Config::log_file);
    visit("LogRotateBytes", &Config::log_rotate_bytes);
    visit("LogRotateDuration", &Config::log_rotate_duration);
    visit("LogRotateMaxFiles", &Config::log_rotate_max_files);
    visit("BindAddr", &Config::bind_addr);
    visit("EnableDebug", &Config::enable_debug);
    visit("Ports", &Config::ports);
    visit("Addresses", &Config::addresses);
    visit("AdvertiseAddrs", &Config::advertise);
    visit("Client", &Config::client);
    visit("Server", &Config::server);
    visit("ACL", &Config::acl);
    visit("Telemetry", &Config::telemetry);
    visit("LeaveOnInt", &Config::leave_on_interrupt);
    visit("LeaveOnTerm", &Config::leave_on_terminate);
    visit("EnableSyslog", &Config::enable_syslog);
    visit("SyslogFacility", &Config::syslog_facility);
    visit("DisableUpdateCheck", &Config::disable_update_check);
    visit("DisableAnonymousSignature", &Config::disable_anonymous_signature);
    visit("Consul", &Config::consul);
    visit("Vault", &Config::vault);
    visit("TLSConfig", &Config::tls);
    visit("DNS", &Config::dns);
    visit("SnapshotSchedule", &Config::snapshot_schedule);
    visit("Alerts", &Config::alerts);
    visit("UI", &Config::ui);
    visit("HTTPAPIResponseHeaders", &Config::http_api_response_headers);
    visit("Sentinel", &Config::sentinel);
    visit("Autopilot", &Config::autopilot);
    visit("Plugins", &Config::plugins);
    visit("Limits", &Config::limits);
    visit("Audit", &Config::audit);
    visit("Atlas", &Config::atlas);
    visit("AtlasRendezvous", &Config::atlas_rendezvous);
    visit("Compat", &Config::compat);
    visit("DevMode", &Config::dev_mode);
    visit("DevConnect", &Config::dev_connect);
    visit("Files", &Config::files);
    visit("Version", &Config::version);
  }
};

// The values of settings that no source gives.
Config defaults();
// The defaults of -dev: a server and a client in one agent, on loopback, without permanent data.
Config dev_preset();

// Merges `over` into `base`. Texts replace if not empty, numbers if not zero; true wins over false; lists are
// appended; maps and named blocks merge by key; optionals replace if given.
void merge(Config& base, const Config& over);

// Fills in settings that depend on others: directories under data_dir, the authoritative region.
void complete(Config& config);
// The region from which this server copies access control, namespaces and node pools; empty: none.
std::string authority_of(const Config& config);
// The servers that a server joins: those of server_join and of the older keys.
ServerJoin joining(const Server& server);

// Returns the first rule that is broken, in Nomad's words. REQUIRES: complete() was called.
core::Status validate(const Config& config);
// Settings that are given but have no effect in this release, one sentence each.
Texts without_effect(const Config& config);

// The warning about an agent that is open to a network without a key; nullopt if it is not. `keyring`: the
// server has a keyring file.
std::optional<std::string> unprotected(const Config& config, bool keyring);

// The settings that a reload has found changed but cannot apply to a running agent; names as
// in /v1/agent/self.
Texts needing_restart(const Config& running, Config fresh);

// The value of `config` in /v1/agent/self: Go's field names, secrets as "<redacted>".
std::string to_json(const Config& config);

}  // namespace agent::config
