// SPDX-License-Identifier: MPL-2.0
#include "cli/features/images/archive.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "core/base/limits.h"
#include "core/oci/saved.h"
#include "core/oci/tar.h"
#include "net/http/zip.h"
#include "net/uv/pipe.h"

namespace cli::image {
namespace {

using core::Result;
using core::Status;

constexpr std::string_view kGzipBegins = "\x1f\x8b", kZstdBegins = "\x28\xb5\x2f\xfd";

struct ArchivedRoot {
  std::vector<std::string> diff_ids;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("diff_ids", &ArchivedRoot::diff_ids);
  }
};
struct ArchivedConfig {
  std::string os, architecture;
  ArchivedRoot root;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("os", &ArchivedConfig::os);
    visit("architecture", &ArchivedConfig::architecture);
    visit("rootfs", &ArchivedConfig::root);
  }
};

class ArchiveMembers {
 public:
  Status read(std::string_view archive) {
    core::oci::TarReader reader([&]() -> Result<std::string_view> { return std::exchange(archive, {}); });
    for (;;) {
      TRY(const auto entry, reader.next());
      if (!entry) return core::ok_status();
      using Type = core::oci::TarEntry::Type;
      const auto path = core::oci::MemberLinks::normal(entry->name);
      if (entry->type == Type::hard_link || entry->type == Type::symbolic_link)
        links_.add(path, entry->link, entry->type == Type::symbolic_link);
      if (entry->type != Type::file) continue;
      TRY(files_[path], entry->size == 0 ? Result<std::string_view>("") : reader.content(entry->size));
      if (files_[path].size() != entry->size)
        return core::invalid("it ends within " + core::quoted(entry->name));
    }
  }

  Result<std::string_view> file(const std::string& name) const {
    const auto found = files_.find(links_.follow(name));
    if (found == files_.end()) return core::invalid("it lacks " + core::quoted(name));
    return found->second;
  }

  // Reads a blob, and checks its digest if its file name has one, as in blobs/sha256 and for Docker's
  // configurations.
  Result<core::model::ImageBlob> blob(const std::string& name, ArchivedImage& image) {
    TRY(const auto bytes, file(name));
    auto& digest = digests_[bytes.data()];
    if (digest.empty()) digest = core::oci::digest_of(bytes);
    const std::filesystem::path path(name);
    const auto named = "sha256:" + path.stem().string();
    if ((path.parent_path().filename() == "sha256" || path.extension() == ".json") &&
        core::oci::is_digest(named) && named != digest)
      return core::invalid(core::quoted(name) + " does not match its digest");
    image.blobs[digest] = bytes;
    return core::model::ImageBlob{digest, bytes.size()};
  }

 private:
  std::map<std::string, std::string_view> files_;
  core::oci::MemberLinks links_;
  std::map<const char*, std::string> digests_;
};

Result<ArchivedImage> archived_image(ArchiveMembers& members, const core::oci::SavedImage& saved) {
  ArchivedImage out{saved.tags, {}, {}};
  TRY(out.content.config, members.blob(saved.config, out));
  const auto text = out.blobs.at(out.content.config.digest);
  TRY(core::oci::parse_config(text, ""));
  TRY(const auto config, core::from_json<ArchivedConfig>(text, {.bytes = core::limits::kManifestBytesMax}));
  if (!config.os.empty() && config.os != "linux")
    return core::invalid("its image is for " + core::quoted(config.os) + ", not for Linux");
  out.content.architecture = config.architecture;
  const auto& listed = config.root.diff_ids;
  if (!listed.empty() && listed.size() != saved.layers.size())
    return core::invalid("the image's configuration lists other layers than its manifest");
  for (std::size_t i = 0; i < saved.layers.size(); ++i) {
    TRY(const auto layer, members.blob(saved.layers[i], out));
    const auto bytes = out.blobs.at(layer.digest);
    if (bytes.starts_with(kZstdBegins))
      return core::invalid("its layers are compressed with zstd; save the image with plain or gzip layers");
    const bool compressed = bytes.starts_with(kGzipBegins);  // the nodes verify compressed layers
    if (!listed.empty() && !compressed && listed[i] != layer.digest)
      return core::invalid("layer " + core::quoted(saved.layers[i]) + " does not match its digest");
    out.content.layers.push_back(layer);
  }
  TRY(core::model::check_content(out.content));
  return out;
}

core::Error archive_failure(const std::string& what) {
  return {core::Errc::io, "cannot " + what + ": " + std::strerror(errno)};
}

// Copies the archive to a temporary file, and decompresses it if needed. The file is unlinked at once, so it
// is never left behind.
Result<net::uv::Descriptor> plain_copy(int from, const std::string& scratch) {
  auto name = scratch + "/nomad-image-XXXXXX";
  net::uv::Descriptor to(::mkostemp(name.data(), O_CLOEXEC));
  if (to.number() < 0) return archive_failure("make a file in " + scratch);
  ::unlink(name.c_str());
  const auto write = [&](core::ByteView bytes) -> Status {
    for (ssize_t n = 0; !bytes.empty(); bytes.remove_prefix(static_cast<std::size_t>(n))) {
      n = ::write(to.number(), bytes.data(), bytes.size());
      if (n < 0) return archive_failure("write to " + scratch);
    }
    return core::ok_status();
  };
  std::optional<net::http::Gunzip> gunzip;
  std::string buffer(1 << 18, '\0');
  for (bool first = true;; first = false) {
    const auto n = ::read(from, buffer.data(), buffer.size());
    if (n < 0) return archive_failure("read it");
    if (n == 0) break;
    const std::string_view piece(buffer.data(), static_cast<std::size_t>(n));
    if (first && piece.starts_with(kGzipBegins)) gunzip.emplace();
    TRY(gunzip ? gunzip->add(piece, write) : write(piece));
  }
  if (gunzip) TRY(gunzip->finish());
  return to;
}

}  // namespace

Result<std::vector<ArchivedImage>> images_in(std::string_view archive, const std::string& architecture) {
  for (const std::string_view begins :
       {kZstdBegins, std::string_view("\xfd\x37zXZ"), std::string_view("BZh")})
    if (archive.starts_with(begins))
      return core::invalid("it is compressed, and not with gzip; decompress it into \"nomad image push -\"");
  ArchiveMembers members;
  TRY(members.read(archive));
  const auto read = [&](const std::string& path) -> Result<std::string> {
    TRY(const auto bytes, members.file(path));
    return std::string(bytes.substr(0, core::limits::kManifestBytesMax + 1));
  };
  TRY(const auto saved, core::oci::saved_images(read, architecture));
  std::vector<ArchivedImage> out;
  for (const auto& one : saved) {
    TRY(auto image, archived_image(members, one));
    out.push_back(std::move(image));
  }
  return out;
}

Result<std::shared_ptr<const std::string_view>> map_archive(const std::string& path,
                                                            const std::string& scratch) {
  net::uv::Descriptor file(path == "-" ? ::dup(STDIN_FILENO) : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat info {};
  if (file.number() < 0 || ::fstat(file.number(), &info) != 0) return archive_failure("open it");
  std::string begins(2, '\0');
  if (!S_ISREG(info.st_mode) || (::pread(file.number(), begins.data(), 2, 0) == 2 && begins == kGzipBegins)) {
    TRY(file, plain_copy(file.number(), scratch));
    if (::fstat(file.number(), &info) != 0) return archive_failure("read it");
  }
  const auto size = static_cast<std::size_t>(info.st_size);
  if (size == 0) return core::invalid("it is empty");
  void* const bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file.number(), 0);
  if (bytes == MAP_FAILED) return archive_failure("read it");
  return std::shared_ptr<const std::string_view>(new std::string_view(static_cast<const char*>(bytes), size),
                                                 [bytes, size](const std::string_view* view) {
                                                   ::munmap(bytes, size);
                                                   delete view;
                                                 });
}

}  // namespace cli::image
