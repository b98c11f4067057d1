// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/tar.h"

#include <format>
#include <numeric>

namespace core {
namespace {

constexpr std::size_t kTarBlock = 512;

}  // namespace

std::string tar_header(std::string_view name, std::uint64_t size, unsigned mode, WallTime modified) {
  // Offsets of the header's fields. Numbers are octal.
  constexpr std::size_t kMode = 100, kUid = 108, kGid = 116, kSize = 124, kTime = 136, kChecksum = 148,
                        kType = 156, kMagic = 257, kVersion = 263;
  ASSERT(name.size() <= kMode);
  std::string out(kTarBlock, '\0');
  const auto put = [&out](std::size_t at, std::string_view text) { out.replace(at, text.size(), text); };
  put(0, name);
  put(kMode, std::format("{:07o}", mode));
  put(kUid, "0000000");
  put(kGid, "0000000");
  if (size < std::uint64_t{1} << 33) {
    put(kSize, std::format("{:011o}", size));
  } else {  // GNU's binary form
    out[kSize] = '\x80';
    for (std::size_t i = 0; i < 8; ++i) out[kTime - 1 - i] = static_cast<char>(size >> (8 * i));
  }
  put(kTime, std::format("{:011o}", modified.ns / 1'000'000'000));
  put(kChecksum, "        ");
  put(kType, "0");
  put(kMagic, "ustar");
  put(kVersion, "00");
  const auto sum =
      std::accumulate(out.begin(), out.end(), 0U, [](unsigned all, unsigned char c) { return all + c; });
  put(kChecksum, std::format("{:06o}", sum) + '\0');
  return out;
}

std::string tar_padding(std::uint64_t size) {
  return tar_end().substr(0, (kTarBlock - size % kTarBlock) % kTarBlock);
}

std::string tar_file(std::string_view name, std::string_view content, unsigned mode, WallTime modified) {
  return tar_header(name, content.size(), mode, modified).append(content) + tar_padding(content.size());
}

std::string tar_end() { return std::string(2 * kTarBlock, '\0'); }

}  // namespace core
