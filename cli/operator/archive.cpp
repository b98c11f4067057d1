// SPDX-License-Identifier: MPL-2.0
#include "cli/operator/archive.h"

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <utility>

#include "core/base/assert.h"
#include "net/http/zip.h"

namespace cli {
namespace {

constexpr std::size_t kTarBlock = 512;

// The header of a plain file (POSIX.1-1988, "ustar"): fields at fixed places, numbers in octal digits.
std::string tar_header(const std::string& name, std::size_t bytes, core::WallTime modified) {
  constexpr std::size_t kMode = 100, kSize = 124, kTime = 136, kChecksum = 148, kType = 156, kMagic = 257;
  std::string out(kTarBlock, '\0');
  const auto octal = [&out](std::size_t at, int digits, std::uint64_t value) {
    char text[24];
    std::snprintf(text, sizeof text, "%0*llo", digits, static_cast<unsigned long long>(value));
    out.replace(at, static_cast<std::size_t>(digits), text, static_cast<std::size_t>(digits));
  };
  out.replace(0, name.size(), name);
  octal(kMode, 7, 0600);
  octal(kSize, 11, bytes);
  octal(kTime, 11, static_cast<std::uint64_t>(modified.ns / 1'000'000'000));
  out[kType] = '0';
  out.replace(kMagic, 8, std::string_view("ustar\00000", 8));
  out.replace(kChecksum, 8, 8, ' ');
  std::uint64_t sum = 0;
  for (const char c : out) sum += static_cast<unsigned char>(c);
  octal(kChecksum, 6, sum);
  out[kChecksum + 6] = '\0';
  return out;
}

}  // namespace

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
  ASSERT(name.size() <= 100);
  auto blocks = tar_header(name, content.size(), modified);
  blocks += content;
  blocks.resize((blocks.size() + kTarBlock - 1) / kTarBlock * kTarBlock, '\0');
  return append(blocks);
}

// Two empty blocks end an archive.
core::Status Archive::close() { return append(std::string(2 * kTarBlock, '\0')); }

}  // namespace cli
