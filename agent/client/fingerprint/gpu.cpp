// SPDX-License-Identifier: MPL-2.0
// NVIDIA graphics cards. The kernel lists the cards, the driver reports the ids that programs use for them,
// and nvidia-smi, if installed, reports their memory and speed.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client {
namespace {

using core::model::Device;
using core::model::DeviceGroup;

constexpr const char* kPciDevices = "/sys/bus/pci/devices";
constexpr const char* kDriverGpus = "/proc/driver/nvidia/gpus";
constexpr std::string_view kNvidia = "0x10de", kDisplay = "0x03";  // PCI vendor and class

struct Gpu {
  std::string model;
  Device device;
  std::map<std::string, std::string> attributes = {};
};

std::string line_of(const std::string& file) {
  const auto text = posix::read_file(file);
  return text.ok() ? std::string(core::ascii::trim(*text)) : std::string();
}

// Finds a value in lines like "Model: \t\t Tesla T4".
std::string told_by_driver(const std::string& text, std::string_view key) {
  for (std::string_view rest = text; !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    const auto colon = line.find(':');
    if (colon != std::string_view::npos && core::ascii::trim(line.substr(0, colon)) == key)
      return std::string(core::ascii::trim(line.substr(colon + 1)));
  }
  return {};
}

std::vector<Gpu> find_gpus(const std::string& root) {
  std::vector<Gpu> out;
  auto buses = posix::list(root + kPciDevices);
  std::sort(buses.begin(), buses.end());
  for (const auto& bus : buses) {
    const auto place = root + kPciDevices + "/" + bus;
    if (line_of(place + "/vendor") != kNvidia || !line_of(place + "/class").starts_with(kDisplay)) continue;
    const auto told = posix::read_file(root + kDriverGpus + "/" + bus + "/information");
    Gpu gpu{.model = told.ok() ? told_by_driver(*told, "Model") : std::string(),
            .device = {.id = told.ok() ? told_by_driver(*told, "GPU UUID") : std::string(),
                       .healthy = true,
                       .health_description = {},
                       .pci_bus_id = bus}};
    if (gpu.model.empty()) gpu.model = "PCI device " + line_of(place + "/device");
    if (gpu.device.id.empty()) {
      gpu.device.id = bus;
      gpu.device.healthy = false;
      gpu.device.health_description = "the GPU is not bound to NVIDIA's driver";
    }
    out.push_back(std::move(gpu));
  }
  return out;
}

struct Column {
  const char *asked, *name, *unit;
};
constexpr Column kColumns[] = {{"memory.total", "memory", " MiB"},
                               {"power.limit", "power", " W"},
                               {"clocks.max.graphics", "cores_clock", " MHz"},
                               {"clocks.max.memory", "memory_clock", " MHz"},
                               {"driver_version", "driver_version", ""}};

// nvidia-smi prints one line per card: its id, then the requested columns in order.
void add_attributes(const std::string& program, std::vector<Gpu>& gpus) {
  std::string query = "--query-gpu=uuid";
  for (const auto& column : kColumns) query += std::string(",") + column.asked;
  const char* path = ::getenv("PATH");
  const auto said = run_program({program, query, "--format=csv,noheader,nounits"},
                                {std::string("PATH=") + (path == nullptr ? "/usr/bin:/bin" : path)});
  if (!said.ok() || said->code != 0) return;
  for (std::string_view rest = said->out; !rest.empty();) {
    auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    const auto next = [&line] {
      const auto cell = line.substr(0, line.find(','));
      line.remove_prefix(std::min(line.size(), cell.size() + 1));
      return std::string(core::ascii::trim(cell));
    };
    const auto id = next();
    const auto gpu = std::find_if(gpus.begin(), gpus.end(), [&](const Gpu& g) { return g.device.id == id; });
    if (gpu == gpus.end()) continue;
    for (const auto& column : kColumns) {
      auto value = next();
      if (value.empty() || value.front() == '[') continue;  // "[N/A]"
      if (*column.unit != '\0') value = value.substr(0, value.find('.'));
      gpu->attributes[column.name] = value + column.unit;
    }
  }
}

}  // namespace

void fingerprint_gpu(const FingerprintOptions& options, Fingerprint& out) {
  auto gpus = find_gpus(options.root);
  if (gpus.empty()) return;
  add_attributes(options.nvidia_smi, gpus);
  for (auto& gpu : gpus) {
    auto group = std::find_if(out.devices.begin(), out.devices.end(), [&](const DeviceGroup& known) {
      return known.name == gpu.model && known.attributes == gpu.attributes;
    });
    if (group == out.devices.end())
      group = out.devices.insert(group, {.vendor = "nvidia",
                                         .type = "gpu",
                                         .name = gpu.model,
                                         .attributes = gpu.attributes,
                                         .devices = {}});
    group->devices.push_back(std::move(gpu.device));
  }
}

}  // namespace agent::client
