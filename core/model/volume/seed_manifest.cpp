// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/seed_manifest.h"

#include <algorithm>

#include "core/base/binary.h"
#include "core/base/limits/attachments.h"

namespace core::model {
namespace {

constexpr std::string_view kSeedManifestFormat = "seed manifest 1\n";

Result<ManifestFile> read_manifest_file(Reader& in) {
  ManifestFile file;
  TRY(file.path, in.string(limits::kAttachedPathBytesMax));
  TRY(file.is_folder, in.boolean());
  for (auto* number : {&file.traits, &file.mode, &file.uid, &file.gid, &file.nanoseconds}) {
    TRY(*number, in.u32());
  }
  TRY(file.seconds, in.i64());
  TRY(file.content, in.string(limits::kAttachmentNameBytesMax));
  const bool is_absent = (file.traits & SeedTrait::kAbsent) != 0;
  if (file.mode > 07777 || file.nanoseconds >= 1'000'000'000 || is_absent == file.content.empty() ||
      (is_absent && (file.is_folder || file.content == SeedEntry::kFolder)))
    return Error{Errc::corrupt, "the entry " + quoted(file.path) + " is malformed"};
  return file;
}

Result<SeedManifest> read_manifest(Reader& in) {
  if (const auto format = in.raw(kSeedManifestFormat.size()); !format.ok() || *format != kSeedManifestFormat)
    return Error{Errc::unsupported, "it has an unknown format"};
  SeedManifest out;
  TRY(out.checkout, in.string(kSeedCheckoutBytes));
  TRY(out.is_shallow, in.boolean());
  TRY(const auto deleted, in.u32());
  if (out.checkout.size() != kSeedCheckoutBytes || deleted > limits::kLargeFilesMax)
    return Error{Errc::corrupt, "its head is malformed"};
  for (std::uint32_t i = 0; i < deleted; ++i) {
    TRY(out.deleted.emplace_back(), in.string(limits::kAttachedPathBytesMax));
  }
  Attachment outline;
  while (in.remaining() > 0) {
    TRY(auto file, read_manifest_file(in));
    if (out.files.size() >= limits::kLargeFilesMax ||
        (!out.files.empty() && file.path <= out.files.back().path))
      return Error{Errc::corrupt, "it has too many entries, or they are not sorted"};
    outline.push_back({file.path, file.is_folder});
    out.files.push_back(std::move(file));
  }
  TRY(check_attached_files(outline));
  return out;
}

}  // namespace

const ManifestFile* SeedManifest::find(const std::string& path) const {
  const auto found = std::ranges::lower_bound(files, path, {}, &ManifestFile::path);
  return found != files.end() && found->path == path ? &*found : nullptr;
}

Bytes pack_manifest(const SeedManifest& manifest) {
  Writer out;
  out.raw(kSeedManifestFormat);
  out.string(manifest.checkout);
  out.boolean(manifest.is_shallow);
  out.u32(static_cast<std::uint32_t>(manifest.deleted.size()));
  for (const auto& path : manifest.deleted) out.string(path);
  for (const auto& file : manifest.files) {
    out.string(file.path);
    out.boolean(file.is_folder);
    for (const auto number : {file.traits, file.mode, file.uid, file.gid, file.nanoseconds}) out.u32(number);
    out.i64(file.seconds);
    out.string(file.content);
  }
  return out.take();
}

Result<SeedManifest> unpack_manifest(ByteView packed) {
  Reader in(packed);
  auto manifest = read_manifest(in);
  if (!manifest.ok()) return within(kSeedManifestFile, manifest.error());
  return manifest;
}

void apply_manifest(const SeedManifest& manifest, Seed& seed) {
  seed.entries.erase(seed_path(seed.subpath, std::string(kSeedManifestFile)));
  seed.checkout = manifest.checkout;
  seed.is_shallow = manifest.is_shallow;
  for (const auto& path : manifest.deleted) seed.deleted.push_back(seed_path(seed.subpath, path));
  std::ranges::sort(seed.deleted);
  for (const auto& file : manifest.files) {
    auto path = seed_path(seed.subpath, file.path);
    if (!file.content.empty() && !path.starts_with(seed_path("", kSeedRecordFile)))
      seed.entries[path] = {file.content, file.mode & 0777U};
    if (file.traits != 0 && seed.entries.contains(path)) seed.traits[std::move(path)] = file.traits;
  }
}

}  // namespace core::model
