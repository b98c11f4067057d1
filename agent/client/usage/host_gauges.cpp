// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/host_gauges.h"

namespace agent::client {

void HostGauges::set(core::metrics::Labels labels) {
  if (reading_) return;
  const auto submitted =
      worker_.submit([host = host_, root = alloc_root_] { return host->look(root); },
                     lifetime_.guard([this, labels = std::move(labels)](const core::Result<HostUseNow>& now) {
                       reading_ = false;
                       if (now.ok()) set(*now, labels);
                     }));
  reading_ = submitted.ok();
}

void HostGauges::set(const HostUseNow& now, const core::metrics::Labels& node) {
  auto labels = node;
  const auto put = [&](const char* name, auto value) {
    gauges_.set(std::string("nomad.client.") + name, labels, value);
  };
  put("uptime", now.uptime_s);
  put("host.memory.total", now.memory.total);
  put("host.memory.available", now.memory.available);
  put("host.memory.used", now.memory.used);
  put("host.memory.free", now.memory.free);
  labels.emplace_back();
  for (const auto& cpu : now.cpus) {
    labels.back() = {"cpu", cpu.name};
    put("host.cpu.user", cpu.user);
    put("host.cpu.system", cpu.system);
    put("host.cpu.idle", cpu.idle);
    put("host.cpu.total", cpu.total);
    put("host.cpu.total_percent", cpu.total);
  }
  for (const auto& disk : now.disks) {
    labels.back() = {"disk", disk.device};
    put("host.disk.size", disk.size);
    put("host.disk.used", disk.used);
    put("host.disk.available", disk.available);
    put("host.disk.used_percent", disk.used_percent);
    put("host.disk.inodes_percent", disk.inodes_percent);
  }
  gauges_.sweep();
}

}  // namespace agent::client
