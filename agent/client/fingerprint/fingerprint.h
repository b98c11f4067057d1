// SPDX-License-Identifier: MPL-2.0
// Detects what this machine offers: attributes for constraints, and resources for placement. There is one
// file for each subject. What cannot be detected is left out and never prevents the start.
//
// Attributes have their current names; canonical job files use them too (core/model converts older ones).
// Attributes that differ on every machine begin with "unique." and are not part of a node's computed class.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/driver.h"
#include "core/base/log.h"

namespace agent::client {

struct FingerprintOptions {
  std::string root;                // prefix for /proc, /sys and /etc, so that tests can use other files
  std::string alloc_dir;           // the storage of its file system is offered
  std::string network_interface;   // empty: that of the default route, or else any, or else loopback
  std::int64_t network_speed = 0;  // Mbit/s; 0: what the interface reports
  std::int64_t cpu_total_compute = 0, memory_total_mb = 0;  // 0: as detected
  std::string version, revision;                            // of this agent
  std::string advertise_address;                            // its HTTP address
  std::string nvidia_smi = "nvidia-smi";                    // program name or path
  std::string service_address = {};                         // the node takes it if its interface has it
};

struct Fingerprint {
  std::map<std::string, std::string> attributes;
  core::model::Resources resources;
  std::vector<core::model::DeviceGroup> devices;
  std::string cores;  // cores that control groups can restrict tasks to; empty: they cannot
  std::map<std::string, core::model::DriverInfo> drivers;
};

void fingerprint_arch(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_cpu(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_memory(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_storage(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_host(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_network(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_cgroup(const FingerprintOptions& options, Fingerprint& out);
void fingerprint_gpu(const FingerprintOptions& options, Fingerprint& out);
// Updates one driver's entry of a running node.
void renew_driver(Driver& driver, core::WallTime now, core::model::Node& node);
void fingerprint_drivers(const std::vector<Driver*>& drivers, core::WallTime now, Fingerprint& out);

// Everything above except the drivers, plus the agent's version.
Fingerprint fingerprint_machine(const FingerprintOptions& options);

}  // namespace agent::client
