// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/large_attachment.h"

#include <algorithm>
#include <bit>
#include <format>

#include "core/base/binary.h"
#include "core/base/digests/digest.h"
#include "core/base/limits/attachments.h"
#include "core/model/job/job.h"

namespace core::model {
namespace {

constexpr std::string_view kLargeDigestPrefix = "sha256:";
constexpr std::size_t kLargeHexBytes = 64, kLargeDigestBytes = kLargeDigestPrefix.size() + kLargeHexBytes,
                      kLargeKeyBytes = 32, kLinkTargetBytes = 4095;
constexpr std::uint64_t kUsualLayerBytes = 4 << 20, kUsualLayers = 64;

bool is_sha256_hex(std::string_view text) {
  return text.size() == kLargeHexBytes && text.find_first_not_of("0123456789abcdef") == text.npos;
}

bool is_large_digest(std::string_view text) {
  return text.starts_with(kLargeDigestPrefix) && is_sha256_hex(text.substr(kLargeDigestPrefix.size()));
}

// The attachment itself is mounted by its path, so it must not be a link.
bool fits_its_kind(const ListedFile& file) {
  if (file.kind == ListedFile::Kind::file) return is_sha256_hex(file.content);
  if (file.kind == ListedFile::Kind::folder) return file.size == 0 && file.content.empty();
  return file.kind == ListedFile::Kind::link && file.size == 0 && !file.path.empty() &&
         !file.content.empty() && file.content.find('\0') == std::string::npos;
}

void assign_offsets(FileList& files) {
  std::array<std::uint64_t, 256> ends{};
  for (auto& file : files) file.offset = std::exchange(ends[file.layer], ends[file.layer] + file.size);
}

}  // namespace

Attachment large_content(const LargeReference& reference) {
  return {{.mode = kLargeMark, .data = reference.digest + reference.key}};
}

Result<LargeReference> large_reference(const Attachment& content) {
  if (content.size() != 1 || content[0].mode != kLargeMark || content[0].folder || !content[0].path.empty() ||
      content[0].data.size() != kLargeDigestBytes + kLargeKeyBytes ||
      !is_large_digest(content[0].data.substr(0, kLargeDigestBytes)))
    return Error{Errc::too_large, "it is large, so the command that submits the job must upload it"};
  return LargeReference{content[0].data.substr(0, kLargeDigestBytes),
                        content[0].data.substr(kLargeDigestBytes)};
}

std::string revision_suffix(const Attachment& content) {
  const auto reference = large_reference(content);
  return reference.ok() ? "@" + reference->digest : "";
}

std::string image_of_revision(std::string_view revision) {
  const auto at = revision.find('@');
  return at != revision.npos && is_large_digest(revision.substr(at + 1))
             ? std::string(revision.substr(at + 1))
             : "";
}

FileList list_of(const Attachment& content) {
  FileList out;
  for (const auto& file : content)
    out.push_back({file.path, file.folder ? ListedFile::Kind::folder : ListedFile::Kind::file, file.mode,
                   file.data.size(), file.folder ? "" : hex(sha256(file.data)), 0, out.size()});
  return out;
}

Attachment outline_of(const FileList& files) {
  Attachment out;
  for (const auto& file : files) out.push_back({file.path, file.kind == ListedFile::Kind::folder, file.mode});
  return out;
}

void assign_layers(FileList& files) {
  std::uint64_t total = 0;
  for (const auto& file : files) total += file.size;
  const auto usual = std::bit_ceil(std::max(kUsualLayerBytes, total / kUsualLayers));
  std::uint8_t layer = 1;
  for (auto& file : files) {
    file.layer = file.size == 0 ? 0 : layer;
    if (checksum(file.path) % usual < file.size && layer + 1U < limits::kImageLayersMax) ++layer;
  }
  assign_offsets(files);
}

Bytes pack_file_list(const FileList& files) {
  Writer out;
  for (const auto& file : files) {
    out.string(file.path);
    out.u8(static_cast<std::uint8_t>(file.kind));
    out.u32(file.mode);
    out.u64(file.size);
    out.string(file.content);
    out.u8(file.layer);
  }
  return out.take();
}

Result<FileList> unpack_file_list(ByteView packed) {
  Reader in(packed);
  FileList files;
  LargeTotal total;
  while (in.remaining() > 0) {
    ListedFile file;
    TRY(file.path, in.string(limits::kAttachedPathBytesMax));
    TRY(const auto kind, in.u8());
    file.kind = static_cast<ListedFile::Kind>(kind);
    TRY(file.mode, in.u32());
    TRY(file.size, in.u64());
    TRY(file.content, in.string(kLinkTargetBytes));
    TRY(file.layer, in.u8());
    TRY(total.add(file));
    if (!fits_its_kind(file) || (!files.empty() && file.path <= files.back().path))
      return Error{Errc::corrupt, "the entry " + core::quoted(file.path) + " is malformed"};
    files.push_back(std::move(file));
  }
  TRY(check_attached_files(outline_of(files)));
  assign_offsets(files);
  return files;
}

Status LargeTotal::add(const ListedFile& file) {
  bytes_ += std::min(file.size, limits::kLargeBytesMax + 1);
  names_ += file.path.size() + (file.kind == ListedFile::Kind::link ? file.content.size() : 0);
  if (++files_ <= limits::kLargeFilesMax && bytes_ <= limits::kLargeBytesMax &&
      names_ <= limits::kLargeNamesBytesMax)
    return ok_status();
  return Error{Errc::too_large, std::format("it has more than {} GiB, {} files or {} MiB of paths",
                                            limits::kLargeBytesMax >> 30U, limits::kLargeFilesMax,
                                            limits::kLargeNamesBytesMax >> 20U)};
}

bool is_only_mounted(const Job& job, const std::string& name) {
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments)
        if (use.name == name && !use.destination.starts_with('/')) return false;
  return true;
}

std::vector<std::string> choose_large(const AttachmentContents& contents,
                                      const std::vector<std::string>& candidates) {
  struct Weight {
    std::size_t bytes = 0, files = 0;
  };
  std::vector<std::string> out;
  std::map<std::string, Weight> movable;
  Weight all;
  for (const auto& [name, content] : contents) {
    Weight own{kLargeDigestBytes + kLargeKeyBytes, 1};
    if (!is_large(content)) own = {0, content.size()};
    for (const auto& file : content) own.bytes += is_large(content) ? 0 : file.path.size() + file.data.size();
    all = {all.bytes + name.size() + own.bytes, all.files + own.files};
    if (std::ranges::count(candidates, name) == 0) continue;
    if (is_large(content))
      out.push_back(name);
    else
      movable[name] = own;
  }
  while (!movable.empty() &&
         (all.bytes > limits::kAttachedBytesMax || all.files > limits::kAttachedFilesMax)) {
    const auto most = std::ranges::max_element(movable, {}, [&](const auto& one) {
      return all.bytes > limits::kAttachedBytesMax ? one.second.bytes : one.second.files;
    });
    all = {all.bytes + kLargeDigestBytes + kLargeKeyBytes - most->second.bytes,
           all.files + 1 - most->second.files};
    out.push_back(most->first);
    movable.erase(most);
  }
  return out;
}

}  // namespace core::model
