// SPDX-License-Identifier: MPL-2.0
// The files of `cluster upgrade`: what they are, and their way to the servers.
#pragma once

#include <string>

#include "cli/call.h"
#include "core/features/maintenance/model/machine.h"

namespace cli::maintenance {

struct LocalFile {
  core::maintenance::ProgramFile file;
  std::string contents;
};
core::Result<LocalFile> read_program_file(const std::string& path);

// A server that has the file gets only its first piece.
core::Status send_program(const Call& call, const LocalFile& local, const core::ServerId& server);

}  // namespace cli::maintenance
