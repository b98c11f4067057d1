// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/runtimes.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <stdexcept>

#include "core/base/text/base64.h"
#include "tests/integration/harness/work.h"

namespace integration {
namespace {

std::string without(const std::string& probe, const std::string& package) {
  if (::geteuid() != 0) return "isolated tasks need root";
  return std::system((probe + " >/dev/null 2>&1").c_str()) == 0 ? "" : package + " is not installed";
}

std::string bootable(std::string sector) {
  sector.resize(510, '\0');
  return sector + "\x55\xAA" + std::string(512 * 63, '\0');
}

}  // namespace

std::string without_java() { return without("java -version", "default-jre-headless"); }
std::string without_qemu() { return without("qemu-system-x86_64 --version", "qemu-system-x86"); }
std::string without_postgres() { return without("ls /usr/lib/postgresql/*/bin/postgres", "postgresql"); }

std::string postgres_programs() {
  std::error_code none;
  for (const auto& version : std::filesystem::directory_iterator("/usr/lib/postgresql", none))
    if (std::filesystem::exists(version.path() / "bin/postgres")) return version.path() / "bin";
  return "";
}

std::string waiting_disk() {
  const unsigned char program[] = {
      0xFA,                                      // no interrupts: the BIOS would write between the letters
      0xFC, 0x31, 0xC0, 0x8E, 0xD8,              // clear the direction flag; data segment 0
      0xBE, 0x30, 0x7C,                          // address of the text
      0xAC, 0x84, 0xC0, 0x74, 0x06,              // load the next character; 0 ends the text
      0xBA, 0xF8, 0x03, 0xEE, 0xEB, 0xF5,        // write it to the serial port
      0xBA, 0x02, 0x06, 0xB8, 0x00, 0x01, 0xEF,  // enable the power button event
      0xBA, 0x00, 0x06, 0xFB,                    // its port; interrupts again
      0xF4, 0xED, 0xF6, 0xC4, 0x01, 0x74, 0xF9,  // look after each tick
      0xBA, 0x04, 0x06, 0xB8, 0x00, 0x20, 0xEF,  // switch off
      0xF4, 0xEB, 0xFD,
  };
  return bootable(std::string(reinterpret_cast<const char*>(program), sizeof program) + "ready\n");
}

// Writes 1 to port 0x501; the device makes 2 * 1 + 1 of it.
std::string failing_disk() { return bootable("\xBA\x01\x05\xB0\x01\xEE\xF4"); }

// Debian's runtime has the compiler's module, though no javac.
std::string java_class(const std::string& name, const std::string& source) {
  const Directory work;
  const auto ran =
      run({"java", "-m", "jdk.compiler/com.sun.tools.javac.Main", work.file(name + ".java", source)});
  if (ran.code != 0) throw std::runtime_error("the class does not compile: " + ran.err);
  return text_of_file(work.path() + "/" + name + ".class");
}

std::string local_file(const std::string& name, const std::string& bytes) {
  return "template {\n data = \"{{ \\\"" + core::to_base64(bytes) +
         "\\\" | base64Decode }}\"\n destination = \"local/" + name + "\"\n perms = \"0666\"\n}\n";
}

}  // namespace integration
