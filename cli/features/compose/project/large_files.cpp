// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/large_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <format>

#include "core/base/digests/digest.h"
#include "core/base/digests/digest_stream.h"
#include "net/secure/pieces.h"
#include "net/uv/pipe.h"

namespace cli::project {
namespace {

using core::model::kLargePieceBytes;
using core::model::ListedFile;
using TakePacked = std::function<void(core::ByteView)>;

core::Error unreadable_file(const std::string& path) {
  return {core::Errc::io, path + ": " + std::strerror(errno)};
}

std::string path_in_tree(const LocalTree& tree, const std::string& path) {
  return path.empty() ? tree.root : tree.root + "/" + path;
}

class TreeScan {
 public:
  explicit TreeScan(std::string root) : tree_{std::move(root)} {}

  core::Status add(const std::string& path) {
    const auto local = path_in_tree(tree_, path);
    struct stat info {};
    if (::lstat(local.c_str(), &info) != 0) return unreadable_file(local);
    ListedFile file{.path = path, .mode = info.st_mode & 0777U};
    std::error_code problem;
    if (S_ISDIR(info.st_mode)) {
      file.kind = ListedFile::Kind::folder;
    } else if (S_ISLNK(info.st_mode)) {
      file.kind = ListedFile::Kind::link;
      file.content = std::filesystem::read_symlink(local, problem).string();
    } else if (!S_ISREG(info.st_mode)) {
      return core::invalid(local + " is neither a file nor a folder");
    } else if (::access(local.c_str(), R_OK) != 0) {
      return unreadable_file(local);
    } else {
      file.size = static_cast<std::uint64_t>(info.st_size);
    }
    TRY(total_.add(file));
    tree_.files.push_back(std::move(file));
    stamp_ = core::chain(stamp_, {std::format("{} {} {}.{} {}", info.st_ino, info.st_size,
                                              info.st_ctim.tv_sec, info.st_ctim.tv_nsec, path)});
    if (S_ISDIR(info.st_mode))
      for (std::filesystem::directory_iterator entry(local, problem), end; !problem && entry != end;
           entry.increment(problem))
        TRY(add((path.empty() ? "" : path + "/") + entry->path().filename().string()));
    return problem ? core::Error{core::Errc::io, local + ": " + problem.message()} : core::ok_status();
  }

  core::Result<LocalTree> take() && {
    std::ranges::sort(tree_.files, {}, &ListedFile::path);
    TRY(core::model::check_attached_files(core::model::outline_of(tree_.files)));
    core::model::assign_layers(tree_.files);
    tree_.stamp = core::to_hex(stamp_);
    return std::move(tree_);
  }

 private:
  LocalTree tree_;
  core::model::LargeTotal total_;
  core::Digest stamp_;
};

class LayerWriter {
 public:
  LayerWriter(const net::secure::Key& key, const TakePacked& take) : key_(key), take_(take) {}

  void add(core::ByteView bytes) {
    while (!bytes.empty()) {
      const auto part = bytes.substr(0, kLargePieceBytes - piece_.size());
      piece_ += part;
      bytes.remove_prefix(part.size());
      if (piece_.size() == kLargePieceBytes) flush();
    }
  }
  core::model::ImageBlob finish() {
    if (!piece_.empty()) flush();
    return {"sha256:" + core::hex(sum_.take()), size_};
  }

 private:
  void flush() {
    const auto sealed = net::secure::seal_piece(key_, pieces_++, piece_);
    piece_.clear();
    sum_.add(sealed);
    size_ += sealed.size();
    take_(sealed);
  }

  const net::secure::Key& key_;
  const TakePacked& take_;
  core::Bytes piece_;
  core::Sha256 sum_;
  std::uint64_t pieces_ = 0, size_ = 0;
};

// Returns the file's digest.
core::Result<std::string> pack_local_file(const std::string& path, std::uint64_t size, LayerWriter& layer) {
  const net::uv::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  if (file.number() < 0) return unreadable_file(path);
  core::Sha256 sum;
  core::Bytes buffer(std::min<std::uint64_t>(size + 1, kLargePieceBytes), '\0');
  for (std::uint64_t got = 0;;) {
    const auto n = ::read(file.number(), buffer.data(), buffer.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return unreadable_file(path);
    const core::ByteView part(buffer.data(), static_cast<std::size_t>(n));
    got += part.size();
    if (got > size || (n == 0 && got < size))
      return core::Error{core::Errc::conflict, path + " has changed while it was read; try again"};
    if (n == 0) return core::hex(sum.take());
    sum.add(part);
    layer.add(part);
  }
}

}  // namespace

core::Result<LocalTree> scan_tree(const std::string& path) {
  std::error_code problem;
  TreeScan scan(std::filesystem::canonical(path, problem).string());
  if (problem) return core::Error{core::Errc::not_found, path + ": " + problem.message()};
  TRY(scan.add(""));
  return std::move(scan).take();
}

core::Result<core::model::ImageContent> pack_tree(LocalTree& tree, const net::secure::Key& key,
                                                  const TakePacked& take) {
  using core::model::kLargeFormat;
  core::model::ImageContent out{{"sha256:" + core::hex(core::sha256(kLargeFormat)), kLargeFormat.size()},
                                {{}}};
  take(kLargeFormat);
  std::optional<LayerWriter> layer(std::in_place, key, take);
  for (auto& file : tree.files) {
    if (file.kind != ListedFile::Kind::file) continue;
    if (file.layer > out.layers.size()) {
      out.layers.push_back(layer->finish());
      layer.emplace(key, take);
    }
    if (const auto held = tree.in_memory.find(file.path); held != tree.in_memory.end()) {
      file.content = core::hex(core::sha256(held->second));
      layer->add(held->second);
      continue;
    }
    TRY(file.content, pack_local_file(path_in_tree(tree, file.path), file.size, *layer));
  }
  if (auto last = layer->finish(); last.size > 0) out.layers.push_back(std::move(last));
  layer.emplace(key, take);
  layer->add(core::model::pack_file_list(tree.files));
  out.layers[0] = layer->finish();
  return out;
}

}  // namespace cli::project
