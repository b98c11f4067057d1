// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/block_sums.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <openssl/evp.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <ctime>

#include "agent/client/posix.h"

namespace agent::client::copy {
namespace {

constexpr std::int64_t kSettledSeconds = 2;
constexpr std::int64_t kKnownSumCost = kBlockBytes / 16;

BlockSums::Stamp stamp_of(const struct stat& info) {
  return {info.st_size, info.st_ctim.tv_sec, info.st_ctim.tv_nsec};
}

// Whether every later write will change the file's stamp. One in the same tick of the clock would not. Nor
// would one through a mapping to a page that is dirty already, so the pages are written out first; only these
// file systems then note the next write.
bool settle(int file, const struct stat& info) {
  struct statfs system {};
  if (std::time(nullptr) - info.st_ctim.tv_sec <= kSettledSeconds || ::fstatfs(file, &system) != 0)
    return false;
  const auto type = static_cast<std::uint32_t>(system.f_type);
  constexpr unsigned kWholly =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  return (type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC || type == BTRFS_SUPER_MAGIC) &&
         ::sync_file_range(file, 0, 0, kWholly) == 0;
}

}  // namespace

BlockSums::BlockSums(const std::string& secret) : cipher_(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free) {
  const auto key = core::digest({"block sums\n", secret});
  ASSERT(cipher_ &&
         EVP_EncryptInit_ex(cipher_.get(), EVP_aes_128_gcm(), nullptr, key.bytes.data(), nullptr) == 1);
}

// GMAC, which is several times faster than a cryptographic hash; the job is down while changed files are
// read. The nonce may repeat, because only the two nodes, which have the key, see the sums.
core::Digest BlockSums::sum(core::ByteView block) {
  core::Digest out;
  if (block[0] == '\0' && std::memcmp(block.data(), block.data() + 1, block.size() - 1) == 0) return out;
  constexpr unsigned char kNonce[12] = {};
  auto* cipher = cipher_.get();
  int n = 0;
  const bool made =
      EVP_EncryptInit_ex(cipher, nullptr, nullptr, nullptr, kNonce) == 1 &&
      EVP_EncryptUpdate(cipher, nullptr, &n, reinterpret_cast<const unsigned char*>(block.data()),
                        static_cast<int>(block.size())) == 1 &&
      EVP_EncryptFinal_ex(cipher, out.bytes.data(), &n) == 1 &&
      EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, static_cast<int>(out.bytes.size()),
                          out.bytes.data()) == 1;
  ASSERT(made);
  return out;
}

core::Result<std::uint64_t> BlockSums::read(int file, std::uint64_t from, std::uint64_t to,
                                            std::int64_t& budget, Sums& out) {
  buffer_.resize(kBlockBytes);
  for (auto block = from; block < to; ++block) {
    if (budget <= 0) return block;
    const auto data = ::lseek(file, static_cast<off_t>(block * kBlockBytes), SEEK_DATA);
    if (data < 0 && errno != ENXIO) return posix::failure("seek");
    if (data < 0 || (block = static_cast<std::uint64_t>(data) / kBlockBytes) >= to) break;
    std::size_t size = 0;
    while (size < kBlockBytes) {
      const auto n =
          ::pread(file, &buffer_[size], kBlockBytes - size, static_cast<off_t>(block * kBlockBytes + size));
      if (n < 0 && errno != EINTR) return posix::failure("read");
      if (n == 0) break;
      if (n > 0) size += static_cast<std::size_t>(n);
    }
    if (size == 0) break;
    out[block] = sum({buffer_.data(), size});
    budget -= static_cast<std::int64_t>(size);
  }
  return to;
}

core::Result<std::uint64_t> BlockSums::add(int file, std::uint64_t from, std::uint64_t to, Keep keep,
                                           std::int64_t& budget, Sums& out) {
  struct stat info {};
  if (::fstat(file, &info) != 0) return posix::failure("stat");
  auto* known = find(info);
  if (known == nullptr && from == 0 &&
      (keep == Keep::always || (keep == Keep::if_settled && settle(file, info))))
    known = &(files_[{info.st_dev, info.st_ino}] = Known{stamp_of(info)});
  if (known != nullptr && from < known->up_to) {
    const auto end = std::min(to, known->up_to);
    for (auto at = known->sums.lower_bound(from); at != known->sums.end() && at->first < end; ++at) {
      if (budget <= 0) return at->first;
      out.insert(out.end(), *at);
      budget -= kKnownSumCost;
    }
    from = end;
  }
  TRY(const auto reached, read(file, from, to, budget, out));
  if (known != nullptr && known->up_to == from) {
    known->sums.insert(out.lower_bound(from), out.end());
    known->up_to = reached;
  }
  return reached;
}

BlockSums::Known* BlockSums::find(const struct stat& info) {
  const auto found = files_.find({info.st_dev, info.st_ino});
  if (found == files_.end() || found->second.stamp != stamp_of(info)) return nullptr;
  found->second.used = true;
  return &found->second;
}

// With another size, the sum of the last block that both sizes have is no longer right.
void BlockSums::restamp(Known* known, const struct stat& info) {
  if (known == nullptr) return;
  if (const auto size = std::get<0>(known->stamp); size != info.st_size) {
    known->up_to = std::min(
        known->up_to, static_cast<std::uint64_t>(std::min<std::int64_t>(size, info.st_size)) / kBlockBytes);
    known->sums.erase(known->sums.lower_bound(known->up_to), known->sums.end());
  }
  known->stamp = stamp_of(info);
}

core::Status BlockSums::refresh(Known& known, int file, std::uint64_t from, std::uint64_t to) {
  to = std::min(to, known.up_to);
  if (from >= to) return core::ok_status();
  known.sums.erase(known.sums.lower_bound(from), known.sums.lower_bound(to));
  std::int64_t budget = INT64_MAX;
  TRY(read(file, from, to, budget, known.sums));
  return core::ok_status();
}

void BlockSums::sweep() {
  std::erase_if(files_, [](const auto& one) { return !one.second.used; });
  for (auto& [inode, known] : files_) known.used = false;
}

}  // namespace agent::client::copy
