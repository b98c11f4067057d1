// SPDX-License-Identifier: MPL-2.0
// What a checkout knows of the files of a folder that seeds a volume. It travels as a file at the top of the
// attachment, and lets the node tell data from source (core/client/seeding/data_paths.h).
#pragma once

#include "core/model/volume/seeding.h"

namespace core::model {

inline constexpr std::string_view kSeedManifestFile = ".nomad-seed.manifest";
inline constexpr std::size_t kSeedCheckoutBytes = 8;

struct ManifestFile {
  std::string path;  // as in the attachment
  bool is_folder = false;
  std::uint32_t traits = 0;                  // SeedTrait
  std::uint32_t mode = 0, uid = 0, gid = 0;  // the mode has up to 07777
  std::int64_t seconds = 0;                  // the time of the last modification
  std::uint32_t nanoseconds = 0;
  std::string content = {};  // with SeedTrait::kAbsent: the SeedEntry::content of the file that was left out
  friend bool operator==(const ManifestFile&, const ManifestFile&) = default;
};

struct SeedManifest {
  std::string checkout;  // this and the next two: see Seed
  bool is_shallow = false;
  std::vector<std::string> deleted = {};
  std::vector<ManifestFile> files = {};  // sorted by path, so the folder itself is the first

  // Null if there is none.
  const ManifestFile* find(const std::string& path) const;
  friend bool operator==(const SeedManifest&, const SeedManifest&) = default;
};

Bytes pack_manifest(const SeedManifest& manifest);
// For untrusted bytes.
Result<SeedManifest> unpack_manifest(ByteView packed);
// Completes the seed_of() the attachment's files.
void apply_manifest(const SeedManifest& manifest, Seed& seed);

}  // namespace core::model
