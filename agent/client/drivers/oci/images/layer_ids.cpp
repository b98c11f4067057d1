// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/layer_ids.h"

#include <unistd.h>

#include "agent/client/posix.h"
#include "core/base/digests/digest_stream.h"
#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/base/limits/images.h"
#include "core/base/text/ascii.h"
#include "net/http/zip.h"

namespace agent::client::images {
namespace {

using core::json::Kind;

// Engines take any spelling of a name, and the last of several members. So there must be only one.
core::Result<std::optional<core::json::Value>> only_member(core::json::Value object, std::string_view name) {
  std::optional<core::json::Value> out;
  for (std::size_t i = 0; object.kind() == Kind::object && i < object.size(); ++i) {
    const auto found = object.name(i);
    const bool same = core::ascii::same_word(found, name);
    if ((same && out) || std::ranges::any_of(found, [](char c) { return c < ' ' || c > '~'; }))
      return core::invalid("the image's configuration has an ambiguous member " + std::string(name));
    if (same) out = object.member(i);
  }
  return out;
}

core::Result<std::vector<std::string>> listed_layer_ids(std::string_view config) {
  TRY(const auto document, core::json::parse(config, {.bytes = core::limits::kManifestBytesMax}));
  TRY(const auto root, only_member(document.root(), "rootfs"));
  std::vector<std::string> out;
  if (!root) return out;
  TRY(const auto ids, only_member(*root, "diff_ids"));
  if (ids && !ids->is_null()) TRY(core::decode(*ids, out));
  return out;
}

// Gives nothing at the end.
using ReadLayerAt = std::function<core::Result<core::Bytes>(std::uint64_t offset)>;

core::Result<std::string> gunzipped_layer_id(const ReadLayerAt& read, std::uint64_t bytes_max) {
  core::Sha256 sum;
  std::uint64_t plain = 0;
  const auto add = [&](core::ByteView piece) -> core::Status {
    sum.add(piece);
    plain += piece.size();
    return plain <= bytes_max ? core::ok_status() : core::invalid("it is too large");
  };
  net::http::Gunzip gunzip;
  for (std::uint64_t offset = 0;;) {
    TRY(const auto part, read(offset));
    if (part.empty()) break;
    TRY(gunzip.add(part, add));
    offset += part.size();
  }
  TRY(gunzip.finish());
  return "sha256:" + core::hex(sum.take());
}

core::Status compare_layer_id(const std::string& listed, const std::string& digest, const ReadLayerAt& read,
                              std::uint64_t bytes_max) {
  if (listed == digest) return core::ok_status();
  const auto id = gunzipped_layer_id(read, bytes_max);
  if (id.ok() && *id == listed) return core::ok_status();
  return core::invalid("layer " + digest.substr(0, 19) +
                       " is not the one that the image's configuration lists" +
                       (id.ok() ? "" : ": " + id.error().detail));
}

}  // namespace

core::Status check_layer_ids(const ReadBlob& read_blob, const core::model::ImageContent& content) {
  TRY(const auto config, read_blob(content.config.digest, 0, content.config.size));
  TRY(const auto ids, listed_layer_ids(config));
  if (!ids.empty() && ids.size() != content.layers.size())
    return core::invalid("the image's configuration lists other layers than the image has");
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto& layer = content.layers[i];
    const auto read = [&](std::uint64_t offset) -> core::Result<core::Bytes> {
      if (offset >= layer.size) return core::Bytes();
      return read_blob(layer.digest, offset, core::limits::kImagePieceBytesMax);
    };
    TRY(compare_layer_id(ids[i], layer.digest, read, core::limits::kPushedImageBytesMax));
  }
  return core::ok_status();
}

core::Status check_layer_file(std::string_view config, std::size_t index, int file, const std::string& digest,
                              std::uint64_t bytes_max) {
  TRY(const auto ids, listed_layer_ids(config));
  if (index >= ids.size()) return core::ok_status();
  const auto read = [file](std::uint64_t offset) -> core::Result<core::Bytes> {
    core::Bytes piece(core::limits::kImagePieceBytesMax, '\0');
    const auto size = ::pread(file, piece.data(), piece.size(), static_cast<off_t>(offset));
    if (size < 0) return posix::failure("read a layer");
    piece.resize(static_cast<std::size_t>(size));
    return piece;
  };
  TRY(const auto first, read(0));
  for (const auto* magic : {"\x28\xb5\x2f\xfd", "\xfd\x37zXZ", "BZh"})  // zstd, xz, bzip2
    if (first.starts_with(magic)) return core::ok_status();
  return compare_layer_id(ids[index], digest, read, bytes_max);
}

}  // namespace agent::client::images
