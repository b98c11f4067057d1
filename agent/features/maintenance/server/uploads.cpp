// SPDX-License-Identifier: MPL-2.0
#include "agent/features/maintenance/server/uploads.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "core/base/digests/digest.h"
#include "core/base/digests/digest_stream.h"
#include "core/features/maintenance/model/machine.h"

namespace agent::server {
namespace {

namespace fs = std::filesystem;
using core::maintenance::kPieceBytes;

core::Bytes next_piece(std::ifstream& file) {
  core::Bytes out(kPieceBytes, '\0');
  file.read(out.data(), static_cast<std::streamsize>(out.size()));
  out.resize(static_cast<std::size_t>(file.gcount()));
  return out;
}

}  // namespace

core::Result<std::string> digest_of_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  core::Sha256 digest;
  while (file) digest.add(next_piece(file));
  if (!file.eof()) return core::Error{core::Errc::io, "cannot read " + path};
  return core::hex(digest.take());
}

core::Result<std::uint64_t> Uploads::append(const std::string& digest, std::uint64_t offset,
                                            std::uint64_t total, core::ByteView bytes) const {
  const auto whole = folder_ + "/" + digest, part = whole + ".part";
  std::error_code failed;
  if (const auto size = fs::file_size(whole, failed); !failed) {
    fs::last_write_time(whole, fs::file_time_type::clock::now(), failed);
    return size;
  }
  fs::create_directories(folder_, failed);
  if (offset != 0 && fs::file_size(part, failed) != offset)
    return core::Error{core::Errc::conflict,
                       "this piece does not follow the last one; send the file from its beginning"};
  std::ofstream file(part, std::ios::binary | (offset == 0 ? std::ios::trunc : std::ios::app));
  file.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  file.close();
  if (!file)
    return fs::remove(part, failed),
           core::Error{core::Errc::io, "cannot write " + part + "; its disk may be full"};
  if (offset + bytes.size() < total) return offset + bytes.size();
  TRY(const auto found, digest_of_file(part));
  if (found != digest) return fs::remove(part, failed), core::invalid("the file does not have its digest");
  fs::rename(part, whole, failed);
  if (failed) return core::Error{core::Errc::io, "cannot rename " + part + ": " + failed.message()};
  return total;
}

core::Result<core::Bytes> Uploads::piece(const std::string& digest, std::uint64_t offset) const {
  std::ifstream file;
  if (core::maintenance::is_program_digest(digest)) file.open(folder_ + "/" + digest, std::ios::binary);
  if (!file.is_open())
    return core::Error{core::Errc::not_found, "a server lacks the file; run the command again"};
  file.seekg(static_cast<std::streamoff>(offset));
  return next_piece(file);
}

void Uploads::keep_only(const std::vector<std::string>& digests, core::Duration spared) const {
  std::error_code failed, ignored;
  for (fs::directory_iterator at(folder_, failed), end; !failed && at != end; at.increment(failed))
    if (std::ranges::count(digests, at->path().filename().string()) == 0 &&
        fs::file_time_type::clock::now() - at->last_write_time(ignored) >= spared)
      fs::remove(at->path(), ignored);
  fs::remove(folder_, ignored);  // if it is empty
}

}  // namespace agent::server
