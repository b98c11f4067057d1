// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "agent/client/executor/rootfs.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/text/integer.h"
#include "net/secure/keys.h"

namespace agent::client::images {
namespace {

core::WallTime modified(const std::string& path) {
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0
             ? core::WallTime{info.st_mtim.tv_sec * 1'000'000'000 + info.st_mtim.tv_nsec}
             : core::WallTime{};
}

// `sync`: fsync or syncfs.
core::Status sync_at(const std::string& directory, int (*sync)(int)) {
  const posix::Descriptor opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened.number() >= 0 && sync(opened.number()) == 0 ? core::ok_status()
                                                            : posix::failure("sync " + directory);
}

std::optional<Image> read_record(const std::string& path) {
  const auto text = posix::read_file(path);
  auto image = text.ok() ? core::from_json<Image>(*text, {.bytes = text->size()}) : text.error();
  if (!image.ok() || !std::ranges::all_of(image->layers, core::oci::is_digest)) return std::nullopt;
  return std::move(*image);
}

}  // namespace

core::Status Files::create() const {
  for (const char* part : {"", "/layers", "/records", "/work", "/trash"})
    TRY(posix::make_directories(directory_ + part, 0700));
  return core::ok_status();
}

bool Files::has_layer(const std::string& digest) const { return posix::exists(layer(digest)); }

core::Status Files::commit_layer(const std::string& unpacked, const std::string& digest) const {
  TRY(sync_at(unpacked, ::syncfs));
  if (::rename(unpacked.c_str(), layer(digest).c_str()) != 0) return posix::failure("rename " + unpacked);
  return sync_at(directory_ + "/layers", ::fsync);
}

std::string Files::record_path(const std::string& name) const {
  return directory_ + "/records/" + core::oci::hex_of(core::oci::digest_of(name));
}

std::optional<Image> Files::find(const std::string& name) const {
  auto image = read_record(record_path(name));
  if (image && !std::ranges::all_of(image->layers, [&](const auto& digest) { return has_layer(digest); }))
    image.reset();
  return image;
}

// Two pulls of one name may end at the same time, so each writes a file of its own.
core::Status Files::record(const Image& image) const {
  const auto name = "record-" + std::to_string(::getpid());
  TRY(posix::replace_file(directory_ + "/work", name, core::to_compact_json(image), true));
  if (::rename((directory_ + "/work/" + name).c_str(), record_path(image.name).c_str()) != 0)
    return posix::failure("rename " + name);
  return sync_at(directory_ + "/records", ::fsync);
}

// An image from an archive, whose name has a space, does not count. After a failure the image is pulled.
void Files::name_by_digest(const std::string& name) const {
  if (posix::exists(record_path(name))) return;
  for (const auto& file : posix::list(directory_ + "/records")) {
    auto image = read_record(directory_ + "/records/" + file);
    if (!image || image->name.find(' ') != std::string::npos ||
        image->name.substr(0, image->name.rfind(':')) + "@" + image->digest != name)
      continue;
    image->name = name;
    return void(record(*image));
  }
}

void Files::touch(const std::string& name) const {
  const posix::Descriptor record(::open(record_path(name).c_str(), O_RDONLY | O_CLOEXEC));
  if (record.number() >= 0) ::futimens(record.number(), nullptr);
}

std::vector<core::oci::ListedImage> Files::list() const {
  std::vector<core::oci::ListedImage> out;
  for (const auto& file : posix::list(directory_ + "/records")) {
    const auto path = directory_ + "/records/" + file;
    const auto image = read_record(path);
    if (!image) continue;
    out.push_back({.name = image->name, .digest = image->digest, .last_used = {modified(path)}});
    for (const auto& digest : std::set(image->layers.begin(), image->layers.end()))
      if (const auto bytes = posix::read_file(layer(digest) + "/" + kLayerBytes); bytes.ok())
        out.back().bytes += core::parse_integer<std::uint64_t>(*bytes).value_or(0);
  }
  std::ranges::sort(out, {}, &core::oci::ListedImage::name);
  return out;
}

core::Status Files::to_trash(const std::string& path) const {
  const auto to = directory_ + "/trash/" + net::secure::random_uuid();
  return ::rename(path.c_str(), to.c_str()) == 0 ? core::ok_status() : posix::failure("rename " + path);
}

core::Status Files::discard(const std::vector<core::oci::ListedImage>& images, std::set<std::string> kept,
                            core::WallTime stale) const {
  for (const auto& image : images) ::unlink(record_path(image.name).c_str());
  for (const auto& file : posix::list(directory_ + "/records"))
    if (const auto image = read_record(directory_ + "/records/" + file))
      kept.insert(image->layers.begin(), image->layers.end());
  for (const auto& name : posix::list(directory_ + "/work"))
    if (const auto path = directory_ + "/work/" + name;
        modified(path) <= stale && ::unlink(path.c_str()) != 0)
      TRY(to_trash(path));
  for (const auto& name : posix::list(directory_ + "/layers"))
    if (!kept.contains("sha256:" + name)) TRY(to_trash(directory_ + "/layers/" + name));
  return core::ok_status();
}

// A layer must not be back under its name, half deleted, after a power failure.
core::Status Files::empty_trash() const {
  const auto all = posix::list(directory_ + "/trash");
  if (!all.empty()) TRY(sync_at(directory_ + "/layers", ::fsync));
  for (const auto& name : all) TRY(paths::remove_tree(directory_ + "/trash/" + name));
  return core::ok_status();
}

bool Files::is_fuller_than(double percent) const {
  struct statvfs disk {};
  if (::statvfs(directory_.c_str(), &disk) != 0) return false;
  const auto used = static_cast<double>(disk.f_blocks - disk.f_bfree);
  return 100 * used > percent * (used + static_cast<double>(disk.f_bavail));
}

}  // namespace agent::client::images
