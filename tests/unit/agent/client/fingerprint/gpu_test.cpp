// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <sys/stat.h>

#include <fstream>

#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/posix.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;

namespace {

// The files of a machine with these cards.
struct Machine {
  test::TempDir dir;
  FingerprintOptions options;
  Machine() {
    options.root = dir.path();
    options.nvidia_smi = dir.path() + "/nvidia-smi";
  }
  void write(const std::string& path, const std::string& text) {
    const auto whole = dir.path() + path;
    REQUIRE(posix::make_directories(whole.substr(0, whole.rfind('/')), 0755).ok());
    std::ofstream(whole) << text;
  }
  void plug(const std::string& bus, const std::string& vendor, const std::string& kind) {
    const auto place = "/sys/bus/pci/devices/" + bus;
    write(place + "/vendor", vendor + "\n");
    write(place + "/class", kind + "\n");
    write(place + "/device", "0x1eb8\n");
  }
  void drive(const std::string& bus, const std::string& model, const std::string& id) {
    write("/proc/driver/nvidia/gpus/" + bus + "/information",
          "Model: \t\t " + model + "\nIRQ:   \t\t 44\nGPU UUID: \t " + id + "\nBus Type: \t PCIe\n");
  }
  Fingerprint look() {
    Fingerprint out;
    fingerprint_gpu(options, out);
    return out;
  }
};

}  // namespace

TEST_CASE("NVIDIA's cards are found, and those that are alike are of one kind", "[fingerprint][devices]") {
  Machine machine;
  machine.plug("0000:00:1e.0", "0x10de", "0x030200");
  machine.drive("0000:00:1e.0", "Tesla T4", "GPU-aa");
  machine.plug("0000:00:1f.0", "0x10de", "0x030200");
  machine.drive("0000:00:1f.0", "Tesla T4", "GPU-bb");
  machine.plug("0000:00:02.0", "0x8086", "0x030000");  // another maker's
  machine.plug("0000:00:03.0", "0x10de", "0x040300");  // its sound
  SECTION("with the driver alone") {
    const auto found = machine.look().devices;
    REQUIRE(found.size() == 1);
    CHECK(found[0].vendor == "nvidia");
    CHECK(found[0].type == "gpu");
    CHECK(found[0].name == "Tesla T4");
    REQUIRE(found[0].devices.size() == 2);
    CHECK(found[0].devices[1].id == "GPU-bb");
    CHECK(found[0].devices[1].pci_bus_id == "0000:00:1f.0");
    CHECK(found[0].devices[1].healthy);
  }
  SECTION("with nvidia-smi, which tells more of them") {
    machine.write("/nvidia-smi",
                  "#!/bin/sh\necho 'GPU-aa, 15109, 70.00, 1590, 5001, 550.54'\n"
                  "echo 'GPU-bb, 15109, [N/A], 1590, 5001, 550.54'\n");
    REQUIRE(::chmod(machine.options.nvidia_smi.c_str(), 0755) == 0);
    const auto found = machine.look().devices;
    REQUIRE(found.size() == 2);
    CHECK(found[0].attributes == std::map<std::string, std::string>{{"memory", "15109 MiB"},
                                                                    {"power", "70 W"},
                                                                    {"cores_clock", "1590 MHz"},
                                                                    {"memory_clock", "5001 MHz"},
                                                                    {"driver_version", "550.54"}});
    CHECK_FALSE(found[1].attributes.contains("power"));
  }
}

TEST_CASE("a card that no driver runs is told, and is not to be had", "[fingerprint][devices]") {
  Machine machine;
  machine.plug("0000:00:1e.0", "0x10de", "0x030000");
  const auto found = machine.look().devices;
  REQUIRE(found.size() == 1);
  CHECK(found[0].name == "PCI device 0x1eb8");
  CHECK_FALSE(found[0].devices.at(0).healthy);
  CHECK(found[0].devices.at(0).health_description == "the GPU is not bound to NVIDIA's driver");
}

TEST_CASE("a machine without cards has no devices", "[fingerprint][devices]") {
  CHECK(Machine().look().devices.empty());
}
