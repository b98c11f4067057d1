// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/transfer/path_copy.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

#include "agent/client/posix.h"

namespace agent::client::transfer {
namespace {

constexpr std::size_t kFileStepBytes = 16 << 20;

}  // namespace

core::Result<std::unique_ptr<PathCopy>> PathCopy::begin(const std::string& from, const std::string& path,
                                                        const std::string& to, bool at_rest) {
  auto out = std::make_unique<PathCopy>();
  if (path.empty()) {
    TRY(out->tree_.emplace(paths::Place{from, ""}, paths::Place{to, ""}).begin(at_rest));
    return out;
  }
  const auto [above, name] = paths::split_last(path);
  out->to_ = to;
  out->name_ = name;
  const auto parent = paths::find_directory({from, above});
  struct stat info {};
  if (!parent.ok() || ::fstatat(parent->number(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0)
    return core::Error{core::Errc::invalid, "that copy has no " + core::quoted(path)};
  TRY(const auto target, paths::open_root(to));
  if (S_ISDIR(info.st_mode)) {
    TRY(paths::make_directory(target.number(), name, {.mode = 0700, .uid = {}, .gid = {}}));
    TRY(out->tree_.emplace(paths::Place{from, path}, paths::Place{to, name}).begin(at_rest));
    return out;
  }
  if (!S_ISREG(info.st_mode)) return core::invalid(core::quoted(path) + " is neither a file nor a folder");
  TRY(auto attributes, copy::read_entry(parent->number(), name, path, info));
  TRY(auto source, paths::open_file(parent->number(), name, O_RDONLY));
  TRY(auto created, paths::create_file(target.number(), name, 0600));
  out->file_ = File{std::move(source), std::move(created), std::move(attributes)};
  return out;
}

core::Result<bool> PathCopy::advance() {
  if (tree_) return tree_->advance();
  const auto sent = ::sendfile(file_->to.number(), file_->from.number(), nullptr, kFileStepBytes);
  if (sent < 0) return posix::failure("copy " + name_);
  if (sent > 0) return false;
  TRY(const auto target, paths::find_directory({to_, "."}));
  struct stat info {};
  TRY(const auto present, copy::read_entry(target.number(), name_, name_, info));
  TRY(copy::set_attributes(target.number(), name_, present, file_->attributes, true));
  return true;
}

}  // namespace agent::client::transfer
