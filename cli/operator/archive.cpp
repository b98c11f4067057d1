// SPDX-License-Identifier: MPL-2.0
#include "cli/operator/archive.h"

#include <cerrno>
#include <cstring>
#include <utility>

#include "core/base/text/tar.h"
#include "net/http/zip.h"

namespace cli {

core::Result<Archive> Archive::create(const std::string& path) {
  if (std::ifstream(path).good())
    return core::Error{core::Errc::conflict, "Destination file already exists: \"" + path + "\""};
  std::ofstream file(path, std::ios::binary);
  if (!file) return core::Error{core::Errc::io, "Failed to create \"" + path + "\": " + std::strerror(errno)};
  return Archive(std::move(file));
}

core::Status Archive::append(std::string_view blocks) {
  TRY(const auto compressed, net::http::gzip(blocks));
  file_.write(compressed.data(), static_cast<std::streamsize>(compressed.size()));
  file_.flush();
  if (!file_) return core::Error{core::Errc::io, "The archive could not be written"};
  return core::ok_status();
}

core::Status Archive::add(const std::string& name, std::string_view content, core::WallTime modified) {
  return append(core::tar_file(name, content, 0600, modified));
}

core::Status Archive::close() { return append(core::tar_end()); }

}  // namespace cli
