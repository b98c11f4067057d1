// SPDX-License-Identifier: MPL-2.0
#include "cli/features/maintenance/program_file.h"

#include <archive.h>
#include <archive_entry.h>
#include <elf.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>

#include "cli/cluster/requests.h"
#include "core/base/digests/digest.h"
#include "core/base/limits/maintenance.h"
#include "core/base/text/ascii.h"

namespace cli::maintenance {
namespace {

struct StoredBytes {
  std::uint64_t bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Bytes", &StoredBytes::bytes);
  }
};

// The first member of the archive whose name begins with `prefix`; empty if there is none.
std::string member_of(std::string_view bytes, std::string_view prefix) {
  const std::unique_ptr<archive, int (*)(archive*)> reader(archive_read_new(), archive_read_free);
  for (const auto support :
       {archive_read_support_format_ar, archive_read_support_format_tar, archive_read_support_filter_gzip,
        archive_read_support_filter_xz, archive_read_support_filter_zstd})
    support(reader.get());
  if (archive_read_open_memory(reader.get(), bytes.data(), bytes.size()) != ARCHIVE_OK) return "";
  for (archive_entry* entry = nullptr; archive_read_next_header(reader.get(), &entry) == ARCHIVE_OK;) {
    if (const char* name = archive_entry_pathname(entry);
        name == nullptr || !std::string_view(name).starts_with(prefix))
      continue;
    std::string out(core::limits::kMiB, '\0');
    const auto size = archive_read_data(reader.get(), out.data(), out.size());
    out.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
    return out;
  }
  return "";
}

std::string control_field(std::string_view control, std::string_view name) {
  for (const auto line : core::ascii::fields(control, "\n"))
    if (line.starts_with(name)) return std::string(core::ascii::trim(line.substr(name.size())));
  return "";
}

core::Result<std::string> architecture_of_package(std::string_view bytes) {
  const auto control = member_of(member_of(bytes, "control.tar"), "./control");
  if (control_field(control, "Package:") != "nomad-cpp")
    return core::invalid("is not a package of nomad-cpp");
  return control_field(control, "Architecture:");
}

core::Result<std::string> architecture_of_program(std::string_view bytes) {
  Elf64_Ehdr header{};
  if (!bytes.starts_with(ELFMAG) || bytes.size() < sizeof header)
    return core::invalid("is neither a Debian package nor a program for Linux");
  std::memcpy(&header, bytes.data(), sizeof header);
  if (header.e_machine == EM_X86_64) return std::string("amd64");
  if (header.e_machine == EM_AARCH64) return std::string("arm64");
  return core::invalid("is a program for neither amd64 nor arm64");
}

}  // namespace

core::Result<LocalFile> read_program_file(const std::string& path) {
  std::error_code failed;
  const auto size = std::filesystem::file_size(path, failed);
  if (failed) return core::Error{core::Errc::io, "Cannot read " + path + ": " + failed.message()};
  if (size > core::limits::kProgramBytesMax) return core::invalid(path + " is larger than 1 GiB");
  LocalFile out{{.name = std::filesystem::path(path).filename(), .bytes = size}, std::string(size, '\0')};
  if (!std::ifstream(path, std::ios::binary).read(out.contents.data(), static_cast<std::streamsize>(size)))
    return core::Error{core::Errc::io, "Cannot read " + path + ": " + std::strerror(errno)};
  out.file.package = out.contents.starts_with("!<arch>\ndebian-binary");
  const auto architecture =
      out.file.package ? architecture_of_package(out.contents) : architecture_of_program(out.contents);
  if (!architecture.ok()) return core::invalid(path + " " + architecture.error().detail);
  out.file.architecture = *architecture;
  out.file.digest = core::hex(core::sha256(out.contents));
  return out;
}

core::Status send_program(const Call& call, const LocalFile& local, const core::ServerId& server) {
  const auto& file = local.file;
  for (std::uint64_t offset = 0; offset < file.bytes;) {
    const auto stored = enroll::decoded<StoredBytes>(call.api.put(
        "/v1/cluster/program/" + file.digest, local.contents.substr(offset, core::maintenance::kPieceBytes),
        {{"bytes", std::to_string(file.bytes)},
         {"offset", std::to_string(offset)},
         {"server_id", server.text}}));
    if (!stored.ok())
      return core::within("Error sending " + file.name + " to server " + server.text.substr(0, 8),
                          stored.error());
    if (stored->bytes <= offset) return core::Error{core::Errc::io, "A server does not store " + file.name};
    offset = stored->bytes;
  }
  return core::ok_status();
}

}  // namespace cli::maintenance
