// SPDX-License-Identifier: MPL-2.0
// Java, QEMU and PostgreSQL from Debian, and programs for them.
#pragma once

#include <string>

namespace integration {

// These return an empty string, or why the program is not available. `make test-all` installs them.
std::string without_java();
std::string without_qemu();
std::string without_postgres();
// The directory of PostgreSQL's programs; empty if it is not installed.
std::string postgres_programs();

// A disk image whose boot sector writes "ready" to the serial port, waits for the power button, and then
// switches the machine off.
std::string waiting_disk();
// One that ends QEMU with exit code 3, if the machine has an isa-debug-exit device.
std::string failing_disk();

// The class file of a program with one public class of this name; throws if it does not compile.
std::string java_class(const std::string& name, const std::string& source);

// HCL for a task: these bytes as a file in local/.
std::string local_file(const std::string& name, const std::string& bytes);

}  // namespace integration
